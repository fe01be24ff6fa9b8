/** The third stage: the checks for harm and for rules, the search and the kernel. They only find. */

import { TraceFormatError } from "../../src/trace/error.ts";
import { accuseOfHarm } from "../diagnosis/accusation.ts";
import type { Section } from "../read/files/sections.ts";
import { finished, type Work } from "../read/files/work.ts";
import { readHandlerHeader } from "../read/handlers/call.ts";
import { executionName } from "../read/handlers/groups.ts";
import { beginsLate } from "../read/late-start.ts";
import { isWireHeader } from "../read/wire/format.ts";
import { showsState } from "../read/wire/stateless.ts";
import { explainHarm } from "../report/explain/calls/explain-harm.ts";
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
} from "./certifying.ts";
import type { Checked, ChecksOptions, Found } from "./checked.ts";
import { describeFailedCall } from "./failed-call.ts";
import {
  findHarmInCalls,
  findHarmInHindsight,
  type Reached,
  type Surveys,
} from "./harm-of-calls.ts";
import { checkLateCalls } from "./late-calls.ts";
import { accuseMessages } from "./messages-of-calls.ts";
import { checkWire, findHarmInMessages } from "./wire.ts";

/** An error in one of these says that the lines may be of several runs, which cannot be compared. */
const FIELDS_OF_ONE_RUN = ["execution", "initial", "server", "servers"];

/**
 * Checks the rules, and looks for a certificate. It stops at the first line that breaks a rule or
 * is invalid.
 *
 * @param sections canonical ones
 */
export function* checkRules(sections: readonly Section[], options: ChecksOptions): Work<Checked> {
  if (isWireHeader(sections[0]?.header.value))
    return yield* orInvalid(checkAsMessages(sections, options));

  const mayHavePast = yield* needsPast(sections, options);
  const late = mayHavePast && (yield* orInvalid(checkLateCalls(sections, options)));
  if (late) return late;

  // The cluster looks new. But the file of one server may still begin after its first steps.
  const asCalls = yield* orInvalid(checkAsCalls(sections, options));
  if (mayHavePast && mayLackFirstLines(asCalls)) {
    const withPast = yield* orInvalid(checkLateCalls(sections, options, { isNeeded: true }));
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
  sections: readonly Section[],
  { numbering, start }: LineSurvey,
  options: ChecksOptions,
  { findings: [stop], shown }: Checked,
): Work<void> {
  if (options.isSimulated || stop === undefined || stop.kind === "certificate") return;
  // No numbering explains a missing past.
  if (start.seemsLate && sections.every(({ initial }) => initial.length === 0)) return;

  const checker = shown !== null && "checker" in shown ? shown.checker : null;
  const { file, line } = stop.kind === "invalid" ? stop.question : stop;
  const usual = {
    file,
    line,
    calls: checker?.calls ?? 0,
    fromZero: checker?.indexing.fromZero ?? [],
  };
  yield* numbering.tryOthers(usual, function* (fromZero) {
    const trial = { ...options, fromZero, skipsCertificates: true, keepsCalls: false };
    const { findings, shown } = yield* orInvalid(checkAsCalls(sections, trial));
    if (findings.length === 0) return Number.POSITIVE_INFINITY;
    return shown !== null && "checker" in shown ? shown.checker.calls : 0;
  });
}

/**
 * Looks for harm up to the end of the trace, among the values that are known. `checkRules` does
 * that on its way, so this is only for a trace at which that has stopped.
 */
export function* checkHarm(
  sections: readonly Section[],
  surveys: Surveys,
  { findings, shown, forHarm }: Checked,
): Work<readonly Found[]> {
  const [first] = sections;
  const [stop] = findings;
  if (!first || !(stop || forHarm) || stop?.kind === "certificate") return [];
  if (stop?.kind === "invalid" && FIELDS_OF_ONE_RUN.includes(stop.question.field)) return [];
  // The rules for messages read to the end of a valid trace.
  if (shown !== null && "ready" in shown && !forHarm) return [];

  const asKnown = (found: Found): Found => ({ ...found, isAmongKnown: true });
  if (isWireHeader(first.header.value)) return (yield* findHarmInMessages(sections)).map(asKnown);
  const reached = yield* findHarmInCalls(forHarm ?? sections, surveys);
  return reached === null ? [] : [asKnown(toFinding(first, reached))];
}

/** If the search has stopped on a guess: a rule for messages that is broken there, or else later. */
export function* checkBehindGuess(
  sections: readonly Section[],
  { header, start, wireStart }: LineSurvey,
  options: ChecksOptions,
  { findings: [stop], shown }: Checked,
): Work<readonly Found[]> {
  if (!stop || !isAccusation(stop) || !(stop.doubt instanceof Guessed)) return [];
  if (shown === null || !("checker" in shown)) return [];

  // Those rules know no initial states. And a handler trace need not say that its voters change.
  const hasPast = start.seemsLate || sections.some(({ initial }) => initial.length > 0);
  const found = yield* accuseMessages(sections, options, {
    votersChange: header.commitQuorum === null,
    ...((hasPast || wireStart.question !== null) && { lateStart: true }),
  });

  // At the stop it only confirms the search, which has the better explanation.
  const atStop = found.find(({ file, line }) => file === stop.file && line === stop.line);
  if (atStop && !atStop.reads.includes("sending")) return [{ ...atStop, kind: "rule" }];

  // The search accepts what they do not: a send that is not logged, and an allowed rule by its own name.
  const { cluster } = shown.checker;
  const [first] = found;
  if (!first?.server || first.reads.includes("sending") || cluster.allowed.all.length > 0)
    return [];
  return first.line > cluster.server(first.server).lastLine ? [first] : [];
}

/** Compares the applied commands with all other lines, if the rules for calls have found nothing. */
export function* checkInHindsight(
  sections: readonly Section[],
  { findings, shown }: Checked,
): Work<readonly Found[]> {
  const [first] = sections;
  if (!first || shown === null || "ready" in shown) return [];
  if (beginsLate(sections) || findings.some(({ kind }) => kind !== "certificate")) return [];

  // The kernel has compared each applied command with its entry, unless no line logs that.
  const isCertified = findings.length > 0;
  if (isCertified && !shown.checker.invariants.mayHideRejected) return [];

  const reached = yield* findHarmInHindsight(sections, shown.checker);
  if (reached === null || (isCertified && reached.violation.property !== "RefusedNeverRuns"))
    return [];
  const found = toFinding(first, reached);
  return [{ ...found, reads: [...found.reads, "start", "appliedCommand"] }];
}

function toFinding(first: Section, { violation, counts }: Reached): Found {
  const header = readHandlerHeader(first.header.value);
  const name = executionName(first, header);
  const show = () => {
    const checked = explainHarm(name, header.servers, violation, counts.findNumber(violation.call));
    return finished({
      ready: { name, counts: { allowed: [], events: counts.calls, basis: counts.basis }, checked },
    });
  };
  return { ...accuseOfHarm(violation), show };
}

/** Whether a trace begins late. If each server has an initial state, only messages can be missing. */
function* needsPast(sections: readonly Section[], options: ChecksOptions): Work<boolean> {
  if (!beginsLate(sections)) return false;
  const { servers } = readHandlerHeader(sections[0]?.header.value);
  if (sections.flatMap(({ initial }) => initial).length < servers.length) return true;

  const [stop] = (yield* orInvalid(checkAsCalls(sections, options))).findings;
  if (stop?.kind === "invalid") return stop.question.field === "state.snapshotIndex";
  return stop === undefined || (isAccusation(stop) && stop.reads.includes("sending"));
}

/** Whether the search has stopped at the first line of a server, or for lack of an earlier message. */
function mayLackFirstLines({ findings: [stop], shown }: Checked): boolean {
  if (stop?.kind !== "rule" || shown === null || !("checker" in shown)) return false;
  return shown.checker.failure?.server.calls === 1 || readsAny(stop, ["sending", "request"]);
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
  const { checker, notes, part } = options.skipsCertificates
    ? { ...(yield* checkCalls(sections, options)), part: NOT_SOUGHT }
    : yield* checkAndCertifyCalls(sections, options);
  const shown = { checker };
  if (checker.failure === null) return { findings: listCertificate(part), part, notes, shown };

  const found = describeFailedCall(checker, checker.failure);
  return { findings: [found], part, notes, shown };
}

function* checkAsMessages(sections: readonly Section[], options: ChecksOptions): Work<Checked> {
  const wire = yield* checkWire(sections, options);
  const part = options.skipsCertificates ? NOT_SOUGHT : yield* certifyMessages(wire);
  const advice =
    part.counts.uncertified && options.lateQuestion ? [options.lateQuestion.message] : [];
  const findings = [...wire.accusations, ...listCertificate(part)];
  return {
    findings,
    part,
    notes: [...advice, ...(wire.counts.notes ?? [])],
    shown: { ready: wire },
  };
}

function listCertificate({ counts }: CertifiedPart): Finding<Found>[] {
  return counts.certifiedTraces ? [{ kind: "certificate" }] : [];
}

/** Invalid input is a finding like any other. */
function* orInvalid<Result>(checking: Work<Result>): Work<Result | Checked> {
  try {
    return yield* checking;
  } catch (question) {
    if (!(question instanceof TraceFormatError)) throw question;
    return { findings: [{ kind: "invalid", question }], part: NOT_SOUGHT, notes: [], shown: null };
  }
}

/** The note for a finding that threads in the program may explain; null for any other. */
function describeDoubtOfThreads(checked: Checked): string | null {
  const fault = describeFaultOfCalls(checked);
  if (fault === null) return null;
  return `${fault} The trace has no state, so threads may explain that, and only its messages are checked. If each line is a whole call, add --strict`;
}

function describeFaultOfCalls({ findings: [stop], part, shown }: Checked): string | null {
  if (stop === undefined) {
    const isWaived =
      shown &&
      "checker" in shown &&
      shown.checker.cluster.allowed.all.some(({ count }) => count > 0);
    const [open] = isWaived ? [] : (part.counts.uncertified ?? []);
    return open ? `${open.file}:${open.line}: as a call, this line has no certificate.` : null;
  }
  if (stop.kind === "invalid") return stop.question.message;
  if (stop.kind === "certificate" || stop.reads.includes("sending")) return null;
  return `${stop.file}:${stop.line}: as a call, this line breaks ${stop.rule}.`;
}
