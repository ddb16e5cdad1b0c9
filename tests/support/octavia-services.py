"""Runs Octavia's API and worker in one thread, without a message broker: octavia-services.py CONFIGURATION PORT

They check and store everything as on a cloud, but Octavia's no-op drivers create no servers, and forward no traffic.
"""
import json
import sys
from types import SimpleNamespace
from wsgiref.simple_server import WSGIServer, make_server

from octavia.api.app import setup_app
from octavia.common import rpc
from octavia.controller.queue.v2.endpoints import Endpoints
from octavia.db import api, models
from octavia.network.drivers.noop_driver.driver import NoopManager
from sqlalchemy import event

configuration, port = sys.argv[1:]
jobs = []
rpc.get_client = lambda target: SimpleNamespace(cast=lambda context, name, **arguments: jobs.append((name, arguments)))
octavia = setup_app(argv=["octavia", "--config-file", configuration])
worker = Endpoints()

# Octavia's migrations do not run on SQLite. Without them, the tables of allowed values are empty.
event.listen(api.get_engine(), "checkout", lambda connection, *_: connection.execute("pragma foreign_keys=off"))
api.get_engine().execute("pragma journal_mode=wal")
models.LoadBalancer.metadata.create_all(api.get_engine())

allocate_vip = NoopManager.allocate_vip


def allocate_by_subnet(manager, balancer):
    """The no-op driver knows only IPv4. Here, a subnet whose id starts with 6 has IPv6."""
    if balancer.vip.subnet_id.startswith("6"):
        balancer.vip.ip_address = "2001:db8::1"
    return allocate_vip(manager, balancer)


NoopManager.allocate_vip = allocate_by_subnet


def application(request, respond):
    while jobs:
        name, arguments = jobs.pop(0)
        getattr(worker, name)({}, **arguments)
    if not request["PATH_INFO"].startswith("/network/"):
        return octavia(request, respond)
    # the provider asks Neutron for the security groups of a load balancer's port
    respond("200 OK", [("Content-Type", "application/json")])
    versions = [{"id": "v2.0", "status": "CURRENT"}]
    return [json.dumps({"versions": versions, "port": {"security_groups": []}}).encode()]


class Server(WSGIServer):
    request_queue_size = 128


make_server("127.0.0.1", int(port), application, Server).serve_forever()
