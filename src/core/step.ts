import { advanceCommitIndex, applicableIndex, apply, committableIndex } from "./commitment.ts";
import {
  type Configuration,
  commandOf,
  isJoint,
  isSameConfiguration,
  newVotersAlone,
} from "./configuration.ts";
import {
  becomeLeader,
  canBecomeLeader,
  handleRequestVoteRequest,
  handleRequestVoteResponse,
  timeout,
} from "./election.ts";
import type { Command, Index } from "./entries.ts";
import { handleTimeoutNow, sendTimeoutNow, stepDown } from "./leadership.ts";
import { changeConfiguration, isRemoved, mayFollow } from "./membership.ts";
import {
  answerRead,
  canAnswerRead,
  canRead,
  confirmLeadership,
  handleConfirmLeadershipRequest,
  handleConfirmLeadershipResponse,
  isConfirmed,
  readRequest,
} from "./reads.ts";
import {
  appendNoOp,
  clientRequest,
  handleAppendEntriesRequest,
  handleAppendEntriesResponse,
  sendAppendEntries,
} from "./replication.ts";
import { countedOf } from "./rules.ts";
import { areEnough, type Server, type VoterSet } from "./server.ts";
import { handleInstallSnapshotRequest, sendInstallSnapshot } from "./snapshot.ts";
import type { Message, Read, ServerId } from "./types.ts";

/**
 * What a host calls: something happens to a server, the one action it is, and then what
 * follows of itself, each an action of its own, in this order: become leader, append the
 * no-op, advance the commit index, apply, answer reads, go on with a change of the members, send.
 * When to compact the log is the
 * host's to say, who has the state machine: it calls `compactLog`.
 */

/**
 * The election timeout elapsed. Nothing happens on a leader, or on a server that has no vote.
 *
 * @claim SafeWhateverTheClocks
 */
export function electionTimeout(server: Server): void {
  if (server.role === "Leader") return;
  if (!mayBeNeeded(server)) {
    // Whoever asks for its vote from now on may be right: it can be a voter and not know it yet.
    server.knownLeader = null;
    server.output.electionTimerReset = true;
    return;
  }
  timeout(server);
  leadIfElected(server);
}

/**
 * The heartbeat interval elapsed. A leader sends every peer the entries that it lacks, or none
 * (§5.2). If reads wait, it also asks whether it still leads.
 */
export function heartbeat(server: Server): void {
  if (server.role !== "Leader") return;
  applyCommitted(server);
  for (const peer of server.peers) {
    server.requestsInFlight.set(peer, 0);
    if (!sendPending(server, peer)) sendHeartbeat(server, peer);
  }
  handOver(server);
  if (server.reads.some((read) => !isConfirmed(server, read))) confirmLeadership(server);
}

/**
 * The election timeout of a leader elapsed. It steps down if it has heard no majority meanwhile
 * (Ongaro's dissertation, 6.2). If its successor did not take over, it leads on.
 */
export function leaderTimeout(server: Server): void {
  if (server.role !== "Leader") return;
  server.successor = null;
  const hearsMajority = areEnough(server, heardIn, null);
  server.heard.clear();
  if (!hearsMajority) stepDown(server);
}

/** How many of these voters, or of all, the leader has heard, with itself. */
function heardIn(server: Server, _what: null, voters?: VoterSet): number {
  const { heard } = server;
  return voters === undefined
    ? heard.size + 1
    : countedOf(server, voters, (peer) => heard.has(peer));
}

/**
 * Asks the leader to transfer its leadership. It accepts no commands until another server leads, or
 * until its election timeout elapses, which begins anew.
 *
 * @returns false if it does not lead, or if the successor is not another voter
 */
export function transferLeadership(server: Server, successor: ServerId): boolean {
  const { voters, newVoters } = server.configuration;
  const isVoter = (newVoters.length === 0 ? voters : newVoters).includes(successor);
  if (server.role !== "Leader" || successor === server.id || !isVoter) return false;
  server.successor = successor;
  server.output.electionTimerReset = true;
  sendPending(server, successor);
  handOver(server);
  return true;
}

/**
 * A client asks for a read without a log entry (§8); one call may serve several. The read comes
 * back in the output's `answeredReads`, or in `droppedReads` if this server does not lead long
 * enough.
 *
 * @returns what the read waits for: the same object as comes out, and for all reads that wait
 *   for the same; null where this server takes no reads now: it does not lead (then
 *   `knownLeader` says whom to ask), or has not committed an entry of its term yet
 */
export function requestRead(server: Server): Read | null {
  if (!canRead(server)) return null;
  const read = readRequest(server);
  continueReads(server);
  return read;
}

/**
 * A client proposes commands. A leader appends them and sends them at once.
 *
 * @claim ClientsFindTheLeader OneRoundACommand
 * @returns the index of the first of them; null where this server is not the leader
 *   (then `knownLeader` says whom to ask), or hands over to a `successor`
 */
export function propose(server: Server, commands: readonly Command[]): Index | null {
  if (commands.length === 0 || server.successor !== null) return null;
  if (!server.rules.takesCommands(server)) return null;
  const first = server.log.lastIndex + 1;
  for (const command of commands) clientRequest(server, command);
  if (server.role !== "Leader") return first;
  for (const peer of server.peers) sendPending(server, peer);
  commitAndApply(server);
  return first;
}

/** The members that a cluster should have. */
export interface Members {
  readonly voters: readonly ServerId[];
  /** Servers that get entries but have no vote; by default none. */
  readonly learners?: readonly ServerId[];
  /** Addresses, which the host keeps in the configuration. */
  readonly addresses?: Readonly<Record<ServerId, string>>;
  readonly left?: readonly ServerId[];
}

/**
 * The leader begins a change of the members. If more than one voter comes or goes, there is a joint
 * phase, which the leader ends by itself. A new server should be a learner until it has caught up,
 * so that the cluster does not wait for it.
 *
 * @claim MembersChange
 * @returns the index of the first configuration of the change; null where this server does not
 *   lead, an earlier change is under way, or the members are these already
 */
export function changeMembers(server: Server, members: Members): Index | null {
  const { voters, learners = [], addresses, left } = members;
  if (voters.length === 0) throw new RangeError("a cluster has a voter");
  if (voters.some((voter) => learners.includes(voter))) {
    throw new RangeError("a server is a voter or a learner, not both");
  }
  const { configuration: now, rules } = server;
  if (server.role !== "Leader" || isJoint(now) || !rules.latestChangeIsCommitted(server)) {
    return null;
  }
  const ofHost = { ...(addresses && { addresses }), ...(left && { left }) };
  const alone: Configuration = { voters, newVoters: [], learners, ...ofHost };
  if (isSameConfiguration(now, alone)) {
    const [said, next] = [now, alone].map((one) => JSON.stringify([one.addresses, one.left]));
    if (said === next) return null;
    // To Raft nothing changes: it is a command like any other.
    clientRequest(server, commandOf(alone));
  } else {
    const joint: Configuration = { ...alone, voters: now.voters, newVoters: voters };
    changeConfiguration(server, mayFollow(server, alone) ? alone : joint);
  }
  const index = server.log.lastIndex;
  for (const peer of server.peers) sendPending(server, peer);
  commitAndApply(server);
  return index;
}

/**
 * A message arrived. Requests are accepted from any server, because it may have been added.
 *
 * @claim SafeWhateverTheNetwork
 * @returns false where it is dropped: it is for somebody else, answers what was never asked, or
 *   comes from another leader of the term that this server leads, which Raft excludes; or a server
 *   that was removed disturbs the others
 */
export function receive(server: Server, message: Message): boolean {
  if (message.to !== server.id || message.from === server.id) return false;
  if (!server.matchIndex.has(message.from) && message.type.endsWith("Response")) return false;
  if (server.role === "Leader" && server.peers.includes(message.from)) {
    server.heard.add(message.from);
  }
  switch (message.type) {
    case "RequestVoteRequest":
      if (isDisturbance(server, message.from)) return false;
      handleRequestVoteRequest(server, message);
      return true;
    case "RequestVoteResponse":
      handleRequestVoteResponse(server, message);
      leadIfElected(server);
      return true;
    case "AppendEntriesRequest":
      if (!server.rules.mayBeOverwritten(server, message)) return false;
      handleAppendEntriesRequest(server, message);
      applyCommitted(server);
      return true;
    case "AppendEntriesResponse":
      handleAppendEntriesResponse(server, message);
      commitAndApply(server);
      sendPending(server, message.from);
      handOver(server);
      return true;
    case "InstallSnapshotRequest":
      if (!server.rules.mayBeOverwritten(server, message)) return false;
      handleInstallSnapshotRequest(server, message);
      applyCommitted(server);
      return true;
    case "ConfirmLeadershipRequest":
      if (!server.rules.mayBeOverwritten(server, message)) return false;
      handleConfirmLeadershipRequest(server, message);
      return true;
    case "ConfirmLeadershipResponse":
      handleConfirmLeadershipResponse(server, message);
      continueReads(server);
      return true;
    case "TimeoutNow":
      // One that comes late would end the leadership of another, or ask a server that was removed.
      if (server.role === "Leader" || message.term !== server.currentTerm) return false;
      if (!mayBeNeeded(server)) return false;
      handleTimeoutNow(server, message);
      leadIfElected(server);
      return true;
  }
}

/**
 * Whether the server votes by its configuration, or by one before it that may still decide: the
 * latest may never be committed.
 */
function mayBeNeeded(server: Server): boolean {
  const { configurations } = server.log;
  const isVoter = ({ voters, newVoters }: Configuration): boolean =>
    voters.includes(server.id) || newVoters.includes(server.id);
  for (let place = configurations.length - 1; place >= 0; place--) {
    const placed = configurations[place];
    if (placed === undefined || isVoter(placed.configuration)) return true;
    if (placed.index <= server.commitIndex) return false;
  }
  return isVoter(server.firstConfiguration);
}

/**
 * A server that was removed may not know it, and ask for votes in ever larger terms. Nobody listens
 * who knows a leader, and has heard it within the election timeout: that ends `knownLeader`. To
 * the spec the request is lost.
 */
function isDisturbance(server: Server, candidate: ServerId): boolean {
  return server.knownLeader !== null && !server.peers.includes(candidate);
}

function leadIfElected(server: Server): void {
  if (!canBecomeLeader(server)) return;
  becomeLeader(server);
  server.output.electionTimerReset = true;
  if (server.appendsNoOp) appendNoOp(server);
  commitAndApply(server);
  for (const peer of server.peers) {
    if (!sendPending(server, peer)) sendHeartbeat(server, peer);
  }
}

function commitAndApply(server: Server): void {
  const index = committableIndex(server);
  if (index > 0) advanceCommitIndex(server, index);
  applyCommitted(server);
  if (server.voterSets !== null) endChange(server);
}

/**
 * Asks the successor to begin an election, once it has the whole log. What can be committed is by then:
 * whoever waits for it learns that it is.
 */
function handOver(server: Server): void {
  const { successor, role, log, commitIndex, currentTerm } = server;
  if (successor === null || role !== "Leader") return;
  if ((server.matchIndex.get(successor) ?? 0) < log.lastIndex) return;
  if (commitIndex < log.lastIndex && log.lastTerm === currentTerm) return;
  sendTimeoutNow(server, successor);
}

/** The voter that has the most of the log, for all the leader knows. */
function readiestVoter({ configuration, matchIndex }: Server): ServerId | undefined {
  const has = (voter: ServerId): Index => matchIndex.get(voter) ?? 0;
  return [...configuration.voters].sort((one, other) => has(other) - has(one))[0];
}

/** A leader ends the joint phase once that is committed, and hands over where its task is done. */
function endChange(server: Server): void {
  if (server.role !== "Leader" || !server.rules.latestChangeIsCommitted(server)) return;
  if (isJoint(server.configuration)) {
    changeConfiguration(server, newVotersAlone(server.configuration));
    for (const peer of server.peers) sendPending(server, peer);
    commitAndApply(server);
  } else if (isRemoved(server)) {
    // The last that it says is what is committed.
    for (const peer of server.peers) sendHeartbeat(server, peer);
    const successor = readiestVoter(server);
    if (successor !== undefined) sendTimeoutNow(server, successor);
    stepDown(server);
  }
}

function applyCommitted(server: Server): void {
  const most = server.lastApplied + server.maxEntriesPerApply;
  const index = Math.min(applicableIndex(server), most);
  if (index <= server.lastApplied) return;
  apply(server, index);
  if (server.reads.length > 0) continueReads(server);
}

/**
 * Answers the reads that have what they wait for, and begins a round for those that wait for
 * one: a round at a time, so that one serves all reads that came during the one before.
 */
function continueReads(server: Server): void {
  for (const read of server.reads) {
    if (canAnswerRead(server, read)) answerRead(server, read);
  }
  const waits = server.reads.some((read) => read.round > server.round);
  if (!waits || !isConfirmed(server, { round: server.round, index: 0 })) return;
  confirmLeadership(server);
}

/**
 * Sends the peer all entries it lacks, in batches, as far as the pipeline has room; the
 * snapshot where it lacks what is compacted.
 */
function sendPending(server: Server, peer: ServerId): boolean {
  if (server.role !== "Leader" || server.getsSnapshot(peer)) return false;
  let sent = false;
  while (hasRoom(server, peer)) {
    const prevLogIndex = (server.nextIndex.get(peer) ?? 1) - 1;
    if (prevLogIndex < server.snapshotIndex) {
      sendInstallSnapshot(server, peer);
      return true;
    }
    const count = Math.min(server.log.lastIndex - prevLogIndex, server.maxEntriesPerRequest);
    if (count <= 0) break;
    const within = server.log.countWithin(prevLogIndex + 1, count, server.maxCharactersPerRequest);
    sendAppendEntries(server, peer, prevLogIndex, within);
    sent = true;
  }
  return sent;
}

function hasRoom(server: Server, peer: ServerId): boolean {
  const most = server.probing.has(peer) ? 1 : server.maxRequestsInFlight;
  return (server.requestsInFlight.get(peer) ?? 0) < most;
}

function sendHeartbeat(server: Server, peer: ServerId): void {
  const prevLogIndex = (server.nextIndex.get(peer) ?? 1) - 1;
  sendAppendEntries(server, peer, Math.max(prevLogIndex, server.snapshotIndex), 0);
}
