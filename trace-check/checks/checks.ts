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
import { AS_USUAL, type NumberingSurvey, surveyNumbering } from "../survey/numbering.ts";
import { type Finding, isAccusation } from "../verdict/findings.ts";
import { checkCalls } from "./calls.ts";
import {
  type CertifiedPart,
  certifyMessages,
  checkAndCertifyCalls,
  NOT_SOUGHT,
} from "./certifying.ts";
import type { Checked, ChecksOptions, Found } from "./checked.ts";
import { describeFailedCall } from "./failed-call.ts";
import { findHarmInCalls, findHarmInHindsight, type Reached } from "./harm-of-calls.ts";
import { checkLateCalls } from "./late-calls.ts";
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

  const late =
    (yield* needsPast(sections, options)) && (yield* orInvalid(checkLateCalls(sections, options)));
  if (late) return late;

  const asCalls = yield* orInvalid(checkAsCalls(sections, options));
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
  options: ChecksOptions,
  usual: Checked,
): Work<NumberingSurvey> {
  if (options.from || options.fromZero || options.isSimulated) return AS_USUAL;

  const countCalls = ({ findings, shown }: Checked) => {
    if (findings.every(({ kind }) => kind === "certificate")) return Number.POSITIVE_INFINITY;
    return shown !== null && "checker" in shown ? shown.checker.calls : 0;
  };
  return yield* surveyNumbering(sections, countCalls(usual), function* (fromZero) {
    const trial = { ...options, fromZero, skipsCertificates: true, keepsCalls: false };
    return countCalls(yield* orInvalid(checkAsCalls(sections, trial)));
  });
}

/**
 * Looks for harm up to the end of the trace, among the values that are known. `checkRules` does
 * that on its way, so this reads the files only if that has stopped.
 */
export function* checkHarm(
  sections: readonly Section[],
  survey: LineSurvey | null,
  { findings, shown, forHarm }: Checked,
): Work<readonly Found[]> {
  const [first] = sections;
  const [stop] = findings;
  if (!first || survey === null || !(stop || forHarm) || stop?.kind === "certificate") return [];
  if (stop?.kind === "invalid" && FIELDS_OF_ONE_RUN.includes(stop.question.field)) return [];
  // The rules for messages read to the end of a valid trace.
  if (shown !== null && "ready" in shown && !forHarm) return [];
  if (isWireHeader(first.header.value)) return yield* findHarmInMessages(sections);

  const reached = yield* findHarmInCalls(forHarm ?? sections, survey);
  return reached === null ? [] : [toFinding(first, reached)];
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
