/**
 * The one way from the files of an execution to its verdict: read, survey, check, decide, report.
 * `verdict/decide.ts` has the table.
 */

import { leaveUncertified } from "../checks/certifying.ts";
import type { Checked, ChecksOptions } from "../checks/checked.ts";
import { checkHarm, checkInHindsight, checkRules, tryNumberings } from "../checks/checks.ts";
import { locateStop } from "../checks/longest-prefix.ts";
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import { mayRestOnList, surveyBatches } from "../survey/batches.ts";
import { surveyEntries } from "../survey/entries.ts";
import { surveyJoinedRuns } from "../survey/joined-runs.ts";
import { surveyLines } from "../survey/lines.ts";
import { surveyNames } from "../survey/names/survey.ts";
import type { Effort, Probe } from "../survey/names/trial.ts";
import type { NumberingSurvey } from "../survey/numbering.ts";
import { surveyOmissions } from "../survey/omissions.ts";
import { decide } from "../verdict/decide.ts";
import { isAccusation, weigh } from "../verdict/findings.ts";
import { type Outcome, report } from "./outcome.ts";
import { Progress } from "./progress.ts";
import { type CommandOptions, writeInOneLine } from "./questions.ts";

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
  if (unconfirmed) part = leaveUncertified(sections, writeInOneLine(unconfirmed, logged, options));
  else if (decision.verdict === "UNCERTIFIED" && options.from === undefined)
    part = yield* locateStop(sections, part, certify);
  return yield* report(decision, { ...checked, part, notes: [...names.notes, ...checked.notes] });
}

/** The stages before the report. @throws TraceFormatError if a header or a mapping is invalid */
export function* decideExecution(
  logged: readonly Section[],
  options: ChecksOptions & CommandOptions,
) {
  const progress = new Progress(logged, options.onStage);

  // The survey tries mappings. The check of the one that it chooses is not made again.
  const tried = new WeakMap<readonly Section[], Checked>();
  const probe: Probe = function* (sections, effort) {
    const checked = yield* checkLines(sections, { ...options, ...effort }, progress);
    if (!effort.skipsHarm) tried.set(sections, checked);
    return { findings: checked.findings, stuck: checked.part.counts.uncertified?.[0] };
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
    ? yield* checkLines(sections, { ...options, skipsCertificates: true }, progress)
    : (tried.get(sections) ?? (yield* checkLines(sections, options, progress)));

  // Decide. An accusation that rests on an unknown is only a question.
  const findings = checked.findings.map((finding) => weigh(finding, names.unknowns));
  const decision = decide([...names.findings, ...findings]);

  return { decision, names, checked, progress };
}

/** Surveys and checks canonical lines. */
function* checkLines(
  sections: readonly Section[],
  options: ChecksOptions & Effort & Pick<NumberingSurvey, "rivals">,
  progress?: Progress,
): Work<Checked> {
  progress?.begin("surveying the lines");
  // What the lines leave open. A server may have run before its first line, or the applied commands
  // may have another form than the entries. The format of etcd's raft leaves neither open.
  const survey = options.from === undefined ? yield* surveyLines(sections, options.fromZero) : null;
  const unknowns = survey?.unknowns ?? [];
  // A line without `log` may append an entry that only a later line shows.
  const learned = survey === null ? undefined : yield* surveyEntries(sections);

  // The rules end at the first line that breaks one, and need a trace without invalid lines. If
  // none is broken, the search looks for a certificate, and the kernel checks it. A rule that
  // `--allow` waives is no finding, but leaves the trace without a certificate.
  progress?.begin("checking the lines");
  const checked = yield* checkRules(sections, {
    ...options,
    learned,
    lateQuestion: survey?.wireStart.question,
  });

  // A trace that begins with stored entries may count from 0, although it has no -1.
  const numbering = yield* tryNumberings(sections, { ...options, learned }, checked);
  if (numbering.fromZero) {
    const again = yield* checkLines(
      sections,
      { ...options, fromZero: numbering.fromZero, rivals: numbering.rivals ?? [] },
      progress,
    );
    // A pass names the numbering under `assumed`.
    if (again.part.counts.certifiedTraces) return again;
    return { ...again, notes: [...numbering.notes, ...again.notes] };
  }

  if (survey !== null) survey.rivals = numbering.rivals ?? options.rivals ?? [];

  // Applied commands that the kernel has not compared are read again: another line may show that
  // one was wrong, or was rejected.
  progress?.begin("looking for harm and for slips of the logger");
  const seeksHarm = survey !== null && !options.skipsHarm;
  const inHindsight = seeksHarm ? yield* checkInHindsight(sections, checked) : [];
  const found = [...checked.findings, ...inHindsight];

  // A logger may never log restarts, one end of a kind of message, or encoded requests. It may count
  // one index from 0. Only all lines show that, so they are surveyed only if something is found.
  const hasStopped = found.some(({ kind }) => kind !== "certificate");
  if (survey !== null && hasStopped && !options.omitsNothing)
    survey.omissions = yield* surveyOmissions(sections, options);
  const ofRules = found.map((it) => weigh(it, survey?.omissions?.unknowns ?? []));

  // Harm is sought up to the last line, among the values that are known. Nothing waives it.
  let harm = options.skipsHarm ? [] : yield* checkHarm(sections, survey, checked);

  // An entry that no line shows may be a batch. Harm must then show without the lists that have it.
  const mayBeOfList = [...ofRules, ...harm].some(mayRestOnList);
  if (survey !== null && mayBeOfList) {
    const { commands, fromZero } = survey;
    survey.batches = yield* surveyBatches(sections, { hasLists: commands.hasApplied, fromZero });
  }
  const batches = survey?.batches ? [survey.batches] : [];
  if (batches.length > 0 && harm.length > 0) harm = yield* checkHarm(sections, survey, checked);

  // A file may have several runs under one header.
  const all = [...ofRules.map((it) => weigh(it, batches)), ...harm];
  const isFaultless = function* (run: readonly Section[]) {
    const alone = { ...options, omitsNothing: true, skipsCertificates: true };
    return (yield* checkLines(run, alone)).findings.length === 0;
  };
  const mayBeJoined = survey?.omissions && !options.isSimulated && all.some(isAccusation);
  const joined = mayBeJoined ? yield* surveyJoinedRuns(sections, isFaultless) : [];

  const findings = all.map((finding) =>
    weigh(finding, [...numbering.unknowns, ...joined, ...unknowns]),
  );
  return { ...checked, findings, notes: [...(survey?.slips.notes ?? []), ...checked.notes] };
}
