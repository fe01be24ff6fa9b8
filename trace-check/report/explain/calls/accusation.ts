/** A failed call, and harm among calls, as findings. */
import type { CallChecker, Failure } from "../../../search/calls/checker.ts";
import type { Accusation, Premise } from "../../../verdict/findings.ts";
import { Question } from "../../../verdict/question.ts";
import type { Violation } from "../../../violations/invariants/violation.ts";
import { listCauses } from "../explain.ts";
import { asEvents } from "./as-events.ts";
import { diagnosisOf } from "./diagnosis.ts";

/** These compare a command with an entry. An applied value stands for an entry that no line has shown yet. */
const COMPARING_COMMANDS = ["AppliedInOrder", "OneEntryPerIndex", "AcknowledgedIsCommitted"];

/** The call at which the search has stopped. */
export function accuseCall(checker: CallChecker, failure: Failure): Accusation {
  const { call, fault } = failure;
  const [rule, text, remedy] = diagnosisOf(checker, failure);

  const premises: Premise[] = ["emptyStart"];
  if (fault.kind === "notSent") premises.push("allSendsLogged");
  if (fault.kind === "violated" && COMPARING_COMMANDS.includes(fault.violation.property))
    premises.push("commandsAsInEntries");

  const lacking = fault.kind === "notSent" ? describeLackingLines(checker, failure) : null;
  const ofList = fault.kind === "violated" ? askAboutList(fault.violation) : null;
  return {
    kind: fault.kind === "violated" ? "harm" : "rule",
    file: call.file,
    line: call.line,
    rule,
    text,
    call,
    premises,
    doubt:
      lacking === null ? ofList : new Question(call, { field: "received", remedy, ...lacking }),
    listEvidence: () => {
      const { trace, locationOf } = asEvents(checker);
      return listCauses(trace, trace.events.length - 1).map(locationOf);
    },
  };
}

/** Harm that was found among the known values alone. Its text names the other lines. */
export function accuseOfHarm(violation: Violation): Accusation {
  const { call, property, message } = violation;
  const { file, line } = call;
  const found = { file, line, call, rule: property, text: message };
  return {
    kind: "harm",
    ...found,
    premises: [],
    doubt: askAboutList(violation) ?? askAboutRetry(violation) ?? askAboutAttempt(violation),
    listEvidence: () => [],
  };
}

/** A read begins with its first attempt, and a command is rejected only if all its attempts are. */
function askAboutAttempt({ call, message, needsFirstAttempt }: Violation): Question | null {
  if (!needsFirstAttempt) return null;
  return new Question(call, {
    problem: message.replace(/\.$/, ""),
    atStake: "That is a bug, unless the client had sent the same request before the trace began.",
    remedy: "If your clients retry, begin the trace before the first attempt of this request",
  });
}

/** A correct leader may run a repeated query again to answer it, while its followers drop it. */
function askAboutRetry({ call, message, isAboutRetry }: Violation): Question | null {
  if (!isAboutRetry) return null;
  return new Question(call, {
    field: "applied",
    problem: message.replace(/\.$/, ""),
    atStake: "If that command changes the state, the state machines now differ.",
    remedy:
      "Check that each server has the same table of sessions, also after a restart or a snapshot. If the retry is harmless, log each command before that table drops it, and log stateDigest",
  });
}

function askAboutList({ call, lacksList }: Violation): Question | null {
  if (!lacksList) return null;
  return new Question(call, {
    field: "applied",
    problem:
      "lastApplied passes a command, and this list is missing, although such lines have it elsewhere",
    remedy:
      "Log it in each call, as [] if it is empty. If your encoder leaves out empty lists, the command was skipped",
    options: ["--read", "line.applied=applied|[]"],
  });
}

/** A message has no sending. That says nothing if the sender's lines are missing, or have ended. */
function describeLackingLines(checker: CallChecker, { call }: Failure) {
  const from = call.received?.from ?? call.server;
  if (checker.waiting(from).length > 0) return null;

  const file = checker.findFileOf(from);
  if (file === undefined && checker.cluster.server(from).calls === 0)
    return { problem: `it comes from ${from}, and there is no call of ${from}` };
  if (file === undefined || file === call.file) return null;
  return {
    problem: `${file} ends, and no call of ${from} has sent this message`,
    remedy: "Write each call to its file before its messages leave, and keep the end of the file",
  };
}
