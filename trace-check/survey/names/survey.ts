/** The survey of names: how an execution is read, and what that reading leaves open. */

import { closestName } from "../../../src/support/suggest.ts";
import { isIgnoring, requireRule } from "../../kernel/read/mapping.ts";
import { type Rule, writePath } from "../../kernel/read/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import { type Work, waitFor } from "../../read/files/work.ts";
import { readHeaderEntries } from "../../read/mapping/canonical.ts";
import { takeCensus } from "../../read/mapping/census.ts";
import { convertReplyNames, namesReply } from "../../read/mapping/released.ts";
import { takeSample } from "../../read/mapping/sample.ts";
import { combine, type Names, NO_DOUBTS } from "./doubts.ts";
import { doubtIdleEntries } from "./idle-entries.ts";
import { doubtIgnores } from "./ignored-names.ts";
import { doubtLibrary } from "./library-limits.ts";
import { chooseReading } from "./reading.ts";
import { findProposal } from "./refine.ts";
import type { SharedGuesses } from "./shared.ts";
import { doubtSnapshotReplies } from "./snapshot-replies.ts";
import {
  type FirstTrial,
  openTrials,
  type Probe,
  type Trial,
  tryWithoutLibraries,
} from "./trial.ts";
import { listUnread } from "./unread.ts";
import { assumeNoDigest } from "./unread-digest.ts";
import { doubtNumbers } from "./wrong-entries.ts";

export interface MappingOptions {
  /** Single settings of a mapping, such as `leaderCommit=decided`. */
  readonly read?: readonly string[] | undefined;
  /** A whole mapping. A name that is neither in it nor a known spelling is an error. */
  readonly mapping?: readonly string[] | undefined;
  /** The file that `mapping` comes from, for the command in a question. */
  readonly mappingFile?: string | undefined;
  /** Whether another failure of the run looks for a wrong entry. Such an entry fails most traces. */
  readonly hasTriedEntries?: boolean | undefined;
  /** The file of `--write-mapping`. With it, names that `mapping` lacks are guessed. */
  readonly proposalFile?: string | undefined;
  /** The guesses of the earlier traces of this run. */
  readonly shared?: SharedGuesses | undefined;
  /** Gets the canonical sections of each execution, and whether a guess has gone into them. */
  readonly onCanonical?:
    | ((sections: readonly Section[], isGuessed: boolean) => Promise<void>)
    | undefined;
}

/**
 * Guesses the names that the first trial has left unclear, and tries the guesses. The user's entries
 * and the known spellings count as logged. An accusation rests on an unknown if
 * - only a guess by name shows it. One that only a guess by values shows is a note;
 * - it goes away with the guesses, or needs a guessed message or a guessed field of one;
 * - it needs a field that no message of its kind has, beside an unread name;
 * - it needs a misspelled entry.
 * Harm needs few names: two leaders of one term need no vote and no log.
 *
 * @param ofFile the entries that only the file of a whole mapping has
 */
export function* surveyNames<Result>(
  first: FirstTrial<Result>,
  ofFile: readonly Rule[],
  options: MappingOptions,
  probe: Probe<Result>,
): Work<Names<Result>> {
  const { proposalFile, shared, onCanonical } = options;
  const trials = openTrials(yield* tryWithoutLibraries(first, probe), probe);
  const { logged, stated, spelling, plain } = trials;
  // Without a library's names, the trace may be clear after all.
  if (isClear(plain, ofFile) && !onCanonical) return { trial: plain, ...NO_DOUBTS };

  const sample = yield* takeSample(logged);
  const census = takeCensus(sample, stated, spelling);
  const mayGuess = spelling.mode !== "strict";
  const proposal = mayGuess ? yield* findProposal(sample, stated, trials, { census }) : null;
  const guessed = proposal?.trial ?? plain;
  if (onCanonical) yield* waitFor(onCanonical(guessed.execution.sections, guessed !== plain));

  // The user gets one question. A wrong entry comes first, because it leaves a name to be guessed.
  const reading = proposal && (yield* chooseReading(proposal, trials, proposalFile));
  const trial = reading?.trial ?? plain;
  const ofEntries = yield* doubtIdleEntries(census, trials, { trial, guessed, ofFile });
  if (proposal && reading && !ofEntries.unconfirmed) shared?.add(proposal, reading);
  const doubts = combine([
    yield* doubtLibrary(logged, plain),
    ofEntries,
    reading ?? {},
    { unknowns: listUnread(census) },
    { assumptions: assumeNoDigest(census, trial === plain ? [] : (proposal?.guesses ?? [])) },
    yield* doubtIgnores(sample, trials, ofFile),
    yield* doubtSnapshotReplies(census, trials),
    yield* doubtNumbers(census, trials, options.hasTriedEntries),
  ]);
  return { trial, ...doubts };
}

/** The user's entries, and those of them that only the file of a whole mapping has. */
export function* parseEntries(
  logged: readonly Section[],
  { mapping = [], read = [] }: MappingOptions,
) {
  const ofHeaders = readHeaderEntries(logged).map(requireRule);
  const ofFile = mapping.map(requireRule);
  const all = [...ofHeaders, ...ofFile, ...read.map(requireRule)];

  const stated = all.some(namesReply) ? convertReplyNames(all, yield* takeSample(logged)) : all;
  return { stated, ofFile };
}

/** Whether the trial has left nothing to ask about names. */
export function isClear(
  { result, mapping: { speller, stated } }: Trial,
  ofFile: readonly Rule[],
): boolean {
  if (result === "open" || speller.unknown.size > 0) return false;
  if (result !== "certified")
    return !speller.isUnsure && stated.size + speller.libraries.used.size === 0;

  // In a whole mapping, a misspelled path leaves a name unknown. But these entries fail in silence.
  const mayBeIdle = (rule: Rule) =>
    !ofFile.includes(rule) || rule.place === "entry" || rule.source.fallback !== undefined;
  return ![...stated].some(mayBeIdle) && !mayMisspellIgnored(ofFile);
}

/** A user who fills in a line names a path that the file also ignores. A slip leaves nothing unknown. */
function mayMisspellIgnored(entries: readonly Rule[]): boolean {
  const listPaths = (rules: readonly Rule[]) =>
    rules.flatMap(({ source }) => source.paths.map(writePath));
  const ignored = listPaths(entries.filter(isIgnoring));
  const read = listPaths(entries.filter((it) => !isIgnoring(it) && it.right !== it.field));
  const unread = ignored.filter((path) => !read.includes(path));
  return read.some((path) => !ignored.includes(path) && closestName(path, unread) !== null);
}
