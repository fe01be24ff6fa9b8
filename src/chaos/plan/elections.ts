/** Follows the terms and the leaders in the sent messages, and aims faults at new ones. */
import type { Cluster } from "./cluster.ts";
import { holdCampaign, resolveCampaign } from "./held-campaign.ts";
import { isLeaders, type Message } from "./message.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";
import type { Trigger } from "./tape.ts";

/** A new leader may not know yet what its predecessor has committed. So it gets reads at once. */
const READS_OF_NEW_LEADER = 3;

/** When a server must ask before it sends. loggers/chaos-protocol.md explains the numbers. */
export const ASKS = { never: 0, unlessReply: 1, always: 2 } as const;

/** A server asks only if its next message may be dropped, or may begin a fault. */
export function chooseAsking(cluster: Cluster, server: Server): number {
  const { scenario, settings, now } = cluster;
  const mayBeDropped = server.hasFailedWrite || now < server.silentUntil;
  if (mayBeDropped || server.hasCrashed || server.isUnplugged) return ASKS.always;
  if (settings.isOnlyNetwork) return ASKS.never;
  if (server.role === "leader") return scenario?.snapshots ? ASKS.always : ASKS.never;
  if (scenario?.favourite !== undefined) return ASKS.always;

  const { ambush, contest } = cluster.aims;
  const isAimed = scenario
    ? (scenario.leads ?? scenario.campaigns)
    : mayAim(cluster) && (ambush || contest);
  if (!isAimed) return ASKS.never;
  // What follows the replies to a vote or to a pre-vote would look like a reply.
  return server.role === "follower" ? ASKS.unlessReply : ASKS.always;
}

/** Whether a message that its sender has asked about must be dropped, and stay out of the trace. */
export function shouldDrop(cluster: Cluster, server: Server, message: Message): boolean {
  if (message.isRejection) return shouldDropRejection(cluster, server);
  const isCampaign = message.kind === "campaign" || message.kind === "preVote";
  return server.hasCrashed || (isCampaign && (cluster.scenario?.favourite ?? server) !== server);
}

/** The same for a rejection of entries. After a failed write, it would look like lost entries. */
export function shouldDropRejection({ now }: Cluster, server: Server): boolean {
  // A server that has really lost entries rejects later requests too.
  const isFirst = server.hasFailedWrite;
  server.hasFailedWrite = false;
  return server.hasCrashed || isFirst || now < server.silentUntil;
}

/** Takes a message before it meets the network. @returns what it is, if it may begin a fault */
export function followSender(
  cluster: Cluster,
  server: Server,
  message: Message,
): Trigger | undefined {
  const { kind, term } = message;
  if (kind === "preVote") {
    cluster.usesPreVotes = true;
    server.role = "preCandidate";
  }
  if (kind === "other" || kind === "preVote" || kind === "preVoteReply") return undefined;

  const isNewTerm = cluster.servers.every((other) => term > other.term);
  server.role = isLeaders(message) ? "leader" : kind === "campaign" ? "candidate" : "follower";
  if (term > server.term) Object.assign(server, { term, hasNewTerm: true });

  if (kind === "entries" && term > cluster.leaderTerm) return greetLeader(cluster, server, term);
  if (kind === "campaign" && isNewTerm) return greetCandidate(cluster, server);
  if (kind !== "snapshot" || cluster.scenario?.snapshots === undefined) return undefined;
  cluster.scenario.snapshots(server, cluster.named([message.peer])[0]);
  return "snapshots";
}

function greetLeader(cluster: Cluster, server: Server, term: number): Trigger {
  if (server !== cluster.leader) cluster.previousLeader = cluster.leader;
  cluster.leader = server;
  cluster.leaderTerm = term;
  cluster.readBurst = cluster.scenario ? 0 : READS_OF_NEW_LEADER;
  cluster.scenario?.leads?.(server);
  if (takeAim(cluster, "ambush")) ambush(cluster, server);
  return "leads";
}

function greetCandidate(cluster: Cluster, server: Server): Trigger {
  cluster.scenario?.campaigns?.(server);
  if (takeAim(cluster, "contest")) contest(cluster, server);
  return "campaigns";
}

function mayAim({ network, scenario, sequel, rates }: Cluster): boolean {
  return network.isFaulty && (scenario ?? sequel) === undefined && !rates.sparesLeader;
}

/** Whether this fault is due now. It also draws whether it is due the next time. */
function takeAim(cluster: Cluster, fault: keyof Cluster["aims"]): boolean {
  if (!mayAim(cluster)) return false;
  const { rates, chance, servers, aims } = cluster;
  const isDue = aims[fault];
  aims[fault] = happens(chance, rates[fault]);
  return isDue && servers.length > 1;
}

/** The candidate reaches one voter, and a rival may ask that voter in the same term. */
function contest(cluster: Cluster, server: Server): void {
  const { network, chance } = cluster;
  if (cluster.usesPreVotes && !cluster.settings.isOnlyNetwork) {
    holdCampaign(cluster, server);
    cluster.sequel = () => resolveCampaign(cluster, server);
    return;
  }
  network.split([server]);
  network.connect(server, chance.pick(cluster.others(server)));
  cluster.phaseEnd = cluster.now + chance.between(15, 34);
  cluster.burst = 0;
}

/** The leader's entries reach nobody, or one follower whose replies are lost, or a minority. */
function ambush(cluster: Cluster, server: Server): void {
  const { network, chance, servers } = cluster;
  const other = chance.pick(cluster.others(server));
  const shape = chance.pick(["alone", "oneWay", "minority"] as const);
  network.split(shape === "minority" && servers.length > 3 ? [server, other] : [server]);
  if (shape === "oneWay") network.connect(server, other);
  cluster.phaseEnd = cluster.now + chance.between(15, 34);
  cluster.burst = chance.below(5);
}
