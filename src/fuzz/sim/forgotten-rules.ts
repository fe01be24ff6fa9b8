import { type PlacedConfiguration, type Rules, raftRules } from "../../core/index.ts";
import { RULES, type RuleName } from "../../trace/protocol/index.ts";

/** The configurations that a server has already adopted while it forgets `configurationOf`. */
const adopted = new WeakSet<PlacedConfiguration>();

/**
 * The replacement for each forgotten rule. The models in `spec/models/Forgotten*.tla` have the same
 * ones, under the same names.
 */
const forgotten: Rules = {
  // Terms, §5.1
  /** A server never adopts a larger term. */
  termIsLarger: () => false,
  /** A server keeps its role in a larger term. */
  roleInLargerTerm: (server) => server.role,
  /** A server keeps its vote in a larger term. */
  voteInLargerTerm: (server) => server.votedFor,
  /** Requests of a smaller term are served. */
  termIsStale: () => false,

  // Elections, §5.2
  /** A candidate does not increment its term, except from 0 to 1. */
  termOfElection: (server) => Math.max(1, server.currentTerm),
  /** Every candidate gets the vote. */
  voteIsFree: () => true,
  /** Votes of earlier terms count. */
  voteIsOfThisTerm: () => true,
  /** Rejections count as votes. */
  voteIsGranted: () => true,
  /** Half of the servers, rounded down, count as a majority. */
  isMajority: (server, servers, voters = server.servers) =>
    servers >= Math.floor(voters.length / 2),
  /** A candidate stays a candidate when it hears from the leader of its term. */
  roleUnderLeader: (server, message) =>
    server.rules.termIsLarger(server, message)
      ? server.rules.roleInLargerTerm(server)
      : server.role,

  // Log replication, §5.3
  /** Every server takes commands into its log. */
  takesCommands: () => true,
  /** A leader accepts entries from another leader of its term. */
  mayBeOverwritten: () => true,
  /** A request is accepted without an entry at prevLogIndex. */
  previousEntryExists: () => true,
  /** A request is accepted whatever the term at prevLogIndex is. */
  previousTermMatches: () => true,
  /** Matching entries also truncate the log. */
  entriesAgree: () => false,
  /** A conflict truncates nothing: new entries are appended after the wrong ones. */
  logBeforeConflict: (server) => server.log.lastIndex,
  /** The end of the follower's log is acknowledged. */
  acknowledgedIndex: (_message, lastIndex) => lastIndex,
  /** Responses of earlier terms count. */
  responseIsOfThisTerm: () => true,
  /** A rejection acknowledges the index that it rejects. */
  isAcknowledgement: () => true,
  /** matchIndex is what was acknowledged last. */
  matchIndexAfter: (_current, acknowledged) => acknowledged,
  /** nextIndex may be anywhere. */
  nextIndexChoices: (_match, _lastIndex, wanted) => Math.max(1, wanted),

  // Commitment, §5.3 and §5.4.2
  /** A server that holds the entry before is counted. */
  holdersOf: (server, index, voters) => raftRules.holdersOf(server, index - 1, voters),
  /** Entries of any term are committed by counting. */
  entryIsOfThisTerm: () => true,
  /** A follower commits up to the end of its log. */
  commitIndexWithin: (message, lastIndex) => Math.min(message.leaderCommit, lastIndex),
  /** The commit index is what was heard last. */
  commitIndexAfter: (_server, index) => index,
  /** Entries are applied at once. */
  mayApply: () => true,

  // Safety of elections, §5.4.1
  /** Logs are compared by their length only. */
  lastTermsDiffer: () => false,
  /** Logs are compared by their last terms only. */
  logIsAtLeastAsLong: () => true,
  /** Every candidate's log is good enough. */
  logIsUpToDate: () => true,

  // Stable storage, Figure 2
  recoveredCurrentTerm: () => 0,
  recoveredVotedFor: () => null,
  recoveredLog: (stored) => stored.log.slice(0, -1),

  // Snapshots, §7
  /** Entries that are not applied are compacted too. */
  mayCompact: () => true,
  /** Every snapshot is installed, however old it is. */
  snapshotIsNews: () => true,
  /** A snapshot replaces the whole log, even a matching one. */
  snapshotMatchesLog: () => false,
  /** A restart loses the snapshot, and the entries that it covers. */
  recoveredSnapshotIndex: () => 0,

  // Reads, §8
  /** A leader reads before it has committed anything in its term. */
  hasCommittedInTerm: () => true,
  /** A round that began before the read was asked confirms it. */
  roundOfRead: (server) => Math.max(1, server.round),
  /** A read waits for lastApplied, not for commitIndex. */
  indexOfRead: (server) => server.lastApplied,
  /** Confirmations of earlier terms count. */
  confirmationIsOfThisTerm: () => true,
  /** A leader needs no confirmation for a read. */
  confirmersOf: (server, _read, voters = server.servers) => voters.length,
  /** A read is answered before its index is applied. */
  mayAnswer: () => true,

  // Changes of the members, §6
  /** A configuration survives the truncation of its entry. */
  configurationOf: (server) => {
    const latest = server.log.configurations.at(-1);
    if (latest === undefined || adopted.has(latest)) return server.configuration;
    adopted.add(latest);
    return latest.configuration;
  },
  /** One majority of all voters, old and new, in place of one of each set. */
  voterSets: ({ voters, newVoters }) => [[...new Set([...voters, ...newVoters])]],
  /** Learners are counted like voters. */
  countsPeer: (server, peer, voters) =>
    voters.includes(peer) || server.configuration.learners.includes(peer),
  /** A server counts itself even if it is not a voter. */
  countsItself: () => true,
  /** The next change begins before the last is committed. */
  latestChangeIsCommitted: () => true,
  /** The new voters alone decide from the start, whoever they are. */
  isOneVoterApart: () => true,
  /** A leader changes the voters before it has committed an entry of its term. */
  ownTermIsCommitted: () => true,
};

/** The rules in the order of `spec/Raft.tla`, by the names they have there. */
export const RULE_NAMES: readonly string[] = RULES;

/** Raft without one of its rules; null if there is no rule of that name. */
export function forgetRule(name: string): Rules | null {
  if (!RULE_NAMES.includes(name)) return null;
  // `logIsUpToDate` is called LogIsUpToDate in the spec.
  const rule = `${name.charAt(0).toLowerCase()}${name.slice(1)}` as Uncapitalize<RuleName>;
  return { ...raftRules, [rule]: forgotten[rule] };
}
