import { expect } from "chai";
import { align } from "../../ops/table";
import { courseRows, shortfalls, type Course } from "./chaos/course";
import { endure, untilWhole } from "./chaos/endure";
import { faults } from "./chaos/faults";
import { isEmulated, lab, labIsUp } from "./support/lab";
import { say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { reportFailures } from "./support/suite";

/** As `make up` builds it. */
const cluster = new LabStack("lab", labConfiguration());

/** Names of the faults to make, with commas. Default: all. */
const wanted = (process.env["FAULT"] ?? "").split(",").filter((name) => name !== "");
const unknown = wanted.filter((one) => !faults.some(({ name }) => name === one));
if (unknown.length > 0)
  throw new Error(`FAULT: unknown: ${unknown.join(", ")}; use ${faults.map(({ name }) => name).join(", ")}.`);
const chosen = faults.filter(({ name }) => wanted.length === 0 || wanted.includes(name));

describe("a cluster under faults", () => {
  const courses: Course[] = [];
  reportFailures(cluster, () => {
    process.stdout.write(`\n${align(courseRows(courses))}\n`);
  });

  before("a cluster", async () => {
    if (!labIsUp()) await lab("up");
    // a standing one gets this configuration, and a new one is built
    const { seconds } = await cluster.up();
    say(`up: ${Math.round(seconds)} s`);
  });

  // the next fault needs a cluster that is well: a failure here ends the run
  afterEach("a cluster that is well", async () => {
    await untilWhole(await cluster.outputs());
  });

  for (const fault of chosen) {
    it(`${fault.name}: ${fault.what}`, async () => {
      const course = await endure(cluster, fault);
      courses.push(course);
      expect(shortfalls(course, isEmulated())).to.deep.equal([]);
    });
  }
});
