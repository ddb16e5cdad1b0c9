import { firstKeys, isFirst } from "../../../settings/key-generations";
import { secondsUntil, signalDaemon } from "../support/faults";
import { lab } from "../support/lab";
import { statusOf } from "../support/doctor";
import { onManager } from "../support/on-manager";
import { powerOn, rebuildServer, signalServers } from "../support/power";
import { swarmctl } from "../support/swarmctl";
import { unnoticed, type Fault, type Scene } from "./fault";
import {
  allNodes,
  demo,
  dropOverlay,
  emptyDisk,
  fillDisk,
  killDemo,
  limitPackets,
  linkZone,
  nodesOfZone,
  onNodes,
  restartEngines,
  zoneOf,
} from "./means";
import { expectOwnConfiguration, faultsOfUpdates } from "./updates";

// Bounds: an emulated cluster has heartbeats that are 15 s apart instead of 5, so it notices a loss 30 s later, and its
// servers share processors, so elections and the starts of tasks and servers take several times as long.
const ofLeader = { seconds: 20, emulated: 60 };
const ofWorker = { seconds: 30, emulated: 120 };
const ofZone = { seconds: 60, emulated: 180 };

const leader = ({ leader }: Scene): readonly string[] => [leader];
const worker = ({ worker }: Scene): readonly string[] => [worker];
const followers = ({ outputs, leader }: Scene): readonly string[] =>
  outputs.access.managers.map(({ name }) => name).filter((name) => name !== leader);
const none = (): readonly string[] => [];

/** Some daemons of the cloud hang while a task of the demo dies. The swarm needs none of them to replace it. */
function withoutDaemons(name: string, what: string, ...daemons: readonly string[]): Fault {
  const signalAll = (signal: "SIGSTOP" | "SIGCONT"): void => {
    for (const daemon of daemons) signalDaemon(daemon, signal);
  };
  return {
    name,
    what: `${what}, and a task dies`,
    bound: ofWorker,
    isShort: true,
    hit: worker,
    inject: async (scene) => {
      signalAll("SIGSTOP");
      await onNodes(scene, worker(scene), killDemo);
    },
    reset: () => {
      signalAll("SIGCONT");
      return Promise.resolve();
    },
  };
}

async function setWorker({ cluster, worker: name }: Scene, verb: "drain" | "activate"): Promise<void> {
  await swarmctl(cluster, "node", verb, name, `--stack=${cluster.name}`);
}

/** A file that a new disk does not have. */
const ofOldDisk = "/var/lib/chaos-old-disk";

/** All that `make chaos` does to a cluster, in this order. */
export const faults: readonly Fault[] = [
  {
    name: "leader-killed",
    what: "the leader loses its power",
    bound: ofLeader,
    hit: leader,
    inject: (scene) => signalServers(leader(scene), "SIGKILL"),
    reset: (scene) => powerOn(leader(scene)),
  },
  {
    name: "leader-frozen",
    what: "the leader's machine hangs",
    bound: ofLeader,
    hit: leader,
    inject: (scene) => signalServers(leader(scene), "SIGSTOP"),
    reset: (scene) => signalServers(leader(scene), "SIGCONT"),
  },
  {
    name: "worker-killed",
    what: "a worker loses its power",
    bound: ofWorker,
    hit: worker,
    inject: (scene) => signalServers(worker(scene), "SIGKILL"),
    reset: (scene) => powerOn(worker(scene)),
  },
  {
    name: "worker-frozen",
    what: "a worker's machine hangs",
    bound: ofWorker,
    isShort: true,
    hit: worker,
    inject: (scene) => signalServers(worker(scene), "SIGSTOP"),
    reset: (scene) => signalServers(worker(scene), "SIGCONT"),
  },
  {
    name: "engine-hung",
    what: "a worker's Docker hangs",
    bound: ofWorker,
    hit: worker,
    inject: (scene) => onNodes(scene, worker(scene), "pkill -STOP -x dockerd"),
    reset: (scene) => onNodes(scene, worker(scene), "pkill -CONT -x dockerd"),
  },
  {
    name: "engines-restarted",
    what: "Docker restarts on all nodes at the same time",
    bound: { seconds: 60, emulated: 300 },
    hit: allNodes,
    inject: restartEngines,
    reset: () => Promise.resolve(),
  },
  {
    name: "zone-off",
    what: "a zone loses its power",
    bound: ofZone,
    hit: nodesOfZone,
    inject: async (scene) => {
      await lab("zone", "down", zoneOf(scene));
    },
    reset: async (scene) => {
      await lab("zone", "up", zoneOf(scene));
    },
  },
  {
    name: "zone-isolated",
    what: "a zone loses its network, but runs on",
    bound: ofZone,
    hit: nodesOfZone,
    inject: (scene) => linkZone(zoneOf(scene), "down"),
    reset: (scene) => linkZone(zoneOf(scene), "up"),
  },
  {
    name: "quorum-lost",
    what: "all managers but the leader hang until there is no leader, and continue",
    bound: ofLeader,
    hit: none,
    inject: async (scene) => {
      await signalServers(followers(scene), "SIGSTOP");
      await secondsUntil("the leader to step down", 5, async () => {
        await onManager(scene.outputs.access, "! timeout 10 docker node ls", { name: scene.leader });
        return true;
      });
      await signalServers(followers(scene), "SIGCONT");
    },
    reset: (scene) => signalServers(followers(scene), "SIGCONT"),
  },
  {
    name: "all-reset",
    what: "all servers lose their power and get it back at once",
    bound: { seconds: 180, emulated: 900 },
    hit: allNodes,
    inject: async (scene) => {
      await signalServers(allNodes(scene), "SIGKILL");
      await powerOn(allNodes(scene));
    },
    reset: () => Promise.resolve(),
  },
  {
    name: "overlay-dropped",
    what: "overlay packets between two zones are dropped",
    bound: ofWorker,
    hit: none,
    inject: (scene) => dropOverlay(scene, true),
    reset: (scene) => dropOverlay(scene, false),
  },
  {
    name: "mtu-lowered",
    what: "the cloud drops packets to a manager that are larger than 1300 bytes; the doctor has to find it",
    bound: { seconds: 120, emulated: 300, failedRequests: 0 },
    hit: none,
    inject: (scene) => limitPackets(scene, followers(scene)[0] ?? "", 1300),
    reset: (scene) => limitPackets(scene, followers(scene)[0] ?? ""),
    isHealed: async ({ cluster }) => (await statusOf(cluster, "node-mtu")) === "fault",
  },
  {
    name: "disk-full",
    what: "a worker's disk is full, and a task on it dies",
    bound: { seconds: 60, emulated: 180 },
    isShort: true,
    hit: worker,
    inject: (scene) => onNodes(scene, worker(scene), `${fillDisk}\n${killDemo}`),
    reset: (scene) => onNodes(scene, worker(scene), emptyDisk),
  },
  {
    name: "clock-off",
    what: "the leader's clock is an hour fast",
    bound: unnoticed,
    isShort: true,
    hit: none,
    inject: (scene) => onNodes(scene, leader(scene), "date --set '+1 hour'"),
    reset: (scene) => onNodes(scene, leader(scene), `date --set @${Date.now() / 1000}`),
  },
  withoutDaemons("registry-away", "the registry of the images hangs", "docker-registry"),
  withoutDaemons(
    "openstack-away",
    "OpenStack's APIs hang",
    "uwsgi --ini /etc/keystone/uwsgi.ini",
    "nova-api-os-compute",
    "neutron-server",
  ),
  withoutDaemons("bucket-away", "the bucket of Pulumi's state hangs", "swift-server proxy"),
  {
    name: "manager-disk-lost",
    what: "the leader loses its disk, and an update repairs it",
    bound: ofLeader,
    hit: leader,
    check: async (scene) => {
      const { login, hosts } = scene.outputs.keyGenerations ?? firstKeys;
      if (!isFirst(login) || !isFirst(hosts))
        throw new Error("the SSH keys were rotated: a new disk gets the old ones, and no update could log in there");
      await expectOwnConfiguration(scene);
    },
    inject: async (scene) => {
      await onNodes(scene, leader(scene), `touch ${ofOldDisk}; sync`);
      await signalServers(leader(scene), "SIGKILL");
    },
    reset: async (scene) => {
      const { cluster, outputs, leader: name } = scene;
      // Nova leaves a server off that was off before its disk was rewritten
      await powerOn([name]);
      await rebuildServer(name);
      await secondsUntil(`${name} to answer from its new disk`, 15, async () => {
        await onManager(outputs.access, `! test -e ${ofOldDisk}`, { name });
        return true;
      });
      await cluster.up();
    },
  },
  {
    name: "worker-drained",
    what: "a person drains a worker",
    bound: unnoticed,
    hit: worker,
    inject: (scene) => setWorker(scene, "drain"),
    reset: (scene) => setWorker(scene, "activate"),
  },
  {
    name: "redeployed",
    what: "a rollout replaces all tasks of the service",
    bound: unnoticed,
    hit: allNodes,
    inject: (scene) => onNodes(scene, leader(scene), `docker service update --force --quiet ${demo}`),
    reset: () => Promise.resolve(),
  },
  ...faultsOfUpdates,
];
