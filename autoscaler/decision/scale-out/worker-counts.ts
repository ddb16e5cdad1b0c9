import { countByGroup, type NodeRef } from "../../model/observation";
import type { Situation } from "../situation/situation";
import type { Leaving } from "../situation/worker-states";

/** The numbers of workers by group. They change with each worker that a placement gains. */
export class WorkerCounts {
  /** Planned number of workers. */
  private readonly plannedBy: Map<string, number>;
  /** Running workers that are being removed: they count towards the maximum until they are gone. */
  private readonly leaving: Map<string, number>;
  private readonly dead: ReadonlyMap<string, number>;
  /** Workers that run nothing. */
  private readonly idle: ReadonlyMap<string, number>;
  private readonly stalled: ReadonlyMap<string, number>;
  private readonly spares: Map<string, number>;

  constructor(private readonly situation: Situation) {
    const { policy, sets, dead, lost, stalled, spares, leaving } = situation;
    this.dead = countByGroup(dead);
    this.idle = countByGroup(lost);
    this.stalled = countByGroup(stalled);
    this.spares = new Map(countByGroup(spares));
    this.plannedBy = new Map(policy.groups.map(({ name }) => [name, sets.get(name)?.length ?? 0]));
    this.leaving = new Map(countByGroup(leaving.filter(isRunning)));
  }

  /** Number of workers that counts towards the maximum: existing and planned ones, including those that are leaving. */
  get total(): number {
    return this.sum((group) => this.size(group));
  }

  get liveTotal(): number {
    return this.sum((group) => this.live(group));
  }

  /** Workers of a group that run or are in flight, without spares and those that are lost, stalled or leaving. */
  live(group: string): number {
    return this.present(group) - (this.stalled.get(group) ?? 0) - (this.spares.get(group) ?? 0);
  }

  /** Planned workers of a group without those that run nothing. */
  present(group: string): number {
    return this.planned(group) - (this.idle.get(group) ?? 0);
  }

  planned(group: string): number {
    return this.plannedBy.get(group) ?? 0;
  }

  /**
   * Workers that count towards the group's maximum, with `more` added. Dead ones count as far as the group's minimum
   * keeps them.
   */
  size(group: string, more = 0): number {
    const counted = this.planned(group) + more;
    const min = this.situation.groups.get(group)?.min ?? 0;
    const withDead = Math.min(min, counted + (this.dead.get(group) ?? 0));
    return Math.max(counted, withDead) + (this.leaving.get(group) ?? 0);
  }

  /** Counts a new worker. */
  add({ group }: NodeRef): void {
    change(this.plannedBy, group, 1);
  }

  /** Counts a worker whose drain is cancelled. */
  keep({ group }: NodeRef): void {
    change(this.plannedBy, group, 1);
    change(this.leaving, group, -1);
  }

  /** Counts a spare that is activated. */
  wake({ group }: NodeRef): void {
    change(this.spares, group, -1);
  }

  private sum(countOf: (group: string) => number): number {
    return this.situation.policy.groups.reduce((sum, { name }) => sum + countOf(name), 0);
  }
}

function change(counts: Map<string, number>, group: string, by: number): void {
  counts.set(group, (counts.get(group) ?? 0) + by);
}

/** Whether a worker that is being removed still runs. */
export function isRunning({ because }: Leaving): boolean {
  return because !== "did-not-join" && because !== "lost";
}
