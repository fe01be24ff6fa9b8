/**
 * Chooses the mapping of an execution, and decides what a guess may do to its verdict. A guess never
 * fails a trace, and never turns a failure into a pass. docs/mapping.md has the table.
 */

import { closestName } from "../src/support/suggest.ts";
import { FormatError, TraceFormatError } from "../src/trace/error.ts";
import type { ChecksOptions as AttemptOptions } from "./checks.ts";
import type { Outcome as Attempt } from "./outcome.ts";
import type { Section } from "./read/files/sections.ts";
import { invalid, WHOLE_FILE } from "./read/files/traces.ts";
import { mapSections, readHeaderEntries } from "./read/mapping/canonical.ts";
import type { Guess } from "./read/mapping/guess.ts";
import { findIdleEntries } from "./read/mapping/propose.ts";
import { convertReplyNames, namesReply } from "./read/mapping/released.ts";
import type { SpellingOptions } from "./read/mapping/spellings.ts";
import { type Sample, survey, takeSample } from "./read/mapping/survey.ts";
import { checkCanonical as attemptCheck } from "./stages.ts";
import { findSuspectEntry } from "./suspect-entries.ts";
import {
  findProposal,
  isBetter,
  MAY_EXPLAIN,
  type Trial,
  type TriedProposal,
  tryMapping,
} from "./trials.ts";
import { MAX_LISTED, NEEDED, quote, requireAllRead, requireWithinLimits } from "./unread-names.ts";

export interface MappingOptions {
  /** Single entries of a mapping, such as `leaderCommit=decided`. */
  readonly read?: readonly string[] | undefined;
  /** A whole mapping. A name that is neither in it nor a known spelling is an error. */
  readonly mapping?: readonly string[] | undefined;
  /** Gets the proposed mapping of each execution. */
  readonly onProposal?: ((proposal: TriedProposal) => void) | undefined;
  /** Gets the canonical sections of each execution, and whether a guess has gone into them. */
  readonly onCanonical?:
    | ((sections: readonly Section[], isGuessed: boolean) => Promise<void>)
    | undefined;
}

type Options = AttemptOptions & MappingOptions & SpellingOptions;

/** A guess that only adds a value to compare. A rule that is broken without it stays broken. */
const ONLY_ADDS =
  /^(state\.(?!snapshot)|line\.(applied|asked|answered)|(applied|asked|answered)\.|entry\.payload)|:(matchIndex|configuration)=/;
/** A guess that may supply a vote or an acknowledgement which a faulty Raft lacks. */
const MAY_EXCUSE = /:(success|voteGranted)=|=\w+(Request|Response)$/;

/** Checks a wire trace or a handler trace in its own names. @throws TraceFormatError */
export async function checkExecution(
  sections: readonly Section[],
  given: Options,
): Promise<Attempt> {
  if (given.from !== undefined) return await attemptCheck(sections, given);
  const { read = [], mapping, onProposal, onCanonical } = given;
  let sample: Sample | undefined;
  let stated: readonly string[] = [...readHeaderEntries(sections), ...(mapping ?? []), ...read];
  if (stated.some(namesReply)) {
    sample = await takeSample(sections);
    stated = convertReplyNames(stated, sample);
  }
  const isStrict = mapping !== undefined && onProposal === undefined;
  const [base, options] = await tryKnown(sections, stated, {
    ...given,
    mode: isStrict ? "strict" : undefined,
  });
  if (base.verdict === "failed" || base.verdict === "invalid")
    await requireWithinLimits(sections, base);
  const isClear = base.verdict !== "invalid" && base.mapping.speller.unknown.size === 0;
  const mayBeMisread =
    base.verdict !== "certified" && (base.mapping.speller.isUnsure || stated.length > 0);
  // In a whole mapping, a misspelled path leaves a name unknown. But these entries fail in silence.
  const mayBeIdle = stated.some((it) => !mapping?.includes(it) || /entry\.|=.*[!=|]/.test(it));
  if (isClear && !mayBeMisread && !mayBeIdle && !onProposal && !onCanonical) return finish(base);

  sample ??= await takeSample(sections);
  const seen = survey(sample, stated, options);
  const idle = findIdleEntries(seen).filter(({ entry }) => !namesReply(entry));
  const describe = (entry: string) => `the entry ${entry} fits nothing in the trace`;
  const misspelled = idle.find(({ meant }) => meant !== null);
  const rejectMisspelled = () => {
    const place = { file: `${sections[0]?.file}`, line: WHOLE_FILE };
    if (misspelled)
      invalid(place, "", describe(misspelled.entry), `Did you mean ${misspelled.meant}?`);
  };
  // With single entries, a trace that breaks no rule is only UNCERTIFIED, as released.
  if (mapping !== undefined) rejectMisspelled();
  const check = async (guesses: readonly Guess[]) =>
    guesses.length === 0
      ? base
      : await tryMapping(sections, [...guesses.map(({ entry }) => entry), ...stated], {
          ...options,
          mode: "lenient",
        });
  const proposal = isStrict ? undefined : await findProposal(sample, stated, options, check);
  if (proposal !== undefined) onProposal?.(proposal);
  const { trial = base } = proposal ?? {};
  await onCanonical?.(await mapSections(sections, trial.mapping), trial !== base);
  const attempt = proposal
    ? await decide(sections, base, proposal, check, options).catch((error: unknown) => {
        rejectMisspelled();
        throw error;
      })
    : requireAllRead(finish(base), seen);
  if (attempt.broken) rejectMisspelled();
  const tryOther = (entries: readonly string[]) =>
    tryMapping(sections, entries, { ...options, mode: "lenient" });
  if (misspelled) {
    const [entry, meant] = [misspelled.entry, `${misspelled.meant}`];
    const corrected = entry.replace(
      `${closestName(meant, entry.split(/[=,!:|]|[+-]\d+$/))}`,
      meant,
    );
    const { verdict } = await tryOther(
      trial.mapping.statedTexts.map((it) => (it === entry ? corrected : it)),
    );
    if (verdict === "failed") rejectMisspelled();
    return withhold(sections, attempt, `${describe(entry)}. Did you mean ${meant}?`);
  }
  // A proposal ignores what it has not understood. So an `ignore` in a file supports no failure.
  const binding = stated.filter(
    (it) =>
      read.includes(it) ||
      !mapping?.includes(it) ||
      !/\bignore(=|$)/.test(it) ||
      /entry\./.test(it),
  );
  if (attempt.broken && binding.length < stated.length) {
    const other = await findProposal(sample, binding, options, async (guesses) =>
      guesses.some(({ entry }) => MAY_EXPLAIN.test(entry))
        ? await tryOther([...guesses.map(({ entry }) => entry), ...binding])
        : base,
    );
    const entries = other.guesses.map(({ entry }) => entry);
    // `a=a` says that a field has no other name.
    const denials = entries
      .filter((it) => MAY_EXPLAIN.test(it))
      .map((it) =>
        it
          .replace(/(restarted|snapshotIndex|preVote)=.*/, "$1=$1")
          .replace(/=(\w+Request|PreVote)$/, "=Other"),
      );
    if (isBetter(other.trial, base))
      invalid(
        attempt.broken,
        "",
        `${attempt.broken.rule} may be broken only because the mapping ignores a name. With ${entries.join(" ")}, ${other.trial.finding}`,
        `If that is right, write it in place of the ignore. If not, write ${denials.join(" and ")} in the mapping`,
      );
  }
  const doubt = attempt.broken && (await findSuspectEntry(seen, tryOther));
  // One file serves many runs, and each run needs only some of its entries.
  const unused = idle
    .filter(({ entry }) => !mapping?.includes(entry))
    .map(({ entry }) => describe(entry));
  const noted = { ...attempt, notes: [...(doubt ? [doubt] : []), ...unused, ...attempt.notes] };
  const suspect = idle.find(({ hasEffect }) => hasEffect);
  if (suspect === undefined) return noted;
  const reason = `${describe(suspect.entry)}, and yet it changes how the trace is read`;
  if (attempt.broken)
    invalid(
      attempt.broken,
      "",
      `${attempt.broken.rule} cannot be checked: ${reason}`,
      "Correct the entry",
    );
  return withhold(sections, noted, reason);
}

/** A program may use a library's names for something else. Then the trace keeps its certificate. */
async function tryKnown(sections: readonly Section[], stated: readonly string[], options: Options) {
  const trial = await tryMapping(sections, stated, options);
  const { libraries, readsStateOfLibrary } = trial.mapping.speller;
  const stands =
    trial.verdict === "certified" || (trial.verdict === "failed" && !readsStateOfLibrary);
  if (stands || libraries.size === 0) return [trial, options] as const;
  const plain: Options = { ...options, withoutLibraries: true };
  const other = await tryMapping(sections, stated, plain);
  return other.verdict === "certified" ? ([other, plain] as const) : ([trial, options] as const);
}

async function decide(
  sections: readonly Section[],
  base: Trial,
  proposal: TriedProposal,
  check: (guesses: readonly Guess[]) => Promise<Trial>,
  options: Options,
): Promise<Attempt> {
  const { guesses, doubts, trial, survey: seen } = proposal;
  const entries = guesses.map(({ entry }) => entry);
  const named = guesses.filter(({ evidence }) => evidence === "name");
  const [problem, remedy] = explain(sections, proposal, options);
  const place = { file: `${sections[0]?.file}`, line: WHOLE_FILE };
  const giveNoVerdict = () => invalid(place, "", problem, remedy);
  const leaveOpen = (it: Trial) => withhold(sections, finish(it), `${problem}. ${remedy}`);
  const isPass = ({ verdict }: Trial) => verdict === "certified" || verdict === "uncertified";

  if (!isPass(base)) {
    const isSame = trial.finding === base.finding && entries.every((it) => ONLY_ADDS.test(it));
    if (isSame)
      return base.verdict === "failed" ? requireAllRead(finish(base), seen) : finish(base);
    // In a wire trace, a field that is not read counts as 0. That alone breaks rules.
    const onlyFills =
      guesses.every(
        (it) => named.includes(it) || /:(matchIndex|id)=|\.stateDigest=|=@request/.test(it.entry),
      ) &&
      (base.verdict === "invalid" || !entries.some((it) => /preVote=|=PreVote/.test(it)));
    if (isPass(trial) && seen.isWire && onlyFills) return leaveOpen(trial);
    if (
      !(base.outcome instanceof TraceFormatError) ||
      !base.outcome.remedy.startsWith("Did you mean")
    )
      return giveNoVerdict();
    const { file, line, field, problem: fault, remedy: meant } = base.outcome;
    throw new TraceFormatError(
      file,
      line,
      new FormatError(field, fault, `${meant} Then ${trial.finding}. ${remedy}`),
    );
  }
  if (trial.verdict === "failed") {
    const byNames = named.length === guesses.length ? trial : await check(named);
    if (byNames.verdict === "failed") return giveNoVerdict();
  }
  if (guesses.length === 0)
    return doubts.length > 0 && base.verdict === "certified" ? leaveOpen(base) : finish(base);
  const isCertified = trial.verdict === "certified";
  // A run that is certified without snapshots or pre-votes does not depend on their names.
  const isNeeded = (entry: string) =>
    seen.groups.some(
      ({ kind, prefix }) =>
        NEEDED.some(([it]) => it === kind) &&
        (entry.endsWith(`=${kind}`) || entry.startsWith(prefix)),
    );
  const mayHide = (entry: string) =>
    isNeeded(entry) && !entry.includes(":preVote=") && (MAY_EXCUSE.test(entry) || !isCertified);
  if (base.verdict !== "certified" || doubts.length > 0 || (seen.isWire && entries.some(mayHide)))
    return leaveOpen(base);
  const passed = finish(isCertified ? trial : base);
  const note = isCertified
    ? `guessed, and the trace passes with and without it: ${entries.join(" ")}. To confirm it, use --write-mapping`
    : `${problem}. ${remedy}`;
  return { ...passed, notes: [note, ...passed.notes] };
}

/** @throws TraceFormatError if the trial has one */
function finish({ outcome }: Trial): Attempt {
  if (outcome instanceof TraceFormatError) throw outcome;
  return outcome;
}

function withhold([first]: readonly Section[], attempt: Attempt, reason: string): Attempt {
  const { name: trace } = "ready" in attempt ? attempt.ready : attempt.checker;
  const uncertified = [{ trace, file: `${first?.file}`, line: WHOLE_FILE, reason }];
  return { ...attempt, part: { counts: { uncertified } } };
}

/** What the guesses would show, and the command that confirms them. */
function explain(
  sections: readonly Section[],
  { guesses, doubts, remarks, trial }: TriedProposal,
  options: Options,
) {
  const ignoring = doubts.map(({ entry }) =>
    !entry.endsWith("Response")
      ? entry.replace(/\w+=!?([^.=]*?)([.=].*|-1)?$/, "ignore=$1")
      : entry.replace(/=\w+$/, "=ignore"),
  );
  const entries = new Set([
    ...guesses.map(({ entry }) => entry),
    ...ignoring,
    ...(options.mapping ?? []),
    ...(options.read ?? []),
  ]);
  const words = [
    ...[...entries].flatMap((entry) => ["--read", entry]),
    ...(options.allow ?? []).flatMap((rule) => ["--allow", rule]),
    ...(options.strict ? ["--strict"] : []),
    ...new Set(sections.map(({ file }) => file)),
  ];
  const others = doubts
    .slice(0, MAX_LISTED)
    .map(({ entry }) => `. With ${entry}, ${remarks.get(entry) ?? "it was not tried"}`);
  return [
    `some names are only guessed. With the proposed mapping, ${trial.finding}${trial.verdict === "certified" ? others.join("") : ""}`,
    `--write-mapping FILE writes the proposal with samples. Compare it with your code. If it is right, run: lockstep check ${words.map(quote).join(" ")}`,
  ] as const;
}
