/** Takes moves out of a behavior, as long as it still violates its property. */
import { equal } from "../../../engine/compare.ts";
import { EvaluationError } from "../../../engine/errors.ts";
import type { CompiledSpec, State, StepPredicate } from "../../../engine/spec.ts";
import type { Past } from "./behavior.ts";
import { type Move, readField, type Step, takeMove } from "./moves.ts";

/** The steps up to the first violation. No single move of them can go. */
export function shrink(spec: CompiledSpec, past: Past, property: StepPredicate): readonly Step[] {
  const retake = (kept: readonly Step[], rest: readonly Step[]) =>
    replay(spec, past.origin, kept, rest, property);
  let best = retake([], past.steps) ?? past.steps;
  for (let before = Infinity; best.length < before;) {
    before = best.length;
    // An election or a commit is several moves, which can only go together.
    for (const width of [32, 16, 8, 5, 3, 2, 1]) {
      const stride = Math.ceil(width / 4);
      for (let at = best.length - 1 - width; at >= 0; at -= stride)
        best = retake(best.slice(0, at), best.slice(at + width)) ?? best;
    }
  }
  return best;
}

/** Takes the moves of `rest` after `kept`, and skips those that are not enabled. Null if all holds. */
function replay(
  spec: CompiledSpec,
  origin: State,
  kept: readonly Step[],
  rest: readonly Step[],
  property: StepPredicate,
): Step[] | null {
  const steps = [...kept];
  try {
    for (const { move } of rest) {
      const before = steps.at(-1)?.state ?? origin;
      const step = takeMove(spec, before, withCurrentMessage(move, steps));
      if (step === null) continue;
      // Later moves know a message by the move that has sent it.
      steps.push({ ...step, move });
      if (!property.holds(before, step.state)) return steps;
    }
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
  }
  return null;
}

/** Without an earlier election, for example, the same move sends a message with a lower term. */
function withCurrentMessage(move: Move, steps: readonly Step[]): Move {
  const { letter } = move;
  if (letter === undefined) return move;
  const isLike = (field: "to" | "type", other: typeof letter.message) =>
    equal(readField(other, field), readField(letter.message, field));
  const message = steps
    .find((step) => step.move === letter.sender)
    ?.sent.find((each) => isLike("to", each) && isLike("type", each));
  return message === undefined ? move : { ...move, letter: { ...letter, message } };
}
