/**
 * What was asked of a Raft, and what it has done. A Raft that rejects all requests breaks no rule.
 * For example, an adapter offers `handover`, and a stable leader is asked 30 times, but no transfer
 * ever elects its target. The search then has no verdict, and asks why.
 */
import { counted } from "../../../../../support/counted.ts";

/** A kind of request. One call `change` may ask for several kinds. */
export type RequestKind =
  | "command"
  | "read"
  | "followerRead"
  | "snapshot"
  | "transfer"
  | "followerTransfer"
  | "addVoter"
  | "addLearner"
  | "promote"
  | "demote"
  | "remove"
  | "demoteLeader"
  | "removeLeader"
  | "removeFollower"
  | "removeLearner"
  | "changeSeveral";

/** The requests of one kind. */
export interface RequestCount {
  readonly asked: number;
  /** Those that came while a leader of the latest term had committed and applied its whole log. */
  readonly askedWhileStable: number;
  /** A Raft may also take a snapshot unasked, or make one change in several steps. */
  readonly done: number;
  /** Of a change: the requests to a stable leader that would change only one server. */
  readonly askedAlone?: number;
  /** Of a change: how often it was done in a step that changed only one server. */
  readonly doneAlone?: number;
}

/** The counts of each kind that was asked for or done. */
export type RequestCounts = Readonly<Partial<Record<RequestKind, RequestCount>>>;

/** Each text completes "Your Raft did not". */
const TEXTS: Readonly<Record<RequestKind, string>> = {
  command: "commit a command",
  read: "serve a read at the leader",
  followerRead: "serve a read at a follower",
  snapshot: "take a snapshot",
  transfer: "transfer the leadership",
  followerTransfer: "forward a transfer",
  addVoter: "add a voter in one step",
  addLearner: "add a learner",
  promote: "promote a learner",
  demote: "demote a voter",
  remove: "remove a server",
  demoteLeader: "demote the leader",
  removeLeader: "remove the leader",
  removeFollower: "remove a voter that does not lead",
  removeLearner: "remove a learner",
  changeSeveral: "change several servers in one step",
};
const KINDS = Object.keys(TEXTS) as readonly RequestKind[];

/** These cases also count as the wider kind. A Raft often has separate code for each. */
const WIDER_KIND: Readonly<Partial<Record<RequestKind, RequestKind>>> = {
  demoteLeader: "demote",
  removeLeader: "remove",
  removeFollower: "remove",
  removeLearner: "remove",
};

/** The offers whose requests a Raft may reject. Commands and reads are demanded in each run. */
const REJECTABLE: readonly {
  offer: string;
  kinds: readonly RequestKind[];
  missing: string;
  check: string;
}[] = [
  {
    offer: "members",
    kinds: ["addVoter", "addLearner", "promote", "demote", "remove"],
    missing: "no change of members was committed",
    check: 'the call "change" reaches your Raft, and that its entry has the field "configuration"',
  },
  {
    offer: "handover",
    kinds: ["transfer", "followerTransfer"],
    missing: "no transfer elected its target",
    check:
      'the call "handover" reaches your Raft, and that the target gets a message of the type "TimeoutNow"',
  },
  {
    offer: "snapshots",
    kinds: ["snapshot"],
    missing: "no snapshot was taken",
    check: 'the call "snapshot" compacts the log, and that the state has "snapshotIndex"',
  },
];

/** Faults may spoil a few requests to a stable leader, but not so many. */
const ASKED_FOR_A_NOTE = 10;
const ASKED_ALONE_FOR_A_NOTE = 5;
const ASKED_FOR_A_QUESTION = 30;

const NONE: RequestCount = { asked: 0, askedWhileStable: 0, done: 0 };

function add(one = NONE, other = NONE): RequestCount {
  const askedAlone = (one.askedAlone ?? 0) + (other.askedAlone ?? 0);
  const doneAlone = (one.doneAlone ?? 0) + (other.doneAlone ?? 0);
  return {
    asked: one.asked + other.asked,
    askedWhileStable: one.askedWhileStable + other.askedWhileStable,
    done: one.done + other.done,
    ...(askedAlone + doneAlone > 0 && { askedAlone, doneAlone }),
  };
}

/** The counts of two sets of runs together. */
export function joinRequests(one: RequestCounts, other: RequestCounts): RequestCounts {
  const kinds = KINDS.filter((kind) => kind in one || kind in other);
  return Object.fromEntries(kinds.map((kind) => [kind, add(one[kind], other[kind])]));
}

/** Such as "transfer 12/40", for 12 that were done. */
export function formatRequests(counts: RequestCounts): readonly string[] {
  return Object.entries(counts).map(([kind, { asked, done }]) => `${kind} ${done}/${asked}`);
}

/** A question for each offer that has never worked, and a note for each other such kind. */
export function listNeverDone(counts: RequestCounts): { questions: string[]; notes: string[] } {
  const questions: string[] = [];
  const questioned: RequestKind[] = [];
  for (const { offer, kinds, missing, check } of REJECTABLE) {
    const sum = kinds.reduce((total, kind) => add(total, counts[kind]), NONE);
    if (sum.done > 0 || sum.askedWhileStable < ASKED_FOR_A_QUESTION) continue;
    questioned.push(...kinds);
    if (offer === "members") questioned.push("changeSeveral");
    questions.push(
      `The adapter offers "${offer}", but ${missing} ${describeAsked(sum)}. Does your Raft reject them all? Check that ${check}. If it cannot do that yet, leave the offer out.`,
    );
  }

  const notes = KINDS.flatMap((kind) => {
    const wider = WIDER_KIND[kind];
    const isSaid = questioned.includes(wider ?? kind) || (wider && writeNote(wider, counts[wider]));
    return isSaid ? [] : (writeNote(kind, counts[kind]) ?? []);
  });
  return { questions, notes };
}

/** Null if the kind was done, or was rarely asked for. */
function writeNote(kind: RequestKind, count = NONE): string | null {
  const { done, askedWhileStable, askedAlone = 0, doneAlone = 0 } = count;
  const isRejectedAlone = doneAlone === 0 && askedAlone >= ASKED_ALONE_FOR_A_NOTE;

  if (done === 0 && (isRejectedAlone || askedWhileStable >= ASKED_FOR_A_NOTE))
    return `Your Raft did not ${TEXTS[kind]} ${describeAsked(count)}. So that was not checked.`;
  if (isRejectedAlone)
    return `Your Raft did not ${TEXTS[kind]} in ${counted(askedAlone, "request")} that asked a stable leader for nothing else. It did so only together with another change.`;
  return null;
}

function describeAsked({ asked, askedWhileStable }: RequestCount): string {
  return `in ${counted(asked, "request")}, ${askedWhileStable} of them under a stable leader`;
}
