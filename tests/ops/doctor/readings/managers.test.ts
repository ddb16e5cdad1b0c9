import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { managerScript, parseManager } from "../../../../ops/doctor/readings/managers";
import type { ManagerProbes } from "../../../../ops/doctor/plan-probes";
import { certificatePath } from "../../../support/certificate";

/**
 * A swarm's port, as a program of its own, because the test waits for the script. It closes a connection with invalid
 * data. At 127.0.0.2, packets of more than 100 bytes do not arrive.
 */
const swarmPort = `require("node:net")
  .createServer((socket) => socket.on("data", ({ length }) => {
    if (length <= 100 || !socket.localAddress.endsWith("127.0.0.2")) socket.destroy();
  }).on("error", () => {}))
  .listen(0, function () { console.log(this.address().port); })`;

/** The programs of a node that this machine may lack, or that would tell of this machine. */
const programs = {
  ip: `case "$*" in
*"address show to 10.20.0.5/32"*) echo "2: ens3 inet 10.20.0.5/24" ;;
*"route get"*) echo "10.0.1.4 dev eth0 src 10.0.1.3 uid 0" ;;
*"link show dev eth0"*) echo '9: eth0@if10: <UP> mtu 1400 qdisc noqueue' ;;
esac`,
  curl: `case "$*" in
*docker.sock*) echo '{"Swarm":{"LocalNodeState":"locked"}}' ;;
*:9103/) printf '# TYPE x gauge\\nswarm_backup_timestamp_seconds 1767225600\\nswarm_backup_drill_timestamp_seconds 0\\nswarm_backup_state_timestamp_seconds 2\\nswarm_backup_start_timestamp_seconds 1\\n' ;;
*) printf 200 ;;
esac`,
  systemctl: 'shift; for unit; do [ "$unit" = swarm-overlays ] && echo failed || echo active; done',
  iptables: `[ "$*" = "-w 10 -t raw -C PREROUTING -d 169.254.169.254/32 -j DROP" ]`,
  "dpkg-query": `echo 'hi  docker.io'; echo 'ii  runc'; exit 1`,
  docker: `case "$*" in *ResolvConfPath*) echo "4711 /resolv.conf" ;; *) echo 4711 ;; esac`,
  nsenter: `[ "$1 $2 $3" = "-t 4711 -n" ] || exit 1; shift 3; exec "$@"`,
  // in the place of a mount: a name with two tasks
  unshare: `echo "10.0.1.3        $6"; echo "10.0.1.4        $6"`,
  // az2 is whole, az3 has a link with a small MTU, az4 does not answer
  ping: `case "$*" in *10.0.2.4) exit 0 ;; *1372*10.0.3.4) exit 1 ;; *10.0.3.4) exit 0 ;; *) exit 1 ;; esac`,
};

describe("managerScript", () => {
  const folder = mkdtempSync(join(tmpdir(), "doctor-"));
  const listener: Server = createServer();
  let port = 0;
  const report = (trials: Partial<ManagerProbes>, adapt = (script: string): string => script): string => {
    const script = adapt(
      managerScript({
        vip: "10.20.0.5",
        ports: [],
        container: undefined,
        dnsName: "tasks.x",
        targets: [],
        managers: [],
        hasBackups: true,
        ...trials,
      }),
    )
      .replaceAll(/\/etc\/(swarm|sysctl\.d)/g, folder)
      .replaceAll("/var/lib/docker", folder)
      .replaceAll("/proc/sys/net/netfilter", folder)
      .replaceAll("/run/reboot-required", join(folder, "reboot-required"));
    const { stdout, stderr } = spawnSync("bash", ["-c", script], {
      env: { PATH: `${folder}:${process.env["PATH"] ?? ""}` },
      encoding: "utf8",
      // from a socket, bash takes itself for a login and reads ~/.bashrc
      stdio: ["ignore", "pipe", "pipe"],
      timeout: 60_000,
    });
    expect(stderr).to.equal("");
    return stdout;
  };

  before(async () => {
    for (const [name, text] of Object.entries(programs)) {
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`);
      chmodSync(join(folder, name), 0o755);
    }
    mkdirSync(join(folder, "swarm", "certificates"), { recursive: true });
    const certificate = spawnSync("cat", [certificatePath]).stdout;
    for (const name of ["swarm-node.crt", "swarm-root-ca.crt"])
      writeFileSync(join(folder, "swarm", "certificates", name), certificate);
    writeFileSync(join(folder, "node.env"), "ADDRESS=127.0.0.1\n");
    writeFileSync(join(folder, "keepalived.conf"), "");
    writeFileSync(join(folder, "reboot-required"), "");
    writeFileSync(join(folder, "nf_conntrack_count"), "500\n");
    writeFileSync(join(folder, "nf_conntrack_max"), "1000\n");
    writeFileSync(
      join(folder, "60-swarm.conf"),
      "# a comment\nkernel.pid_max = 1\nno.such.setting = 1\nkernel.ostype = Linux\n",
    );
    await new Promise<void>((resolve) => {
      listener.listen(0, "127.0.0.1", resolve);
    });
    ({ port } = listener.address() as AddressInfo);
  });
  after(() => {
    listener.close();
  });

  it("reports what the manager has, and what it reaches", () => {
    const text = report({
      ports: [port, 1],
      container: "c1",
      targets: [
        { zone: "az2", address: "10.0.2.4" },
        { zone: "az3", address: "10.0.3.4" },
        { zone: "az4", address: "10.0.4.4" },
      ],
    });
    const facts = parseManager("m", text, Date.now());
    expect(facts.disk).to.be.within(0, 100);
    expect(facts.inodes).to.be.within(0, 100);
    expect(Math.abs(facts.clockAhead)).to.be.below(30);
    expect(facts.otherSettings).to.have.length(1);
    expect(facts.otherSettings[0]).to.match(/^kernel\.pid_max is \d+, not 1$/);
    expect({
      ...facts,
      ports: [...facts.ports].sort((one, other) => one.port - other.port),
      paths: [...facts.paths].sort((one, other) => one.zone.localeCompare(other.zone)),
    }).to.deep.include({
      conntrack: 50,
      certificateEnd: facts.rootCertificateEnd,
      units: [
        "docker",
        "swarm-guard",
        "swarm-node",
        "swarm-overlays",
        "swarm-reserve",
        "swarm-images.timer",
        "keepalived",
      ].map((unit) => ({ unit, state: unit === "swarm-overlays" ? "failed" : "active" })),
      hasMetadataGuard: true,
      unheldPackages: ["runc"],
      needsReboot: true,
      isLocked: true,
      backups: { newest: 1_767_225_600_000, state: 2000, drill: 0, start: 1000 },
      ports: [
        { port: 1, isOpen: false },
        { port, isOpen: true },
      ],
      holder: "200",
      resolved: ["10.0.1.3", "10.0.1.4"],
      paths: [
        { zone: "az2", address: "10.0.2.4", size: "full" },
        { zone: "az3", address: "10.0.3.4", size: "small" },
        { zone: "az4", address: "10.0.4.4", size: "none" },
      ],
    });
    expect(new Date(facts.certificateEnd).getUTCFullYear()).to.be.greaterThan(2100);
  });

  it("reports managers that get no packets of the full size", async () => {
    const server = spawn(process.execPath, ["-e", swarmPort], { stdio: ["ignore", "pipe", "inherit"] });
    try {
      const [line] = (await once(server.stdout, "data")) as [Buffer];
      const managers = ["127.0.0.1", "127.0.0.2"];
      const text = report({ managers }, (script) => script.replace("/2377", `/${line.toString().trim()}`));
      const { packets } = parseManager("m", text, Date.now());
      expect([...packets].sort((one, other) => one.address.localeCompare(other.address))).to.deep.equal([
        { address: "127.0.0.1", arePassed: true },
        { address: "127.0.0.2", arePassed: false },
      ]);
    } finally {
      server.kill();
    }
  });

  it("does not try the overlay from a manager without Traefik", () => {
    const facts = parseManager("m", report({}), Date.now());
    expect([facts.resolved, facts.paths, facts.ports]).to.deep.equal([undefined, [], []]);
  });

  it("gives a report in which nothing may be missing", () => {
    const text = report({});
    for (const key of ["disk", "conntrack", "certificate", "time"])
      expect(() => parseManager("m", text.replace(new RegExp(`^${key} .*$`, "m"), key), 0), key).to.throw(/^m: /);
  });
});
