/**
 * The one way from the files of an execution to its verdict: read, survey, check, decide, report.
 * `verdict/decide.ts` has the table.
 */

import { leaveUncertified } from "../checks/certifying.ts";
import type { Checked, ChecksOptions } from "../checks/checked.ts";
import {
  checkBehindGuess,
  checkHarm,
  checkInHindsight,
  checkRules,
  tryNumberings,
} from "../checks/checks.ts";
import { locateStop } from "../checks/longest-prefix.ts";
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import { isWireHeader } from "../read/wire/format.ts";
import { surveyEntries } from "../survey/entries.ts";
import { doubtJoinedRuns } from "../survey/joined-runs.ts";
import { surveyLines } from "../survey/lines.ts";
import { surveyNames } from "../survey/names/survey.ts";
import type { Effort, Probe, Probed } from "../survey/names/trial.ts";
import type { Settled } from "../survey/numbering.ts";
import { surveyOmissions } from "../survey/omissions.ts";
import { findOwnFirstIndex } from "../survey/own-first-index.ts";
import { decide } from "../verdict/decide.ts";
import { exceptAmongKnown, type Unknown, weigh } from "../verdict/findings.ts";
import { type CommandOptions, writeInOneLine } from "./advice.ts";
import { type Outcome, report } from "./outcome.ts";
import { Progress } from "./progress.ts";

/**
 * Checks a handler trace or a wire trace.
 *
 * @throws TraceFormatError with the question, for NO VERDICT
 */
export function* checkExecution(
  logged: readonly Section[],
  options: ChecksOptions & CommandOptions,
): Work<Outcome> {
  const { decision, names, checked, progress } = yield* decideExecution(logged, options);
  const { sections, unconfirmed } = names;

  // Report. Without a certificate, it names the line after the longest beginning that has one.
  const certify = function* (some: readonly Section[]) {
    return (yield* checkLines(some, { ...options, skipsHarm: true, omitsNothing: true })).part;
  };
  progress.begin("finding the lines for the report");
  let { part } = checked;
  if (unconfirmed && decision.verdict === "UNCERTIFIED")
    part = leaveUncertified(
      sections,
      yield* writeInOneLine(unconfirmed, logged, options, decideExecution),
    );
  else if (decision.verdict === "UNCERTIFIED" && options.from === undefined)
    part = yield* locateStop(sections, part, certify);
  return yield* report(decision, { ...checked, part, notes: [...names.notes, ...checked.notes] });
}

/** The stages before the report. @throws TraceFormatError if a header or a mapping is invalid */
export function* decideExecution(
  logged: readonly Section[],
  options: ChecksOptions & CommandOptions,
) {
  const byHeader = yield* decideReading(logged, options);
  if (byHeader.decision.verdict === "PASSED") return byHeader;
  const own = yield* findOwnFirstIndex(logged, byHeader.names.sections);
  if (own === null) return byHeader;

  const read = [...(options.read ?? []), ...own.read];
  const byLines = yield* decideReading(logged, { ...options, read, onCanonical: undefined });
  // The header may be right after all: some logs count from 0, and also say 0 while they are empty.
  // So this reading never accuses.
  const { decision, names } = byLines;
  if (decision.verdict === "FAILED" || decision.verdict === "NO VERDICT") return byHeader;
  return { ...byLines, names: { ...names, notes: [own.note, ...names.notes] } };
}

function* decideReading(logged: readonly Section[], options: ChecksOptions & CommandOptions) {
  const progress = new Progress(logged, options.onStage);

  // The survey tries mappings. The check of the one that it chooses is not made again.
  const tried = new WeakMap<readonly Section[], Checked>();
  const withoutCertificate = new WeakMap<readonly Section[], Checked>();
  const probe: Probe = function* (sections, effort) {
    const checked = yield* checkLines(sections, { ...options, ...effort }, progress);
    if (!effort.skipsHarm)
      (effort.skipsCertificates ? withoutCertificate : tried).set(sections, checked);
    return summarize(checked);
  };

  // Survey the names. The user's entries and the known spellings count as logged. Other names are
  // guessed, or stay unread. An accusation rests on an unknown if
  // - only a guess by name shows it. One that only a guess by values shows is a note;
  // - it goes away with the guesses, or needs a guessed message or a guessed field of one;
  // - it needs a field that no message of its kind has, beside an unread name;
  // - it needs a misspelled entry.
  // Harm needs few names: two leaders of one term need no vote and no log.
  const names = yield* surveyNames(progress.sections, options, probe);
  const { sections, unconfirmed } = names;

  // Check. No certificate is sought if it would need a guess, or if an unread value may show a
  // fault. That is the usual case for a wire trace in its own names: without the guesses its fields
  // would count as 0, so it is read with those by name. If it then breaks no rule, nothing is found.
  const checked = unconfirmed
    ? (withoutCertificate.get(sections) ??
      (yield* checkLines(sections, { ...options, skipsCertificates: true }, progress)))
    : (tried.get(sections) ?? (yield* checkLines(sections, options, progress)));

  // Decide. An accusation that rests on an unknown is only a question.
  const decision = decide([...names.findings, ...weighFindings(checked, names.unknowns)]);

  return { decision, names, checked, progress };
}

/** Tries mappings outside the check of a trace. */
export function createProbe(options: ChecksOptions): Probe {
  return function* (sections, effort) {
    return summarize(yield* checkLines(sections, { ...options, ...effort }));
  };
}

function summarize(checked: Checked): Probed {
  return { findings: weighFindings(checked), stuck: checked.part.counts.uncertified?.[0] };
}

/** The one place that holds the findings against what is unknown. A doubt about a name comes first. */
function weighFindings({ findings, unknowns = [] }: Checked, ofNames: readonly Unknown[] = []) {
  return weigh(findings, [...ofNames, ...unknowns]);
}

/**
 * Surveys and checks canonical lines. It only collects findings and unknowns.
 *
 * @param adopted the numbering, if trials have shown that it is not the usual one
 */
function* checkLines(
  sections: readonly Section[],
  options: ChecksOptions & Effort,
  progress?: Progress,
  adopted?: Settled,
): Work<Checked> {
  // The format of etcd's raft leaves nothing open that its user could log.
  if (options.from !== undefined) return yield* checkRules(sections, options);
  if (options.skipsSurvey && isWireHeader(sections[0]?.header.value))
    return yield* checkRules(sections, options);

  // 1. Survey the first lines: the start, the numbering, the form of commands, and unlogged entries.
  progress?.begin("surveying the lines");
  const lines = yield* surveyLines(sections, adopted);
  const { numbering, wireStart, slips } = lines;
  const learned = yield* surveyEntries(sections);
  const known = { ...options, learned, fromZero: adopted?.fromZero };

  // 2. Check the rules, up to the first line that breaks one or is invalid. If there is none, seek a
  // certificate, and compare the applied commands that the kernel has not.
  progress?.begin("checking the lines");
  const checked = yield* checkRules(sections, { ...known, lateQuestion: wireStart.question });
  const inHindsight = options.skipsHarm ? [] : yield* checkInHindsight(sections, checked);
  const findings = [...checked.findings, ...inHindsight];
  const isCertified = checked.part.counts.certifiedTraces === 1;
  const notes = [...slips.notes, ...numbering.listNotes(isCertified), ...checked.notes];
  // After a late start, the search may stop without a finding. Only harm is then left to find.
  const hasStopped = findings.some(({ kind }) => kind !== "certificate");
  const seeksHarm = !hasStopped && !options.skipsHarm;
  const seen = seeksHarm ? yield* checkHarm(sections, { lines, omissions: null }, checked) : [];
  if (!hasStopped && seen.length === 0) return { ...checked, notes };

  // 3. Survey what else may explain that: another numbering, a slip of the logger, or several runs.
  progress?.begin("looking for harm and for slips of the logger");
  if (adopted === undefined) yield* tryNumberings(sections, lines, known, checked);
  if (adopted === undefined && numbering.settled.fromZero)
    return yield* checkLines(sections, options, progress, numbering.settled);
  const omissions = options.omitsNothing ? null : yield* surveyOmissions(sections, lines, options);
  const files = options.isSimulated ? [] : (omissions?.files ?? []);
  const joined = yield* doubtJoinedRuns(files, function* (run) {
    const alone = { ...options, omitsNothing: true, skipsCertificates: true };
    return (yield* checkLines(run, alone)).findings.length === 0;
  });

  // 4. Check on to the last line, without a guess: the rules for messages, and harm.
  const ofMessages = yield* checkBehindGuess(sections, lines, options, checked);
  const harm = options.skipsHarm ? [] : yield* checkHarm(sections, { lines, omissions }, checked);

  // Harm that shows only in a log which may be a tail must still get its question.
  const ofTails = seen.filter((it) => omissions?.tails.askAbout(it));

  const ofLogger = (omissions?.unknowns ?? []).map(exceptAmongKnown);
  const unknowns = [...numbering.unknowns, ...joined, ...lines.unknowns, ...ofLogger];
  const later =
    ofMessages[0]?.kind === "rule" ? [...ofMessages, ...harm] : [...harm, ...ofMessages];
  return {
    ...checked,
    findings: [...findings, ...later, ...ofTails.map(({ isAmongKnown, ...it }) => it)],
    unknowns,
    notes,
  };
}
