"""Creates Cinder's user and its entry in the catalogue, waits until a volume can be created, and adds the volume type "encrypted".

Reads SERVICE_PASS. Safe to repeat."""
import os
import sys
import time

import openstack

DEADLINE = 180  # seconds
URL = f"http://{os.environ['CONTROLLER_IP']}:8776/v3/%(project_id)s"


def register(keystone):
    project, admin = keystone.find_project("service"), keystone.find_role("admin")
    user = keystone.find_user("cinder") or keystone.create_user(
        name="cinder", password=os.environ["SERVICE_PASS"], domain_id="default", default_project_id=project.id)
    keystone.assign_project_role_to_user(project, user, admin)
    entry = keystone.find_service("cinder") or keystone.create_service(name="cinder", type="volumev3")
    have = {e.interface for e in keystone.endpoints(service_id=entry.id)}
    for interface in {"public", "internal"} - have:
        keystone.create_endpoint(service_id=entry.id, interface=interface, url=URL, region_id=os.environ["REGION"])


def ask(cloud, method, path, **options):
    return cloud.session.request(path, method, endpoint_filter={"service_type": "volumev3"}, **options)


def add_encrypted_type(cloud):
    """Nova formats such a volume with LUKS when it first attaches it. QEMU encrypts the data."""
    found = [one for one in ask(cloud, "GET", "/types").json()["volume_types"] if one["name"] == "encrypted"]
    kind = found[0] if found else ask(cloud, "POST", "/types", json={"volume_type": {"name": "encrypted"}}).json()["volume_type"]
    path = f"/types/{kind['id']}/encryption"
    if not ask(cloud, "GET", path).json():
        luks = {"provider": "luks", "cipher": "aes-xts-plain64", "key_size": 256, "control_location": "front-end"}
        ask(cloud, "POST", path, json={"encryption": luks})


def has_room(cloud):
    """The scheduler knows a backend only after that has reported its size."""
    answer = ask(cloud, "GET", "/scheduler-stats/get_pools", raise_exc=False)
    return answer.ok and bool(answer.json()["pools"])


def main():
    register(openstack.connect().identity)
    cloud = openstack.connect()  # reads the new catalogue
    end = time.monotonic() + DEADLINE
    while not has_room(cloud):
        if time.monotonic() > end:
            sys.exit(f"timed out after {DEADLINE} s: Cinder's scheduler has no backend for volumes")
        time.sleep(0.5)
    add_encrypted_type(cloud)


main()
