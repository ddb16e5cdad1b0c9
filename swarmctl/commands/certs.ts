import type { Command } from "@commander-js/extra-typings";
import type { ListedCertificate } from "../../ops/tls/renew-certificates";
import { align } from "../../ops/table";
import { clusterOutputs } from "../cluster-outputs";
import { loadCertificates } from "../deferred-imports";
import { examples, jsonOption, projectOption, stackOption } from "../options";
import type { Terminal } from "../terminal";

/** `swarmctl certs ls`: lists the certificates of the services. */
export function addCertsLs(parent: Command, terminal: Terminal): void {
  parent
    .command("ls")
    .summary("list the certificates")
    .description("Lists the certificates that Traefik uses for HTTPS, and why a renewal failed.")
    .argument("[cluster]", "name of the cluster; optional if there is only one")
    .addOption(jsonOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", examples(["when they expire", "swarmctl certs ls"]))
    .action(async (name, { json, ...selection }) => {
      const { access } = await clusterOutputs(terminal.cluster({ name, ...selection }), terminal.environment);
      printCertificates(await loadCertificates().listCertificates(access), json, terminal);
    });
}

/** `swarmctl certs renew`: gets new certificates now. */
export function addCertsRenew(parent: Command, terminal: Terminal): void {
  parent
    .command("renew")
    .summary("get new certificates now")
    .description(
      "Gets new certificates from the certificate authority now, and waits for them. " +
        "The cluster renews a certificate by itself when a third of its lifetime is left. " +
        "Use this verb after you have corrected the cause of an error.",
    )
    .argument("[names...]", "DNS names (default: all)")
    .addOption(jsonOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", examples(["after a change of DNS", "swarmctl certs renew shop.example"]))
    .action(async (names, { json, ...selection }) => {
      const { access } = await clusterOutputs(terminal.cluster(selection), terminal.environment);
      printCertificates(await loadCertificates().renewCertificates(access, names), json, terminal);
    });
}

function printCertificates(
  certificates: readonly ListedCertificate[],
  json: boolean | undefined,
  terminal: Terminal,
): void {
  const date = (time: number | undefined): string =>
    time === undefined ? "-" : new Date(time).toISOString().slice(0, 10);
  const rows = certificates.map(({ names, source, issuer = "-", serial = "-", end, failure }) => [
    names.join(","),
    source,
    issuer,
    serial,
    date(end),
    [(end ?? Infinity) < Date.now() ? "expired" : undefined, failure?.error].filter(Boolean).join(": ") || "ok",
  ]);
  if (json === true) terminal.json(certificates);
  else terminal.out(align([["NAMES", "SOURCE", "ISSUER", "SERIAL", "EXPIRES", "STATE"], ...rows]));
}
