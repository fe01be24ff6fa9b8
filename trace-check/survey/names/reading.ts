/** Whether the check reads a trace with the guesses, and what then rests on them. */

import type { Work } from "../../read/files/work.ts";
import { BASIC_KINDS } from "../../read/mapping/census.ts";
import { type Guess, isAnswer } from "../../read/mapping/guess/guess.ts";
import { ALL_VALUES, readsAny } from "../../verdict/doubt.ts";
import type { Accusation } from "../../verdict/findings.ts";
import { askToConfirm, listUses } from "./ask.ts";
import type { Doubts } from "./doubts.ts";
import { isWellFounded, listDoubted, makesPreVote, onlyAdds } from "./effects.ts";
import type { TriedProposal } from "./refine.ts";
import { passes, type Trial, type Trials } from "./trial.ts";

interface Reading<Result> extends Partial<Doubts> {
  /** Its findings count. */
  readonly trial: Trial<Result>;
}

/** docs/mapping.md has an example of each case. @param file where the proposal is written */
export function* chooseReading<Result>(
  proposal: TriedProposal<Result>,
  trials: Trials<Result>,
  file?: string,
): Work<Reading<Result>> {
  const { plain } = trials;
  const { guesses, suspects, trial: guessed } = proposal;
  const isSuspect = suspects.length > 0 && plain.result === "certified";
  if (guesses.length === 0 && !isSuspect) return { trial: plain };
  const question = askToConfirm(proposal, file);

  // 1. In a wire trace, an unread field counts as 0. That alone breaks rules.
  if (!passes(plain) && onlyFillsGaps(proposal, plain))
    return { trial: guessed, unconfirmed: question };

  // 2. Something is found without the guesses. It stands if they cannot explain it.
  if (!passes(plain)) {
    const askAbout = (accusation: Accusation) => (stands(accusation, proposal) ? null : question);
    const findings = mayMendInput(proposal, plain) ? [{ kind: "invalid", question } as const] : [];
    return { trial: plain, unknowns: [{ doubts: ALL_VALUES, askAbout }], findings };
  }

  // 3. Only the guesses by name show a fault.
  if (yield* failsByNames(proposal, trials))
    return { trial: guessed, unknowns: [{ doubts: ALL_VALUES, askAbout: () => question }] };

  // 4. A certificate would rest on a guess, or on an unread value.
  const needsGuess = plain.result !== "certified" && guessed.result === "certified";
  if (needsGuess || isSuspect || guesses.some((guess) => mayHideFault(guess, proposal)))
    return { trial: plain, unconfirmed: question };

  // 5. Nothing rests on the guesses. With them, more values are compared.
  const entries = guesses.map(({ text }) => text).join(" ");
  if (guessed.result !== "certified")
    return {
      trial: plain,
      notes: [
        {
          kind: "unusedGuesses",
          subject: entries,
          text: `guessed, and not used because ${guessed.clause}: ${entries}`,
        },
      ],
    };

  const advice = file === undefined ? ". To confirm it, use --write-mapping" : "";
  return {
    trial: guessed,
    notes: [
      {
        kind: "needlessGuesses",
        subject: entries,
        text: `guessed, and the trace passes with and without it: ${entries}${advice}`,
      },
    ],
  };
}

/** Whether a trace that does not pass without the guesses is only UNCERTIFIED. */
export function onlyFillsGaps(
  { guesses, trial }: Pick<TriedProposal, "guesses" | "trial">,
  plain: Trial,
): boolean {
  const isWire = trial.execution.format === "wire";
  const dropsEvidence = plain.result === "failed" && guesses.some(makesPreVote);
  return isWire && passes(trial) && guesses.every(isWellFounded) && !dropsEvidence;
}

/** Whether an accusation that was found without the guesses holds whatever the names mean. */
export function stands(
  accusation: Accusation,
  { guesses, trial }: Pick<TriedProposal, "guesses" | "trial">,
): boolean {
  const { kind, rule, file, line } = accusation;
  const recurs = trial.accusations.some(
    (it) => it.rule === rule && it.file === file && it.line === line,
  );
  const bearing = guesses.filter(
    (guess) => !onlyAdds(guess) && readsAny(accusation, listDoubted(guess)),
  );

  // A wrong guess of `success` breaks the same rule as none does.
  if (kind === "rule") return recurs && bearing.length === 0;

  // The guesses may show harm in an earlier line, and the check ends there.
  if (bearing.length === 0) return trial.accusations.some((it) => it.kind === "harm");
  return recurs && bearing.every(({ evidence }) => evidence === "name");
}

/** Whether a line may be invalid only because a name was not read. */
function mayMendInput({ guesses, trial }: TriedProposal, plain: Trial): boolean {
  const findError = ({ findings }: Trial) => findings.find((it) => it.kind === "invalid")?.question;
  const [without, withGuesses] = [findError(plain), findError(trial)];
  if (without === undefined) return false;

  const stays = without.line === withGuesses?.line && without.field === withGuesses.field;
  return !stays || !guesses.every(onlyAdds);
}

function* failsByNames({ guesses, trial }: TriedProposal, { run, stated }: Trials): Work<boolean> {
  const named = guesses.filter(({ evidence }) => evidence === "name");
  if (trial.result !== "failed" || named.length === 0) return false;
  return named.length === guesses.length || (yield* run([...named, ...stated])).result === "failed";
}

/** A run that is certified without snapshots or pre-votes does not depend on their names. */
function mayHideFault(guess: Guess, { census, trial }: TriedProposal): boolean {
  if (!census.isWire || makesPreVote(guess)) return false;
  if (!listUses(guess, census).some(({ plan }) => BASIC_KINDS.includes(`${plan.kind}`)))
    return false;

  // It may supply a vote or an acknowledgement which a faulty Raft lacks.
  return guess.field === "kind" || isAnswer(guess.field) || trial.result !== "certified";
}
