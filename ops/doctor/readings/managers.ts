import { X509Certificate } from "node:crypto";
import type { SshConnection } from "../../connection/ssh";
import { OperationError } from "../../errors";
import { holderScript } from "../../swarm/ingress-holder";
import { enginePackages, rebootScript } from "../../swarm/system-packages";
import { overlayScript, packetScript, parseProbes, portScript, type ProbeResults } from "../../swarm/overlay-probes";
import type { ManagerProbes } from "../plan-probes";

/** What a manager says about itself. */
export interface ManagerFacts extends ProbeResults {
  readonly name: string;
  /** Seconds by which its clock is ahead of this machine's. */
  readonly clockAhead: number;
  /** Percentage of Docker's file system that is in use: bytes and inodes. */
  readonly disk: number;
  readonly inodes: number;
  /** Percentage of the kernel's connection tracking table that is in use. */
  readonly conntrack: number;
  /** Ends of its swarm certificate and of the swarm's root certificate, in milliseconds since 1970. */
  readonly certificateEnd: number;
  readonly rootCertificateEnd: number;
  /** State of each systemd unit of the program. */
  readonly units: readonly { readonly unit: string; readonly state: string }[];
  /** Kernel settings that differ from /etc/sysctl.d/60-swarm.conf, e.g. "kernel.panic is 0, not 10". */
  readonly otherSettings: readonly string[];
  /** Its global IPv6 addresses, and "default" if it has a default route. */
  readonly ipv6: readonly string[];
  /** The other managers that answer, and whether they get packets of the full size. */
  readonly packets: readonly { readonly address: string; readonly arePassed: boolean }[];
  readonly hasMetadataGuard: boolean;
  /** Packages of Docker that an upgrade of the system would replace. */
  readonly unheldPackages: readonly string[];
  readonly needsReboot: boolean;
  /** True if Docker waits for the swarm's unlock key. */
  readonly isLocked: boolean;
  /**
   * Times of the newest backup, the newest one with Pulumi's state, the last verification and the start of the backups,
   * in milliseconds since 1970; 0 if there is none. Undefined if the service does not answer on this manager.
   */
  readonly backups: Readonly<Record<"newest" | "state" | "drill" | "start", number>> | undefined;
  /** Output of `holderScript`; undefined without keepalived. */
  readonly holder: string | undefined;
}

/** Deadline in seconds for the script. The probes in it run at the same time and take up to 15 seconds. */
const scriptSeconds = 40;

/** Reads everything from one manager, with one script. */
export async function readManager(ssh: SshConnection, probes: ManagerProbes): Promise<ManagerFacts> {
  const text = await ssh.run(["sudo", "bash", "-c", managerScript(probes)], { timeoutSeconds: scriptSeconds });
  return parseManager(ssh.target.name, text, Date.now());
}

/**
 * Returns the script. It prints a line for each fact: a key and its values. It changes nothing. The time comes last, so
 * that it arrives as soon as it was read.
 */
export function managerScript(probes: ManagerProbes): string {
  const { vip, ipv6, ports, container, dnsName, targets, managers, hasBackups } = probes;
  return `
. /etc/swarm/node.env
docker=/var/lib/docker
read -r disk inodes <<<"$(df --output=pcent,ipcent "$docker" | tail -n 1)"
echo "disk \${disk%?}"
# "-" without a limit of inodes
echo "inodes \${inodes%?}"
read -r connections </proc/sys/net/netfilter/nf_conntrack_count
read -r most </proc/sys/net/netfilter/nf_conntrack_max
echo "conntrack $connections $most"
echo "certificate $(base64 -w 0 "$docker/swarm/certificates/swarm-node.crt")"
echo "root $(base64 -w 0 "$docker/swarm/certificates/swarm-root-ca.crt")"
set -- docker swarm-guard swarm-node swarm-overlays swarm-reserve swarm-images.timer
if [ -e /etc/swarm/keepalived.conf ]; then
  set -- "$@" keepalived
  echo "holder $(${holderScript({ vip, ipv6 })})"
fi
systemctl is-active "$@" | while read -r state; do echo "unit $1 $state"; shift; done
while read -r key _ wanted; do
  setting="/proc/sys/\${key//.//}"
  [ -f "$setting" ] && read -r now <"$setting" && [ "$now" != "$wanted" ] && echo "setting $key is $now, not $wanted"
done </etc/sysctl.d/60-swarm.conf
ip -6 -o address show scope global | awk '{ sub("/.*", "", $4); print "ipv6 " $4 }'
[ -z "$(ip -6 route show default)" ] || echo "ipv6 default"
iptables -w 10 -t raw -C PREROUTING -d 169.254.169.254/32 -j DROP 2>/dev/null && echo guarded
dpkg-query -W -f '\${db:Status-Abbrev} \${Package}\\n' ${enginePackages.join(" ")} 2>/dev/null | sed -n 's/^ii */unheld /p'
${rebootScript}
curl -s --max-time 20 --unix-socket /run/docker.sock http://docker/info | grep -q '"LocalNodeState":"locked"' && echo locked
${hasBackups ? backupScript : ""}
${portScript(ports)}
${packetScript(managers)}
${container === undefined ? "" : overlayScript(container, dnsName, targets)}
wait
echo "time $(date +%s%3N)"
`;
}

/** Asks the backup service on this manager for its metrics (ops/recovery/agent.ts). */
const backupScript = `agent=$(docker ps --quiet --filter label=com.docker.swarm.service.name=backup_agent | head -n 1)
[ -z "$agent" ] || nsenter -t "$(docker inspect -f '{{.State.Pid}}' "$agent")" -n curl -s -m 5 http://127.0.0.1:9103/ |
  sed -n -e 's/^swarm_backup_timestamp_seconds /backup /p' -e 's/^swarm_backup_\\([a-z]*\\)_timestamp_seconds /backup-\\1 /p'`;

/**
 * Parses the output of the script.
 *
 * @param arrivedAt time on this machine when the output was complete, in milliseconds since 1970.
 * @throws OperationError when a fact is missing.
 */
export function parseManager(name: string, text: string, arrivedAt: number): ManagerFacts {
  const lines = text.split("\n").map((line) => line.trim().split(" "));
  const all = (key: string): string[][] => lines.filter(([first]) => first === key).map(([, ...values]) => values);
  const numbers = (key: string): readonly [number, number] => {
    const [first = NaN, second = NaN] = (all(key)[0] ?? []).filter((word) => word !== "").map(Number);
    if (Number.isNaN(first)) throw new OperationError(`${name}: the manager does not report "${key}".`);
    return [first, second];
  };
  const time = (key: string): number => Number(all(key)[0]?.[0] ?? 0) * 1000;
  const certificateEnd = (key: string): number => {
    const [content = ""] = all(key)[0] ?? [];
    if (content === "") throw new OperationError(`${name}: the manager has no swarm certificate ("${key}").`);
    return Date.parse(new X509Certificate(Buffer.from(content, "base64")).validTo);
  };
  const [connections, maxConnections] = numbers("conntrack");
  return {
    name,
    clockAhead: (numbers("time")[0] - arrivedAt) / 1000,
    disk: numbers("disk")[0],
    inodes: Number(all("inodes")[0]?.[0] ?? 0),
    conntrack: Math.round((100 * connections) / maxConnections),
    certificateEnd: certificateEnd("certificate"),
    rootCertificateEnd: certificateEnd("root"),
    units: all("unit").map(([unit = "", state = ""]) => ({ unit, state })),
    otherSettings: all("setting").map((words) => words.join(" ")),
    ipv6: all("ipv6").flat(),
    packets: all("packets").map(([address = "", result]) => ({ address, arePassed: result === "passed" })),
    hasMetadataGuard: all("guarded").length > 0,
    unheldPackages: all("unheld").map(([name = ""]) => name),
    needsReboot: all("reboot").length > 0,
    isLocked: all("locked").length > 0,
    backups:
      all("backup").length === 0
        ? undefined
        : {
            newest: time("backup"),
            state: time("backup-state"),
            drill: time("backup-drill"),
            start: time("backup-start"),
          },
    holder: all("holder")[0]?.join(" "),
    ...parseProbes(text),
  };
}
