import { expect } from "chai";
import fc from "fast-check";
import { placedGroups } from "../../components/plan";
import { countWorkers, type WorkerSets } from "../../settings/ordinals";
import { withSuccessors } from "../../settings/successors";
import { goodSettings } from "../support/settings";

type Groups = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The worker sets after an edit of the groups. */
function after(edited: Groups, groups: Groups, workerSets: WorkerSets): WorkerSets {
  const settingsOf = (workerGroups: Groups): ReturnType<typeof goodSettings> =>
    goodSettings({ zones: ["az1", "az2", "az3", "az4"], workerGroups });
  return withSuccessors(settingsOf(edited), { workerSets, workerGroups: placedGroups(settingsOf(groups)) });
}

describe("withSuccessors", () => {
  const az1 = { min: 1, max: 4 };
  const az2 = { min: 1, max: 4 };
  const az3 = { min: 1, max: 4 };
  const held = { az1: [0, 1], az2: [0, 5], az3: [0, 1] };

  it("changes nothing as long as no group is removed", () => {
    expect(after({ az1, az2, az3 }, { az1, az2, az3 }, held)).to.deep.equal(held);
  });

  it("lets only a group with user namespaces take over from one with them", () => {
    const remapped = { ...az1, userNamespaces: true };
    expect(after({ az1, az2: remapped }, { az1, az2: remapped, az3: remapped }, held)).to.deep.equal({
      az1: [0, 1],
      az2: [0, 1, 2, 5],
    });
  });

  it("spreads the workers of a removed group over the others, the smallest first", () => {
    expect(after({ az1, az2 }, { az1, az2, az3 }, held)).to.deep.equal({ az1: [0, 1, 2], az2: [0, 1, 5] });
    expect(after({ az1, az2 }, { az1, az2, az3 }, { ...held, az2: [3] })).to.deep.equal({
      az1: [0, 1, 2],
      az2: [0, 3],
    });
  });

  it("keeps to the max of each group", () => {
    const full = { min: 1, max: 2 };
    expect(after({ az1: full, az2 }, { az1, az2, az3 }, held)).to.deep.equal({ az1: [0, 1], az2: [0, 1, 2, 5] });
    expect(after({ az1: full, az2: full }, { az1, az2, az3 }, held)).to.deep.equal({ az1: [0, 1], az2: [0, 5] });
  });

  it("counts the workers that a new group gets anyway", () => {
    const az4 = { min: 2, max: 4 };
    expect(after({ az1, az2, az4 }, { az1, az2, az3 }, held)).to.deep.equal({ az1: [0, 1], az2: [0, 5], az4: [0, 1] });
  });

  it("takes over only from groups with the same flavor and labels", () => {
    const gpu = { zone: "az3", min: 1, max: 4, flavor: "gpu", labels: { gpu: "yes" } };
    expect(after({ az1, gpu }, { az1, az2, gpu }, { az1: [0], az2: [0], gpu: [0] })).to.deep.equal({
      az1: [0, 1],
      gpu: [0],
    });
    expect(after({ az1 }, { az1, gpu }, { az1: [0], gpu: [0, 1] })).to.deep.equal({ az1: [0] });
  });

  it("keeps the size of the cluster if there is room, and stays within the limits", () => {
    const sets = fc.array(fc.nat(3), { minLength: 4, maxLength: 4 });
    fc.assert(
      fc.property(sets, fc.integer({ min: 1, max: 8 }), (sizes, max) => {
        const group = { min: 0, max };
        const groups = { az1: group, az2: group, az3: group, az4: group };
        const before = Object.fromEntries(
          Object.keys(groups).map((name, index) => [
            name,
            Array.from({ length: Math.min(max, sizes[index] ?? 0) }, (_, ordinal) => ordinal),
          ]),
        );
        const result = after({ az1: group, az2: group }, groups, before);
        expect(countWorkers(result)).to.equal(Math.min(countWorkers(before), 2 * max));
        for (const ordinals of Object.values(result)) expect(ordinals.length).to.be.at.most(max);
        for (const name of ["az1", "az2"]) expect(result[name]).to.include.members(before[name] ?? []);
      }),
    );
  });
});
