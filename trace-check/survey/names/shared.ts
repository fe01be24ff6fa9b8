/**
 * The traces of a folder have the same names, so they get the same question. The first trace with
 * that question leaves its guesses here. Each later one only tries them, and seeks no certificate.
 * This gives neither PASSED nor FAILED: a trace that may get either has a survey of its own.
 */
import { requireRule } from "../../kernel/read/mapping.ts";
import type { Rule } from "../../kernel/read/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import { WHOLE_FILE } from "../../read/files/traces.ts";
import type { Work } from "../../read/files/work.ts";
import { BASIC_KINDS } from "../../read/mapping/census.ts";
import type { Guess } from "../../read/mapping/guess/guess.ts";
import { writeLeft } from "../../read/mapping/leftovers.ts";
import { isWireHeader } from "../../read/wire/format.ts";
import { ALL_VALUES, findQuestion } from "../../verdict/doubt.ts";
import type { Accusation } from "../../verdict/findings.ts";
import { EFFORT } from "../effort.ts";
import { askAboutGuesses, describeGuesses } from "./ask.ts";
import { combine, type Doubts, type Names } from "./doubts.ts";
import { onlyFillsGaps, stands } from "./reading.ts";
import type { TriedProposal } from "./refine.ts";
import { isQuiet, type Probe, passes, stopsAlike, type Trial, tryKnownNames } from "./trial.ts";

interface Guessed {
  readonly guesses: readonly Guess[];
  /** The names that are unknown even with the guesses. */
  readonly leftovers: ReadonlySet<string>;
  /** Whether some trace has got NO VERDICT by them. */
  readonly isOpen: boolean;
}

export class SharedGuesses {
  /** By whether they are for wire traces. */
  readonly #byFormat = new Map<boolean, Guessed>();

  get isEmpty(): boolean {
    return this.#byFormat.size === 0;
  }

  /** Keeps the guesses of a trace that has the question. They replace those for the same names. */
  add(
    { guesses, census, trial }: TriedProposal,
    reading: Partial<Doubts> & { readonly trial: Trial },
  ): void {
    const isAsked = (it: Accusation) => findQuestion(it, reading.unknowns ?? []) !== null;
    const isOpen = !!reading.findings?.length || reading.trial.accusations.some(isAsked);
    if (guesses.length === 0 || !(isOpen || reading.unconfirmed)) return;
    const earlier = this.#byFormat.get(census.isWire);
    const replaced = new Set(guesses.map(writeLeft));
    const kept = earlier?.guesses.filter((it) => !replaced.has(writeLeft(it))) ?? [];

    const unknown = [census, trial].flatMap(({ mapping }) => [...mapping.speller.unknown]);
    this.#byFormat.set(census.isWire, {
      guesses: [...kept, ...guesses],
      leftovers: new Set([...(earlier?.leftovers ?? []), ...unknown]),
      isOpen: earlier?.isOpen || isOpen,
    });
  }

  /**
   * How a trace is read, if it has the same question. Null if it needs a survey of its own.
   *
   * @param file where the guesses are written
   */
  *apply<Result>(
    logged: readonly Section[],
    stated: readonly Rule[],
    probe: Probe<Result>,
    file: string | undefined,
  ): Work<Names<Result> | null> {
    const [first] = logged;
    const shared = this.#byFormat.get(isWireHeader(first?.header.value));
    if (shared === undefined || first === undefined) return null;
    const { guesses, leftovers, isOpen } = shared;

    const { plain, run } = yield* tryKnownNames(logged, stated, undefined, probe, EFFORT.stop);
    const { unknown, libraries } = plain.mapping.speller;
    const isInvalid = plain.findings.some(({ kind }) => kind === "invalid");
    const needsGuess = isInvalid || !unknown.isSubsetOf(leftovers);
    if (!needsGuess || libraries.used.size > 0) return null;
    if (passes(plain) && !hidesMessages(plain, guesses)) return null;

    const trial = yield* run([...guesses, ...stated], EFFORT.faults);
    if (isQuiet(trial) || (isInvalid && stopsAlike(trial, plain))) return null;

    const clause = passes(trial) ? "no rule is broken" : trial.clause;
    const location = { file: first.file, line: logged.length === 1 ? plain.line : WHOLE_FILE };
    const question = askAboutGuesses(location, describeGuesses(guesses, clause), file);

    const hasNewName = !trial.mapping.speller.unknown.isSubsetOf(leftovers);
    const isClean = passes(plain) ? passes(trial) : onlyFillsGaps({ guesses, trial }, plain);
    if (isClean && !hasNewName) return { trial, ...combine([{ unconfirmed: question }]) };

    // A run that is green so far stays green, unless a trace's own guesses say otherwise.
    const mayFail =
      trial.accusations.some(({ kind }) => kind === "harm") ||
      plain.accusations.some((it) => stands(it, { guesses, trial }));
    if (!isOpen || mayFail) return null;
    return {
      trial,
      unknowns: [{ doubts: ALL_VALUES, askAbout: () => question }],
      findings: [{ kind: "invalid", question }],
      unconfirmed: question,
      assumptions: [],
      notes: [],
    };
  }
}

/** Whether a wire trace has votes or entries under a guessed type. Then it cannot be certified. */
function hidesMessages({ mapping, execution }: Trial, guesses: readonly Guess[]): boolean {
  const unread = [...mapping.speller.unknown].map(requireRule).filter((it) => it.field === "kind");
  const isUnread = ({ selector }: Guess) =>
    unread.some((it) => it.selector?.name === selector?.text);
  const isBasic = ({ field, right, evidence }: Guess) =>
    field === "kind" && evidence === "name" && BASIC_KINDS.includes(right);
  return execution.format === "wire" && guesses.filter(isBasic).some(isUnread);
}
