/** One proposed mapping for all traces of a folder. Its names are guessed once, from one sample. */

import type { Rule } from "../../kernel/read/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import type { Work } from "../../read/files/work.ts";
import { readHeaderEntries } from "../../read/mapping/canonical.ts";
import type { Census } from "../../read/mapping/census.ts";
import { type Guess, makeGuess } from "../../read/mapping/guess/guess.ts";
import { offerHints } from "../../read/mapping/guess/log-end.ts";
import { type Blank, listLeftovers, makeBlank, writeLeft } from "../../read/mapping/leftovers.ts";
import { Forms, type Sample, takeSample } from "../../read/mapping/sample.ts";
import type { Draft } from "../../read/mapping/write.ts";
import { isWireHeader } from "../../read/wire/format.ts";
import { EFFORT } from "../effort.ts";
import { surveyLines } from "../lines.ts";
import { listUses } from "./ask.ts";
import { keepEvidence } from "./kept-evidence.ts";
import { findProposal } from "./refine.ts";
import { type MappingOptions, parseEntries } from "./survey.ts";
import {
  isQuiet,
  type Probe,
  passes,
  RESULTS,
  readExecution,
  type Trial,
  type Trials,
  tryKnownNames,
} from "./trial.ts";

/** Alternatives are tried on so many executions. The finished file is tried on all. */
const MAX_TRIED = 8;
/** So many are tried even if they show no new form, because their values may differ. */
const MIN_TRIED = 3;
/** In a sum of lines, a trace that passes counts as this many. */
const ALL_LINES = 1e9;

const MAY_BE_DIGEST =
  "it has two values for one applied index, which is a bug if it is a digest of the state machine";

/** Executions of one format whose headers have the same entries. */
interface Family {
  readonly forms: Forms;
  readonly sample: Sample[number][];
  readonly tried: (readonly Section[])[];
  /** Their lines stay in their files. */
  readonly all: (readonly Section[])[];
}

/** Takes the executions one by one, and keeps only those that a guess needs. */
export class FolderSample {
  readonly #families = new Map<string, Family>();

  /** @throws TraceFormatError if a header is invalid */
  *add(logged: readonly Section[]): Work<void> {
    const key = JSON.stringify([isWireHeader(logged[0]?.header.value), readHeaderEntries(logged)]);
    const family = this.#families.getOrInsertComputed(key, () => ({
      forms: new Forms(),
      sample: [],
      tried: [],
      all: [],
    }));

    const { forms, sample, tried, all } = family;
    all.push(logged);
    const known = forms.size;
    const own = yield* takeSample(logged, forms, tried.length < MIN_TRIED ? undefined : 0);
    if (forms.size === known && tried.length >= MIN_TRIED) return;
    sample.push(...own);
    if (tried.length < MAX_TRIED) tried.push(logged);
  }

  /** Null if there is no execution. A later family gets guesses only for its further names. */
  *draft(options: MappingOptions, probe: Probe): Work<Draft | null> {
    const drafts: Draft[] = [];
    for (const family of this.#families.values()) {
      const { stated } = yield* parseEntries(family.tried[0] ?? [], options);
      const earlier = drafts.flatMap(({ guesses }) => guesses);
      drafts.push(yield* draftFamily(family, [...earlier, ...stated], probe));
    }
    if (drafts.length === 0) return null;

    const blanks = dropRepeats(
      drafts.flatMap((it) => it.blanks),
      ({ left }) => left,
    );
    const isSettled = (it: Guess) => !blanks.some(({ left }) => left === writeLeft(it));
    const gather = (part: "guesses" | "ignores") =>
      dropRepeats(
        drafts.flatMap((it) => it[part]),
        nameSubject,
      ).filter(isSettled);
    const guesses = gather("guesses");
    const guessed = new Set(guesses.map(nameSubject));
    return {
      stated: options.read ?? [],
      guesses,
      ignores: gather("ignores").filter((it) => !guessed.has(nameSubject(it))),
      blanks,
      offered: dropRepeats(
        drafts.flatMap((it) => it.offered),
        ({ text }) => text,
      ),
      known: [...new Set(drafts.flatMap((it) => it.known))],
      needsFirstIndex: drafts.some((it) => it.needsFirstIndex),
    };
  }
}

/** A type or a role has one meaning. A field may be at several paths. */
function nameSubject(rule: Rule): string {
  return rule.field === "kind" || rule.field === "word" ? writeLeft(rule) : rule.text;
}

/** Of the items with one key it keeps the last, as a mapping does. */
function dropRepeats<Item>(items: readonly Item[], findKey: (item: Item) => string): Item[] {
  return [...new Map(items.map((it) => [findKey(it), it])).values()];
}

function* draftFamily(
  { sample, tried, all }: Family,
  stated: readonly Rule[],
  probe: Probe,
): Work<Draft> {
  const each: Trials[] = [];
  for (const logged of tried)
    each.push(yield* tryKnownNames(logged, stated, "lenient", probe, EFFORT.passOrFirstFault));
  const proposal = yield* findProposal(sample, stated, joinTrials(each), { clearsSuspects: false });
  const { picked, unpicked, census } = proposal;

  let needsFirstIndex = false;
  for (const logged of tried) {
    const { execution } = yield* readExecution(logged, [...proposal.guesses, ...stated], {
      mode: "lenient",
    });
    needsFirstIndex ||= (yield* surveyLines(execution)).numbering.needsHeader;
  }

  // Only the verdict speaks for a picked entry, and a real fault would look the same.
  const { ignores, blanks } = listLeftovers(proposal);
  const asked = askAbout(picked, `only a trial suggests this. Without it, ${unpicked}`);
  const kept = yield* keepEvidence(all, ignores, [...proposal.guesses, ...stated]);
  const offered = census.groups.flatMap((group) => offerHints(group, census));
  const isOffered = (spelling: string) =>
    offered.some(({ text }) => text === spelling.replace(":ignore=", ":lastLogIndex="));
  return {
    stated: [],
    guesses: [...listKindsByKeys(census), ...proposal.guesses, ...kept.guesses],
    ignores: kept.ignores,
    blanks: [...blanks, ...asked, ...askAbout(kept.digests, MAY_BE_DIGEST)],
    offered,
    known: listSpellings(census).filter((it) => !isOffered(it)),
    needsFirstIndex,
  };
}

/** The name of such a type says nothing. A request for a handover may have the fields of a RequestVote. */
function listKindsByKeys(census: Census): readonly Guess[] {
  const known = [...census.mapping.known.values()];
  return known.filter(isKindByKeys).flatMap((rule) => {
    const [use] = listUses(rule, census);
    return use === undefined ? [] : makeGuess(rule.text, use.logged, "values");
  });
}

function isKindByKeys({ field, right, selector }: Rule): boolean {
  return field === "kind" && right !== "Other" && selector?.keys !== undefined;
}

function askAbout(guesses: readonly Guess[], reason: string): readonly Blank[] {
  return [...Map.groupBy(guesses, writeLeft).values()].map((some) => makeBlank(some, reason));
}

function listSpellings({ mapping: { known, speller } }: Census): readonly string[] {
  return [...known.values()].flatMap((rule) => {
    const { text, selector, right } = rule;
    const isGuessed = speller.unknown.has(text) || isKindByKeys(rule);
    return isGuessed || selector?.text === "Other" || right === "seq" ? [] : text;
  });
}

/**
 * The draft for a folder in which some trace does not pass with it. An ignored type may be the
 * cause, and so may a guess that only its values suggest. The user must then settle those.
 */
export function doubtDraft(draft: Draft, reason: string, hasFailure: boolean): Draft {
  const isDoubted = ({ field, right, evidence }: Guess) =>
    (field === "kind" && right === "Other") || (hasFailure && evidence !== "name");
  const doubted = [...draft.guesses, ...draft.ignores].filter(isDoubted);
  return {
    ...draft,
    guesses: draft.guesses.filter((it) => !isDoubted(it)),
    ignores: draft.ignores.filter((it) => !isDoubted(it)),
    blanks: [...draft.blanks, ...askAbout(doubted, reason)],
  };
}

/** The trials of several executions as those of one. */
function joinTrials(each: readonly Trials[]): Trials {
  const [first] = each;
  if (first === undefined) throw new RangeError("no execution is tried");

  const run = function* (entries: readonly Rule[]) {
    const trials: Trial[] = [];
    for (const it of each) trials.push(yield* it.run(entries, EFFORT.passOrFirstFault));
    return joinEndings(trials);
  };
  const plain = joinEndings(each.map((it) => it.plain));
  return { ...first, plain, run, challenge: (_, entries) => run(entries) };
}

/** The worst ending. Its line is the sum over all, so that a gain in any execution counts. */
function joinEndings(all: readonly Trial[]): Trial {
  const trials = all.every(isQuiet) ? all : all.filter((it) => !isQuiet(it));
  const rank = ({ result }: Trial) => RESULTS.indexOf(result);
  const [worst] = trials.toSorted((a, b) => rank(a) - rank(b));
  if (worst === undefined) throw new RangeError("no execution is tried");

  const measure = (it: Trial) => (passes(it) ? rank(it) * ALL_LINES : 0) + it.line;
  return { ...worst, line: trials.reduce((sum, it) => sum + measure(it), 0) };
}
