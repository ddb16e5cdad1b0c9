"""Runs all services of Designate in one process, without a message broker: designate-services.py CONFIGURATION ADDRESS

Its own DNS server, on port 53 of ADDRESS, is the only name server of its zones.
"""
import sys
import threading

import designate.cmd  # makes threads cooperative, so it comes first
import designate.conf
from designate import context, objects, utils
from designate.api.service import Service as Api
from designate.central.service import Service as Central
from designate.manage.database import DatabaseCommands
from designate.mdns.service import Service as Dns
from designate.worker.service import Service as Worker
from oslo_log import log

configuration, address = sys.argv[1:]
utils.read_config("designate", ["designate", "--config-file", configuration])
log.setup(designate.conf.CONF, "designate")
DatabaseCommands().upgrade("head")

central = Central()
central.start()
administrator = context.DesignateContext.get_admin_context(all_tenants=True)
pool = central.find_pool(administrator, {"name": "default"})
server = {"host": address, "port": 53}
pool.ns_records = objects.PoolNsRecordList.from_list([{"hostname": "ns.example.", "priority": 1}])
pool.nameservers = objects.PoolNameserverList.from_list([server])
pool.targets = objects.PoolTargetList.from_list([{
    "type": "fake",
    "masters": [server],
    "options": [{"key": key, "value": str(value)} for key, value in server.items()],
}])
central.storage.update_pool(administrator, pool)

for kind in (Dns, Worker, Api):
    kind().start()
threading.Event().wait()
