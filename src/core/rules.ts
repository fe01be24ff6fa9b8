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
  /** Only what is applied goes into a snapshot. */
  mayCompact: (server, index) => index <= server.lastApplied,

  /** A snapshot of no more than is known to be committed takes nothing back. */
  snapshotIsNews: (server, message) => message.lastIncludedIndex > server.commitIndex,

  /** Where the log holds all that a snapshot includes, the entries after it are kept. */
  // Only if `SnapshotIsNews` is forgotten: the snapshot ends before the server's own.
  snapshotMatchesLog: ({ log }, { lastIncludedIndex, lastIncludedTerm }) =>
    lastIncludedIndex <= log.lastIndex &&
    (lastIncludedIndex < log.snapshotIndex || log.termAt(lastIncludedIndex) === lastIncludedTerm),

  /** The snapshot survives a restart. */
  recoveredSnapshotIndex: (stored) => stored.snapshot?.lastIncludedIndex ?? 0,
};

/** The rules of reads without a log entry. */
export const readRules: ReadRules = {
  /** A leader reads once an entry of its term is committed. */
  // Until then, its commit index may be behind that of an earlier leader.
  hasCommittedInTerm: (server) => server.log.termAt(server.commitIndex) === server.currentTerm,

  /** A read is confirmed by a round that begins after it was asked. */
  roundOfRead: (server) => server.round + 1,

  /** A read sees at least what was committed, for all the leader knew, when it was asked. */
  indexOfRead: (server) => server.commitIndex,

  /** A confirmation counts in the term it was given in, no other. */
  confirmationIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A majority confirms the read's round, or a later one. */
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

  /** A read waits until what it must see is applied. */
  mayAnswer: (server, read) => server.lastApplied >= read.index,
};

/** The rules of changes of the members. */
export const membershipRules: MembershipRules = {
  /** A server goes by the latest configuration in its log, committed or not. */
  configurationOf: (server) =>
    server.log.configurations.at(-1)?.configuration ?? server.firstConfiguration,

  /** A decision needs a majority of the voters. In a joint phase it needs one of each set. */
  voterSets: (configuration) =>
    isJoint(configuration)
      ? [configuration.voters, configuration.newVoters]
      : [configuration.voters],

  /** Of the others a server counts the voters, and no learner. */
  countsPeer: (_server, peer, voters) => voters.includes(peer),

  /** A server counts itself only if it is a voter. */
  // A leader may lead a cluster that it is leaving.
  countsItself: (server, voters) => voters.includes(server.id),

  /** One change at a time: the next begins once the last is committed. */
  latestChangeIsCommitted: (server) =>
    (server.log.configurations.at(-1)?.index ?? 0) <= server.commitIndex,

  /** Without a joint phase at most one voter comes or goes. */
  // Then any majority of the old voters overlaps any majority of the new ones.
  isOneVoterApart: (voters, next) =>
    voters.filter((voter) => !next.includes(voter)).length +
      next.filter((voter) => !voters.includes(voter)).length <=
    1,

  /** A leader changes the voters only after it has committed an entry of its term. */
  // After that, a change that an earlier leader began elsewhere can no longer win.
  ownTermIsCommitted: (server) => server.log.termAt(server.commitIndex) === server.currentTerm,
};

/** The rules of Raft. */
export const raftRules: Rules = {
  /** A message of a larger term makes its receiver adopt that term. */
  termIsLarger: (server, message) => message.term > server.currentTerm,

  /** A server that adopts a larger term becomes a follower. */
  roleInLargerTerm: () => "Follower",

  /** A server that adopts a larger term has not voted in it. */
  voteInLargerTerm: () => null,

  /** A request of a smaller term is rejected. */
  termIsStale: (server, message) => message.term < server.currentTerm,

  /** A server whose election timeout elapses begins a new term. */
  termOfElection: (server) => server.currentTerm + 1,

  /** One vote a term, first come first served; the same candidate may ask again. */
  // The candidate may ask again because the first answer may have been lost.
  voteIsFree: (_server, message, vote) => vote === null || vote === message.from,

  /** A response to a vote request counts in the term it was given in, no other. */
  voteIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A rejection is not a vote. */
  voteIsGranted: (message) => message.voteGranted,

  /** It takes a majority of the full cluster. */
  // Any two majorities share a server. Every argument in Raft rests on this.
  isMajority: (server, servers, voters = server.servers) => 2 * servers > voters.length,

  /** A candidate that hears of the leader of its term becomes a follower. */
  roleUnderLeader: () => "Follower",

  /** Only a leader takes commands. */
  takesCommands: (server) => server.role === "Leader",

  /** A leader never lets another overwrite its log in its own term. */
  mayBeOverwritten: (server, message) =>
    server.role !== "Leader" || message.term !== server.currentTerm,

  /** The log holds an entry at prevLogIndex, or the request is rejected. */
  previousEntryExists: (server, message) => message.prevLogIndex <= server.log.lastIndex,

  /** The entry at prevLogIndex is of the term prevLogTerm, or the request is rejected. */
  // Compacted entries are committed, so they always match.
  // Only if `PreviousEntryExists` is forgotten: prevLogIndex is after the end of the log.
  previousTermMatches: (server, message) =>
    message.prevLogIndex > server.log.lastIndex ||
    message.prevLogIndex < server.snapshotIndex ||
    server.log.termAt(message.prevLogIndex) === message.prevLogTerm,

  /** Entries that the log already holds erase nothing behind them. */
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

  /** Where an entry conflicts, the log is cut back to what was shown to match. */
  // The same step appends the request's entries, so those that agreed are not lost.
  logBeforeConflict: (_server, message) => message.prevLogIndex,

  /** What a follower acknowledges is what the request showed to match. */
  // The rest of its log may be left from an old leader.
  acknowledgedIndex: (message) => lastIndexOf(message),

  /** An acknowledgement counts in the term it was given in, no other. */
  // Since an earlier term, both logs may have been overwritten.
  responseIsOfThisTerm: (server, message) => message.term === server.currentTerm,

  /** A rejection acknowledges nothing. */
  isAcknowledgement: (message) => message.success,

  /** A late acknowledgement does not take matchIndex back. */
  matchIndexAfter: (current, acknowledged) => Math.max(current, acknowledged),

  /** nextIndex stays above matchIndex and at most one past the log's end. */
  nextIndexChoices: (match, lastIndex, wanted) =>
    Math.min(Math.max(wanted, match + 1), lastIndex + 1),

  /** A server holds the entry at an index only if its matchIndex reaches it. */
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

  /** Only an entry of the leader's own term is committed by counting (Figure 8). */
  entryIsOfThisTerm: (server, index) => server.log.termAt(index) === server.currentTerm,

  /** A follower commits no further than what was shown to match. */
  // leaderCommit speaks of the leader's log, and the rest of this log may differ from it.
  commitIndexWithin: (message) => Math.min(message.leaderCommit, lastIndexOf(message)),

  /** The commit index never goes back. */
  // A late request, or a new leader, may have a smaller one.
  commitIndexAfter: (server, index) => Math.max(server.commitIndex, index),

  /** Only committed entries are applied. */
  mayApply: (server, index) => index <= server.commitIndex,

  /** Logs are compared by the terms of their last entries first, and only then by length. */
  // A long log may be full of entries that an old leader never committed.
  lastTermsDiffer: (server, message) => message.lastLogTerm !== server.log.lastTerm,

  /** Of logs with the same last term, the longer one is the more up-to-date. */
  logIsAtLeastAsLong: (server, message) => message.lastLogIndex >= server.log.lastIndex,

  /** A vote goes only to a candidate whose log is at least as up-to-date. */
  // The election restriction: every majority has each committed entry, so no winner lacks one.
  logIsUpToDate: (server, message) =>
    server.rules.lastTermsDiffer(server, message)
      ? message.lastLogTerm > server.log.lastTerm
      : server.rules.logIsAtLeastAsLong(server, message),

  /** The term survives a restart. */
  recoveredCurrentTerm: (stored) => stored.currentTerm,

  /** The vote survives a restart. */
  recoveredVotedFor: (stored) => stored.votedFor,

  /** The log survives a restart. */
  recoveredLog: (stored) => stored.log,

  ...snapshotRules,
  ...readRules,
  ...membershipRules,
};
