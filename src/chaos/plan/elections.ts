/** Follows the terms and the leaders in the sent messages, and aims faults at new ones. */
import type { Cluster } from "./cluster.ts";
import { isLeaders, type Message } from "./message.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";

/** A new leader may not know yet what its predecessor has committed. So it gets reads at once. */
const READS_OF_NEW_LEADER = 3;

/** When a server must ask before it sends. loggers/chaos-protocol.md explains the numbers. */
const ASKS = { never: 0, unlessReply: 1, always: 2 } as const;

/** A server asks only if its next message may be dropped, or may begin a fault. */
export function chooseAsking(cluster: Cluster, server: Server): number {
  const { rates, scenario, network, settings, now } = cluster;
  const mayBeDropped = server.hasFailedWrite || now < server.silentUntil;
  if (mayBeDropped || server.hasCrashed || server.isUnplugged) return ASKS.always;

  const isSpared = rates.sparesLeader || !network.isFaulty || settings.isOnlyNetwork;
  if (isSpared || server.role === "leader") return ASKS.never;
  const { ambush, contest } = cluster.aims;
  const isAtLeader = scenario ? scenario.favourite !== undefined : ambush;
  if (server.role === "candidate" && isAtLeader) return ASKS.always;
  const isAtCandidate = scenario ? isAtLeader : contest;
  // A candidate receives votes, so its next campaign would look like a reply.
  if (isAtCandidate) return server.role === "candidate" ? ASKS.always : ASKS.unlessReply;
  // A whole election may fall between two steps.
  return isAtLeader ? ASKS.unlessReply : ASKS.never;
}

/** Whether a message that its sender has asked about must be dropped, and stay out of the trace. */
export function shouldDrop(cluster: Cluster, server: Server, message: Message): boolean {
  if (message.isRejection) return shouldDropRejection(cluster, server);
  const isUnheard =
    message.kind === "campaign" && (cluster.scenario?.favourite ?? server) !== server;
  return server.hasCrashed || isUnheard;
}

/** The same for a rejection of entries. After a failed write, it would look like lost entries. */
export function shouldDropRejection({ now }: Cluster, server: Server): boolean {
  // A server that has really lost entries rejects later requests too.
  const isFirst = server.hasFailedWrite;
  server.hasFailedWrite = false;
  return server.hasCrashed || isFirst || now < server.silentUntil;
}

/** Takes a message before it meets the network. */
export function followSender(cluster: Cluster, server: Server, message: Message): void {
  const { kind, term } = message;
  if (kind === "other" || kind === "preVote" || kind === "preVoteReply") return;

  const isNewCandidate = cluster.servers.every((other) => term > other.term);
  server.role = isLeaders(message) ? "leader" : kind === "campaign" ? "candidate" : "follower";
  if (term > server.term) Object.assign(server, { term, hasNewTerm: true });

  if (kind === "entries" && term > cluster.leaderTerm) greetLeader(cluster, server, term);
  else if (isNewCandidate && takeAim(cluster, "contest")) contest(cluster, server);
}

function greetLeader(cluster: Cluster, server: Server, term: number): void {
  if (server !== cluster.leader) cluster.previousLeader = cluster.leader;
  cluster.leader = server;
  cluster.leaderTerm = term;
  cluster.readBurst = cluster.scenario ? 0 : READS_OF_NEW_LEADER;
  cluster.scenario?.onLeader?.();
  if (takeAim(cluster, "ambush")) ambush(cluster, server);
}

/** Whether this fault is due now. It also draws whether it is due the next time. */
function takeAim(cluster: Cluster, fault: keyof Cluster["aims"]): boolean {
  const { network, scenario, rates, chance, servers, aims } = cluster;
  if (!network.isFaulty || scenario !== undefined || rates.sparesLeader) return false;
  const isDue = aims[fault];
  aims[fault] = happens(chance, rates[fault]);
  return isDue && servers.length > 1;
}

/** The candidate reaches one voter, and a rival may ask that voter in the same term. */
function contest(cluster: Cluster, server: Server): void {
  const { network, chance } = cluster;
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
