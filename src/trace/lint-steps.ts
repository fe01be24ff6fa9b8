import { withArticle } from "../support/counted.ts";
import type {
  TraceAction,
  TraceEvent,
  TraceHeader,
  TraceMessage,
  TraceVariable,
} from "./format.ts";
import type { LintProblem } from "./lint-warning.ts";
import { ACTION } from "./protocol/index.ts";

/** The warnings about a single event: several steps in one, or an incomplete step. */
export function stepWarnings(event: TraceEvent, header: TraceHeader): readonly LintProblem[] {
  return [...stepsInOne(event), ...incompleteStep(event, header)];
}

/** Whether an event by itself shows that it is several steps of the spec. */
export function isSeveralSteps(event: TraceEvent): boolean {
  return stepsInOne(event).next().done !== true;
}

function* stepsInOne(event: TraceEvent): Generator<LintProblem> {
  const { action, changed, sent = [] } = event;
  const merged = (what: string, own: string): LintProblem => ({
    rule: "stepsInOne",
    problem: `${action} ${what}`,
    remedy: `That is a step of its own: log an event ${own} right after this one`,
  });
  if (changed?.role === "Leader" && action !== "BecomeLeader") {
    yield merged("makes a leader", "BecomeLeader");
  }
  if (changed?.role === "Candidate" && !beginsElection(action)) {
    yield merged("makes a candidate", "Timeout");
  }
  if (isWrittenByOtherAction("log", event)) {
    yield merged("changes the log", action === "BecomeLeader" ? "AppendNoOp" : "ClientRequest");
  }
  if (isWrittenByOtherAction("commitIndex", event) && action === "Apply") {
    yield {
      rule: "stepsInOne",
      problem: "Apply moves the commit index",
      remedy:
        "Log it after the event that moved the commit index: AdvanceCommitIndex on a leader, HandleAppendEntriesRequest on a follower",
    };
  } else if (isWrittenByOtherAction("commitIndex", event)) {
    yield merged("moves the commit index", "AdvanceCommitIndex");
  }
  if (isWrittenByOtherAction("lastApplied", event)) {
    yield merged("applies entries", "Apply");
  }
  if (isWrittenByOtherAction("snapshotIndex", event)) {
    yield merged("compacts the log", "CompactLog");
  }
  const isRequest = (message: TraceMessage) => message.type === "AppendEntriesRequest";
  if (action !== "SendAppendEntries" && sent.some(isRequest)) {
    yield merged("sends entries", "SendAppendEntries");
  }
}

/** Whether the server becomes a candidate in that action. */
function beginsElection(action: TraceAction): boolean {
  return ACTION[action].sends.includes("RequestVoteRequest");
}

/** Whether the event changes a variable that its action never changes in the spec. */
function isWrittenByOtherAction(variable: TraceVariable, { action, changed }: TraceEvent): boolean {
  return changed?.[variable] !== undefined && !ACTION[action].writes.includes(variable);
}

/** A request that is handled is answered in the same step. */
function mustAnswer(action: TraceAction): boolean {
  return ACTION[action].sends.some((type) => type.endsWith("Response"));
}

function* incompleteStep(event: TraceEvent, header: TraceHeader): Generator<LintProblem> {
  const { action, sent = [] } = event;
  // If the members change, a server need not know all others.
  // Then any number of requests passes the two comparisons below.
  const others = header.voters === undefined ? header.servers.length - 1 : sent.length;
  if (beginsElection(action) && sent.length !== others) {
    yield {
      rule: "incompleteStep",
      problem: `${withArticle(action)} sends ${sent.length} of ${others} vote requests`,
      remedy: "Log the requests to all others in that event, also those that do not get through",
    };
  }
  const votes = event.changed?.votesGranted;
  if (beginsElection(action) && votes !== undefined && !votes.includes(event.server)) {
    yield {
      rule: "incompleteStep",
      problem: `votesGranted of ${withArticle(action)} lacks the candidate itself`,
      remedy: "A candidate votes for itself: its own vote is one of those granted",
    };
  }
  if (action === "ConfirmLeadership" && sent.length !== others) {
    yield {
      rule: "incompleteStep",
      problem: `a ConfirmLeadership sends ${sent.length} of ${others} questions`,
      remedy: "Log the questions to all others in that event, also those that do not get through",
    };
  }
  if (mustAnswer(action) && sent.length === 0) {
    yield {
      rule: "incompleteStep",
      problem: `${withArticle(action)} sends no answer`,
      remedy:
        "Log the answer in that event, also if it gets lost; a request that is dropped unread is not logged at all",
    };
  }
}
