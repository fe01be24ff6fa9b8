/** What a report says about the properties that only the simulator checks. */
import type { Violation } from "../../../moves/violation.ts";

export interface Meaning {
  /** What must hold. */
  readonly why: string;
  readonly instead: string;
  /** The functions of src/core that keep the property. */
  readonly functions: readonly string[];
}

/** By property. A test finds each property of the simulator here, or in copies.ts. */
export const MEANINGS: Readonly<Record<string, Meaning>> = {
  OutputIsWhole: {
    why: "The output of the core must name each change of the term, the vote, the log and the snapshot. A host writes only that to its disk, so a restart would undo the rest.",
    instead:
      "Set that field with each change. If several steps wait for one write, the output must cover all of them.",
    functions: ["takeOutput"],
  },
  MessageIsDeclared: {
    why: "A message must have exactly the fields that the spec declares for its type. The spec cannot check any other.",
    instead: "Give the message the same fields in the core and in the spec.",
    functions: [],
  },
  CoreNeverThrows: {
    why: "The core must handle each timer, message and request that a correct host gives it.",
    instead: "Correct the step that broke the assertion, or handle this case.",
    functions: [],
  },
  EndsInTime: {
    why: "Each call of the core must return, and messages must not cause each other for ever.",
    instead:
      "Let each loop make progress. Send a request after a response only if it has something new.",
    functions: ["receive", "commitAndApply"],
  },
  Linearizability: {
    why: "The answers to clients must fit one order of their operations.",
    instead:
      "Answer a command only after it is applied, and a read only after a majority has confirmed the leader.",
    functions: ["apply", "answerRead"],
  },
  AcknowledgedNeverLost: {
    why: "A command whose client has an answer must stay at its index.",
    instead: "Apply only committed entries, and never erase one.",
    functions: ["advanceCommitIndex", "apply"],
  },
  StateMachinesEqual: {
    why: "Servers that have applied the same index must have the same state.",
    instead: "Apply each entry once and in order. Keep a snapshot's data together with its index.",
    functions: ["apply", "compactLog", "handleInstallSnapshotRequest"],
  },
  Liveness: {
    why: "After the faults, a majority must elect a leader, serve its clients and catch up.",
    instead:
      "Repeat each lost request at a timer, and let no guard wait for an answer that cannot come.",
    functions: ["electionTimeout", "heartbeat"],
  },
  AnswersInTime: {
    why: "Without faults, a client must get its answer within a few round trips.",
    instead: "Send, commit and apply at once. Do not wait for the next heartbeat.",
    functions: ["propose", "commitAndApply"],
  },
  MessagesAreBounded: {
    why: "Without faults, an operation should need only one round of messages.",
    instead: "Do not send a follower again what is already on its way.",
    functions: ["receive", "heartbeat"],
  },
  EntriesAreBounded: {
    why: "Without faults, an operation should need at most one entry.",
    instead: "Append each command once, and one empty entry a term.",
    functions: ["propose", "appendNoOp"],
  },
  LeadersStay: {
    why: "Without faults, no server should begin an election.",
    instead: "Send each follower a heartbeat, and reset the election timer when one arrives.",
    functions: ["heartbeat", "handleAppendEntriesRequest"],
  },
  ReadsAreServed: {
    why: "A leader that has committed an entry of its term must take reads.",
    instead: "Reject a read only until that commit.",
    functions: ["requestRead"],
  },
  HintsNameLeaders: {
    why: "A server must redirect a client only to the leader of its own term.",
    instead: "Forget the known leader when the term changes.",
    functions: ["setTermAndVote"],
  },
  CandidatesVote: {
    why: "A server must campaign only if it is a voter, or if its removal may be uncommitted.",
    instead: "Ignore the election timer of any other server.",
    functions: ["electionTimeout"],
  },
  GoesBack: {
    why: "After a rejection, a leader must try an earlier index, or the follower never catches up.",
    instead: "Lower nextIndex when a request in flight is rejected.",
    functions: ["handleAppendEntriesResponse"],
  },
  StaysBack: {
    why: "A leader must keep what a rejection has shown, or the follower never catches up.",
    instead: "Raise nextIndex again only after matchIndex has risen.",
    functions: ["sendAppendEntries", "handleAppendEntriesResponse"],
  },
  SendsNext: {
    why: "A heartbeat must repeat what may have been lost.",
    instead: "Send each follower the log from its nextIndex.",
    functions: ["heartbeat"],
  },
  StableReceive: {
    why: "A server must handle each message of Raft that arrives.",
    instead: "Call the handler of the message, also if it is stale.",
    functions: ["receive"],
  },
  ElectionBegins: {
    why: "A server that hears no leader must campaign.",
    instead: "Begin an election when its timer elapses.",
    functions: ["electionTimeout"],
  },
  BecomeLeader: {
    why: "A candidate with the votes of a majority must lead.",
    instead: "Become the leader in the call that counts the last vote.",
    functions: ["receive", "becomeLeader"],
  },
  AppendNoOp: {
    why: "A leader must append an entry of its own term, or it cannot commit earlier ones.",
    instead: "Append an empty entry after the election.",
    functions: ["appendNoOp"],
  },
  Advances: {
    why: "A leader must commit an entry of its term that a majority has.",
    instead: "Advance the commit index after each acknowledgement.",
    functions: ["commitAndApply"],
  },
  Applies: {
    why: "A server must apply its committed entries.",
    instead: "Apply after each change of the commit index.",
    functions: ["commitAndApply"],
  },
};

/** For `OutputIsWhole`: the functions that set each field of the output. */
export const WRITERS: Readonly<Record<string, readonly string[]>> = {
  voteChanged: ["setTermAndVote"],
  logChangedFrom: ["writeLog"],
  snapshot: ["compactLog", "handleInstallSnapshotRequest"],
  snapshotInstalled: ["handleInstallSnapshotRequest"],
};

/** Undefined for a property of the spec, which the check of the trace explains. */
export function findMeaning({ property, explanation }: Violation): Meaning | undefined {
  const meaning = MEANINGS[property];
  if (meaning && property === "MessageIsDeclared") {
    // The explanation begins with the action, whose function has a small first letter.
    const [, first = "", rest = ""] = /^(\w)(\w*)/.exec(explanation) ?? [];
    return { ...meaning, functions: [first.toLowerCase() + rest] };
  }
  const functions = WRITERS[/\boutput\.(\w+)/.exec(explanation)?.[1] ?? ""];
  return meaning && functions ? { ...meaning, functions } : meaning;
}
