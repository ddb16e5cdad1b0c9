import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { parse } from "yaml";

interface Job {
  readonly uses?: string;
  readonly if?: string;
  readonly "runs-on"?: string | readonly string[];
  readonly environment?: string;
  readonly needs?: string;
  readonly permissions?: Record<string, string>;
  readonly "timeout-minutes"?: number;
  readonly env?: Record<string, string>;
  readonly steps?: readonly { readonly uses?: string; readonly run?: string }[];
}
interface Workflow {
  readonly on: unknown;
  readonly permissions: Record<string, string>;
  readonly jobs: Record<string, Job>;
}

const root = join(__dirname, "..");
const folder = join(root, ".github", "workflows");
const workflows = new Map(
  readdirSync(folder).map((file) => [file, parse(readFileSync(join(folder, file), "utf8")) as Workflow]),
);
const workflowOf = (file: string): Workflow => workflows.get(file) ?? expect.fail(`no ${file}`);
const stepsOf = ({ jobs }: Workflow): NonNullable<Job["steps"]> =>
  Object.values(jobs).flatMap(({ steps = [] }) => steps);

describe("every workflow", () => {
  for (const [file, workflow] of workflows) {
    it(`${file} takes actions of others by their digest, ends, and may read unless a job says more`, () => {
      for (const { uses } of stepsOf(workflow))
        if (uses !== undefined) expect(uses).to.match(/^[\w-]+\/[\w-]+@[0-9a-f]{40}$/);
      for (const { uses, ...job } of Object.values(workflow.jobs)) {
        if (uses === undefined) expect(job["timeout-minutes"]).to.be.a("number");
        else expect([...workflows.keys()]).to.include(uses.replace("./.github/workflows/", ""));
      }
      expect(workflow.permissions).to.deep.equal({ contents: "read" });
    });
  }

  it("runs targets of the Makefile that exist", () => {
    const targets = new Set(
      [...readFileSync(join(root, "Makefile"), "utf8").matchAll(/^([a-z-]+):/gm)].map(([, name]) => name),
    );
    const made = [...workflows.values()]
      .flatMap(stepsOf)
      .flatMap(({ run = "" }) => /^make ([a-z-]+)$/.exec(run)?.[1] ?? []);
    expect(made).to.include.members(["check", "check-tools", "test", "toolchain"]);
    for (const target of made) expect([...targets]).to.include(target);
  });
});

describe("the workflows of main", () => {
  it("check each push, and prove everything once a night", () => {
    expect(workflowOf("check.yml").on).to.deep.equal({ push: { branches: ["main"] }, workflow_call: null });
    expect(workflowOf("nightly.yml").on).to.have.all.keys("schedule", "workflow_dispatch");
  });

  it("run on a machine of one's own nothing but main", () => {
    const own = [...workflows].flatMap(([file, { jobs }]) =>
      Object.values(jobs)
        .filter((job) => [job["runs-on"]].flat().includes("self-hosted"))
        .map((job) => [file, job.if]),
    );
    expect(own).to.deep.equal([
      ["backup.yml", "github.ref == 'refs/heads/main' && vars.SWARM_BACKUP_STACK != ''"],
      ["diff.yml", "github.ref == 'refs/heads/main' && vars.SWARM_DIFF_STACK != ''"],
      ["nightly.yml", "github.ref == 'refs/heads/main'"],
    ]);
  });
});

describe("the workflow of the backups", () => {
  it("verifies a backup that lacks parts, and fails anyway", () => {
    const script = stepsOf(workflowOf("backup.yml")).find(({ run = "" }) => run.includes("backup verify"))?.run ?? "";
    const folder = mkdtempSync(join(tmpdir(), "backup-step-"));
    const swarmctl = `#!/bin/sh\necho "$3 $4" >>${folder}/log\n[ "$3" != run ] || { echo prod/TIME.age; exit 3; }\n`;
    writeFileSync(join(folder, "node"), swarmctl, { mode: 0o755 });
    const env = { PATH: `${folder}${delimiter}${process.env["PATH"] ?? ""}` };
    expect(spawnSync("bash", ["-e", "-c", script], { env }).status).to.equal(3);
    expect(readFileSync(join(folder, "log"), "utf8")).to.equal("run --stack\nverify prod/TIME.age\n");
  });
});

describe("the workflow that compares the cluster", () => {
  const script = stepsOf(workflowOf("diff.yml")).find(({ run = "" }) => run.includes("cluster diff"))?.run ?? "";
  for (const [what, codes, status] of [
    ["passes without differences", [0], 0],
    ["fails at once for differences", [3, 0], 3],
    ["compares again after an update", [75, 75, 0], 0],
    ["fails for differences that remain after an update", [75, 3, 0], 3],
    ["fails if the lock stays", [75, 75, 75, 75, 0], 75],
  ] as const) {
    it(what, () => {
      const folder = mkdtempSync(join(tmpdir(), "diff-step-"));
      writeFileSync(join(folder, "node"), "#!/bin/sh\nread -r code\nexit $code\n", { mode: 0o755 });
      writeFileSync(join(folder, "sleep"), "#!/bin/sh\n", { mode: 0o755 });
      const env = { PATH: `${folder}${delimiter}${process.env["PATH"] ?? ""}` };
      const input = `${codes.join("\n")}\n`;
      expect(spawnSync("bash", ["--norc", "-e", "-c", script], { env, input }).status).to.equal(status);
    });
  }
});

describe("the workflow of a pull request", () => {
  const workflow = workflowOf("pull-request.yml");
  const steps = stepsOf(workflow);

  it("may read, and only a job that runs nothing of the request may comment", () => {
    expect(workflow.on).to.equal("pull_request");
    const writers = Object.entries(workflow.jobs).filter(([, { permissions = {} }]) =>
      Object.values(permissions).includes("write"),
    );
    expect(writers.map(([name, { permissions, needs }]) => [name, permissions, needs])).to.deep.equal([
      ["comment", { "pull-requests": "write" }, "preview"],
    ]);
    for (const [, job] of writers) {
      for (const { uses, run = "" } of job.steps ?? [])
        expect(`${uses ?? ""}${run}`).to.match(/^(actions\/download-artifact@|gh pr comment )/);
    }
  });

  it("gives production secrets only to the job that waits for a reviewer, and never to forks", () => {
    const withSecrets = Object.entries(workflow.jobs).filter(([, job]) => JSON.stringify(job).includes("secrets."));
    expect(withSecrets.map(([name, { environment, if: condition }]) => [name, environment, condition])).to.deep.equal([
      ["preview", "preview", "github.event.pull_request.head.repo.full_name == github.repository"],
    ]);
    // what `npm ci` runs needs none
    for (const job of Object.values(workflow.jobs)) expect(JSON.stringify(job.env ?? {})).not.to.include("secrets.");
  });

  it("puts nothing of the request's author into a command line", () => {
    const expressions = steps.flatMap(({ run = "" }) =>
      [...run.matchAll(/\$\{\{\s*(.+?)\s*\}\}/g)].map(([, expression]) => expression),
    );
    expect(expressions).to.deep.equal(["github.event.pull_request.number"]);
  });

  it("runs no program that it fetches without a sum: its Pulumi is the one that the project builds", () => {
    for (const { run = "" } of steps) expect(run).not.to.match(/curl|wget|\|\s*(ba|da)?sh\b/);
    expect(workflow.jobs["preview"]?.env).to.include({ SWARM_TOOLCHAIN: "build" });
    const calls = steps.flatMap(({ run = "" }) => run.split("\n")).filter((line) => /\bpulumi /.test(line));
    expect(calls).to.have.length(2);
    for (const call of calls) expect(call.trim()).to.match(/^toolchain\/toolchain exec pulumi preview /);
  });
});
