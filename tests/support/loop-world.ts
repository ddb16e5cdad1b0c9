import { expect } from "chai";
import { Loop } from "../../autoscaler/loop/loop";
import type {
  Blindness,
  ClusterMetrics,
  LoopPorts,
  ScaleEvent,
  StackPort,
  SwarmPort,
  SwarmView,
  UpdateOrder,
} from "../../autoscaler/loop/ports";
import { parseRecord, type AutoscalerRecord } from "../../autoscaler/loop/record";
import type { Tick } from "../../autoscaler/loop/tick";
import type { LoopEvent } from "../../autoscaler/model/events";
import { keysOf, nodeKey } from "../../autoscaler/model/observation";
import { BusyError, OperationError } from "../../ops/errors";
import type { Pause } from "../../ops/swarm/autoscaler-pause";
import { drainedByAutoscaler, pausedByAutoscaler, releasedByAutoscaler } from "../../settings/node-holds";
import type { SwarmNodeState } from "../../ops/swarm/nodes";
import type { SwarmService, SwarmTask } from "../../ops/swarm/services";
import type { KeptRecord } from "../../ops/swarm/config-record";
import { RefusedError, UpdateError } from "../../ops/update/update";
import type { UpdateStep } from "../../ops/pulumi/events";
import { readWorkerName } from "../../settings/names";
import { setsOf, countWorkers, type WorkerSets } from "../../settings/ordinals";
import type { ClusterOutputs } from "../../settings/outputs";
import { noon } from "./autoscaler";
import { goodSettings } from "./settings";
import { outputsOf, swarmNode } from "./swarm";

/** Thrown by everything that a killed process still tries to do. */
class Killed extends Error {}

export const shortCooldowns = {
  windowSeconds: 60,
  minNodes: 3,
  maxNodes: 9,
  scaleOutCooldownSeconds: 60,
  scaleInCooldownSeconds: 60,
  scaleInIntervalSeconds: 60,
  joinDeadlineSeconds: 300,
};

/** A cluster whose cloud, swarm, stack and clock are in memory, and whose autoscalers can be killed at any point. */
export class LoopWorld {
  /** The time that clocks show. */
  now = noon;
  /** Milliseconds that have passed, whatever clocks show. */
  private elapsed = 0;
  outputs: ClusterOutputs;
  /** Servers with their ports, as the cloud has them, by `<group>-<ordinal>`. */
  readonly servers = new Map<string, number>();
  /** Those of them that are stopped. */
  readonly stoppedServers = new Set<string>();
  nodes: SwarmNodeState[];
  tasks: SwarmTask[] = [];
  services: SwarmService[] = [];
  kept: KeptRecord | undefined;
  /** Set while a person has paused the autoscaler. */
  pause: Pause | undefined;
  /** CPU utilisation of all workers; undefined if Prometheus does not answer. */
  cpu: number | undefined = 0.6;
  /** Cores that each service uses, by name. */
  serviceCores: Record<string, number> = {};
  sampleAge = 5;
  /** Number of ready workers whose metrics Prometheus does not have. */
  silentWorkers = 0;
  /** Time that an observation of the cluster takes. */
  observationSeconds = 0;
  /** A person's update holds the lock. */
  locked = false;
  /** Refusal of the plan guard for updates that remove workers; undefined if it permits them. */
  planRefusal: string | undefined;
  /** Number of updates that the plan guard refused. */
  refused = 0;
  /** How often a tick waited for the outputs to be read. */
  freshReads = 0;
  /** True while any update runs. */
  private updating = false;
  swarmFault: string | undefined;
  /** Error of every attempt to write the record. */
  writeFault: string | undefined;
  /** Error that ends every update before it begins. */
  updateFault: Error | undefined;
  /** Response of the cloud to a request for a server, by zone. */
  readonly refusals = new Map<string, string>();
  /** Seconds that an update takes before it removes workers, unless it is interrupted. */
  removalSeconds = 0;
  /** Zones whose servers do not boot or join. */
  readonly deadZones = new Set<string>();
  bootSeconds = 30;
  /** Until a stopped server has started and joined. */
  startSeconds = 10;
  /** Error of each request to stop a server. */
  stopFault: string | undefined;
  readonly events: ScaleEvent[] = [];
  readonly blind: Blindness[] = [];
  readonly logged: LoopEvent[] = [];
  readonly created: string[] = [];
  /** Stopped servers that were started. */
  readonly started: string[] = [];
  /** The replacement of managers, which is part of every update; absent if a test does not need it. */
  updateManagers: ((order: UpdateOrder, point: (what: string) => Promise<void>) => Promise<void>) | undefined;
  updates = 0;
  forced: string[] = [];
  /** Number of steps that were passed, and the step at which the process is killed. */
  points: string[] = [];
  killAt = Infinity;
  private waiters: { readonly holds: () => boolean; readonly go: () => void }[] = [];
  private maxServers = 0;

  constructor(
    sets: Record<string, number[]> = { az1: [0], az2: [0], az3: [0] },
    autoscale: Record<string, unknown> = {},
  ) {
    const policy = goodSettings({
      workerGroups: Object.fromEntries(["az1", "az2", "az3"].map((name) => [name, { min: 1, max: 4 }])),
      autoscale: { ...shortCooldowns, ...autoscale },
    });
    const workerGroups = Object.fromEntries(
      ["az1", "az2", "az3"].map((name) => [name, { zone: name, min: 1, max: 4, labels: {} }]),
    );
    this.outputs = outputsOf("test", sets, {
      program: "same",
      workerGroups,
      ...(policy.autoscale === undefined ? {} : { autoscale: policy.autoscale }),
    });
    const nodes = this.outputs.nodes.map((node) => ({ ...node, serverUrn: `urn:${node.name}` }));
    this.outputs = { ...this.outputs, nodes };
    for (const [group, ordinals] of Object.entries(sets))
      for (const ordinal of ordinals) this.servers.set(nodeKey({ group, ordinal }), -Infinity);
    this.nodes = this.outputs.nodes.map(({ name }) => machine(name, noon - 86_400_000));
  }

  get record(): AutoscalerRecord | undefined {
    return this.kept === undefined ? undefined : parseRecord(this.kept.text);
  }

  get peakServers(): number {
    return this.maxServers;
  }

  node(key: string): SwarmNodeState | undefined {
    return this.nodes.find(({ Description }) => Description?.Hostname === `test-worker-${key}`);
  }

  change(key: string, change: (node: SwarmNodeState) => SwarmNodeState): void {
    this.nodes = this.nodes.map((node) => (node === this.node(key) ? change(node) : node));
  }

  /** Tasks of one service on each of the nodes. */
  addTasks(keys: readonly string[], each: number, service = "web"): void {
    this.tasks = [
      ...this.tasks,
      ...keys.flatMap((key) =>
        Array.from({ length: each }, (_, index): SwarmTask => ({
          ID: `${service}-${key}-${index}`,
          ServiceID: `id-${service}`,
          NodeID: `id-test-worker-${key}`,
          DesiredState: "running",
          Status: { State: "running" },
          Spec: {},
        })),
      ),
    ];
  }

  /** An autoscaler in its own process. */
  start(
    name: string,
    {
      self,
      program = "same",
      isDead = true,
    }: { readonly self?: string; readonly program?: string; readonly isDead?: boolean } = {},
  ): TestLoop {
    const life = { alive: true };
    return new TestLoop(
      this,
      new Loop(this.ports(life, program), {
        own: { instance: name, host: `host-${name}`, pid: 1 },
        self,
        isDead: () => isDead,
        log: (event) => {
          this.logged.push(event);
        },
      }),
      life,
    );
  }

  private ports(life: Life, program: string): LoopPorts {
    const point = async (what: string): Promise<void> => this.point(life, what);
    const swarm: SwarmPort = {
      view: async (): Promise<SwarmView> => {
        await point("view");
        if (this.swarmFault !== undefined) throw new OperationError(this.swarmFault);
        const { nodes, tasks, services, kept: record, pause } = this;
        return { nodes, tasks, services, record, pause };
      },
      writeRecord: async (text, known) => {
        await point("before the record");
        if (this.writeFault !== undefined) throw new OperationError(this.writeFault);
        if (known?.version !== this.kept?.version) throw new BusyError("somebody else wrote it in between");
        this.kept = { id: "record", version: (known?.version ?? 0) + 1, text };
        await point("after the record");
        return this.kept;
      },
      drain: async (id, label) => {
        await point("before a drain");
        this.nodes = this.nodes.map((node) =>
          node.ID === id ? { ...node, Spec: drainedByAutoscaler(node.Spec, label) } : node,
        );
        await point("after a drain");
      },
      pause: async (id, label) => {
        await point("before a pause");
        this.nodes = this.nodes.map((node) =>
          node.ID === id ? { ...node, Spec: pausedByAutoscaler(node.Spec, label) } : node,
        );
      },
      activate: async (id) => {
        await point("before an activation");
        this.nodes = this.nodes.map((node) =>
          node.ID === id ? { ...node, Spec: releasedByAutoscaler(node.Spec) } : node,
        );
        await point("after an activation");
      },
      forceUpdate: async (id) => {
        await point("before a force");
        this.forced.push(id);
      },
      setReplicas: async (id, Replicas) => {
        await point("before a change of replicas");
        this.services = this.services.map((service) =>
          service.ID === id ? { ...service, Spec: { ...service.Spec, Mode: { Replicated: { Replicas } } } } : service,
        );
      },
      close: () => undefined,
    };
    let known = { outputs: this.outputs, at: this.now };
    const stack: StackPort = {
      program,
      outputs: async (fresh) => {
        await point("outputs");
        if (fresh) this.freshReads += 1;
        if (fresh || this.now - known.at >= 60_000) known = { outputs: this.outputs, at: this.now };
        return known.outputs;
      },
      update: async (order, signal) => this.update(life, order, signal),
      unavailableZones: async () => Promise.resolve([]),
      flavors: async () => Promise.resolve(new Map()),
      readAhead: () => undefined,
      lockHolder: async () => Promise.resolve(this.locked ? "ann@laptop's update" : undefined),
    };
    return {
      swarm,
      stack,
      clock: { now: () => this.now, elapsed: () => this.elapsed },
      metrics: {
        read: async () => {
          this.advance(this.observationSeconds);
          return Promise.resolve(this.clusterMetrics());
        },
      },
      notify: {
        scaled: async (event) => {
          this.events.push(event);
          return Promise.resolve();
        },
        blind: async (one) => {
          this.blind.push(one);
          return Promise.resolve();
        },
      },
    };
  }

  private clusterMetrics(): ClusterMetrics {
    if (this.cpu === undefined)
      return { zoneCpu: {}, serviceCores: {}, fault: { code: "prometheus-unreachable", message: "ECONNREFUSED" } };
    // node-exporter, a global service, leaves a drained node
    const nodes = this.nodes.filter(
      ({ Spec, Status }) => Spec.Role === "worker" && Status.State === "ready" && Spec.Availability !== "drain",
    ).length;
    return {
      zoneCpu: {},
      serviceCores: this.serviceCores,
      cpu: {
        ratio: this.cpu,
        newestSampleAt: this.now - this.sampleAge * 1000,
        nodes: nodes - this.silentWorkers,
      },
    };
  }

  /**
   * Simulates an update: create servers, wait until they are ready, remove others, write the state. A killed update
   * leaves what it did.
   */
  private async update(life: Life, order: UpdateOrder, signal: AbortSignal): Promise<readonly UpdateStep[]> {
    const { wanted, expected, stopped = setsOf(this.outputs.stoppedWorkers ?? []) } = order;
    await this.point(life, "before an update");
    if (this.locked || this.updating) throw new BusyError("another update holds its lock");
    if (JSON.stringify(expected) !== JSON.stringify(this.outputs.workerSets))
      throw new BusyError("another update changed its workers in between");
    const most = this.outputs.autoscale?.maxNodes ?? Infinity;
    const now = countWorkers(expected);
    if (countWorkers(wanted) > Math.max(most, now))
      throw new BusyError("another update changed their limits in between");
    if (this.planRefusal !== undefined && countWorkers(wanted) < now) {
      this.refused += 1;
      throw new RefusedError(this.planRefusal);
    }
    this.updates += 1;
    if (this.updateFault !== undefined) throw this.updateFault;
    this.updating = true;
    try {
      if (this.updateManagers !== undefined) await this.updateManagers(order, async (what) => this.point(life, what));
      const steps: UpdateStep[] = [];
      const keys = new Set(keysOf(wanted));
      const off = keysOf(stopped).filter((key) => !keys.has(key));
      for (const key of off) {
        if (this.stoppedServers.has(key)) continue;
        this.nodes = this.nodes.filter((node) => node !== this.node(key));
        // it joins again only after a start
        this.servers.set(key, Infinity);
        await this.point(life, "after a worker was parked");
        if (this.stopFault !== undefined)
          throw new UpdateError("the update failed", [stepOf(key, "update", this.now, this.stopFault)], false);
        this.stoppedServers.add(key);
        await this.point(life, "after a server was stopped");
      }
      for (const key of keys) {
        if (this.stoppedServers.delete(key)) {
          this.servers.set(key, this.now - (this.bootSeconds - this.startSeconds) * 1000);
          this.started.push(key);
          await this.point(life, "after a server was started");
        }
        if (this.servers.has(key)) continue;
        this.servers.set(key, this.now);
        this.created.push(key);
        this.maxServers = Math.max(this.maxServers, this.servers.size);
        const refusal = this.refusals.get(key.replace(/-\d+$/, ""));
        if (refusal !== undefined) steps.push(stepOf(key, "create", this.now, refusal));
        await this.point(life, "after a server was made");
      }
      if (steps.length > 0) throw new UpdateError("the update failed", steps, false);
      const removed = [...this.servers.keys()].filter((key) => !keys.has(key) && !off.includes(key));
      if (removed.length > 0) {
        const removesAt = this.elapsed + this.removalSeconds * 1000;
        await this.until(() => !life.alive || signal.aborted || this.elapsed >= removesAt);
        if (signal.aborted) throw new UpdateError("the update was interrupted", [], true);
      }
      for (const key of removed) {
        this.nodes = this.nodes.filter((node) => node !== this.node(key));
        await this.point(life, "after a node left the swarm");
        this.servers.delete(key);
        this.stoppedServers.delete(key);
        await this.point(life, "after a server was deleted");
      }
      await this.until(
        () => !life.alive || signal.aborted || [...keys].every((key) => this.node(key)?.Status.State === "ready"),
      );
      await this.point(life, "after the joins");
      if (signal.aborted) throw new UpdateError("the update was interrupted", [], true);
      this.writeOutputs(wanted, off);
      await this.point(life, "after the outputs");
      return steps;
    } finally {
      this.updating = false;
    }
  }

  private writeOutputs(wanted: WorkerSets, off: readonly string[]): void {
    const sets = Object.fromEntries(Object.entries(wanted).map(([group, ordinals]) => [group, [...ordinals]]));
    const stoppedWorkers = off.map((key) => {
      const { group, ordinal } = readWorkerName("test", `test-worker-${key}`) ?? expect.fail(key);
      return { name: `test-worker-${key}`, zone: group, group, ordinal, stale: false };
    });
    this.outputs = { ...this.outputs, workerSets: sets, stoppedWorkers: off.length === 0 ? undefined : stoppedWorkers };
  }

  private async until(holds: () => boolean): Promise<void> {
    if (!holds())
      await new Promise<void>((go) => {
        this.waiters.push({ holds, go });
      });
  }

  /** Advances the clock: servers boot and join, and waiting processes continue. */
  async pass(seconds: number): Promise<void> {
    this.advance(seconds);
    for (const [key, madeAt] of this.servers) {
      const zone = key.replace(/-\d+$/, "");
      const isDead = this.deadZones.has(zone) || this.refusals.has(zone);
      if (
        this.node(key) === undefined &&
        !this.stoppedServers.has(key) &&
        !isDead &&
        this.now - madeAt >= this.bootSeconds * 1000 &&
        madeAt > 0
      )
        this.nodes = [...this.nodes, machine(`test-worker-${key}`, this.now)];
    }
    // a killed update waits for nothing any more
    const ready = this.waiters.filter(({ holds }) => holds());
    this.waiters = this.waiters.filter((waiter) => !ready.includes(waiter));
    for (const { go } of ready) go();
    await runCallbacks();
  }

  private advance(seconds: number): void {
    this.now += seconds * 1000;
    this.elapsed += seconds * 1000;
  }

  /** Sets the clocks of all machines; what has happened in the cloud keeps its age. */
  setClocks(seconds: number): void {
    this.now += seconds * 1000;
    for (const [key, madeAt] of this.servers) this.servers.set(key, madeAt + seconds * 1000);
  }

  private async point(life: Life, what: string): Promise<void> {
    if (!life.alive) throw new Killed(what);
    this.points.push(what);
    if (this.points.length === this.killAt) {
      life.alive = false;
      throw new Killed(what);
    }
    await Promise.resolve();
  }

  /** The nodes of the swarm, the cloud and the stack. They must be the same when nothing is in progress. */
  holdings(): Record<string, readonly string[]> {
    const inSwarm = this.nodes.flatMap(({ Description }) => {
      const place = readWorkerName("test", Description?.Hostname ?? "");
      return place === undefined ? [] : [nodeKey(place)];
    });
    const inStack = keysOf(this.outputs.workerSets);
    const running = [...this.servers.keys()].filter((key) => !this.stoppedServers.has(key));
    return { swarm: inSwarm.sort(), servers: running.sort(), stack: inStack.sort() };
  }
}

interface Life {
  alive: boolean;
}

/** The step of an update for a worker's server, with its error. */
function stepOf(key: string, op: string, begunAt: number, error: string): UpdateStep {
  return {
    resource: `test-workers-${key}-server`,
    type: "openstack:compute/instance:Instance",
    op,
    begunAt,
    error,
  };
}

/** A node of four cores. */
function machine(name: string, joinedAt: number): SwarmNodeState {
  return swarmNode(name, {
    CreatedAt: new Date(joinedAt).toISOString(),
    Description: { Hostname: name, Resources: { NanoCPUs: 4e9, MemoryBytes: 8 * 2 ** 30 } },
  });
}

/** Waits until all pending callbacks have run. */
async function runCallbacks(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1)
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
}

/** An autoscaler in a world. */
export class TestLoop {
  constructor(
    private readonly world: LoopWorld,
    readonly loop: Loop,
    readonly life: Life,
  ) {}

  /** Runs one tick and lets ten seconds pass. */
  async tick(seconds = 10): Promise<Tick> {
    const tick = await this.loop.tick();
    await runCallbacks();
    await this.world.pass(seconds);
    return tick;
  }

  async ticks(number: number, seconds = 10): Promise<Tick[]> {
    const all: Tick[] = [];
    for (let index = 0; index < number; index += 1) all.push(await this.tick(seconds));
    return all;
  }

  kill(): void {
    this.life.alive = false;
  }
}
