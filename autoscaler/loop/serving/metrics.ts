import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from "prom-client";
import type { Decision } from "../../decision/decide";
import type { TaskCount } from "../../model/facts";
import { updateFailures } from "../../model/failure-kinds";
import { findGate } from "../../model/gate";
import { nodeKey } from "../../model/observation";
import { blindGate, countNodes, isAtMax, nodeStates, scaleOutReason, skippedAction, targetNodes } from "../summary";
import type { Tick } from "../tick";

/**
 * Upper bounds of the histograms, in seconds. A tick takes longer with more nodes, up to a thousand; a join takes
 * longer without a cached image or on a slow cloud.
 */
const buckets = { tick: [0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30], join: [15, 30, 60, 90, 120, 180, 300, 600, 1800] };

/**
 * The metrics of the autoscaler, after those of cluster-autoscaler. Alert rules and dashboards depend on their names
 * and label values.
 */
export class LoopMetrics {
  readonly registry = new Registry();
  /** Workers in flight at the last tick, with the time of their request. */
  private readonly inFlight = new Map<string, number>();
  /** Workers in flight that missed the deadline and are counted as failed. */
  private readonly late = new Set<string>();

  private readonly active = this.gauge("active", "1 if this instance may act");
  private readonly paused = this.gauge("paused", "1 while a person has paused the autoscaler");
  private readonly lastActivity = this.gauge(
    "last_activity_timestamp_seconds",
    "When an activity last ended, in seconds since 1970",
    ["activity"],
  );
  private readonly safe = this.gauge("safe_to_autoscale", "0 while no action is allowed");
  private readonly usable = this.gauge(
    "metrics_usable",
    "0 while the CPU utilisation is missing, stale or covers too few workers",
  );
  private readonly utilisation = this.gauge("cpu_utilisation_ratio", "CPU utilisation of the workers at the last tick");
  private readonly threshold = this.gauge(
    "cpu_threshold_ratio",
    "CPU utilisation above which workers are added (out), and below which they are removed (in)",
    ["direction"],
  );
  private readonly nodes = this.gauge("nodes", "Workers by zone and state", ["zone", "state"]);
  private readonly minimum = this.gauge("min_nodes", "Minimum number of workers now, with schedules and signals");
  private readonly maximum = this.gauge("max_nodes", "Maximum number of workers");
  private readonly target = this.gauge("target_nodes", "Number of workers that the autoscaler wants");
  private readonly pending = this.gauge(
    "pending_tasks",
    "Pending tasks that need a new worker (no-worker), and those that a new worker could not run (unplaceable)",
    ["cause"],
  );
  private readonly atMax = this.gauge("at_max", "1 while a maximum prevents workers that are needed");
  private readonly backoff = this.gauge("zone_backoff", "1 while a zone is skipped", ["zone", "reason"]);
  private readonly decisions = this.counter("decisions_total", "Decisions by verdict", ["verdict"]);
  private readonly skipped = this.counter(
    "skipped_scale_events_total",
    "Ticks in which a gate prevented a change, by the gate",
    ["direction", "reason"],
  );
  private readonly scaledOut = this.counter(
    "scaled_out_nodes_total",
    "Workers added, by the gate that asked for them",
    ["reason"],
  );
  private readonly scaledIn = this.counter("scaled_in_nodes_total", "Workers removed, by reason", ["reason"]);
  private readonly failed = this.counter(
    "failed_scale_outs_total",
    "Workers that were requested and did not join, or went down soon after, by reason",
    ["reason"],
  );
  private readonly replacements = this.counter(
    "manager_replacements_total",
    "Replacements of managers that started and that are done, and attempts that failed",
    ["phase"],
  );
  private readonly errors = this.counter("errors_total", "Ticks that failed (loop), and steps of ticks", ["type"]);
  private readonly duration = new Histogram({
    name: "swarm_autoscaler_function_duration_seconds",
    help: "Seconds of a tick and its parts",
    labelNames: ["function"],
    buckets: buckets.tick,
    registers: [this.registry],
  });
  private readonly join = new Histogram({
    name: "swarm_autoscaler_node_join_seconds",
    help: "Seconds from the request for a worker until it is ready",
    buckets: buckets.join,
    registers: [this.registry],
  });

  constructor() {
    collectDefaultMetrics({ register: this.registry });
    // an alert on an increase needs a series that starts at 0
    for (const verdict of ["scale-out", "scale-in", "replace", "hold", "blocked"]) this.decisions.inc({ verdict }, 0);
    for (const phase of ["started", "done", "failed"]) this.replacements.inc({ phase }, 0);
    for (const reason of [...updateFailures, "refused", "join-deadline", "went-down"]) this.failed.inc({ reason }, 0);
    for (const type of ["loop", "step"]) this.errors.inc({ type }, 0);
    this.active.set(0);
  }

  private gauge(name: string, help: string, labelNames: readonly string[] = []): Gauge {
    return new Gauge({
      name: `swarm_autoscaler_${name}`,
      help,
      labelNames: [...labelNames],
      registers: [this.registry],
    });
  }

  private counter(name: string, help: string, labelNames: readonly string[]): Counter {
    return new Counter({
      name: `swarm_autoscaler_${name}`,
      help,
      labelNames: [...labelNames],
      registers: [this.registry],
    });
  }

  /** Updates the metrics after a tick. */
  note(tick: Tick): void {
    const { at, verdict, active, took, errors, failures, change, decision, observation } = tick;
    this.active.set(active ? 1 : 0);
    this.safe.set(verdict.kind === "blocked" ? 0 : 1);
    this.decisions.inc({ verdict: verdict.kind });
    if (verdict.reason.code === "observation-failed") this.errors.inc({ type: "loop" });
    else {
      this.errors.inc({ type: "step" }, errors.length);
      for (const activity of ["observe", "decide", "act", "loop"] as const) {
        this.lastActivity.set({ activity }, at / 1000 + took.loop);
        this.duration.observe({ function: activity }, took[activity]);
      }
    }
    for (const { kind, nodes } of failures) this.failed.inc({ reason: kind }, nodes.length);
    if (change?.kind === "scale-out") this.scaledOut.inc({ reason: scaleOutReason(tick) }, change.add.length);
    for (const { because } of change?.remove ?? []) this.scaledIn.inc({ reason: because });
    for (const { kind, phase } of tick.events) if (kind === "replace") this.replacements.inc({ phase });
    const held = skippedAction(tick);
    if (held !== undefined) this.skipped.inc({ ...held });
    if (observation !== undefined) this.paused.set(observation.obstacles.some(({ code }) => code === "paused") ? 1 : 0);
    if (decision !== undefined) this.noteDecision(tick);
  }

  private noteDecision(tick: Tick): void {
    const { policy, observation, decision, at } = tick;
    if (policy === undefined || observation === undefined || decision === undefined) return;
    this.usable.set(blindGate(tick.gates) === undefined ? 1 : 0);
    if (observation.cpu === undefined) this.utilisation.remove();
    else this.utilisation.set(observation.cpu.ratio);
    this.threshold.set({ direction: "out" }, policy.cpuThreshold / 100);
    this.threshold.set({ direction: "in" }, policy.scaleInCpuThreshold / 100);
    this.nodes.reset();
    for (const [zone, counts] of countNodes(tick))
      for (const state of nodeStates) this.nodes.set({ zone, state }, counts[state]);
    this.minimum.set(findGate(tick.gates, "minimum")?.reason.minimum.nodes ?? policy.minNodes);
    this.maximum.set(policy.maxNodes);
    this.target.set(targetNodes(tick));
    const pending = findGate(tick.gates, "pending")?.reason;
    this.pending.set({ cause: "no-worker" }, sumOf(pending?.tasks ?? []));
    this.pending.set({ cause: "unplaceable" }, sumOf(pending?.unplaceable ?? []));
    this.atMax.set(isAtMax(tick) ? 1 : 0);
    this.backoff.reset();
    for (const [zone, { until, down }] of Object.entries(decision.memory.zones))
      if (down || until > at) this.backoff.set({ zone, reason: down ? "down" : "failed" }, 1);
    for (const { cause, lastAt } of Object.values(decision.memory.groups ?? {}))
      if (cause.code === "went-down" && lastAt === at) this.failed.inc({ reason: "went-down" });
    this.noteJoins(tick, decision);
  }

  /** A worker that was in flight at the last tick and is ready now has joined. */
  private noteJoins({ observation, at }: Tick, { memoryWithoutVerdict, memory }: Decision): void {
    const ready = new Set(observation?.nodes.filter(({ state }) => state === "ready").map(nodeKey));
    const inFlight = new Set(memoryWithoutVerdict.inFlight.map(nodeKey));
    for (const [key, since] of this.inFlight)
      if (!inFlight.has(key) && ready.has(key)) this.join.observe((at - since) / 1000);
    this.inFlight.clear();
    for (const node of memory.inFlight) this.inFlight.set(nodeKey(node), node.since);
    for (const node of memoryWithoutVerdict.inFlight) {
      const key = nodeKey(node);
      if (node.failure?.code !== "did-not-join" || this.late.has(key)) continue;
      this.late.add(key);
      this.failed.inc({ reason: "join-deadline" });
    }
    for (const key of this.late) if (!inFlight.has(key)) this.late.delete(key);
  }
}

function sumOf(tasks: readonly TaskCount[]): number {
  return tasks.reduce((sum, { count }) => sum + count, 0);
}
