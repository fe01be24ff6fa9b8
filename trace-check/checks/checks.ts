/** The checks for harm and for rules, the search and the kernel. They only find. */

import { TraceFormatError } from "../../src/trace/error.ts";
import { accuseOfHarm } from "../diagnosis/accusation.ts";
import type { Execution } from "../read/execution.ts";
import { type Note, noteQuestion, type WrittenNote } from "../read/files/note.ts";
import { gatherNotices } from "../read/files/notices.ts";
import type { Section } from "../read/files/sections.ts";
import { QuietTrace, WHOLE_FILE } from "../read/files/traces.ts";
import { finished, type Work } from "../read/files/work.ts";
import { showsState } from "../read/wire/stateless.ts";
import { explainHarm } from "../report/explain/calls/explain-harm.ts";
import { EFFORT, limitEffort } from "../survey/effort.ts";
import type { LineSurvey } from "../survey/lines.ts";
import { readsAny } from "../verdict/doubt.ts";
import { type Finding, isAccusation } from "../verdict/findings.ts";
import { Guessed } from "../verdict/question.ts";
import { checkCalls } from "./calls.ts";
import {
  type CertifiedPart,
  certifyMessages,
  checkAndCertifyCalls,
  NOT_SOUGHT,
  uncertified,
} from "./certifying.ts";
import type { Checked, ChecksOptions, Found } from "./checked.ts";
import { describeFailedCall } from "./failed-call.ts";
import { nameHalfCommit } from "./half-commit.ts";
import {
  findHarmInCalls,
  findHarmInHindsight,
  type Reached,
  type Surveys,
} from "./harm-of-calls.ts";
import { checkLateCalls } from "./late-calls.ts";
import { accuseMessages } from "./messages-of-calls.ts";
import { describeStop } from "./stop.ts";
import { checkWire, findHarmInMessages } from "./wire.ts";

/** An error in one of these says that the lines may be of several runs, which cannot be compared. */
const FIELDS_OF_ONE_RUN = ["execution", "initial", "server", "servers"];

/**
 * Checks the rules, and looks for a certificate. It stops at the first line that breaks a rule or
 * is invalid.
 */
export function* checkRules(execution: Execution, options: ChecksOptions): Work<Checked> {
  const { format, sections } = execution;
  if (format === "wire") return yield* orInvalid(checkAsMessages(sections, options));

  const mayHavePast = yield* needsPast(execution, options);
  const late = mayHavePast && (yield* orInvalid(checkLateCalls(execution, options)));
  if (late) return late;

  // The cluster looks new. But the file of one server may still begin after its first steps.
  const asCalls = yield* orInvalid(checkAsCalls(sections, options));
  if (mayHavePast && mayLackFirstLines(asCalls)) {
    const withPast = yield* orInvalid(checkLateCalls(execution, options, { isNeeded: true }));
    const [stop, other] = [asCalls.findings[0], withPast?.findings[0]] as (Found | undefined)[];
    if (stop && withPast && other === undefined) return askAboutFirstLines(asCalls, stop);
    if (withPast && (other?.file !== stop?.file || other?.line !== stop?.line)) return withPast;
  }

  const doubt = describeDoubtOfThreads(asCalls);
  const areWholeCalls = options.from || options.strict || options.isSimulated;
  if (doubt === null || areWholeCalls || (yield* showsState(sections))) return asCalls;

  // Nothing says that a line is a whole call. The rules for messages hold with any threads.
  const asMessages = yield* orInvalid(checkAsMessages(sections, options));
  const [first] = asMessages.findings;
  if (first?.kind === "invalid") return asCalls;
  if (first && isAccusation(first))
    return first.doubt === null && !first.reads.includes("start") ? asMessages : asCalls;
  return { ...asMessages, notes: [...asMessages.notes, doubt] };
}

/** Lets the survey try other numberings, if the search has stopped at a call. */
export function* tryNumberings(
  { sections }: Execution,
  { numbering, start }: LineSurvey,
  options: ChecksOptions,
  { findings: [found], stop }: Checked,
): Work<void> {
  if (options.isSimulated || found === undefined || found.kind === "certificate") return;
  // No numbering explains a missing past.
  if (start.seemsLate && sections.every(({ initial }) => initial.length === 0)) return;

  const { file, line } = found.kind === "invalid" ? found.question : found;
  const { calls, fromZero } = stop.by === "calls" ? stop : { calls: 0, fromZero: [] };
  yield* numbering.tryOthers({ file, line, calls, fromZero }, function* (other) {
    const own = { ...limitEffort(options, EFFORT.stop), fromZero: other, keepsCalls: false };
    const trial = yield* orInvalid(checkAsCalls(sections, own));
    if (trial.findings.length === 0) return Number.POSITIVE_INFINITY;
    return trial.stop.by === "calls" ? trial.stop.calls : 0;
  });
}

/**
 * Looks for harm up to the end of the trace, among the values that are known. `checkRules` does
 * that on its way, so this is only for a trace at which that has stopped.
 */
export function* checkHarm(
  execution: Execution,
  surveys: Surveys,
  { findings: [found], stop, forHarm }: Checked,
): Work<readonly Found[]> {
  if (!(found || forHarm) || found?.kind === "certificate") return [];
  if (found?.kind === "invalid" && FIELDS_OF_ONE_RUN.includes(found.question.field)) return [];
  // The rules for messages read to the end of a valid trace.
  if (stop.by === "messages") return [];

  const asKnown = (harm: Found): Found => ({ ...harm, isAmongKnown: true });
  if (execution.format === "wire")
    return (yield* findHarmInMessages(execution.sections)).map(asKnown);
  const reached = yield* findHarmInCalls(forHarm ?? execution, surveys);
  return reached === null ? [] : [asKnown(toFinding(execution, reached))];
}

/** If the search has stopped on a guess: a rule for messages that is broken there, or else later. */
export function* checkBehindGuess(
  { header, sections }: Execution,
  { start, wireStart }: LineSurvey,
  options: ChecksOptions,
  { findings: [open], stop }: Checked,
): Work<readonly Found[]> {
  if (!open || !isAccusation(open) || !(open.doubt instanceof Guessed)) return [];
  if (stop.by !== "calls") return [];

  // Those rules know no initial states. And a handler trace need not say that its voters change.
  const hasPast = start.seemsLate || sections.some(({ initial }) => initial.length > 0);
  const found = yield* accuseMessages(sections, options, {
    votersChange: header.commitQuorum === null,
    ...((hasPast || wireStart.question !== null) && { lateStart: true }),
  });

  // At the stop it only confirms the search, which has the better explanation.
  const atStop = found.find(({ file, line }) => file === open.file && line === open.line);
  if (atStop && !atStop.reads.includes("sending")) return [{ ...atStop, kind: "rule" }];

  // The search accepts what they do not: a send that is not logged, and an allowed rule by its own name.
  const [first] = found;
  if (!first?.server || first.reads.includes("sending") || stop.allowsRule) return [];
  return first.line > (stop.lastLines.get(first.server) ?? 0) ? [first] : [];
}

/** Compares the applied commands with all other lines, if the rules for calls have found nothing. */
export function* checkInHindsight(
  execution: Execution,
  { findings, forHindsight }: Checked,
): Work<readonly Found[]> {
  if (forHindsight === undefined || execution.header.lateStart) return [];
  if (findings.some(({ kind }) => kind !== "certificate")) return [];

  // The kernel has compared each applied command with its entry, unless no line logs that.
  const isCertified = findings.length > 0;
  if (isCertified && !forHindsight.invariants.mayHideRejected) return [];

  const reached = yield* findHarmInHindsight(execution, forHindsight);
  if (reached === null || (isCertified && reached.violation.property !== "RefusedNeverRuns"))
    return [];
  const found = toFinding(execution, reached);
  return [{ ...found, reads: [...found.reads, "start", "appliedCommand"] }];
}

function toFinding({ name, header }: Execution, { violation, counts }: Reached): Found {
  const show = () => {
    const checked = explainHarm(name, header.servers, violation, counts.findNumber(violation.call));
    return finished({
      ready: { name, counts: { allowed: [], events: counts.calls, basis: counts.basis }, checked },
    });
  };
  return { ...accuseOfHarm(violation), show };
}

/** Whether a trace begins late. If each server has an initial state, only messages can be missing. */
function* needsPast({ header, sections }: Execution, options: ChecksOptions): Work<boolean> {
  if (!header.lateStart) return false;
  if (sections.flatMap(({ initial }) => initial).length < header.servers.length) return true;

  const [stop] = (yield* orInvalid(checkAsCalls(sections, options))).findings;
  if (stop?.kind === "invalid") return stop.question.field === "state.snapshotIndex";
  return stop === undefined || (isAccusation(stop) && stop.reads.includes("sending"));
}

/** Whether the search has stopped at the first line of a server, or for lack of an earlier message. */
function mayLackFirstLines({ findings: [found], stop }: Checked): boolean {
  if (found?.kind !== "rule" || stop.by !== "calls") return false;
  return stop.isAtFirstCall || readsAny(found, ["sending", "request"]);
}

/** No past explains that line either. So it must not pass, but the missing lines may still excuse it. */
function askAboutFirstLines(checked: Checked, stop: Found): Checked {
  const doubt = new Guessed(stop, {
    cause: "unexplainedStart",
    problem:
      "this call fits no new cluster, and no lines before the trace were found to explain it",
  });
  return { ...checked, findings: [{ ...stop, doubt }] };
}

function* checkAsCalls(sections: readonly Section[], options: ChecksOptions): Work<Checked> {
  const { checker, notes, part } = options.effort.has("certificate")
    ? yield* checkAndCertifyCalls(sections, options)
    : { ...(yield* checkCalls(sections, options)), part: NOT_SOUGHT };
  const { failure, cluster, indexing, invariants } = checker;
  const checked = { stop: describeStop(checker), part, notes, shown: { checker } };
  if (failure !== null) return { ...checked, findings: [describeFailedCall(checker, failure)] };

  const forHindsight = { header: cluster.header, indexing, invariants };
  return { ...checked, findings: listCertificate(part), forHindsight };
}

function* checkAsMessages(sections: readonly Section[], options: ChecksOptions): Work<Checked> {
  const wire = yield* checkWire(sections, options);
  const sought = options.effort.has("certificate") ? yield* certifyMessages(wire) : NOT_SOUGHT;
  const named = nameHalfCommit(sought, wire.halfCommit);
  const part = sought.showsNothing ? rejectEmptyPart(sections, sought) : named.part;
  const advice = part.stuck && options.lateQuestion ? [noteQuestion(options.lateQuestion)] : [];
  const findings = [...wire.accusations, ...listCertificate(part)];
  return {
    findings,
    stop: { by: "messages" },
    part,
    notes: [...advice, ...named.notes, ...wire.notes],
    shown: { ready: wire },
    ofDisks: wire.assumptions,
  };
}

/**
 * A test may end just after its trace has begun in a running cluster, as after a forced step. The
 * trace may then have only a late reply.
 *
 * @returns the result for a first part in which a name that was not read may hide the messages
 * @throws QuietTrace for any other
 */
function rejectEmptyPart(sections: readonly Section[], part: CertifiedPart): CertifiedPart {
  const [first] = sections as [Section];
  const [loss] = gatherNotices(sections).listLosses();
  // A further part has the names of the first, whose verdict answers for them.
  if (loss !== undefined && !first.isFurther && part.stuck !== undefined)
    return { ...part, ...uncertified(part.stuck, `${loss}. Use the names of docs/traces.md`) };
  const problem = "it has only messages from before its first line, and replies that claim nothing";
  throw new QuietTrace(first.file, WHOLE_FILE, problem, "Log a longer run");
}

function listCertificate({ isCertified }: CertifiedPart): Finding<Found>[] {
  return isCertified ? [{ kind: "certificate" }] : [];
}

/** Invalid input is a finding like any other. */
function* orInvalid<Result>(checking: Work<Result>): Work<Result | Checked> {
  try {
    return yield* checking;
  } catch (question) {
    if (!(question instanceof TraceFormatError)) throw question;
    return {
      findings: [{ kind: "invalid", question }],
      stop: { by: "invalidInput" },
      part: NOT_SOUGHT,
      notes: [],
      shown: null,
    };
  }
}

/** The note for a finding that threads in the program may explain; null for any other. */
function describeDoubtOfThreads(checked: Checked): Note | null {
  const fault = describeFaultOfCalls(checked);
  if (fault === null) return null;
  const text = `${fault.text} The trace has no state, so threads may explain that, and only its messages are checked. If each line is a whole call, add --strict`;
  return { ...fault, kind: "doubtOfThreads", text };
}

function describeFaultOfCalls({
  findings: [found],
  stop,
  part: { stuck },
}: Checked): Omit<WrittenNote, "kind"> | null {
  if (found === undefined) {
    if (stuck === undefined || (stop.by === "calls" && stop.needsAllowedRule)) return null;
    return {
      place: `${stuck.file}:${stuck.line}`,
      text: "as a call, this line has no certificate.",
    };
  }
  if (found.kind === "invalid") return noteQuestion(found.question);
  if (found.kind === "certificate" || found.reads.includes("sending")) return null;
  const { file, line, rule } = found;
  return { subject: rule, place: `${file}:${line}`, text: `as a call, this line breaks ${rule}.` };
}
