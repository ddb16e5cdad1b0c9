import type { KeptRecord } from "../../ops/swarm/config-record";
import type { ClusterOutputs } from "../../settings/outputs";
import type { FlavorSizes } from "../model/policy";
import type { NotifyPort, StackPort, SwarmPort, SwarmView, UpdateOrder } from "./ports";

// Ports of a dry run: they read from the real ones and change nothing. The record stays in this process's memory.

export class DrySwarm implements SwarmPort {
  private kept: KeptRecord | undefined;

  constructor(
    private readonly real: SwarmPort,
    private readonly say: (line: string) => void,
  ) {}

  async view(access: ClusterOutputs["access"]): Promise<SwarmView> {
    const view = await this.real.view(access);
    return this.kept === undefined ? view : { ...view, record: this.kept };
  }

  async writeRecord(text: string, known: KeptRecord | undefined): Promise<KeptRecord> {
    this.kept = { id: "dry run", version: (known?.version ?? 0) + 1, text };
    return Promise.resolve(this.kept);
  }

  async drain(nodeId: string, label: string): Promise<void> {
    return this.would(`drain node ${nodeId} (${label})`);
  }
  async pause(nodeId: string): Promise<void> {
    return this.would(`pause node ${nodeId} as a spare`);
  }
  async activate(nodeId: string): Promise<void> {
    return this.would(`activate node ${nodeId}`);
  }
  async forceUpdate(serviceId: string): Promise<void> {
    return this.would(`force-update service ${serviceId}`);
  }
  async setReplicas(serviceId: string, replicas: number): Promise<void> {
    return this.would(`set service ${serviceId} to ${replicas} replicas`);
  }
  close(): void {
    this.real.close();
  }

  private async would(what: string): Promise<void> {
    this.say(`dry run: it would ${what}.`);
    return Promise.resolve();
  }
}

export class DryStack implements StackPort {
  private lastSaid = "";

  /** @param program the fingerprint that counts as this program's; by default that of the checkout. */
  constructor(
    private readonly real: StackPort,
    private readonly say: (line: string) => void,
    readonly program = real.program,
  ) {}

  async outputs(fresh: boolean): Promise<ClusterOutputs> {
    return this.real.outputs(fresh);
  }
  readAhead(): void {
    // a dry run starts no update
  }
  async lockHolder(): Promise<string | undefined> {
    return this.real.lockHolder();
  }
  async unavailableZones(): Promise<readonly string[]> {
    return this.real.unavailableZones();
  }
  async flavors(): Promise<FlavorSizes> {
    return this.real.flavors();
  }

  async update({ wanted, replace }: UpdateOrder): Promise<readonly []> {
    const text =
      replace === undefined ? `create the worker sets ${JSON.stringify(wanted)}` : `replace ${replace.name} in place`;
    if (text !== this.lastSaid) this.say(`dry run: an update would ${text}.`);
    this.lastSaid = text;
    return Promise.resolve([]);
  }
}

/** Sends no notifications. */
export const noNotifications: NotifyPort = {
  scaled: async () => Promise.resolve(),
  blind: async () => Promise.resolve(),
};
