/**
 * The one way from the files of an execution to its verdict: read, check, survey, decide, report.
 * The survey takes only what the check has left open. `verdict/decide.ts` has the table.
 */

import { addAssumptions, type CertifiedPart, uncertified } from "../checks/certifying.ts";
import type { Checked, ChecksOptions, Found } from "../checks/checked.ts";
import { checkRules, tryNumberings } from "../checks/checks.ts";
import { locateStop } from "../checks/longest-prefix.ts";
import { type Execution, openExecution } from "../read/execution.ts";
import type { Section } from "../read/files/sections.ts";
import { withSharedReading } from "../read/files/shared-reading.ts";
import type { Work } from "../read/files/work.ts";
import { EFFORT, limitEffort } from "../survey/effort.ts";
import { type Doubts, type Names, NO_DOUBTS } from "../survey/names/doubts.ts";
import { isClear, parseEntries, surveyNames } from "../survey/names/survey.ts";
import { type Probe, type Probed, readExecution, toTrial } from "../survey/names/trial.ts";
import type { Settled } from "../survey/numbering.ts";
import { findOwnFirstIndex } from "../survey/own-first-index.ts";
import { listOpenCauses } from "../verdict/contract.ts";
import { type Decision, decide } from "../verdict/decide.ts";
import { type Unknown, weigh } from "../verdict/findings.ts";
import { writeInOneLine } from "./advice.ts";
import { checkOnce } from "./check-once.ts";
import { examineStop } from "./examine-stop.ts";
import { addAdvice, nameKnownFault } from "./next-step.ts";
import { resolveOptions, type Settings, type StageOptions } from "./options.ts";
import { type Outcome, report } from "./outcome.ts";
import { Progress } from "./progress.ts";
import { examineRest, skipRest } from "./rest.ts";

/** A verdict, and what it rests on. */
interface Decided {
  readonly decision: Decision<Found>;
  readonly execution: Execution;
  readonly checked: Checked;
  readonly names: Doubts;
}

/**
 * Checks a handler trace or a wire trace.
 *
 * @throws TraceFormatError with the question, for NO VERDICT
 */
export function* checkExecution(logged: readonly Section[], options: StageOptions): Work<Outcome> {
  // Stages 1 to 4.
  const decided = yield* decideExecution(logged, options);
  const { decision, execution, checked, names, settings, progress } = decided;

  // 5. Report.
  progress.begin("finding the lines for the report");
  const isUncertified = decision.verdict === "UNCERTIFIED";
  const part = isUncertified
    ? yield* explainUncertified(logged, settings, decided)
    : addAssumptions(checked.part, names.assumptions);
  const notes = [...names.notes, ...checked.notes];
  const outcome = yield* report(decision, { ...checked, part, notes });
  const advised = yield* addAdvice(outcome, { logged, execution, settings }, decideExecution);
  return mayBeAccepted(advised, options) ? yield* addRest(advised, execution, settings) : advised;
}

/** Whether a name may make it green, although it has no certificate. */
function mayBeAccepted(outcome: Outcome, options: StageOptions): boolean {
  if (options.skipsCertificates || options.isSimulated) return false;
  if (options.hasExpectations) return true;
  const missing = outcome.part.stuck?.cause;
  const allowed =
    "ready" in outcome ? outcome.ready.counts.allowed : outcome.checker.cluster.allowed.all;
  const names = allowed.map(({ rule }) => rule);
  return missing !== undefined && listOpenCauses({ missing }, names).length === 0;
}

/** Adds the assumptions and the other stops around the failure, or around the end of the certificate. */
function* addRest(outcome: Outcome, execution: Execution, settings: Settings): Work<Outcome> {
  const { sections } = execution;
  const { part, broken } = outcome;
  const stop = broken ?? part.stuck;
  if (stop === undefined) return outcome;

  const options = limitEffort(settings, EFFORT.certificate);
  const { stops, ...rest } =
    settings.from === undefined
      ? yield* examineRest(sections, stop, (piece) => checkLines(openExecution(piece), options))
      : skipRest(sections);

  const all = [...(part.counts.uncertified ?? [])];
  // On a guessed name, the lines may not mean what the check has read.
  for (const found of part.stuck?.cause === "guessedName" ? [] : stops) {
    const named = (yield* nameKnownFault(execution, found)) ?? found;
    const { cause, knownFault } = named;
    if (!all.some((it) => it.cause === cause && it.knownFault === knownFault)) all.push(named);
  }
  const counts = { ...part.counts, ...rest, ...(all.length > 0 && { uncertified: all }) };
  return { ...outcome, part: { ...part, counts } };
}

/** The stages before the report. @throws TraceFormatError if a header or a mapping is invalid */
export function decideExecution(logged: readonly Section[], options: StageOptions) {
  return withSharedReading(logged, (shared) => decideByLines(shared, resolveOptions(options)));
}

function* decideByLines(logged: readonly Section[], settings: Settings) {
  const progress = new Progress(logged, settings.onStage);

  const usual = yield* runStages(progress.sections, settings, progress);
  const hasPassed = usual.decision.verdict === "PASSED";
  const other = hasPassed ? null : yield* tryWithoutFirstIndex(usual, settings, progress);
  return { ...(other ?? usual), settings, progress };
}

function* runStages(
  logged: readonly Section[],
  settings: Settings,
  progress: Progress,
): Work<Decided> {
  // The format of etcd's raft has fixed names, and leaves nothing open that its user could log.
  if (settings.from !== undefined) {
    const execution = openExecution(logged);
    return conclude(execution, yield* checkRules(execution, settings), NO_DOUBTS);
  }

  const { spelling, shared, proposalFile, onCanonical } = settings;
  const { stated, ofFile } = yield* parseEntries(logged, settings);
  const probe: Probe<Checked> = function* (execution, effort) {
    return summarize(yield* checkLines(execution, limitEffort(settings, effort), progress));
  };

  // A short cut in a folder: an earlier trace has a question about names, and this one has the same.
  const asBefore =
    !onCanonical && shared && (yield* shared.apply(logged, stated, probe, proposalFile));
  if (asBefore) return yield* concludeTrial(asBefore, probe);

  // 1. Read the trace with the user's mapping and the known spellings. No name is guessed.
  const mapped = yield* readExecution(logged, stated, spelling);

  // 2. Check it as it is logged. If a line stops that, 3a. survey what may excuse it.
  const checked = yield* checkLines(mapped.execution, settings, progress);
  const plain = toTrial(mapped, EFFORT.verdict, summarize(checked));

  // 3b. Survey the names, if one is unknown, or may be the cause of a question or a failure.
  const names =
    isClear(plain, ofFile) && !onCanonical
      ? { trial: plain, ...NO_DOUBTS }
      : yield* surveyNames({ logged, stated, spelling, plain }, ofFile, settings, probe);

  // 4. Decide.
  return yield* concludeTrial(names, probe);
}

/**
 * Stages 2 and 3a. It only collects findings and unknowns.
 *
 * @param adopted the numbering, if trials have shown that it is not the usual one
 */
function* checkLines(
  execution: Execution,
  options: ChecksOptions,
  progress?: Progress,
  adopted?: Settled,
): Work<Checked> {
  if (execution.format === "wire" && !options.effort.has("wireSurvey"))
    return yield* checkRules(execution, options);

  // 2. Apply the rules, up to the first line that breaks one or is invalid, and seek a certificate.
  const first = yield* checkOnce(execution, options, progress, adopted);
  if (!first.hasStopped) return first.checked;

  // 3a. If the log has another numbering, begin again with that.
  progress?.begin("looking for harm and for slips of the logger");
  if (adopted === undefined) {
    yield* tryNumberings(execution, first.lines, first.informed, first.checked);
    const { settled } = first.lines.numbering;
    if (settled.fromZero) return yield* checkLines(execution, options, progress, settled);
  }

  // Otherwise look for slips of the logger, and then for harm up to the last line.
  return yield* examineStop(execution, options, first, checkLines);
}

/** Decides by the result of the chosen trial. While a name is unconfirmed, no certificate may count. */
function* concludeTrial({ trial, ...names }: Names<Checked>, probe: Probe<Checked>): Work<Decided> {
  const effort = names.unconfirmed ? EFFORT.faults : EFFORT.verdict;
  const { checked } = trial.effort === effort ? trial : yield* probe(trial.execution, effort);
  return conclude(trial.execution, checked, names);
}

/** Stage 4. An accusation that rests on an unknown is only a question. */
function conclude(execution: Execution, checked: Checked, names: Doubts): Decided {
  const decision = decide([...names.findings, ...weighFindings(checked, names.unknowns)]);
  return { decision, execution, checked, names };
}

/** The one place that holds the findings against what is unknown. A doubt about a name comes first. */
function weighFindings({ findings, unknowns = [] }: Checked, ofNames: readonly Unknown[] = []) {
  return weigh(findings, [...ofNames, ...unknowns]);
}

function summarize(checked: Checked): Probed<Checked> {
  return { checked, findings: weighFindings(checked), stuck: checked.part.stuck };
}

/** Runs the stages again if the lines contradict the header's `firstIndex`. Null unless that helps. */
function* tryWithoutFirstIndex(
  { execution }: Decided,
  settings: Settings,
  progress: Progress,
): Work<Decided | null> {
  const logged = progress.sections;
  const own = yield* findOwnFirstIndex(logged, execution);
  if (own === null) return null;

  const read = [...(settings.read ?? []), ...own.read];
  const byLines = yield* runStages(logged, { ...settings, read, onCanonical: undefined }, progress);
  // The header may be right after all: some logs count from 0, and also say 0 while they are empty.
  // So this reading never accuses.
  const { decision, names } = byLines;
  if (decision.verdict === "FAILED" || decision.verdict === "NO VERDICT") return null;
  return { ...byLines, names: { ...names, notes: [own.note, ...names.notes] } };
}

/** Names the unconfirmed guess, or else the line after the longest beginning that has a certificate. */
function* explainUncertified(
  logged: readonly Section[],
  settings: Settings,
  { execution, checked, names }: Decided,
): Work<CertifiedPart> {
  if (names.unconfirmed) {
    const why = yield* writeInOneLine(names.unconfirmed, logged, settings, decideExecution);
    return uncertified({ trace: execution.name, ...why, cause: "guessedName" });
  }
  if (settings.from !== undefined) return checked.part;

  const options = limitEffort(settings, EFFORT.certificate);
  return yield* locateStop(execution.sections, checked.part, function* (beginning) {
    return (yield* checkLines(openExecution(beginning), options)).part;
  });
}

/** Tries mappings outside the check of a trace. No verdict follows, so a trial keeps no result. */
export function createProbe(options: StageOptions): Probe<null> {
  const settings = resolveOptions(options);
  return function* (execution, effort) {
    const checked = yield* checkLines(execution, limitEffort(settings, effort));
    return { ...summarize(checked), checked: null };
  };
}
