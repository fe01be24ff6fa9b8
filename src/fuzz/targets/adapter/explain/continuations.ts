/**
 * What must happen around a broken rule, so that it does harm. Each rule protects against a certain
 * rival. So the cluster is split into two sides: that of the culprit, which broke the rule, and the
 * other side.
 */

/** What one side does. `scenario.ts` turns it into moves. */
export type Action =
  /** A server of the side is elected. */
  | "elect"
  /** Its leader commits a command. */
  | "write"
  /** Its leader takes a command, and reaches nobody. */
  | "writeAlone"
  | "read"
  /** Its leader is asked for other members. */
  | "change"
  /** The cluster's leader is asked to make only this side vote. */
  | "takeOver"
  /** The messages that were held back within the side arrive. */
  | "settle"
  /** The culprit gets the messages that one server of the side has sent earlier. */
  | "late"
  /** The culprit campaigns, and gets all that the side has ever sent to it again. */
  | "repeat"
  /** These are done by the culprit if it is on the side, and otherwise by all of the side. */
  | "compact"
  | "restart";

export type Side = "own" | "other" | "all";
export type Step = `${Action} ${Side}`;

/**
 * The steps that turn one kind of broken rule into harm. A step is an action and a side, such as
 * "write own". For example, the culprit has voted for s1 and has forgotten that. With
 * `SECOND_CANDIDATE`, its own side first gets its held messages, so s1 wins. The other side then
 * elects a rival with the culprit's second vote, and both leaders write.
 */
export interface Continuation {
  /** Whether the culprit belongs to both sides, so that each has a quorum only with it. */
  readonly isShared: boolean;
  /** These come before the moves of the failure. */
  readonly before?: readonly Step[];
  /** These come somewhere among them. */
  readonly meanwhile?: readonly Step[];
  readonly after: readonly Step[];
  /** Whether the culprit is the candidate of its side. Otherwise a shared culprit only votes. */
  readonly campaigns?: boolean;
  /** The work of the culprit that does not end, until a step restarts it. */
  readonly stalls?: "flush" | "apply";
}

/** The culprit helps one side to decide, forgets that, and helps the other. */
const SECOND_CANDIDATE: Continuation = {
  isShared: true,
  after: ["settle own", "elect other", "write other", "write own"],
};

/** The culprit acknowledges entries, forgets their term, and obeys the leader of an earlier one. */
const OLD_LEADER: Continuation = {
  isShared: true,
  before: ["elect other", "writeAlone other"],
  after: ["settle own", "write own", "restart own", "late other", "write other"],
};

/** The culprit forgets a term or an entry, and then campaigns or leads without it. */
const SAME_TERM_AGAIN: Continuation = {
  isShared: true,
  campaigns: true,
  meanwhile: ["write own"],
  after: ["write own", "restart own", "elect own", "late own", "write own"],
};

/** The culprit leads a term that it has not stored, and the same votes elect it again. */
const SAME_VOTES_AGAIN: Continuation = {
  isShared: true,
  campaigns: true,
  stalls: "flush",
  after: ["elect all", "write all", "restart own", "repeat all", "write all"],
};

/** The others replace the culprit, which goes on as if they had not. */
const NEW_LEADER: Continuation = {
  isShared: false,
  after: ["elect other", "write other", "read own", "write own"],
};

/** The others have committed before the culprit acts on what it knew. */
const OVERTAKEN: Continuation = {
  isShared: false,
  meanwhile: ["elect other", "write other", "read own"],
  after: ["settle own", "read own", "write own"],
};

/** A new leader does not know yet what the last one has committed. */
const UNKNOWN_COMMIT: Continuation = {
  isShared: true,
  meanwhile: ["write all"],
  after: ["write own", "elect all", "read all"],
};

/** Figure 8 of the paper: two leaders take turns, and each has an entry that nobody else has. */
const TAKING_TURNS: Continuation = {
  isShared: true,
  before: ["writeAlone own", "elect other", "writeAlone other", "elect own", "write own"],
  after: [],
};

/** A rival has an entry of a later term, which nobody else has. */
const HIDDEN_ENTRY: Continuation = {
  isShared: false,
  meanwhile: ["elect other", "writeAlone other"],
  after: ["settle own", "elect other", "write other"],
};

/** A leader counts an acknowledgement for an entry that it has sent to nobody. */
const EARLY_COUNT: Continuation = {
  isShared: false,
  meanwhile: ["writeAlone all"],
  after: ["writeAlone all", "settle all", "elect all", "write all"],
};

/** The other side becomes the voters, while the culprit still goes by the old ones. */
const OLD_MEMBERS: Continuation = {
  isShared: false,
  stalls: "apply",
  meanwhile: ["takeOver other", "write all"],
  after: ["elect other", "write other", "write own"],
};

/** Servers that do not vote read the members from their disks, and may get them wrong. */
const RECOVERED_MEMBERS: Continuation = {
  isShared: false,
  after: ["takeOver own", "write all", "compact other", "restart other", "write other"],
};

/** The members change until the quorums of the two sides have no server in common. */
const OTHER_MEMBERS: Continuation = {
  isShared: false,
  meanwhile: ["change all", "change other"],
  after: ["change own", "write own", "elect other", "change other", "write other"],
};

/** The names of the rules of one kind, and what exposes them. */
const BY_RULE: readonly (readonly [RegExp, readonly Continuation[]])[] = [
  [/^(RecoveredCurrentTerm|Term)/, [OLD_LEADER, SECOND_CANDIDATE, SAME_VOTES_AGAIN]],
  [/Vote(Is|dFor)|IsCandidate/, [SECOND_CANDIDATE, SAME_TERM_AGAIN]],
  [/^Recovered|^Snapshot|Promise|WholeLog|AppendOnly/, [SECOND_CANDIDATE, SAME_TERM_AGAIN]],
  [/^ReadSees/, [UNKNOWN_COMMIT, OVERTAKEN]],
  [/^Read|Confirmed/, [NEW_LEADER, OVERTAKEN]],
  [
    /Voter|^Counts|Change|Joint|^May(Follow|Go)|OwnTerm/,
    [OLD_MEMBERS, OTHER_MEMBERS, RECOVERED_MEMBERS, NEW_LEADER],
  ],
  [/Majority|UpToDate|ClaimsOwnLog/, [SECOND_CANDIDATE, NEW_LEADER, OVERTAKEN]],
  [/Acknowledge|^Prev|^Match/, [EARLY_COUNT, HIDDEN_ENTRY, OVERTAKEN]],
  [/Commit|^Entry|^Answer/, [TAKING_TURNS, HIDDEN_ENTRY, NEW_LEADER, OVERTAKEN]],
];

export const ALL_CONTINUATIONS = [...new Set(BY_RULE.flatMap(([, each]) => each))];

/** The continuations that fit a broken rule. A rule of no known kind gets all. */
export function continuationsOf(rule: string): readonly Continuation[] {
  return BY_RULE.find(([names]) => names.test(rule))?.[1] ?? ALL_CONTINUATIONS;
}
