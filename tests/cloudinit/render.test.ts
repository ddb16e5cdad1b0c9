import { expect } from "chai";
import { parse } from "yaml";
import { renderUserData, type NodeFacts } from "../../cloudinit/render";

const facts: NodeFacts = {
  name: "c-worker-az1-0",
  role: "worker",
  address: "10.20.0.20",
  managers: ["10.20.0.10", "10.20.0.11"],
  mtu: 1450,
  hostKey: { privateKey: "PRIVATE", publicKey: "ssh-ed25519 HOST" },
  adminKey: "ssh-ed25519 ADMIN",
  bridges: { base: "172.29.0.0/16", size: 20 },
  registryMirrors: ["http://mirror:5000"],
  insecureRegistries: [],
  registryCertificates: {},
  ntpServers: [],
};

interface CloudConfig {
  readonly ntp?: unknown;
  readonly runcmd: readonly (readonly string[])[];
  readonly ssh_keys: unknown;
  readonly users: readonly unknown[];
  readonly write_files: readonly { readonly path: string; readonly permissions: string; readonly content: string }[];
}

function render(changes: Partial<NodeFacts> = {}): CloudConfig {
  const text = renderUserData({ ...facts, ...changes });
  expect(text.split("\n")[0]).to.equal("#cloud-config");
  return parse(text) as CloudConfig;
}

function file(config: CloudConfig, path: string): CloudConfig["write_files"][number] | undefined {
  return config.write_files.find((one) => one.path === path);
}

describe("renderUserData", () => {
  it("pins the host key, and lets the admin user log in only by key", () => {
    const config = render();
    expect(config.ssh_keys).to.deep.equal({ ed25519_private: "PRIVATE", ed25519_public: "ssh-ed25519 HOST" });
    expect(config.users[1]).to.deep.include({
      name: "swarm",
      lock_passwd: true,
      ssh_authorized_keys: ["ssh-ed25519 ADMIN"],
    });
  });

  it("contains the node's address, the managers and the MTU", () => {
    expect(file(render(), "/etc/swarm/node.env")?.content).to.equal(
      `ADDRESS=10.20.0.20\nMANAGERS="10.20.0.10 10.20.0.11"\nMTU=1450\n`,
    );
  });

  it("sets the same kernel settings on every image, before keepalived needs them", () => {
    const settings = file(render(), "/etc/sysctl.d/60-swarm.conf");
    expect(settings?.permissions).to.equal("0644");
    for (const line of settings?.content.trimEnd().split("\n") ?? [])
      expect(line).to.match(/^(# .*|[a-z0-9_.-]+ = \d+)$/);
    expect(settings?.content).to.include("\nnet.ipv4.ip_nonlocal_bind = 1\n");
    const script = file(render(), "/usr/local/sbin/swarm-node")?.content ?? "";
    expect(script.indexOf("sysctl -q -e -p /etc/sysctl.d/60-swarm.conf\n")).to.be.within(
      1,
      script.indexOf("systemctl restart --no-block keepalived"),
    );
  });

  it("leaves half of the allowed size to the settings, also for a manager", () => {
    const text = renderUserData({
      ...facts,
      joinToken: "SWMTKN-1",
      vip: { address: "10.20.0.5", prefix: 24, priority: 254 },
    });
    expect(Buffer.byteLength(text)).to.be.below(49_151 / 2);
  });

  it("configures Docker's registries and bridge networks", () => {
    expect(JSON.parse(file(render(), "/etc/docker/daemon.json")?.content ?? "")).to.deep.include({
      mtu: 1450,
      "default-address-pools": [{ base: "172.29.0.0/16", size: 20 }],
      "cgroup-parent": "containers.slice",
      "registry-mirrors": ["http://mirror:5000"],
    });
  });

  it("gives the Docker Engine priority over a worker's containers, but not over a manager's", () => {
    const slices = [render(), render({ role: "manager" })].map(
      (node) => file(node, "/etc/systemd/system/containers.slice")?.content,
    );
    expect(slices).to.deep.equal(["[Slice]\nCPUWeight=20\n", "[Slice]\nCPUWeight=100\n"]);
  });

  it("starts Docker only after the metadata guard and without lost devices, and completes a node whose Docker fails at its first start", () => {
    expect(file(render(), "/etc/systemd/system/docker.service.d/swarm-node.conf")?.content)
      .to.match(/^Requires=swarm-guard\.service$/m)
      .and.match(/^After=swarm-guard\.service$/m)
      .and.match(/^ExecStartPre=-\/usr\/local\/sbin\/swarm-overlays --stopped$/m);
    expect(file(render(), "/etc/systemd/system/swarm-node.service")?.content)
      .to.match(/^Restart=on-failure$/m)
      .and.match(/^StartLimitIntervalSec=0$/m)
      .and.not.match(/^Requires=.*docker\.service/m);
  });

  it("contains a join token only if there is one, readable only by root", () => {
    expect(file(render(), "/etc/swarm/join-token")).to.equal(undefined);
    expect(file(render({ joinToken: "SWMTKN-1-x" }), "/etc/swarm/join-token")).to.deep.include({
      permissions: "0600",
      content: "SWMTKN-1-x",
    });
  });

  it("configures the virtual address on a manager, with the other managers as peers", () => {
    const text =
      file(
        render({ address: "10.20.0.10", vip: { address: "10.20.0.5", prefix: 24, priority: 254 } }),
        "/etc/swarm/keepalived.conf",
      )?.content ?? "";
    expect(text).to.match(/unicast_src_ip 10\.20\.0\.10\n {4}unicast_peer {\n {8}10\.20\.0\.11\n {4}}/);
    expect(text).to.include("10.20.0.5/24").and.include("priority 254");
    expect(text.match(/@[A-Z]+@/g)).to.deep.equal(["@INTERFACE@"]);
    expect(file(render(), "/etc/swarm/keepalived.conf")).to.equal(undefined);
  });

  it("installs missing packages before anything needs them", () => {
    expect(render().runcmd[0]).to.deep.equal(["/usr/local/sbin/swarm-install"]);
    expect(file(render(), "/usr/local/sbin/swarm-install")?.permissions).to.equal("0755");
  });

  it("trusts the CA certificates of registries", () => {
    const config = render({ registryCertificates: { "registry.example:5000": "PEM" } });
    expect(file(config, "/etc/docker/certs.d/registry.example:5000/ca.crt")?.content).to.equal("PEM");
  });

  it("escapes the percent sign in a proxy's password, which systemd would read as a specifier", () => {
    const config = render({ proxy: { http: "http://user:p%40ss@proxy:3128", exceptions: [] } });
    expect(file(config, "/etc/systemd/system/docker.service.d/proxy.conf")?.content).to.equal(
      `[Service]\nEnvironment="HTTP_PROXY=http://user:p%%40ss@proxy:3128"\n`,
    );
    expect(file(config, "/etc/apt/apt.conf.d/90swarm-proxy")?.content).to.include("p%40ss");
  });

  it("configures a proxy for Docker and apt only if one is set", () => {
    const config = render({ proxy: { http: "http://proxy:3128", exceptions: ["10.0.0.0/8", ".example"] } });
    expect(file(config, "/etc/systemd/system/docker.service.d/proxy.conf")?.content).to.equal(
      `[Service]\nEnvironment="HTTP_PROXY=http://proxy:3128"\nEnvironment="NO_PROXY=10.0.0.0/8,.example"\n`,
    );
    expect(file(config, "/etc/apt/apt.conf.d/90swarm-proxy")?.content).to.equal(
      `Acquire::http::Proxy "http://proxy:3128";\n`,
    );
    expect(config.runcmd).to.deep.include(["systemctl", "restart", "docker"]);
    expect(render().runcmd).not.to.deep.include(["systemctl", "restart", "docker"]);
    expect(render().write_files.filter(({ path }) => path.includes("proxy"))).to.deep.equal([]);
  });

  it("configures time servers only if some are set", () => {
    expect(render({ ntpServers: ["ntp.example"] }).ntp).to.deep.equal({ enabled: true, servers: ["ntp.example"] });
    expect(render()).not.to.have.property("ntp");
  });

  it("refuses user data that is too large for Nova", () => {
    expect(() => render({ registryMirrors: ["x".repeat(50_000)] })).to.throw(
      /^c-worker-az1-0: the user data has \d+ bytes; Nova accepts at most 49151\.$/,
    );
  });
});
