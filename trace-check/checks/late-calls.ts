/**
 * Checks a handler trace that begins late. The search goes on from a past that it has made up, so a
 * line at which it stops accuses nobody. A failure needs harm, a broken promise that the trace has
 * logged, or messages that break a rule.
 */

import { withCommas } from "../../src/support/counted.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { diagnosisOf } from "../diagnosis/diagnosis.ts";
import type { OmittedRuns } from "../kernel/missing/omitted.ts";
import { Rejection } from "../kernel/verdict.ts";
import type { Execution } from "../read/execution.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { Note } from "../read/files/note.ts";
import type { ParsedLine, Section } from "../read/files/sections.ts";
import { WHOLE_FILE } from "../read/files/traces.ts";
import { mapBatches, type Work } from "../read/files/work.ts";
import type { Call } from "../read/handlers/call.ts";
import type { UncertifiedTrace } from "../report/formats/certification.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import { countsOf } from "../search/calls/summary.ts";
import { PastOfCalls } from "../search/past/for-calls.ts";
import { breaksLoggedPromise } from "../search/past/logged-promises.ts";
import { proposePasts } from "../search/past/plan.ts";
import { type CallOpening, readCallOpening } from "../search/past/read-calls.ts";
import { shortenCall } from "../search/past/shorten-call.ts";
import { surveyEntries } from "../survey/entries.ts";
import { type CallOptions, checkAndCertifyCalls, NOT_SOUGHT, uncertified } from "./certifying.ts";
import type { Checked, ChecksOptions, Found } from "./checked.ts";
import { describeFailedCall } from "./failed-call.ts";
import { accuseMessages } from "./messages-of-calls.ts";
import { describeStop } from "./stop.ts";

/** Where the search has stopped with one past. */
interface DeadEnd extends Omit<UncertifiedTrace, "trace" | "next"> {
  readonly checker?: CallChecker;
}

/**
 * @param need with `isNeeded`, also a cluster that looks new gets a past
 * @returns null if the cluster looks new, and so gets no past
 * @throws TraceFormatError
 */
export function* checkLateCalls(
  execution: Execution,
  options: ChecksOptions,
  need: { readonly isNeeded?: boolean } = {},
): Work<Checked | null> {
  const { name, sections } = execution;
  const first = sections[0] as Section;
  const stops: DeadEnd[] = [];
  let hasChanges = false;
  let omitted: OmittedRuns = [];
  let accused: readonly Found[] | undefined;
  function* accuse(): Work<readonly Found[]> {
    accused ??= yield* accuseMessages(sections, options, { votersChange: hasChanges });
    return accused;
  }

  try {
    const read = yield* readCallOpening(execution);
    hasChanges = read.opening.tree.terms.values().some(({ changes }) => changes.size > 0);
    omitted = read.omitted;
    // If the messages break a rule, no other pass and no other past can help.
    const failsAnyway = function* (call: Call) {
      return !breaksLoggedPromise(read, call) && (yield* accuse()).length > 0;
    };
    for (const proposed of proposePasts(read.opening, need)) {
      const past = new PastOfCalls(read, proposed);
      const learned = yield* surveyEntries({ ...execution, sections: past.adapt(sections) });
      const result = yield* tryPast(sections, { ...options, past, learned, failsAnyway });
      if ("findings" in result) return result;
      const lost = result.checker && accuseOfLoss(read, result.checker);
      if (lost) return { ...lost, ...prepareForHarm(execution, omitted) };
      stops.push(result);
      if (accused?.length) break;
    }
  } catch (error) {
    if (!(error instanceof Rejection)) throw error;
    stops.push({
      file: first.file,
      line: WHOLE_FILE,
      reason: error.message,
      cause: error.cause ?? "missingLines",
    });
  }

  const [furthest] = stops.sort((a, b) => b.line - a.line);
  if (furthest === undefined) return null;
  const { checker, ...stop } = furthest;
  const hasTakenAll = checker?.failure === null;
  const findings = hasTakenAll ? (accused ?? []) : yield* accuse();
  const part = findings.length > 0 ? NOT_SOUGHT : uncertified({ trace: name, ...stop });
  const counts = checker ? countsOf(checker) : { allowed: [] };
  return {
    findings,
    stop: { by: "past" },
    part,
    shown: { ready: { name, counts } },
    ...prepareForHarm(execution, omitted),
  };
}

/** The failure of the search, if it is a lost term or vote that no other past can excuse. */
function accuseOfLoss(read: CallOpening, checker: CallChecker): Omit<Checked, "notes"> | null {
  if (checker.failure === null || !breaksLoggedPromise(read, checker.failure.call)) return null;
  const shown = { checker };
  const found = describeFailedCall(checker, checker.failure);
  return /^Recovered(VotedFor|\w*Term)$/.test(found.rule)
    ? {
        findings: [{ ...found, doubt: null }],
        stop: describeStop(checker),
        part: NOT_SOUGHT,
        shown,
      }
    : null;
}

const MILLION = 1_000_000;

/** The check for harm has a place for each index. So it gets the lines without whole millions of old entries. */
function prepareForHarm(
  execution: Execution,
  omitted: OmittedRuns,
): Pick<Checked, "notes" | "forHarm"> {
  const runs = omitted
    .filter(([, count]) => count >= MILLION)
    .map(([first, count]) => [first, count - (count % MILLION)] as const);
  const shorten = (line: ParsedLine) => ({
    ...line,
    value: shortenCall(fieldsOf(line.value), runs),
  });
  const sections = execution.sections.map(
    (section): Section => ({
      ...section,
      *read(onError) {
        yield* mapBatches(section.read(onError), (lines) => lines.map(shorten));
      },
    }),
  );
  const notes = runs.map(([first, count]) => ({
    kind: "shiftedHarm",
    place: `${sections[0]?.file}`,
    text: `a report of harm has the indexes from ${withCommas(first + count)} on less ${withCommas(count)}`,
  }));
  return { notes, forHarm: { ...execution, sections } };
}

function* tryPast(sections: readonly Section[], options: CallOptions): Work<Checked | DeadEnd> {
  try {
    const { checker, notes, part } = yield* checkAndCertifyCalls(sections, options);
    if (checker.failure !== null) {
      const { file, line } = checker.failure.call;
      const [rule] = diagnosisOf(checker, checker.failure);
      const lacksSend = checker.failure.fault.kind === "notSent";
      const reason = lacksSend
        ? "no line sends this message, and the assumed start does not. Begin the lines of all servers at one moment"
        : `with the assumed start, this line fails by ${rule}`;
      return { file, line, checker, reason, cause: lacksSend ? "unloggedSend" : "missingLines" };
    }

    return part.stuck
      ? { ...part.stuck, checker }
      : {
          findings: [{ kind: "certificate" }],
          stop: describeStop(checker),
          part,
          notes: [...describeLosses(checker), ...notes],
          shown: { checker },
        };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    return { file: error.file, line: error.line, reason: error.problem, cause: "missingLines" };
  }
}

/** That a loss in a restart was harmless rests on the made-up past. */
function describeLosses({ cluster }: CallChecker): readonly Note[] {
  return cluster.notes.all
    .filter(({ kind }) => kind.startsWith("Recovered"))
    .map(({ file, line, server, kind }) => ({
      kind: "lostAtRestart",
      subject: kind,
      place: `${file}:${line}`,
      text: `${kind}: the pass assumes that ${server} had not relied on the lost value before the trace. If it had, that is a bug`,
    }));
}
