import { desiredFromOutputs } from "../../swarm/desired-swarm";
import { findDrift } from "../../swarm/drift";
import type { Finding } from "../../swarm/drift-finding";
import { enginesOf, findIncompatibilities } from "../../swarm/engine-compatibility";
import { usedFeatures } from "../../swarm/refuse-engines";
import { quorumIn, unusedEntries } from "../../swarm/nodes";
import { check, problemsOr, observation, type Check, type Remedy, type Observation } from "../check";
import type { Facts } from "../facts";
import type { SwarmFacts } from "../readings/swarm";
import { serviceChecks } from "./services";

/** Docker recommends to rotate join tokens at least every six months (docs.docker.com/engine/swarm/swarm-mode). */
const tokenDays = 183;
const dayMilliseconds = 86_400_000;

const differs = "The swarm is not as the last update left it";

/** What the swarm says about itself. */
export const swarmChecks: readonly Check[] = [
  check({
    name: "quorum",
    should: "the swarm keeps its quorum if one more manager fails",
    runbook: "A manager dies",
    needs: ["swarm"],
    evaluate: ({ swarm }) => {
      const { managers, reachable, needed, margin } = quorumIn(swarm.nodes);
      const saw = `${reachable} of ${managers} managers are reachable, ${needed} are needed`;
      return [
        observation(saw, managers === 1 || margin > 0, "openstack server start NODE, for the manager that is down"),
      ];
    },
  }),
  check({
    name: "leader",
    should: "the swarm has a leader",
    runbook: "The quorum is lost",
    needs: ["swarm"],
    evaluate: ({ swarm }) => {
      const leader = swarm.nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader === true)?.Description?.Hostname;
      return [observation(leader ?? "none", leader !== undefined, "wait a minute for the election")];
    },
  }),
  check({
    name: "manager-count",
    should: "the cluster has three managers or more, so that one can fail",
    runbook: "A manager cannot be removed",
    advises: true,
    needs: ["swarm"],
    evaluate: ({ swarm }) => {
      const { managers } = quorumIn(swarm.nodes);
      return [observation(String(managers), managers > 1, "set `managers` to 3 and run `pulumi up`")];
    },
  }),
  check({
    name: "swarm-id",
    should: "the swarm is the one that the stack created",
    runbook: "The quorum is lost",
    needs: ["swarm"],
    evaluate: ({ swarm, outputs }) => [
      observation(
        swarm.id,
        swarm.id === outputs.clusterId,
        `find out who created this swarm; the id of the stack's swarm is ${outputs.clusterId}`,
      ),
    ],
  }),
  driftCheck("nodes", "every node of the cluster is ready", "SwarmNodeDown", [
    "node-down",
    "node-missing",
    "node-left",
    "node-removed",
    "unreachable",
  ]),
  driftCheck("roles", "every node has the role that the stack gave it", differs, ["role"]),
  driftCheck("labels", "every node has the labels that the program sets", differs, ["labels"], { remedy: setLabels }),
  driftCheck("duplicate-nodes", "the swarm has one entry for each node", differs, ["second-entry", "second-machine"]),
  driftCheck("unknown-nodes", "the swarm has no nodes that do not belong to the cluster", differs, ["stranger"], {
    advises: true,
  }),
  driftCheck("drained-nodes", "no node is drained or paused", differs, ["drained", "drained-by-hand", "maintenance"], {
    advises: true,
  }),
  driftCheck("networks", "the shared overlay networks exist", differs, ["network-missing", "network-foreign"]),
  driftCheck("services", "the services of the program's stacks exist", differs, ["service-missing"]),
  check({
    name: "unused-entries",
    should: "every node that the swarm lists has joined at least once",
    runbook: differs,
    needs: ["swarm"],
    evaluate: ({ swarm, now }) =>
      problemsOr(
        unusedEntries(swarm.nodes, now).map(({ ID }) => ({
          saw: `${ID} has never joined, and global services wait for it`,
          mend: onSwarm(swarm, ["docker", "node", "rm", "--force", ID]),
        })),
        "all have joined",
      ),
  }),
  check({
    name: "stale-nodes",
    should: "no node is stale",
    runbook: "Nodes are stale",
    advises: true,
    needs: [],
    evaluate: ({ outputs }) =>
      problemsOr(
        outputs.nodes
          .filter(({ stale }) => stale)
          .map(({ name }) => ({ saw: `${name} is stale`, mend: `swarmctl cluster rollout ${outputs.clusterName}` })),
        "none is stale",
      ),
  }),
  ...serviceChecks,
  engineCheck("engines", "the nodes' versions of Docker work with each other and with Traefik", true),
  engineCheck("engine-faults", "no node has a version of Docker with a known bug that affects this swarm", false),
  check({
    name: "token-age",
    should: `the join tokens are at most ${tokenDays} days old`,
    runbook: "Join tokens are old",
    advises: true,
    needs: ["swarm"],
    evaluate: ({ swarm, outputs, now }) =>
      (["manager", "worker"] as const).map((role) => {
        // the outputs have the tokens that the swarm was made with
        const isFirst = swarm.joinTokens[role] === outputs.joinTokens[role];
        const days = Math.floor((now - (swarm.tokensRotatedAt[role] ?? swarm.createdAt)) / dayMilliseconds);
        // a later rotation with Docker's own command leaves no date
        const saw = `${role}: ${isFirst ? "" : "up to "}${days} days old`;
        return observation(saw, days <= tokenDays, `swarmctl keys rotate join-tokens ${outputs.clusterName}`);
      }),
  }),
  check({
    name: "autoscaler-pause",
    should: "the autoscaler is not paused",
    runbook: "AutoscalerPaused",
    advises: true,
    needs: ["swarm"],
    evaluate: ({ swarm: { pause }, outputs, now }) => {
      if (outputs.autoscale === undefined) return [];
      const isPaused = pause !== undefined && (pause.until === undefined || pause.until > now);
      const saw = isPaused
        ? `paused since ${new Date(pause.since).toISOString()}${pause.reason === undefined ? "" : ` (${pause.reason})`}`
        : "not paused";
      return [observation(saw, !isPaused, `swarmctl autoscaler resume ${outputs.clusterName}`)];
    },
  }),
];

/** A command for any manager. */
function onSwarm({ manager }: SwarmFacts, run: readonly string[]): Remedy {
  return { on: manager, run };
}

interface DriftOptions {
  /** Returns a command that fixes a difference. Default: what the finding advises. */
  readonly remedy?: (finding: Finding, facts: Facts & { readonly swarm: SwarmFacts }) => Remedy;
  /** As in `Check`. */
  readonly advises?: boolean;
}

/** A check for differences between the swarm and what the last update left, of some kinds. */
function driftCheck(
  name: string,
  should: string,
  runbook: string,
  codes: readonly Finding["code"][],
  { remedy, advises = false }: DriftOptions = {},
): Check {
  return check({
    name,
    should,
    runbook,
    advises,
    needs: ["swarm"],
    evaluate: (facts) => {
      const { swarm, outputs } = facts;
      const { nodes, networks } = swarm;
      const seen = { nodes, networks, services: swarm.services.map(({ Spec }) => Spec.Name) };
      return problemsOr(
        findDrift(desiredFromOutputs(outputs), seen)
          .filter(({ code }) => codes.includes(code))
          .map((finding): Observation => ({
            saw: `${finding.subject}: ${finding.problem}`,
            mend: remedy?.(finding, facts) ?? ("repairs" in finding ? "pulumi up" : finding.advice),
          })),
        "as the last update left it",
      );
    },
  });
}

/** Sets the labels of a node again. */
function setLabels({ subject }: Finding, { swarm, outputs }: Facts & { readonly swarm: SwarmFacts }): Remedy {
  const { labels = {} } = outputs.nodes.find(({ name }) => name === subject) ?? {};
  const options = Object.entries(labels).flatMap(([label, value]) => ["--label-add", `${label}=${value}`]);
  return onSwarm(swarm, ["docker", "node", "update", ...options, subject]);
}

/** A check for incompatible versions of Docker: those that break something now, or those that can do so later. */
function engineCheck(name: string, should: string, breaks: boolean): Check {
  return check({
    name,
    should,
    runbook: "A version of Docker does not fit",
    advises: !breaks,
    needs: ["swarm"],
    evaluate: ({ swarm }) => {
      const found = enginesOf(swarm.nodes);
      return problemsOr(
        findIncompatibilities(found, usedFeatures(swarm.services, swarm.networks))
          .filter((one) => one.breaks === breaks)
          .map(({ message }) => ({ saw: message, mend: "install the version that the message names" })),
        [...new Set(found.map(({ version }) => version))].join(", "),
      );
    },
  });
}
