/** The safe designs that SafeRaft does not allow, in words. docs/safe-designs.md lists the same. */
import { type DesignName, omitHandler } from "../../search/calls/cases.ts";

/** A safe design that a failed step fits. It never changes a verdict. */
export interface KnownDesign {
  /** The same for each failure that fits this design. */
  readonly name: string;
  /** What such a Raft does, and why or when that is safe. */
  readonly text: string;
  /** What to allow, so that the check goes on. Steps that do not fit the design then still fail. */
  readonly allow: readonly string[];
}

interface Words {
  readonly design: string;
  /** Why it is safe. If one step cannot show that, this has the condition. */
  readonly safety: string;
  /** The rules that the design breaks. */
  readonly rules: readonly string[];
  /** Replaces the rule's own advice, where that would blame something that has not happened. */
  readonly instead?: string;
}

export const SAFE_DESIGNS = {
  voteForKnownLeader: {
    design: "A follower stores its leader as its vote, and grants that leader's late RequestVote.",
    safety: "That vote changes nothing, because its receiver has won the term already.",
    rules: ["VoteIsFree"],
    instead: "To stay within the proof, reject a RequestVote once the term has a leader.",
  },
  candidateTakesSnapshot: {
    design:
      "A candidate asks for votes, installs a late snapshot, and goes on with the same election.",
    safety: "The snapshot only extends its log, so each voter would still vote for it.",
    rules: ["IsCandidate"],
    instead: "To stay within the proof, become a follower before you install a snapshot.",
  },
  ownVoteNotRecorded: {
    design: "A candidate counts its own vote without recording it.",
    safety:
      "That is safe only if it never grants a vote in that term, also after it has stepped down or restarted.",
    rules: ["LeaderVotedForItself"],
  },
  soleVoterSkipsVote: {
    design: "A sole voter leads a new term without recording its vote.",
    safety:
      "That is safe only if it never grants a vote in that term, also after it has added voters or restarted.",
    rules: ["LeaderVotedForItself"],
  },
  largeChange: {
    design:
      "With more than 16 servers, the quorums of a change meet, but the majorities of no old set and new set always do.",
    safety: "Quorums that meet are all that such a change needs.",
    rules: ["MayFollow"],
  },
  resumesWithoutUnsent: {
    design: "A leader resumes after it lost entries that it had never sent.",
    safety: "That is safe only if it always stores an entry before it sends it.",
    rules: ["HasWholeLog"],
  },
  soleVoterInMemory: {
    design:
      "A sole voter leads or commits in memory, and crashes before it has stored, sent, applied or answered anything.",
    safety: "That is safe only if messages, applies and answers always wait for that write.",
    rules: ["RecoveredCurrentTerm", "RecoveredLog"],
    instead:
      "Log each whole call of a sole voter only once it is stored. In an adapter, let a sole voter's writes end in the call that begins them. A logged commit that is lost counts as harm, even if nobody has seen it.",
  },
  rejectsUnsent: {
    design:
      "A server rejects a command whose entry it never sent, after it has lost or overwritten that entry.",
    safety:
      "That is safe only if it never rejects a command whose entry it has sent, or whose entry a restart can bring back.",
    rules: ["RefusedCannotCommit"],
  },
  commitOutlivesTerm: {
    design:
      "A restart loses a term, and keeps a commit index or a snapshot that was committed only in that term.",
    safety:
      "That is safe only if the server never acknowledges those entries to an earlier leader that has other entries there.",
    rules: ["IsCommitted"],
  },
  commitFromPreVote: {
    design:
      "A server learns from a pre-vote what a later term has committed, and keeps its own term.",
    safety:
      "That is safe only if a candidate becomes a follower when it learns of a committed change of members.",
    rules: ["IsCommitted"],
  },
  allVotersHold: {
    design: "A leader commits an entry of an earlier term that all voters hold.",
    safety:
      "That is safe only if it always waits for all voters, and no other server can ever be elected.",
    rules: ["EntryIsOfThisTerm"],
  },
  losesUncommitted: {
    design: "In a trace without commitIndex, a leader loses an entry that it could have committed.",
    safety: "That is safe only if it had not counted itself for that entry.",
    rules: ["RecoveredLog"],
    instead: "Log commitIndex, so that the check need not assume this commit.",
  },
  readsBeforeApply: {
    design:
      "A leader has applied an entry of its term, and serves a confirmed read before it has applied its commit index.",
    safety:
      "That is safe only if no other server answers clients, and it answers a write only after it has applied that write.",
    rules: ["ReadSeesCommitIndex"],
  },
  rejectionShowsMatch: {
    design:
      "A leader counts a rejection that names the follower's last entry, if that entry is of the leader's term.",
    safety: "That is safe only if the follower stores that entry before it names it.",
    rules: ["IsAcknowledgement", "MatchIndexIsTrue", "IsMajority"],
    instead: "To stay within the proof, count only replies that accept a request.",
  },
} as const satisfies Record<DesignName, Words>;

/** The rules that a name of `--allow` waives, in all steps or in some. */
export function listWaivedRules(name: string): readonly string[] {
  return Object.hasOwn(SAFE_DESIGNS, name)
    ? SAFE_DESIGNS[name as DesignName].rules
    : [omitHandler(name)];
}

/** The fields of an explanation that a design sets. */
export function explainDesign(name: DesignName) {
  const { design, safety, instead }: Words = SAFE_DESIGNS[name];
  const safeDesign: KnownDesign = { name, text: `${design} ${safety}`, allow: [name] };
  return { safeDesign, ...(instead !== undefined && { instead }) };
}

/** The paragraphs with which a report begins. Nobody is invited to allow a rule beside harm. */
export function describeDesign(
  { text, allow }: KnownDesign,
  { hasHarm }: { hasHarm: boolean },
): readonly string[] {
  if (hasHarm) return [`The step alone fits a safe design, but harm was seen too. ${text}`];

  const options = allow.map((name) => `--allow ${name}`).join(" ");
  return [
    `The step fits a safe design that the proof does not cover. ${text}`,
    `If that is your design, add ${options}. Harm still fails the check, and so does a step that breaks the rule in another way.`,
  ];
}
