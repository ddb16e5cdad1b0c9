import { stringify } from "yaml";
import { files, type WrittenFile } from "./files";
import { hardening } from "./hardening";
import { ingressFiles, type VipFacts } from "./ingress";
import { proxyFiles, type ProxyFacts } from "./proxy";
import type { SshKeyPair } from "./ssh-keys";
import { userNamespaces } from "./user-namespaces";

/** The user that the program logs in as on every node. */
export const adminUser = "swarm";

/** Maximum size of user data in bytes before base64 encoding. Nova accepts 65,535 bytes after it. */
const userDataLimit = 49_151;

/** The facts that a node's user data depends on. */
export interface NodeFacts {
  /** Host name. */
  readonly name: string;
  readonly role: "manager" | "worker";
  /** The node's own IPv4 address. */
  readonly address: string;
  /** IPv4 addresses of all managers. */
  readonly managers: readonly string[];
  /** MTU of the Neutron network, in bytes. */
  readonly mtu: number;
  /** Address pool for Docker's bridge networks: an IPv4 network, and the prefix length of each bridge. */
  readonly bridges: { readonly base: string; readonly size: number };
  /** The host key that the program pins for this node. */
  readonly hostKey: SshKeyPair;
  /** Public key that may log in as `adminUser`. */
  readonly adminKey: string;
  /**
   * Join token for the node's role. Absent if the swarm does not exist yet; then the program sends the token over SSH.
   */
  readonly joinToken?: string;
  /**
   * Certificate (PEM) of the authority of Vault's servers. Present if `joinToken` is one for which Vault gives the
   * swarm's join token once.
   */
  readonly vaultAuthority?: string;
  readonly registryMirrors: readonly string[];
  readonly insecureRegistries: readonly string[];
  /** CA certificates (PEM) of registries, by host or host:port. */
  readonly registryCertificates: Readonly<Record<string, string>>;
  readonly proxy?: ProxyFacts;
  /** Time servers. Empty: the image's defaults. */
  readonly ntpServers: readonly string[];
  /** Size in GiB of the disk for what Docker stores. Absent if that is on the root disk. */
  readonly dockerGigabytes?: number;
  /** True for a node that is hardened (`hardening`). Default: false. */
  readonly isHardened?: boolean;
  /** True for a worker whose containers run in a user namespace. Default: false. */
  readonly hasUserNamespaces?: boolean;
  /** IPv6 network of the bridge that leads out of containers. Absent if the node has only IPv4. */
  readonly containerNetwork?: string;
  /** Virtual ingress address; managers only. */
  readonly vip?: VipFacts;
}

/**
 * Renders a node's user data: the admin user, the pinned host key, Docker's configuration, the systemd units that join
 * the swarm and, for a manager, keepalived with the virtual ingress address.
 *
 * The result is part of each server's template: any change of the text makes every existing node stale.
 *
 * @throws Error when the result is larger than Nova accepts.
 */
export function renderUserData(facts: NodeFacts): string {
  const config = {
    hostname: facts.name,
    groups: ["docker"],
    users: ["default", login(facts.adminKey)],
    ssh_deletekeys: true,
    ssh_keys: { ed25519_private: facts.hostKey.privateKey, ed25519_public: facts.hostKey.publicKey },
    ...(facts.ntpServers.length === 0 ? {} : { ntp: { enabled: true, servers: facts.ntpServers } }),
    ...(facts.dockerGigabytes === undefined
      ? {}
      : // runs before Docker, and before the files are written
        { bootcmd: [["sh", "-c", files.dockerDisk, "sh", String(facts.dockerGigabytes)]] }),
    write_files: writtenFiles(facts),
    runcmd: [
      ["/usr/local/sbin/swarm-install"],
      ["systemctl", "daemon-reload"],
      // the image's Docker may already run, without the proxy
      ...(facts.proxy === undefined ? [] : [["systemctl", "restart", "docker"]]),
      [
        "systemctl",
        "enable",
        "--now",
        "--no-block",
        "swarm-guard.service",
        "swarm-node.service",
        "swarm-join.path",
        "swarm-overlays.service",
        "swarm-reserve.service",
        "swarm-images.timer",
      ],
      ...(facts.isHardened === true ? hardening.commands : []),
    ],
  };
  const text = `#cloud-config\n${stringify(config, { lineWidth: 0 })}`;
  if (Buffer.byteLength(text) > userDataLimit) {
    throw new Error(
      `${facts.name}: the user data has ${Buffer.byteLength(text)} bytes; Nova accepts at most ${userDataLimit}.`,
    );
  }
  return text;
}

/** The admin user. It can log in only with the program's key. */
function login(key: string): unknown {
  return {
    name: adminUser,
    groups: ["docker"],
    shell: "/bin/bash",
    lock_passwd: true,
    sudo: "ALL=(ALL) NOPASSWD:ALL",
    ssh_authorized_keys: [key],
  };
}

function writtenFiles(facts: NodeFacts): WrittenFile[] {
  const environment = `ADDRESS=${facts.address}\nMANAGERS="${facts.managers.join(" ")}"\nMTU=${facts.mtu}\n`;
  return [
    { path: "/etc/docker/daemon.json", permissions: "0644", content: daemonJson(facts) },
    containersSlice(facts),
    { path: "/etc/swarm/node.env", permissions: "0644", content: environment },
    ...Object.entries(facts.registryCertificates).map(([registry, content]) => ({
      path: `/etc/docker/certs.d/${registry}/ca.crt`,
      permissions: facts.isHardened === true ? "0444" : "0644",
      content,
    })),
    ...(facts.proxy === undefined ? [] : proxyFiles(facts.proxy)),
    // systemd applies it at every boot; at the first boot, swarm-node does
    { path: "/etc/sysctl.d/60-swarm.conf", permissions: "0644", content: files.sysctl },
    { path: "/usr/local/sbin/swarm-install", permissions: "0755", content: files.install },
    { path: "/usr/local/sbin/swarm-guard", permissions: "0755", content: files.guard },
    { path: "/etc/systemd/system/swarm-guard.service", permissions: "0644", content: files.guardUnit },
    { path: "/usr/local/sbin/swarm-engine", permissions: "0755", content: files.engine },
    { path: "/etc/systemd/system/docker.service.d/swarm-node.conf", permissions: "0644", content: engineUnit },
    { path: "/usr/local/sbin/swarm-node", permissions: "0755", content: nodeScript(facts) },
    { path: "/usr/local/sbin/swarm-join", permissions: "0755", content: files.join },
    { path: "/etc/systemd/system/swarm-node.service", permissions: "0644", content: files.nodeUnit },
    { path: "/etc/systemd/system/swarm-join.service", permissions: "0644", content: files.joinUnit },
    { path: "/etc/systemd/system/swarm-join.path", permissions: "0644", content: files.joinPath },
    { path: "/usr/local/sbin/swarm-overlays", permissions: "0755", content: files.overlays },
    { path: "/etc/systemd/system/swarm-overlays.service", permissions: "0644", content: files.overlaysUnit },
    { path: "/usr/local/sbin/swarm-reserve", permissions: "0755", content: files.reserve },
    { path: "/etc/systemd/system/swarm-reserve.service", permissions: "0644", content: reserveUnit(facts) },
    { path: "/usr/local/sbin/swarm-images", permissions: "0755", content: files.images },
    { path: "/etc/systemd/system/swarm-images.service", permissions: "0644", content: files.imagesUnit },
    { path: "/etc/systemd/system/swarm-images.timer", permissions: "0644", content: files.imagesTimer },
    ...(facts.isHardened === true ? hardening.files(dockerFolder(facts)) : []),
    ...(facts.hasUserNamespaces === true ? userNamespaces.files : []),
    ...(facts.vip === undefined ? [] : ingressFiles(facts, facts.vip)),
    ...(facts.joinToken === undefined
      ? []
      : [{ path: "/etc/swarm/join-token", permissions: "0600", content: facts.joinToken }]),
    ...(facts.vaultAuthority === undefined ? [] : unwrapFiles(facts.vaultAuthority, facts.joinToken)),
  ];
}

function dockerFolder({ hasUserNamespaces }: NodeFacts): string {
  return hasUserNamespaces === true ? userNamespaces.dockerFolder : "/var/lib/docker";
}

/** The unit of swarm-reserve. It names Docker's folder only if that is not the script's default. */
function reserveUnit({ hasUserNamespaces }: NodeFacts): string {
  return hasUserNamespaces === true
    ? files.reserveUnit.replace(/^ExecStart=.*/m, `$& ${userNamespaces.dockerFolder}`)
    : files.reserveUnit;
}

/**
 * Limits containers against the system's own services, whose CPU weight is 100. An engine that answers too late is
 * considered dead, and the swarm starts its containers elsewhere, which causes even more load. So under full load the
 * engine and SSH get five sixths of a worker's processor time. On a manager they get half: its containers are Traefik,
 * Vault and Consul, and with a sixth Traefik loses requests while the engine is busy.
 */
function containersSlice({ role, isHardened }: NodeFacts): WrittenFile {
  const weight = role === "manager" ? 100 : 20;
  return {
    path: "/etc/systemd/system/containers.slice",
    permissions: "0644",
    content: `[Slice]\nCPUWeight=${weight}\n${isHardened === true ? hardening.containersSlice : ""}`,
  };
}

/** The files that let a node get its join token from Vault before it joins. */
function unwrapFiles(authority: string, token = ""): WrittenFile[] {
  return [
    // a copy, because the update may overwrite the file with the join token
    { path: "/etc/swarm/vault-token", permissions: "0600", content: token },
    { path: "/etc/swarm/vault.pem", permissions: "0644", content: authority },
    { path: "/usr/local/sbin/swarm-unwrap", permissions: "0755", content: files.unwrap },
    {
      path: "/etc/systemd/system/swarm-join.service.d/vault.conf",
      permissions: "0644",
      content: "[Service]\nExecStartPre=/usr/local/sbin/swarm-unwrap\n",
    },
  ];
}

/**
 * The script that creates the bridge to the outside of containers. With an IPv6 network, Docker forwards IPv6 to them
 * too, and Traefik sees the addresses of clients. Without one, Docker's proxy would pass the connections on.
 */
function nodeScript({ containerNetwork }: NodeFacts): string {
  const network =
    containerNetwork === undefined
      ? ""
      : ` "EnableIPv6": true, "IPAM": {"Config": [{"Subnet": "${containerNetwork}"}]},`;
  return files.node.replace("@IPV6@", network);
}

/**
 * Docker starts after the metadata guard. Before that, swarm-engine adapts the configuration to the version of Docker, and
 * swarm-overlays removes devices with which no task would start.
 */
const engineUnit = `[Unit]
Requires=swarm-guard.service
After=swarm-guard.service

[Service]
ExecStartPre=/usr/local/sbin/swarm-engine
ExecStartPre=-/usr/local/sbin/swarm-overlays --stopped
`;

function daemonJson(facts: NodeFacts): string {
  return `${JSON.stringify(
    {
      mtu: facts.mtu,
      // Docker's default pools, from 172.17.0.0/16 on, could overlap with the administrators' networks
      "default-address-pools": [facts.bridges],
      "registry-mirrors": facts.registryMirrors,
      "insecure-registries": facts.insecureRegistries,
      "cgroup-parent": "containers.slice",
      // For overlay networks that a stack defines itself: they take the MTU from the node that runs the task. Docker
      // subtracts the overhead of VXLAN.
      "default-network-opts": { overlay: { "com.docker.network.driver.mtu": String(facts.mtu) } },
      // By default, Docker has 5 s to remove its networks after the last container has stopped. A busy node needs more, and
      // would leave devices behind. systemd kills Docker after 90 s.
      "shutdown-timeout": 80,
      // limits the size of the logs, which `docker logs` can still read
      "log-driver": "local",
      ...(facts.isHardened === true ? hardening.engine : {}),
      ...(facts.hasUserNamespaces === true ? userNamespaces.engine : {}),
      // up to Docker 26, the firewall for IPv6 is experimental
      ...(facts.containerNetwork === undefined ? {} : { ip6tables: true, experimental: true }),
    },
    null,
    2,
  )}\n`;
}
