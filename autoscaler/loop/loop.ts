import { messageOf, OperationError } from "../../ops/errors";
import { isLabelledByAutoscaler } from "../../settings/node-holds";
import { decide } from "../decision/decide";
import type { LoopEvent, StepError } from "../model/events";
import { nodeKey } from "../model/observation";
import { policyOf, type Policy } from "../model/policy";
import { Job, type Outcome } from "./adapters/job";
import { updateOrder } from "./adapters/update-order";
import { attempt, changeSwarm } from "./change-swarm";
import { resetRequestTimes } from "./correct-memory";
import { isOnLeader, observe, ownNodes } from "./observe";
import { findObstacles } from "./obstacles";
import { planTick, type TickPlan } from "./plan-tick";
import type { LoopPorts, SwarmView } from "./ports";
import { ClusterReader, type ClusterReading } from "./read-cluster";
import { mustWrite, parseRecord, type AutoscalerRecord, type Holder } from "./record";
import { RecordTime, type Moment } from "./record-time";
import { settleUpdate, type SettledUpdate } from "./settle-update";
import { blindGate } from "./summary";
import type { Tick } from "./tick";

export interface LoopOptions {
  /** This process, as the holder of the record. */
  readonly own: Omit<Holder, "at">;
  /**
   * Host name of the manager that this instance runs on: it acts only while that manager is the leader. Default: it may
   * always act.
   */
  readonly self?: string | undefined;
  /** Whether the holder of the record is known to be dead. */
  readonly isDead: (holder: Holder) => boolean;
  readonly log: (event: LoopEvent) => void;
}

/** Seconds until the stack is tried again after another update held its lock. */
const busySeconds = 15;

/** The reading of a tick, with the outcome of an update that has ended. */
type SettledReading = ClusterReading &
  SettledUpdate & {
    readonly errors: readonly StepError[];
    /** When the reading ended: ages are counted from here. */
    readonly readAt: Moment;
  };

/**
 * The loop: observe → decide → record → act, a tick at a time. What a tick wants is written into the swarm before it is
 * done, and each step can be repeated: an instance that is killed at any point leaves work that the next one finishes.
 * An update runs asynchronously while the ticks continue.
 */
export class Loop {
  private job: Job | undefined;
  private lockedUntil = 0;
  private blindSince: number | undefined;
  private readonly reader: ClusterReader;
  private readonly recordTime = new RecordTime();

  constructor(
    private readonly ports: LoopPorts,
    private readonly options: LoopOptions,
  ) {
    this.reader = new ClusterReader(ports, options.self, options.log);
  }

  /** The update that runs, if one does. */
  get update(): Promise<Outcome> | undefined {
    return this.job?.done;
  }

  /** Prepares the next update, for an instance that acts and has time between two ticks. */
  readAhead(): void {
    if (this.job === undefined) this.ports.stack.readAhead();
  }

  async tick(): Promise<Tick> {
    const startedAt = this.ports.clock.now();
    try {
      const reading = await this.read();
      const policy = policyOf(reading.outputs, reading.flavors);
      return await (policy === undefined ? this.standDown(reading, startedAt) : this.run(reading, policy, startedAt));
    } catch (error) {
      const message = messageOf(error);
      if (!(error instanceof OperationError))
        this.options.log({ code: "bug", stack: error instanceof Error ? (error.stack ?? message) : String(error) });
      return {
        ...this.idleTick(startedAt),
        verdict: { kind: "blocked", reason: { code: "observation-failed", message } },
        errors: [{ step: "observe", message }],
      };
    }
  }

  private async read(): Promise<SettledReading> {
    const { clock } = this.ports;
    const ended = this.job?.outcome === undefined ? undefined : this.job;
    const cluster = await this.reader.read(ended !== undefined);
    const readAt: Moment = { now: clock.now(), elapsed: clock.elapsed() };
    const reading = { ...this.recordTime.translate(cluster, readAt), readAt };
    if (ended?.outcome === undefined) return { ...reading, failures: [], errors: [] };
    const { outcome } = ended;
    this.job = undefined;
    const isFailure = outcome.kind === "failed" || outcome.kind === "refused";
    return {
      ...reading,
      ...this.settle(reading.record, ended, outcome, reading, readAt.now),
      errors: isFailure ? [{ step: "update", message: outcome.message }] : [],
    };
  }

  private settle(
    record: AutoscalerRecord,
    job: Job,
    outcome: Outcome,
    { outputs }: Pick<ClusterReading, "outputs">,
    now: number,
  ): SettledUpdate {
    if (outcome.kind !== "done") this.options.log({ code: "update-ended", message: outcome.message });
    if (outcome.kind === "busy") this.lockedUntil = now + busySeconds * 1000;
    return settleUpdate(record, { job, outcome, outputs, instance: this.options.own.instance, now });
  }

  private async run(reading: SettledReading, policy: Policy, startedAt: number): Promise<Tick> {
    const { clock, stack } = this.ports;
    const { self, isDead } = this.options;
    const { now } = reading.readAt;
    this.lockedUntil = Math.min(this.lockedUntil, now + busySeconds * 1000);
    const own = { ...this.options.own, at: now };
    const programs = { own: stack.program, deployed: reading.outputs.program };
    const obstacles = findObstacles(own, reading.stored?.holder, isDead, programs, reading.view.pause);
    const observation = observe({ ...reading, now, self, obstacles });
    const observedAt = clock.now();
    const memory = resetRequestTimes(reading.record.memory, reading.record.update, now);
    const decision = decide(policy, observation, memory, now);
    const decidedAt = clock.now();
    const updates = { job: this.job, lockedUntil: this.lockedUntil };
    const plan = planTick({ reading, observation, decision, updates, own });
    const { errors, isWritten } = await this.act(reading, plan);
    const endedAt = clock.now();
    const { verdict, active, gates, record, accepted, events } = plan;
    return {
      at: now,
      verdict,
      active,
      gates,
      policy,
      observation,
      decision,
      record,
      failures: reading.failures,
      errors: [...reading.errors, ...errors],
      ...(accepted !== undefined && isWritten ? { change: accepted } : {}),
      ...(reading.metrics.ageSeconds === undefined ? {} : { metricsAgeSeconds: reading.metrics.ageSeconds }),
      events: active && isWritten ? events : [],
      took: {
        observe: (observedAt - startedAt) / 1000,
        decide: (decidedAt - observedAt) / 1000,
        act: (endedAt - decidedAt) / 1000,
        loop: (endedAt - startedAt) / 1000,
      },
    };
  }

  /** Writes the record, and carries the plan out if that succeeds. */
  private async act(
    { stored, view, outputs, record, readAt }: SettledReading,
    plan: TickPlan,
  ): Promise<{ readonly errors: readonly StepError[]; readonly isWritten: boolean }> {
    const { stack, notify } = this.ports;
    const { active, keepsRecord, startUpdate, interruptFor } = plan;
    const { now } = readAt;
    const order = startUpdate && updateOrder({ outputs, view }, plan, startUpdate);
    for (const event of plan.log) this.options.log(event);
    if (interruptFor.length > 0) {
      this.options.log({ code: "update-interrupted", nodes: interruptFor });
      this.job?.interrupt();
    }
    const errors: StepError[] = [];
    const mayWrite = keepsRecord || stored?.holder?.instance === this.options.own.instance;
    if (mayWrite && mustWrite(stored, plan.record, now))
      await attempt(errors, { step: "record" }, this.write(plan.record, view.record, readAt));
    const isWritten = errors.length === 0;
    if (active && isWritten) {
      await changeSwarm(this.ports.swarm, plan, errors);
      if (order !== undefined) this.job = new Job(stack, order, now, record.update === undefined);
      await Promise.all(plan.events.map(async (event) => notify.scaled(event)));
    }
    if (active) await this.notifyIfBlind(plan, now);
    return { errors, isWritten };
  }

  private async write(record: AutoscalerRecord, known: SwarmView["record"], at: Moment): Promise<void> {
    await this.ports.swarm.writeRecord(JSON.stringify(record), known);
    this.recordTime.noteWritten(at);
  }

  private async notifyIfBlind({ gates }: TickPlan, now: number): Promise<void> {
    const gate = blindGate(gates);
    this.blindSince = gate === undefined ? undefined : Math.min(this.blindSince ?? now, now);
    if (gate !== undefined && this.blindSince !== undefined)
      await this.ports.notify.blind({ since: this.blindSince, gate });
  }

  /** Autoscaling is off: workers that were drained or paused for it take tasks again, and nothing else changes. */
  private async standDown({ outputs, view }: ClusterReading, startedAt: number): Promise<Tick> {
    const active = isOnLeader(view, this.options.self);
    const errors: StepError[] = [];
    for (const node of active ? ownNodes(outputs, view).filter(({ state }) => isLabelledByAutoscaler(state)) : [])
      await attempt(errors, { step: "activate", node: nodeKey(node) }, this.ports.swarm.activate(node.state.ID));
    return {
      ...this.idleTick(startedAt),
      verdict: { kind: "hold", reason: { code: "autoscaling-off" } },
      active,
      errors,
    };
  }

  /** A tick without a decision. */
  private idleTick(startedAt: number): Omit<Tick, "verdict" | "errors"> {
    const loop = (this.ports.clock.now() - startedAt) / 1000;
    const took = { observe: 0, decide: 0, act: 0, loop };
    return { at: startedAt, active: false, gates: [], events: [], failures: [], took };
  }

  /** Ends the loop: interrupts an update that runs, records its outcome, and releases the record. */
  async close(): Promise<void> {
    const { swarm, stack, clock } = this.ports;
    const { job } = this;
    job?.interrupt();
    const outcome = await job?.done;
    this.job = undefined;
    const outputs = await stack.outputs(false);
    const { record: stored } = await swarm.view(outputs.access);
    const record = stored === undefined ? undefined : parseRecord(stored.text);
    if (record?.holder?.instance !== this.options.own.instance) return;
    const settled =
      job === undefined || outcome === undefined
        ? record
        : this.settle(record, job, outcome, { outputs }, clock.now()).record;
    await swarm.writeRecord(JSON.stringify({ ...settled, holder: undefined }), stored);
  }
}
