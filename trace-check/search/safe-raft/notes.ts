/** Safe differences from the paper. They decide no verdict, unless the check is strict. */
import type { FileLocation } from "../../read/files/traces.ts";

/**
 * By kind: the section of the paper, and what the server did. If a kind has a rule, it is named
 * after it.
 */
export const NOTES = {
  TermIsLarger: ["5.1", "answered a message of a larger term without adopting that term"],
  LargerTermIgnored: [
    "5.1",
    "got a message of a larger term, did not adopt that term, and later sent again or won its election",
  ],
  TermWithoutElection: ["5.1", "raised its term without an election or a message of that term"],
  VoteInLargerTerm: ["5.1", "has a vote for a server that has not asked for it in this term"],
  LogIsUpToDate: [
    "5.4.1",
    "recorded, but did not send, a vote for a candidate whose log is behind",
  ],
  NeedlessVoteRefusal: ["5.2", "rejected a vote request that it could grant. This costs time"],
  RoleInLargerTerm: ["5.1", "stayed a candidate in a term in which it has not voted for itself"],
  LeaderVotedForItself: ["5.2", "began an election without voting for itself"],
  LeaderAsVote: ["5.2", "replaced its vote by the leader of the term, without granting it"],
  ClaimsOwnLog: ["5.4.1", "asked for votes with an older log than it has. This costs time"],
  RoleUnderLeader: ["5.2", "stayed a candidate after it heard the leader of its term"],
  NeedlessRefusal: ["5.3", "rejected entries that follow on its log. This costs time"],
  EntriesAgree: ["5.3", "removed entries without a conflict. It had not acknowledged them"],
  CutsAtRefusal: ["5.3", "removed conflicting entries when it rejected a request"],
  AcknowledgedIndex: [
    "5.3",
    "acknowledged another index than the end of the request. It was shown to have the leader's log up to there",
  ],
  MatchIndexAfter: ["5.3", "lowered a matchIndex. This costs time"],
  MatchIndexOfNoReply: [
    "5.3",
    "set a matchIndex that no reply acknowledged. A higher one was acknowledged, but may not have arrived",
  ],
  NextIndexChoices: [
    "5.3",
    "has a nextIndex at or below matchIndex, or more than one past its log",
  ],
  CommitIndexWithin: [
    "5.3",
    "committed more than the request covers. Earlier messages justified it in this run: check that your code does not rely on luck",
  ],
  EntryIsOfThisTerm: [
    "5.4.2",
    "ended a commit at an entry of an earlier term. A majority also had an entry of its own term in this run: check that your code requires that",
  ],
  CommitIndexAfter: ["5.3", "lowered its commit index without a restart"],
  SmallerLeaderCommit: ["5.3", "sent a leaderCommit below its commit index"],
  RecoveredLog: [
    "5 (Figure 2)",
    "lost entries in a restart. It had neither acknowledged them nor counted itself for them",
  ],
  RecoveredCurrentTerm: ["5 (Figure 2)", "lost its term in a restart. Nobody had relied on it"],
  RecoveredVotedFor: [
    "5 (Figure 2)",
    "lost its vote in a restart. It had neither sent it nor led with it",
  ],
  TruncationUndone: [
    "5 (Figure 2)",
    "got removed entries back in a restart. It had acknowledged nothing in their place",
  ],
  LeaderResumes: ["5.2", "led its term again without an election. It had its whole log"],
  AllServersHold: [
    "5.4.2",
    "committed an entry of an earlier term. All servers had it in this run: check that your code requires that",
  ],
  StoredCommitIndex: ["5 (Figure 2)", "kept its commit index through a restart"],
  MayCompact: ["7", "has a snapshot of committed entries that it has not applied"],
  SnapshotIsNews: ["7", "took its state machine back to an older snapshot"],
  FollowersIssueNoRequests: [
    "5.1",
    "sent a request of a term that it no longer led. It could have sent the same while it led",
  ],
  SnapshotFromFollower: ["7", "sent a snapshot while it did not lead"],
  ConfigurationOf: ["6", "committed with a majority of the configuration before its latest one"],
  MayFollow: ["6", "left a joint phase for its old voters, or for another joint phase"],
  QuorumsMeet: [
    "6",
    "changed the voters in a way that the paper does not have. All old and new quorums meet",
  ],
  HasOneVoter: [
    "6",
    "changed the voters before it had committed in its term. There was only one voter",
  ],
} as const;

/** A kind of difference that a report notes. */
export type NoteKind = keyof typeof NOTES;

/** One kind of difference: how many lines have it, and the first of them. */
export interface Difference extends FileLocation {
  readonly kind: NoteKind;
  readonly server: string;
  count: number;
}

export class Notes {
  readonly all: Difference[] = [];
  readonly #inCurrentLine = new Set<NoteKind>();

  add(kind: NoteKind): void {
    this.#inCurrentLine.add(kind);
  }

  /** A made-up line says nothing about the program. */
  forgetLine(): void {
    this.#inCurrentLine.clear();
  }

  /** Counts the notes of a line, and returns the first. */
  endLine({
    file,
    line,
    server,
  }: FileLocation & { readonly server: string }): NoteKind | undefined {
    if (this.#inCurrentLine.size === 0) return undefined;
    const kinds = [...this.#inCurrentLine];
    this.#inCurrentLine.clear();
    for (const kind of kinds) {
      const known = this.all.find((each) => each.kind === kind);
      if (known === undefined) this.all.push({ kind, file, line, server, count: 1 });
      else known.count++;
    }
    return kinds[0];
  }
}
