import { OpenStack } from "../../../ops/openstack/client";
import type { UpdateStep } from "../../../ops/pulumi/events";
import type { StackPlace } from "../../../ops/pulumi/run";
import { lockHolder } from "../../../ops/stack-state/locks";
import { stateVersion } from "../../../ops/stack-state/state";
import { readDeployedSettings } from "../../../ops/update/deployed-settings";
import { programFingerprint } from "../../../ops/update/program";
import { runUpdate, UpdateError } from "../../../ops/update/update";
import type { ClusterOutputs } from "../../../settings/outputs";
import type { FlavorSizes } from "../../model/policy";
import type { StackPort, UpdateOrder } from "../ports";
import { CachedCloud } from "./cached-cloud";
import { askBackend, CachedOutputs } from "./cached-outputs";

export interface StackTargetOptions {
  readonly environment: NodeJS.ProcessEnv;
  readonly say: (line: string) => void;
  /** Receives Pulumi's output. */
  readonly onPulumiOutput: (text: string) => void;
  /** Milliseconds since any fixed moment, for the ages of what is cached; by default by a clock that nobody sets. */
  readonly now?: () => number;
}

/** The stack as the loop sees it: cached outputs, and updates through `runUpdate`, like all others. */
export class StackTarget implements StackPort {
  readonly program: string;
  private readonly cachedOutputs: CachedOutputs;
  private readonly cloud: CachedCloud;
  /** The settings of the last update, and the version of the state that has them. */
  private settings: { readonly version: string; readonly text: Promise<string | undefined> } | undefined;

  constructor(
    private readonly place: StackPlace,
    private readonly options: StackTargetOptions,
  ) {
    const { environment, say, now = () => performance.now() } = options;
    this.program = programFingerprint(place.project);
    this.cachedOutputs = new CachedOutputs(place, environment, say, now);
    this.cloud = new CachedCloud(environment, say, now);
  }

  async outputs(fresh: boolean): Promise<ClusterOutputs> {
    return this.cachedOutputs.get(fresh);
  }

  async lockHolder(): Promise<string | undefined> {
    return askBackend(lockHolder, this.place, this.options.environment);
  }

  async unavailableZones(): Promise<readonly string[]> {
    return Promise.resolve(this.cloud.unavailableZones());
  }

  async flavors(): Promise<FlavorSizes> {
    return this.cloud.flavors();
  }

  /** Reads the settings of the last update. */
  readAhead(): void {
    const { version } = this.cachedOutputs;
    if (version === undefined || version === this.settings?.version) return;
    // after a failure, the update reads them itself and reports why it cannot
    const text = readDeployedSettings(this.place, this.options.environment).catch(() => undefined);
    this.settings = { version, text };
  }

  /** The settings that `readAhead` has read; undefined if the state has changed since. */
  private async settingsReadAhead(): Promise<string | undefined> {
    const { settings } = this;
    if (settings === undefined) return undefined;
    const version = await askBackend(stateVersion, this.place, this.options.environment);
    return version === settings.version ? settings.text : undefined;
  }

  async update({ timeoutSeconds, replace, ...sets }: UpdateOrder, signal: AbortSignal): Promise<readonly UpdateStep[]> {
    const { environment, onPulumiOutput } = this.options;
    try {
      return await runUpdate({
        place: this.place,
        ...sets,
        ...(replace === undefined ? {} : { replace: replace.serverUrn }),
        asDeployed: true,
        deployedSettings: await this.settingsReadAhead(),
        environment,
        timeoutSeconds,
        onOutput: onPulumiOutput,
        signal,
      });
    } catch (error) {
      throw error instanceof UpdateError
        ? new UpdateError(error.message, await this.withNovaFaults(error.steps), error.interrupted)
        : error;
    }
  }

  /** Adds Nova's reason why a server did not start: the provider's error has only its id. */
  private async withNovaFaults(steps: readonly UpdateStep[]): Promise<UpdateStep[]> {
    return Promise.all(
      steps.map(async (step) => {
        const id = /Error waiting for instance \(([0-9a-f-]{36})\)/.exec(step.error ?? "")?.[1];
        if (id === undefined) return step;
        const fault = await OpenStack.open(this.options.environment)
          .then((cloud) => cloud.serverFault(id))
          .catch(() => undefined);
        return fault === undefined ? step : { ...step, error: `${fault} (${step.error ?? ""})` };
      }),
    );
  }
}
