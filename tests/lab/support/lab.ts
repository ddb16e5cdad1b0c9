import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { OpenStack } from "../../../ops/openstack/client";
import { run, type RunResult } from "./run";

/** Folder with the state of the running lab. */
const labRun = process.env["LAB_RUN"] ?? "/run/swarm-lab";

/** This machine's address in the external network of the lab's servers. */
export const machineAddress = "172.24.4.1";

export async function lab(...verb: string[]): Promise<RunResult> {
  return run(["lab/lab", ...verb], { deadlineMinutes: 60 });
}

/** Starts or stops one of the cloud's daemons, by its name in lab/host/services.txt. */
export async function setControllerService(name: string, state: "up" | "down"): Promise<void> {
  const pid = readFileSync(join(labRun, "controller.pid"), "utf8").trim();
  const inside = ["nsenter", "-t", pid, "-m", "-u", "-i", "-n", "-p", "--", "env", "SVDIR=/run/sv"];
  await run([...inside, "sv", "-w", "60", state, name], { deadlineMinutes: 2 });
}

/** Whether the lab's servers run under emulation, because KVM does not work here. */
export function isEmulated(): boolean {
  return readFileSync(join(labRun, "accel"), "utf8").trim() !== "kvm";
}

/** False while the lab is down. Its addresses may then belong to others, and must not be contacted. */
export function labIsUp(): boolean {
  return existsSync("/sys/class/net/lab-mgmt");
}

export async function cloud(): Promise<OpenStack> {
  if (!labIsUp()) throw new Error("the lab is down");
  const file = (await lab("clouds")).stdout.trim();
  return OpenStack.open({ OS_CLIENT_CONFIG_FILE: file, OS_CLOUD: "lab" });
}

const server = z.object({
  id: z.string(),
  name: z.string(),
  status: z.string(),
  "OS-EXT-AZ:availability_zone": z.string(),
  created: z.string(),
  "OS-SRV-USG:launched_at": z.string().nullable(),
  fault: z.object({ message: z.string() }).optional(),
});

/** A server; its times are in milliseconds since 1970, by the cloud's clock, which is this machine's. */
export interface Server {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly zone: string;
  /** When the API took the request, in whole seconds. */
  readonly createdAt: number;
  /** When it became ACTIVE. */
  readonly activeAt: number | undefined;
  /** Why it is in ERROR. */
  readonly fault: string | undefined;
}

export async function servers(): Promise<Server[]> {
  const { servers: all } = await (
    await cloud()
  ).request("compute", "/servers/detail", z.object({ servers: z.array(server) }));
  return all.map((one) => ({
    id: one.id,
    name: one.name,
    status: one.status,
    zone: one["OS-EXT-AZ:availability_zone"],
    createdAt: Date.parse(one.created),
    // Nova leaves the zone away: it is UTC
    activeAt: one["OS-SRV-USG:launched_at"] === null ? undefined : Date.parse(`${one["OS-SRV-USG:launched_at"]}Z`),
    fault: one.fault?.message,
  }));
}

/** Names or ids of the project's resources, by kind, of all kinds that the program creates. */
export async function holdings(): Promise<Record<string, string[]>> {
  const session = await cloud();
  const kinds = {
    networks: "name",
    subnets: "name",
    routers: "name",
    ports: "name",
    floatingips: "floating_ip_address",
    "security-groups": "name",
  };
  const held: Record<string, string[]> = { servers: (await servers()).map(({ name }) => name) };
  for (const [kind, label] of Object.entries(kinds)) {
    const body = await session.request(
      "network",
      `/v2.0/${kind}?project_id=${session.projectId}`,
      z.record(z.string(), z.array(z.record(z.string(), z.unknown()))),
    );
    held[kind] = Object.values(body)
      .flat()
      .map((one) => String(one[label]))
      .filter((name) => kind !== "security-groups" || name !== "default");
  }
  const groups = await session.request(
    "compute",
    "/os-server-groups",
    z.object({ server_groups: z.array(z.object({ name: z.string() })) }),
  );
  held["server groups"] = groups.server_groups.map(({ name }) => name);
  return held;
}
