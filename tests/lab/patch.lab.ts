import { expect } from "chai";
import { lab } from "./support/lab";
import { onNamed } from "./support/on-manager";
import { refusal, say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());
const patched = ["lab-worker-az1-0", "lab-manager-az3-0", "lab-manager-az1-0"];

/** The lab's package cache (docs/lab.md), and of Debian's suites only a small one, because an emulated apt is slow. */
const proxy = 'Acquire::http::Proxy "http://172.24.4.3:3142";';
const source =
  "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian-security trixie-security main";

/** The images of the lab's servers have a Docker that is not from a package. So only the system is upgraded here. */
describe("Upgrades in place on the lab", () => {
  reportFailures(cluster);
  const onEach = async (script: string): Promise<ReadonlyMap<string, string>> => {
    const outputs = await cluster.outputs();
    return new Map(
      await Promise.all(
        outputs.nodes.map(async ({ name }) => [name, (await onNamed(outputs, name, script)).trim()] as const),
      ),
    );
  };
  const boots = (): Promise<ReadonlyMap<string, string>> => onEach("cat /proc/sys/kernel/random/boot_id");

  it("are refused while the nodes reach no package sources", async () => {
    await lab("up");
    await cluster.up();
    await onEach("rm -f /etc/apt/apt.conf.d/90lab");
    const said = await refusal(swarmctl(cluster, "cluster", "patch", "--stack=lab"));
    expect(said).to.include("nothing was changed").and.include("swarmctl cluster rollout lab");
  });

  it("drain, upgrade and reboot one node after the other, while requests are served", async () => {
    await onEach(
      `echo '${proxy}' >/etc/apt/apt.conf.d/90lab; rm -f /etc/apt/sources.list.d/*; echo '${source}' >/etc/apt/sources.list`,
    );
    const outputs = await cluster.outputs();
    for (const name of patched) await onNamed(outputs, name, "touch /run/reboot-required");
    const before = await boots();
    const tally = await underTraffic(outputs.demoUrl ?? "", "upgrades in place", async () => {
      const { seconds } = await swarmctl(cluster, "cluster", "patch", "--stack=lab");
      say(`patch: ${Math.round(seconds)} s, ${patched.length} nodes or more rebooted`);
    });
    // the ingress address leaves its holder and comes back; each move can end a request that is on its way
    expect(failures(tally), tally.report).to.be.at.most(2);
    const after = await boots();
    for (const name of patched) expect(after.get(name), name).not.to.equal(before.get(name));
    for (const { Spec } of await cluster.nodes())
      expect([
        Spec.Availability,
        Object.keys(Spec.Labels ?? {}).filter((label) => label.startsWith("swarm.")),
      ]).to.deep.equal(["active", []]);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("have nothing left to do", async () => {
    const { output } = await swarmctl(cluster, "cluster", "patch", "--stack=lab");
    expect(output).to.include("there is nothing to upgrade");
  });
});
