import { type PlacedConfiguration, type Rules, raftRules } from "../../core/index.ts";
import { RULE, RULES, type RuleName } from "../../trace/protocol/index.ts";

/** The configurations that a server has already adopted while it forgets `configurationOf`. */
const adopted = new WeakSet<PlacedConfiguration>();

/** The rules whose forgotten form is not just true or false. */
type Computed = { [N in RuleName]: (typeof RULE)[N]["without"] extends null ? N : never }[RuleName];

/** Their forgotten forms. `spec/data/rules.json` has the same in TLA+, as `without`. */
const forgotten: Pick<Rules, Uncapitalize<Computed>> = {
  // Terms, §5.1
  /** A server keeps its role in a larger term. */
  roleInLargerTerm: (server) => server.role,
  /** A server keeps its vote in a larger term. */
  voteInLargerTerm: (server) => server.votedFor,

  // Elections, §5.2
  /** A candidate does not increment its term, except from 0 to 1. */
  termOfElection: (server) => Math.max(1, server.currentTerm),
  /** Half of the servers, rounded down, count as a majority. */
  isMajority: (server, servers, voters = server.servers) =>
    servers >= Math.floor(voters.length / 2),
  /** A candidate stays a candidate when it hears from the leader of its term. */
  roleUnderLeader: (server, message) =>
    server.rules.termIsLarger(server, message)
      ? server.rules.roleInLargerTerm(server)
      : server.role,

  // Log replication, §5.3
  /** A conflict truncates nothing: new entries are appended after the wrong ones. */
  logBeforeConflict: (server) => server.log.lastIndex,
  /** The end of the follower's log is acknowledged. */
  acknowledgedIndex: (_message, lastIndex) => lastIndex,
  /** matchIndex is what was acknowledged last. */
  matchIndexAfter: (_current, acknowledged) => acknowledged,
  /** nextIndex may be anywhere. */
  nextIndexChoices: (_match, _lastIndex, wanted) => Math.max(1, wanted),

  // Commitment, §5.3 and §5.4.2
  /** A server that holds the entry before is counted. */
  holdersOf: (server, index, voters) => raftRules.holdersOf(server, index - 1, voters),
  /** A follower commits up to the end of its log. */
  commitIndexWithin: (message, lastIndex) => Math.min(message.leaderCommit, lastIndex),
  /** The commit index is what was heard last. */
  commitIndexAfter: (_server, index) => index,

  // Stable storage, Figure 2
  recoveredCurrentTerm: () => 0,
  recoveredVotedFor: () => null,
  recoveredLog: (stored) => stored.log.slice(0, -1),

  // Snapshots, §7
  /** A restart loses the snapshot, and the entries that it covers. */
  recoveredSnapshotIndex: () => 0,

  // Reads, §8
  /** A round that began before the read was asked confirms it. */
  roundOfRead: (server) => Math.max(1, server.round),
  /** A read waits for lastApplied, not for commitIndex. */
  indexOfRead: (server) => server.lastApplied,
  /** A leader needs no confirmation for a read. */
  confirmersOf: (server, _read, voters = server.servers) => voters.length,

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
};

/** The rules in the order of `spec/Raft.tla`, by the names they have there. */
export const RULE_NAMES: readonly string[] = RULES;

/** Raft without one of its rules; null if there is no rule of that name. */
export function forgetRule(name: string): Rules | null {
  if (!RULE_NAMES.includes(name)) return null;
  // `logIsUpToDate` is called LogIsUpToDate in the spec.
  const rule = `${name.charAt(0).toLowerCase()}${name.slice(1)}` as Uncapitalize<Computed>;
  const { without } = RULE[name as RuleName];
  return { ...raftRules, [rule]: without === null ? forgotten[rule] : () => without };
}
