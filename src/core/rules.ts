/**
 * The rules of `spec/Raft.tla` and of the modules on top of it, with the same names and order:
 * every guard that an implementation could forget.
 *
 * Each is one small function, so that it can be replaced, and what breaks then is the reason for
 * the rule. `lockstep fuzz --forget VoteIsFree` shows that for one rule. `rule-types.ts` says it
 * for all.
 *
 * So the core must also run with a wrong rule, and a few of its lines serve only that purpose.
 * Their comments begin with "Only if", and name the forgotten rule. They are not a part of Raft.
 */

import { isJoint } from "./configuration.ts";
import type { Index } from "./entries.ts";
import { confirmedRoundOf, matchIndexOf } from "./progress.ts";
import type {
  MembershipRules,
  ReadRules,
  Rules,
  Server,
  SnapshotRules,
  VoterSet,
} from "./server.ts";
import type { AppendEntriesRequest, ServerId } from "./types.ts";

/** The last index that an AppendEntries request covers. */
export function lastIndexOf(message: AppendEntriesRequest): Index {
  return message.prevLogIndex + message.entries.length;
}

/** Counts the voters for which the condition holds. The server itself counts if it is a voter. */
export function countedOf(
  server: Server,
  voters: VoterSet,
  holds: (peer: ServerId) => boolean,
): number {
  const { rules } = server;
  let count = rules.countsItself(server, voters) ? 1 : 0;
  for (const peer of server.peers) {
    if (holds(peer) && rules.countsPeer(server, peer, voters)) count++;
  }
  return count;
}

/** The rules of log compaction. */
export const snapshotRules: SnapshotRules = {
  /** A snapshot must not include entries above lastApplied. */
  mayCompact: (server, index) => index <= server.lastApplied,

  /** A follower must not install a snapshot that ends at or below its commitIndex. */
  snapshotIsNews: (server, message) => message.lastIncludedIndex > server.commitIndex,

  /** A follower that installs a snapshot must keep its log if, and only if, the two agree. */
  // Only if `SnapshotIsNews` is forgotten: the snapshot ends before the server's own.
  snapshotMatchesLog: ({ log }, { lastIncludedIndex, lastIncludedTerm }) =>
    lastIncludedIndex <= log.lastIndex &&
    (lastIncludedIndex < log.snapshotIndex || log.termAt(lastIncludedIndex) === lastIncludedTerm),

  /** The snapshot must survive a restart. */
  recoveredSnapshotIndex: (stored) => stored.snapshot?.lastIncludedIndex ?? 0,
};

/** The rules of reads without a log entry. */
export const readRules: ReadRules = {
  /** A leader must commit an entry of its currentTerm before it serves reads. */
  // Until then, its commit index may be behind that of an earlier leader.
  hasCommittedInTerm: (server) => server.log.termAt(server.commitIndex) === server.currentTerm,

  /** A read must wait for a round of heartbeats that begins after the read has arrived. */
  roundOfRead: (server) => server.round + 1,

  /** A read must see all entries up to the commitIndex that the leader had when it arrived. */
  indexOfRead: (server) => server.commitIndex,

  /** For a read, a leader must count only replies whose term is its currentTerm. */
  confirmationIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A majority must answer the read's round of heartbeats, or a later one. */
  // This counts the servers that did, the leader included.
  confirmersOf: (server, read, voters) => {
    if (voters !== undefined) {
      return countedOf(server, voters, (peer) => confirmedRoundOf(server, peer) >= read.round);
    }
    let confirmers = 1;
    for (const round of server.confirmedRound.values()) {
      if (round >= read.round) confirmers++;
    }
    return confirmers;
  },

  /** A read must wait until lastApplied has reached the read's index. */
  mayAnswer: (server, read) => server.lastApplied >= read.index,
};

/** The rules of changes of the members. */
export const membershipRules: MembershipRules = {
  /** A server must use the latest configuration in its log, committed or not. */
  configurationOf: (server) =>
    server.log.configurations.at(-1)?.configuration ?? server.firstConfiguration,

  /** A decision must have a majority of the voters; in a joint phase, one of each set. */
  voterSets: (configuration) =>
    isJoint(configuration)
      ? [configuration.voters, configuration.newVoters]
      : [configuration.voters],

  /** A server must count only voters for a majority, and no learner. */
  countsPeer: (_server, peer, voters) => voters.includes(peer),

  /** A server must count itself only if it is a voter. */
  // A leader may lead a cluster that it is leaving.
  countsItself: (server, voters) => voters.includes(server.id),

  /** A leader must not begin a change of members before the last one is committed. */
  latestChangeIsCommitted: (server) =>
    (server.log.configurations.at(-1)?.index ?? 0) <= server.commitIndex,

  /** Without a joint phase, a change must add or remove at most one voter. */
  // Then any majority of the old voters overlaps any majority of the new ones.
  isOneVoterApart: (voters, next) =>
    voters.filter((voter) => !next.includes(voter)).length +
      next.filter((voter) => !voters.includes(voter)).length <=
    1,

  /** A leader must commit an entry of its currentTerm before it changes the voters. */
  // After that, a change that an earlier leader began elsewhere can no longer win.
  ownTermIsCommitted: (server) => server.log.termAt(server.commitIndex) === server.currentTerm,
};

/** The rules of Raft. */
export const raftRules: Rules = {
  /** A server must set currentTerm to any larger term that it sees in a message. */
  termIsLarger: (server, message) => message.term > server.currentTerm,

  /** A server that sees a larger term must become a follower. */
  roleInLargerTerm: () => "Follower",

  /** A server that adopts a larger term must clear votedFor. */
  voteInLargerTerm: () => null,

  /** A server must reject a request whose term is below its currentTerm. */
  termIsStale: (server, message) => message.term < server.currentTerm,

  /** A server must increment currentTerm when it begins an election. */
  termOfElection: (server) => server.currentTerm + 1,

  /** A server must not grant a vote if votedFor names another candidate. */
  // The candidate may ask again because the first answer may have been lost.
  voteIsFree: (_server, message, vote) => vote === null || vote === message.from,

  /** A candidate must count only votes whose term is its currentTerm. */
  voteIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A candidate must count a reply only if voteGranted is true. */
  voteIsGranted: (message) => message.voteGranted,

  /** An election or a commit must have a majority of the full cluster. */
  // Any two majorities share a server. Every argument in Raft rests on this.
  isMajority: (server, servers, voters = server.servers) => 2 * servers > voters.length,

  /** A candidate that hears from the leader of its term should become a follower. */
  roleUnderLeader: () => "Follower",

  /** A server must append a client's command only if it is the leader. */
  takesCommands: (server) => server.role === "Leader",

  /** A leader must not accept entries from another server in its own term. */
  mayBeOverwritten: (server, message) =>
    server.role !== "Leader" || message.term !== server.currentTerm,

  /** A follower must reject the request if it has no entry at prevLogIndex. */
  previousEntryExists: (server, message) => message.prevLogIndex <= server.log.lastIndex,

  /** A follower must reject the request unless its entry at prevLogIndex has prevLogTerm. */
  // Compacted entries are committed, so they always match.
  // Only if `PreviousEntryExists` is forgotten: prevLogIndex is after the end of the log.
  previousTermMatches: (server, message) =>
    message.prevLogIndex > server.log.lastIndex ||
    message.prevLogIndex < server.snapshotIndex ||
    server.log.termAt(message.prevLogIndex) === message.prevLogTerm,

  /** A follower must not delete entries unless one conflicts with an entry of the request. */
  // The request may be late, and the entries behind it may be acknowledged already.
  entriesAgree: (server, message) => {
    const { log } = server;
    const compacted = Math.max(0, log.snapshotIndex - message.prevLogIndex);
    const overlap = Math.min(log.lastIndex - message.prevLogIndex, message.entries.length);
    for (let offset = compacted; offset < overlap; offset++) {
      if (log.termAt(message.prevLogIndex + offset + 1) !== message.entries[offset]?.term) {
        return false;
      }
    }
    return true;
  },

  /** A follower must delete a conflicting entry, and all that follow it. */
  // The entries before it may be committed. A host that deleted them could crash before it has
  // written them again.
  logBeforeConflict: (server, message) => {
    const { log } = server;
    const { prevLogIndex, entries } = message;
    const end = Math.min(log.lastIndex, lastIndexOf(message));
    let kept = Math.max(prevLogIndex, log.snapshotIndex);
    while (kept < end && log.termAt(kept + 1) === entries[kept - prevLogIndex]?.term) kept++;
    return kept;
  },

  /** A follower must acknowledge only up to prevLogIndex + the number of entries. */
  // The rest of its log may be left from an old leader.
  acknowledgedIndex: (message) => lastIndexOf(message),

  /** A leader must count only replies whose term is its currentTerm. */
  // Since an earlier term, both logs may have been overwritten.
  responseIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A leader must raise matchIndex only for a reply whose success is true. */
  isAcknowledgement: (message) => message.success,

  /** A leader should not lower matchIndex when a late reply arrives. */
  matchIndexAfter: (current, acknowledged) => Math.max(current, acknowledged),

  /** nextIndex should stay above matchIndex, and at most one past the end of the log. */
  nextIndexChoices: (match, lastIndex, wanted) =>
    Math.min(Math.max(wanted, match + 1), lastIndex + 1),

  /** A leader must count a server for an entry only if its matchIndex has reached that entry. */
  // This counts the servers that do, the leader included.
  holdersOf: (server, index, voters) => {
    if (voters !== undefined) {
      return countedOf(server, voters, (peer) => matchIndexOf(server, peer) >= index);
    }
    let holders = 1;
    for (const match of server.matchIndex.values()) {
      if (match >= index) holders++;
    }
    return holders;
  },

  /** A leader must not commit an entry of an earlier term by counting its replicas (Figure 8). */
  entryIsOfThisTerm: (server, index) => server.log.termAt(index) === server.currentTerm,

  /** A follower must not raise commitIndex above min(leaderCommit, index of last new entry). */
  // leaderCommit speaks of the leader's log, and the rest of this log may differ from it.
  commitIndexWithin: (message) => Math.min(message.leaderCommit, lastIndexOf(message)),

  /** A server must not lower commitIndex. */
  // A late request, or a new leader, may have a smaller one.
  commitIndexAfter: (server, index) => Math.max(server.commitIndex, index),

  /** A server must not apply an entry above its commitIndex. */
  mayApply: (server, index) => index <= server.commitIndex,

  /** A voter must compare lastLogTerm first, and lastLogIndex only if the terms are equal. */
  // A long log may be full of entries that an old leader never committed.
  lastTermsDiffer: (server, message) => message.lastLogTerm !== server.log.lastTerm,

  /** If the last terms are equal, a voter must reject a candidate with a shorter log. */
  logIsAtLeastAsLong: (server, message) => message.lastLogIndex >= server.log.lastIndex,

  /** A server must vote only for a candidate whose log is at least as up-to-date as its own. */
  // The election restriction: every majority has each committed entry, so no winner lacks one.
  logIsUpToDate: (server, message) =>
    server.rules.lastTermsDiffer(server, message)
      ? message.lastLogTerm > server.log.lastTerm
      : server.rules.logIsAtLeastAsLong(server, message),

  /** currentTerm must survive a restart. */
  recoveredCurrentTerm: (stored) => stored.currentTerm,

  /** votedFor must survive a restart. */
  recoveredVotedFor: (stored) => stored.votedFor,

  /** The log must survive a restart. */
  recoveredLog: (stored) => stored.log,

  ...snapshotRules,
  ...readRules,
  ...membershipRules,
};
