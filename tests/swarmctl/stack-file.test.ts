import { expect } from "chai";
import { SettingsError } from "../../settings/errors";
import { UsageError } from "../../swarmctl/errors";
import { readConfig, settingsIn, withPlaces } from "../../swarmctl/stack-file";
import { withinCpuDeadline } from "../support/cpu-time";

const file = "Pulumi.x.yaml";
const good = `config:
  swarm:clusterName: c1
  swarm:zones: [az1]
  swarm:managerFlavor: m
  swarm:workerFlavor: m
  swarm:workerGroups:
    az1: {min: 1, max: 4}
  swarm:image: i
  swarm:externalNetwork: public
  swarm:adminCidrs: [198.51.100.0/24]
`;

describe("readConfig", () => {
  it("reads keys and empty values as Pulumi does", () => {
    const text =
      "x: &x {maxNodes: 3}\nconfig:\n  managers: 5\n  swarm:autoscale: {<<: *x}\n  swarm:demo:\n  a:config:b: 010\n";
    expect(readConfig(text, file)).to.deep.equal({
      "swarm:managers": 5,
      "swarm:autoscale": { maxNodes: 3 },
      "swarm:demo": "",
      "a:b": 8,
    });
    expect(readConfig("config:\n", file)).to.deep.equal({});
  });

  it("refuses repeated keys with their place", () => {
    expect(() => readConfig("config:\n  a:b: 1\n  a:c: {x: 1, x: 2}\n", file)).to.throw(
      `${file}: the key "x" is repeated at line 3, column 15; keep one.`,
    );
    expect(readConfig("x: &x {y: 1}\nz: &z {w: 1}\nconfig:\n  a:b: {<<: *x, <<: *z}\n", file)).to.deep.equal({
      "a:b": { y: 1, w: 1 },
    });
  });

  it("refuses characters that Pulumi refuses, or at which only Pulumi begins a new line", () => {
    const cases = { "\0": "\\u0000", "\u2028": "\\u2028", "\u2029": "\\u2029", "\u0085": "\\u0085", "\r": "\\u000d" };
    for (const [character, shown] of Object.entries(cases))
      expect(() => readConfig(`config:\n  # x${character}  swarm:managers: 5\n`, file)).to.throw(
        `${file}: line 2 has the invisible character ${shown}; remove it.`,
      );
    expect(readConfig("config:\r\n  a:b: x\ty\r\n", file)).to.deep.equal({ "a:b": "x\ty" });
  });

  it("refuses what Pulumi does not read as a configuration", () => {
    const cases = {
      "config: [1, 2]": `config is not a map; write each setting as "key: value".`,
      "config: swarm": `config is not a map; write each setting as "key: value".`,
      "- config": `the file is not a map; write each setting as "key: value".`,
      "config: {a:b: 1}\n---\nconfig: {a:b: 2}": "it has several YAML documents; keep one.",
      "config:\n  [a, b]: 1": "a list or a map is a key at line 2, column 3; use text.",
      "config:\n  <<: az3": "Merge sources must be maps or map aliases; correct the file.",
    };
    for (const [text, problem] of Object.entries(cases))
      expect(() => readConfig(`${text}\n`, file), text).to.throw(UsageError, `${file}: ${problem}`);
  });

  it("refuses settings outside of config, which Pulumi ignores, and a misspelt config", () => {
    const cases = {
      "config:\n  a:b: 1\nswarm:managers: 5\ndemo: true": `Pulumi ignores settings outside of config: "swarm:managers" at line 3, column 1; "demo" at line 4, column 1. Indent them, below "config:".`,
      "Config:\n  a:b: 1": `Pulumi ignores the key "Config" at line 1, column 1; did you mean "config"?`,
    };
    for (const [text, problem] of Object.entries(cases))
      expect(() => readConfig(`${text}\n`, file), text).to.throw(UsageError, `${file}: ${problem}`);
    const known =
      "zones: &zones [az1]\nencryptionsalt: v1:x\nx-config: 1\nenvironment: [x]\nconfig:\n  swarm:zones: *zones\n";
    expect(readConfig(known, file)).to.deep.equal({ "swarm:zones": ["az1"] });
  });

  it("reads whole numbers as Pulumi does, which knows those of YAML 1.1", () => {
    // what `pulumi config --json` shows of each
    const numbers = {
      "1_000": 1000,
      "0b11": 3,
      "0o17": 15,
      "017": 15,
      "0x1F": 31,
      "-0x1F": -31,
      "1__0": 10,
      "+5": 5,
      "08": 8,
    };
    const texts = ["_1", "0o8", "18:00", "0x", "1_a"];
    for (const [text, value] of Object.entries(numbers))
      expect(readConfig(`config:\n  a:b: ${text}\n`, file), text).to.deep.equal({ "a:b": value });
    for (const text of texts)
      expect(readConfig(`config:\n  a:b: ${text}\n`, file), text).to.deep.equal({ "a:b": text });
  });
});

describe("the time for a large file", () => {
  it("grows with its size, for unknown keys, wrong items and groups", () => {
    const numbers = Array.from({ length: 10_000 }, (_, index) => index);
    const cases = [
      { text: `${good}${numbers.map((number) => `  swarm:k${number}: 1\n`).join("")}`, minFaults: numbers.length },
      // a list that is too long is one fault
      { text: good.replace("[198.51.100.0/24]", `[${numbers.join(", ")}]`), minFaults: 1 },
      {
        text: good.replace("    az1:", `${numbers.map((number) => `    G${number}: {}\n`).join("")}    az1:`),
        minFaults: numbers.length,
      },
    ];
    for (const { text, minFaults } of cases) {
      let faults: readonly { readonly place?: string }[] = [];
      withinCpuDeadline(() => {
        try {
          settingsIn(text, file);
        } catch (error) {
          if (!(error instanceof SettingsError)) throw error;
          ({ faults } = error);
        }
      });
      expect(faults.length).to.be.at.least(minFaults);
    }
  });
});

describe("settingsIn", () => {
  const placesOf = (text: string): string[] => {
    try {
      settingsIn(text, file);
    } catch (error) {
      if (error instanceof SettingsError) return error.faults.map(({ place, path }) => `${place ?? "?"} ${path}`);
      throw error;
    }
    return [];
  };

  it("takes a good file, with a key that is there without a value", () => {
    expect(settingsIn(`${good}  managers: 5\n  swarm:autoscale:\n`, file)).to.include({
      managers: 5,
      clusterName: "c1",
    });
  });

  it("names the file and the line of every fault", () => {
    const text = `${good.replace("max: 4", "max: 4, flavour: x").replace("  swarm:image: i\n", "")}  swam:managers: 5
  swarm:demo: maybe
  swarm:autoscale:
    # so that the line is another one
    cpuThreshold:
    schedules:
      - {days: [mon], from: "07:00", to: "19:00", timeZone: UTC, minNodes: 1}
      - {days: [mon], from: 420, to: "19:00", timeZone: UTC, minNodes: 1}
`;
    expect(placesOf(text)).to.have.members([
      `${file}:10 swam:managers`,
      `${file}:7 settings.workerGroups.az1.flavour`,
      `${file} settings.image`,
      `${file}:11 settings.demo`,
      `${file}:14 settings.autoscale.cpuThreshold`,
      `${file}:17 settings.autoscale.schedules.1.from`,
    ]);
  });

  it("finds keys with dots in them, and what an alias stands for", () => {
    const text =
      "x: &x\n  az1: 1\nconfig:\n  swarm:registryCertificates:\n    a: 1\n    a.b: 2\n  swarm:workerGroups: *x\n";
    const paths = ["settings.registryCertificates.a.b", "settings.workerGroups.az1"];
    expect(
      withPlaces(
        paths.map((path) => ({ path, problem: "" })),
        text,
        file,
      ).map(({ place }) => place),
    ).to.deep.equal([`${file}:6`, `${file}:2`]);
  });
});
