/**
 * Names the finding of docs/findings.md whose shape a failure has. That never changes a verdict.
 * A finding is left out if its failure looks like that of many other mistakes.
 */

interface KnownFinding {
  readonly library: string;
  readonly cause: string;
  /** By the broken rule, a test of the failure's text. Tests try each on a trace of its library. */
  readonly shapes: Readonly<Record<string, Pick<RegExp, "test">>>;
}

/** Tests whether a counted server is not a voter. The pattern's groups are those two lists. */
function countsNonVoter(pattern: RegExp): Pick<RegExp, "test"> {
  return {
    test(text) {
      const lists = pattern.exec(text)?.slice(1) ?? [];
      const [counted = [], voters = []] = lists.map((list) => list.split(/, | and /));
      return counted.some((server) => !voters.includes(server));
    },
  };
}

/** The first one that fits is named. */
const FINDINGS: readonly KnownFinding[] = [
  {
    library: "hashicorp/raft and openraft 0.9",
    cause: "a replaced leader sends its new log under its old term",
    shapes: {
      IsLeader: /a request of term \d+ has entry/,
      IsCommitted: /has led or followed in term \d+ since/,
      FollowersIssueNoRequests: /While it led, its log/,
    },
  },
  {
    library: "hashicorp/raft and Apache Ratis",
    cause: "a follower keeps entries that conflict with a snapshot",
    shapes: { SnapshotMatchesLog: /kept entries after it/ },
  },
  {
    library: "hashicorp/raft and Apache Ratis",
    cause: "a late snapshot sets the members back, and the old members then elect that server",
    shapes: {
      CountsPeer: countsNonVoter(/has the votes of (.+)\. The voters are (.+)\.$/),
      IsMajority: countsNonVoter(/with the votes of (.+) only; the voters are \[([^\]]+)\]\./),
    },
  },
  {
    library: "hashicorp/raft",
    cause: "VerifyLeader counts a server that does not vote",
    shapes: {
      LeaderIsConfirmed: countsNonVoter(
        /show only (.+) to be still .* The voters are ((?:(?!new voters|\[).)+?)\.(?: |$)/,
      ),
    },
  },
  {
    library: "hashicorp/raft, raft-rs and dragonboat",
    cause: "the reply to an earlier request confirms a read",
    shapes: { LeaderIsConfirmed: /sent before its sender had heard of the read/ },
  },
  {
    library: "Apache Ratis",
    cause: "a new leader ends a joint phase before that is committed",
    shapes: { LatestChangeIsCommitted: /\] and (\[[^\]]+\]) to \1 in entry/ },
  },
  {
    library: "raft-rs",
    cause: "after request_snapshot, an older snapshot erases acknowledged entries",
    shapes: { SnapshotMatchesLog: /which it had acknowledged/ },
  },
  {
    library: "jgroups-raft",
    cause: "a follower acknowledges the end of its own stale log",
    shapes: { AcknowledgedIndex: /no request of that term has shown it that index/ },
  },
  {
    library: "an old alpha of openraft",
    cause: "a leader crashes, and resumes its term without an entry that it has sent",
    shapes: { HasWholeLog: /restarted, stayed leader, erased/ },
  },
  {
    library: "etcd's raft and raft-rs",
    cause: "with asynchronous writes, a server that campaigns sends before it has stored its term",
    shapes: { RecoveredCurrentTerm: / (\S+) was in term \d+, where it had voted for \1\./ },
  },
];

/**
 * The field `known` of an explanation, if the failure has a known shape.
 *
 * @param text what the server did, and the facts about the rule
 */
export function nameKnownFinding(rule: string, text: string): { known?: string } {
  const found = FINDINGS.find(
    ({ shapes }) => Object.hasOwn(shapes, rule) && shapes[rule]?.test(text),
  );
  if (found === undefined) return {};
  const { library, cause } = found;
  return {
    known: `A known fault of ${library} fails in this way: ${cause}. See Lockstep's docs/findings.md.`,
  };
}
