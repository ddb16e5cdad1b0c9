import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { expect } from "chai";
import type { StateResource } from "../../ops/stack-state/state";
import { clusterOutputs, type ClusterOutputs } from "../../settings/outputs";
import { initSpec, nodeSpec, type InitSpec, type NodeSpec } from "../../settings/specs";
import { cloudAnswers, cloudCalls, tokens } from "./cluster";
import { specOf } from "./verbs";
import { mockEngine, waitForRegistrations, valueOf, type Answers, type Recorder } from "./pulumi";
import { outputsOf } from "./swarm";
import program from "../../index";

export interface Run {
  readonly recorder: Recorder;
  /** The stack's outputs. */
  readonly outputs: Record<string, unknown>;
  /** The part of them that other programs read. */
  readonly cluster: ClusterOutputs;
}

/** What the last run registered, whether the run succeeded or not. */
let last: Recorder | undefined;

/** Types of the resources that the last run registered; undefined before the first run. */
export function lastTypes(): string[] | undefined {
  return last?.registrations.map(({ type }) => type);
}

/** Logical names of the resources that the last run has registered so far. */
export function lastNames(): string[] {
  return last?.registrations.map(({ name }) => name) ?? [];
}

/**
 * Runs index.ts once with mocks instead of Pulumi's engine.
 *
 * @param answers outputs of resources, in addition to those of the fake cloud.
 */
export async function runProgram(
  configuration: Record<string, unknown>,
  previous?: ClusterOutputs,
  answers: Answers = {},
): Promise<Run> {
  const recorder = mockEngine({
    answers: {
      ...cloudAnswers(),
      ...answers,
      "pulumi:pulumi:StackReference": () => ({
        outputs: previous === undefined ? {} : { cluster: previous },
        secretOutputNames: ["cluster"],
      }),
    },
    calls: cloudCalls,
  });
  last = recorder;
  pulumi.runtime.setAllConfig(
    Object.fromEntries(
      Object.entries(configuration).map(([key, value]) => [
        `swarm:${key}`,
        typeof value === "string" ? value : JSON.stringify(value),
      ]),
    ),
  );
  const made = await program();
  expect(await pulumi.isSecret(made["cluster"] as pulumi.Output<unknown>), "the contract").to.equal(true);
  const outputs = await valueOf(pulumi.output(made));
  await waitForRegistrations();
  return { recorder, outputs, cluster: clusterOutputs.parse(outputs["cluster"]) };
}

/**
 * Runs an action while the stack's state consists of these resources, in the format of `pulumi stack export`.
 *
 * @param node script instead of Node.js, which runs the verbs that are no resources.
 */
export async function withState<T>(
  resources: readonly unknown[],
  action: () => Promise<T>,
  node = "exit 1",
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "swarm-test-program-"));
  const exported = JSON.stringify({ version: 3, deployment: { resources } });
  const programs = { pulumi: `cat <<'END'\n${exported}\nEND`, node };
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const path = process.env["PATH"];
  process.env["PATH"] = `${folder}:${path ?? ""}`;
  try {
    return await action();
  } finally {
    process.env["PATH"] = path;
  }
}

/** The resources of a manager that this program reads from the state. */
export function managerInState(name: string, address: string, floatingIp?: string): StateResource[] {
  const urn = (type: string, logicalName: string): string => `urn:pulumi:test::swarm::${type}::${logicalName}`;
  const port = "openstack:networking/port:Port";
  const command = "command:local:Command";
  const ip = "openstack:networking/floatingIp:FloatingIp";
  const environment = { SWARM_SPEC: JSON.stringify({ ...specOf(name), address }) };
  return [
    {
      urn: urn(port, `${name}-port`),
      type: port,
      inputs: { name, tags: ["cluster=test", "role=manager"], fixedIps: [{ ipAddress: address }] },
    },
    {
      urn: urn(command, `${name}-membership`),
      type: command,
      inputs: { create: "node --import tsx ops/main.ts admit-node", environment },
    },
    ...(floatingIp === undefined
      ? []
      : [{ urn: urn(ip, `${name}-ip`), type: ip, inputs: { tags: ["test", name] }, outputs: { address: floatingIp } }]),
  ];
}

/** The key that marks a value as a secret on its way to the engine. */
export const secretMark = "4dabf18193072939515e22adb298388d";
export interface Secret {
  readonly value: Readonly<Record<string, string>>;
}

/** The outputs of a cluster's last update. */
export const previousOutputs = outputsOf(
  "test",
  { az1: [1, 3], az2: [0, 1], az3: [] },
  {
    joinTokens: { manager: tokens.managerToken, worker: tokens.workerToken },
    access: { user: "swarm", privateKey: "key", managers: [] },
  },
);

export interface WrittenFile {
  readonly path: string;
  readonly permissions: string;
  readonly content: string;
}

function userData(inputs: Record<string, unknown>): { write_files: WrittenFile[] } {
  const value = inputs["userData"];
  const secret = typeof value === "object" && value !== null && "value" in value ? value.value : value;
  return parse(String(secret)) as { write_files: WrittenFile[] };
}

/** Paths of the files that user data writes. */
export function writtenPaths(inputs: Record<string, unknown>): string[] {
  return userData(inputs).write_files.map(({ path }) => path);
}

/** The file that user data writes to a path. */
export function writtenFile(inputs: Record<string, unknown>, path: string): WrittenFile | undefined {
  return userData(inputs).write_files.find((file) => file.path === path);
}

/** The spec that the init verb gets. */
export function initOf({ recorder }: Pick<Run, "recorder">): InitSpec {
  return initSpec.parse(
    JSON.parse((recorder.named("test-managers-init").inputs["environment"] as Secret).value["SWARM_SPEC"] ?? ""),
  );
}

/** The specs that the admissions of the nodes get. */
export function admissions({ recorder }: Run): NodeSpec[] {
  return recorder
    .ofType("command:local:Command")
    .filter(({ name }) => name.includes("-membership-"))
    .map(({ inputs }) => nodeSpec.parse(JSON.parse((inputs["environment"] as Secret).value["SWARM_SPEC"] ?? "")));
}
