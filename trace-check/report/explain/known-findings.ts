/**
 * Names the finding of docs/findings.md whose shape a failure has. That never changes a verdict.
 * A finding is left out if its failure looks like that of many other mistakes.
 */

/** What has happened to the accused server before. The text of a failure does not show that. */
export interface Ingredients {
  readonly gotSnapshot: boolean;
}

export const REPLACED_LEADER = "replacedLeaderSends";

interface KnownFinding {
  /** Users' files of expectations have it, so it must stay. */
  readonly name: string;
  readonly needs?: keyof Ingredients;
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
    name: REPLACED_LEADER,
    library: "hashicorp/raft and openraft 0.9",
    cause: "a replaced leader sends its new log under its old term",
    shapes: {
      // In a wire trace, `wire-causes.ts` finds it by the terms alone.
      FollowersIssueNoRequests: /While it led, its log/,
    },
  },
  {
    name: "keepsConflictingTail",
    library: "hashicorp/raft and Apache Ratis",
    cause: "a follower keeps entries that conflict with a snapshot",
    shapes: { SnapshotMatchesLog: /kept entries after it/ },
  },
  {
    name: "lateSnapshotResetsMembers",
    needs: "gotSnapshot",
    library: "hashicorp/raft and Apache Ratis",
    cause: "a late snapshot sets the members back, and the old members then elect that server",
    shapes: {
      CountsPeer: countsNonVoter(/has the votes of (.+)\. The voters are (.+)\.$/),
      IsMajority: countsNonVoter(/with the votes of (.+) only; the voters are \[([^\]]+)\]\./),
    },
  },
  {
    name: "nonVoterConfirmsRead",
    library: "hashicorp/raft",
    cause: "VerifyLeader counts a server that does not vote",
    shapes: {
      LeaderIsConfirmed: countsNonVoter(
        /show only (.+) to be still .* The voters are ((?:(?!new voters|\[).)+?)\.(?: |$)/,
      ),
    },
  },
  {
    name: "oldReplyConfirmsRead",
    library: "hashicorp/raft, raft-rs and dragonboat",
    cause: "the reply to an earlier request confirms a read",
    shapes: { LeaderIsConfirmed: /sent before its sender had heard of the read/ },
  },
  {
    name: "jointPhaseEndsEarly",
    library: "Apache Ratis",
    cause: "a new leader ends a joint phase before that is committed",
    shapes: { LatestChangeIsCommitted: /\] and (\[[^\]]+\]) to \1 in entry/ },
  },
  {
    name: "oldSnapshotErases",
    library: "raft-rs",
    cause: "after request_snapshot, an older snapshot erases acknowledged entries",
    shapes: { SnapshotMatchesLog: /which it had acknowledged/ },
  },
  {
    name: "acknowledgesStaleLog",
    library: "jgroups-raft",
    cause: "a follower acknowledges the end of its own stale log",
    shapes: { AcknowledgedIndex: /no request of that term has shown it that index/ },
  },
  {
    name: "resumesWithoutSent",
    library: "an old alpha of openraft",
    cause: "a leader crashes, and resumes its term without an entry that it has sent",
    shapes: { HasWholeLog: /restarted, stayed leader, erased/ },
  },
  {
    name: "campaignsBeforeStoring",
    library: "etcd's raft and raft-rs",
    cause: "with asynchronous writes, a server that campaigns sends before it has stored its term",
    shapes: { RecoveredCurrentTerm: / (\S+) was in term \d+, where it had voted for \1\./ },
  },
];

/**
 * The field `known` of an explanation, if the failure has a known shape and its ingredients.
 *
 * @param text what the server did, and the facts about the rule
 */
export function nameKnownFinding(
  rule: string,
  text: string,
  seen: Ingredients,
): { known?: string; knownFault?: string } {
  const found = FINDINGS.find(
    ({ shapes, needs }) =>
      (needs === undefined || seen[needs]) &&
      Object.hasOwn(shapes, rule) &&
      shapes[rule]?.test(text),
  );
  return found === undefined ? {} : describeKnownFinding(found.name);
}

/** The same for a failure that is known to be the fault with this name. */
export function describeKnownFinding(name: string): { known: string; knownFault: string } {
  const { library, cause } = FINDINGS.find((it) => it.name === name) as KnownFinding;
  return {
    knownFault: name,
    known: `A known fault of ${library} fails in this way: ${cause}. See Lockstep's docs/findings.md.`,
  };
}
