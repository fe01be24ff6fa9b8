/** Improves the guesser's proposal by trials, one change at a time. */

import type { Rule } from "../../kernel/read/notation.ts";
import type { Work } from "../../read/files/work.ts";
import type { Census } from "../../read/mapping/census.ts";
import { type Guess, isAnswer, makeGuess } from "../../read/mapping/guess/guess.ts";
import { type Lessons, type Proposal, propose } from "../../read/mapping/guess/propose.ts";
import type { Sample } from "../../read/mapping/sample.ts";
import { mayExplainFailure, mayShowFault } from "./effects.ts";
import { isBetter, type Trial, type Trials } from "./trial.ts";

const MAX_CHANGES = 12;

export interface TriedProposal<Result = unknown> extends Proposal {
  readonly trial: Trial<Result>;
  /** The guesses that a trial has put in or taken out, because the trace then gets further. */
  readonly picked: readonly Guess[];
  /** How the trace ends before any is picked, as a clause. */
  readonly unpicked: string;
  /** The same for each possible entry that was tried and did not pass, by its text. */
  readonly remarks: ReadonlyMap<string, string>;
  /** The possible entries that may show a fault, and that no trial has cleared. */
  readonly suspects: readonly Guess[];
}

interface Scope {
  /** Guesses get a trial only if this holds for one of them. */
  readonly matters?: (guess: Guess) => boolean;
  /** Whether a trace that is certified is also tried with the entries that may show a fault. */
  readonly clearsSuspects?: boolean;
  /** The sample, read without a guess, if the caller has that. */
  readonly census?: Census;
}

/**
 * A guess by name always stays, because a failure with it may be a real fault. A guess by values
 * may give way to another path. An entry without evidence is taken only if it helps.
 */
export function* findProposal<Result>(
  sample: Sample,
  stated: readonly Rule[],
  trials: Trials<Result>,
  { matters = () => true, clearsSuspects = true, census }: Scope = {},
): Work<TriedProposal<Result>> {
  let lessons: Lessons = trials.spelling;
  let best = propose(sample, stated, lessons, census);
  let trial = best.guesses.some(matters)
    ? yield* trials.run([...best.guesses, ...stated])
    : trials.plain;

  const [first, unpicked] = [best.guesses, trial.clause];
  const tried = new Set<string>();
  const remarks = new Map<string, string>();
  while (tried.size < MAX_CHANGES && (clearsSuspects || trial.result !== "certified")) {
    const change = listChanges(best, trial).find(({ text }) => !tried.has(text));
    if (change === undefined) break;
    tried.add(change.text);

    const next = learn(lessons, change);
    const other = propose(sample, stated, next);
    // A trace would get further if less of it were read. But a state need not have a snapshot.
    if (other.guesses.length < best.guesses.length && change.place !== "state") continue;

    const entries = [...other.guesses, ...stated];
    const otherTrial = other.guesses.some(matters)
      ? yield* trials.challenge(trial, entries)
      : trials.plain;
    const excuses = mayExplainFailure(change) && failsLater(otherTrial, trial);
    if (excuses || isBetter(otherTrial, trial)) [lessons, best, trial] = [next, other, otherTrial];
    else if (otherTrial.result !== "certified") remarks.set(change.text, otherTrial.clause);
  }

  const suspects = listSuspects(best).filter(({ text }) => remarks.has(text) || !tried.has(text));
  const picked = [...subtract(best.guesses, first), ...subtract(first, best.guesses)];
  return { ...best, trial, remarks, suspects, picked, unpicked };
}

/** A guess by name may follow from a picked one, but no trial has chosen it. */
function subtract(guesses: readonly Guess[], others: readonly Guess[]): readonly Guess[] {
  return guesses.filter(
    ({ text, evidence }) => evidence !== "name" && !others.some((it) => it.text === text),
  );
}

/**
 * Whether a trial gets past the fault that an open one asks about. For example, the mark of a restart
 * answers that question, even if a later line has a real fault.
 */
function failsLater(trial: Trial, open: Trial): boolean {
  const [doubted] = open.accusations;
  if (open.result !== "open" || trial.result !== "failed" || doubted === undefined) return false;
  return trial.accusations.every(({ line }) => line > doubted.line);
}

/** An entry without evidence is added. A guess by values is taken away. */
function learn(lessons: Lessons, change: Guess): Lessons {
  const { accepted = [], refuted = [] } = lessons;
  if (change.evidence === "none") return { ...lessons, accepted: [...accepted, change] };
  return { ...lessons, refuted: [...refuted, change.text] };
}

function listSuspects({ possible, census }: Proposal): readonly Guess[] {
  return possible.filter((guess) => mayShowFault(guess, census));
}

/** The likeliest come first. */
function listChanges(proposal: Proposal, trial: Trial): readonly Guess[] {
  if (trial.result === "certified") return listSuspects(proposal);
  const { guesses, possible } = proposal;

  // `ack` may also be the next index that the follower expects.
  const acknowledgesTooMuch = trial.accusations[0]?.rule === "AcknowledgedIndex";
  const shifted = guesses
    .filter((guess) => acknowledgesTooMuch && isNamedAck(guess))
    .map(({ text, example }) => makeGuess(`${text}-1`, example, "none"));

  // With another path for an answer or a digest, a faulty Raft may pass. So a pass says nothing.
  const weak = guesses.filter(
    ({ evidence, field }) =>
      evidence === "values" && !isAnswer(field) && !["stateDigest", "word"].includes(field),
  );
  return [...possible.filter(mayExplainFailure), ...shifted, ...possible, ...weak];
}

function isNamedAck({ field, source }: Guess): boolean {
  const isAck = source.paths.flat().some((name) => name.toLowerCase().includes("ack"));
  return field === "matchIndex" && isAck && source.offset === undefined;
}
