import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { Workspace } from "./workspace";

/** A Pulumi project with one part of the program, for a cloud that has only the services that this part needs. */
export class SmallProgram extends Workspace {
  /** @param environment more variables for Pulumi. */
  constructor(private readonly environment: NodeJS.ProcessEnv = {}) {
    super(environment);
  }

  /** Creates the stack `test`. @param login selects the cloud. */
  async begin(login: NodeJS.ProcessEnv): Promise<void> {
    Object.assign(this.environment, login);
    mkdirSync(join(this.folder, "state"));
    this.link("package.json", "node_modules", "toolchain", "components");
    const project = {
      name: "small",
      runtime: { name: "nodejs", options: { typescript: false } },
      main: "index.js",
      plugins: { providers: [{ name: "openstack", path: "toolchain/openstack" }] },
    };
    writeFileSync(join(this.folder, "Pulumi.yaml"), stringify(project));
    await this.pulumi("stack", "init", "test");
  }

  /** Runs an update with a new program. @param code JavaScript, which can require "./components/…". */
  async up(code: string): Promise<string> {
    writeFileSync(join(this.folder, "index.js"), `require("tsx/cjs");\n${code}\n`);
    return this.pulumi("up", "--yes", "--skip-preview");
  }
}
