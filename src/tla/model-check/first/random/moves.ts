/** The moves of MCRandomCalm.tla and MCRandomCalmComplete.tla, and the step that each one takes. */
import { equal } from "../../../engine/compare.ts";
import { apply, record, recordShape } from "../../../engine/functions.ts";
import { EMPTY_SET } from "../../../engine/listed-set.ts";
import { difference } from "../../../engine/set-operators.ts";
import { elements } from "../../../engine/sets.ts";
import type { CompiledSpec, State } from "../../../engine/spec.ts";
import type { Value } from "../../../engine/values.ts";

/** What `RandomMoveIs` of those modules takes. */
export type MoveKind =
  | "timeout"
  | "replicate"
  | "slice"
  | "resume"
  | "command"
  | "restart"
  | "deliver"
  | "react"
  | "surprise"
  | "change"
  | "toggle"
  | "compact"
  | "read"
  | "handover"
  | "new";

/** It says what a server tries, and not the result. So it keeps its meaning if earlier moves go. */
export interface Move {
  readonly kind: MoveKind;
  readonly server: Value;
  readonly peer?: Value;
  readonly index?: number;
  readonly count?: number;
  readonly voters?: Value;
  readonly letter?: Letter;
  /** Which of several possible steps it takes. -1 is the last one. */
  readonly choice: number;
  /** For a surprise: the variables that it changes. */
  readonly effect?: string;
  /** For a reaction: the variables that it must not change, unless it also changes a role. */
  readonly keeps?: readonly string[];
}

/** A message, and the move that has sent it. Null if it was sent before the behavior began. */
export interface Letter {
  readonly message: Value;
  readonly sender: Move | null;
}

export interface Step {
  readonly move: Move;
  readonly state: State;
  /** The messages that were not in the network before. */
  readonly sent: readonly Value[];
}

const MOVE = recordShape(["kind", "server", "peer", "index", "count", "voters", "message"]);

/** The variables that a move changes, and that the spec does not have. */
const OF_MODEL = ["randomMove", "clientsSaw"];

/** More entries than any log has. */
const ALL_ENTRIES = 9999;

export const readField = (message: Value, name: "from" | "to" | "type") => apply(message, name);

/**
 * The states that a move can lead to, within the constraints of the model.
 *
 * @throws EvaluationError if an expression of the spec has no value
 */
export function listSuccessors(spec: CompiledSpec, state: State, move: Move): State[] {
  const { kind, server, peer = server, index = 0, count = ALL_ENTRIES, voters = EMPTY_SET } = move;
  const before = spec.copy(state);
  const message = move.letter?.message ?? 0;
  before.randomMove = record(MOVE, [kind, server, peer, index, count, voters, message]);
  const found: State[] = [];
  spec.next?.(before, spec.blank(), (next) => {
    const isAllowed =
      spec.constraints.every((each) => each.holds(next)) &&
      spec.actionConstraints.every((each) => each.holds(before, next));
    if (isAllowed) found.push(spec.copy(next));
  });
  return found;
}

/** The variables of the spec that a step changes. */
export function describeEffect(spec: CompiledSpec, before: State, after: State): string {
  const differs = (name: string) => !equal(before[name] as Value, after[name] as Value);
  return spec.variables.filter((name) => !OF_MODEL.includes(name) && differs(name)).join();
}

/** An edit may let a new leader append in the step of its election. That step must stay possible. */
function fitsMove(spec: CompiledSpec, before: State, after: State, move: Move): boolean {
  if (move.effect !== undefined) return describeEffect(spec, before, after) === move.effect;
  const differs = (name: string) => !equal(before[name] as Value, after[name] as Value);
  return !move.keeps?.some(differs) || differs("role");
}

/** Null if the move is not enabled. */
export function takeMove(
  spec: CompiledSpec,
  state: State,
  move: Move,
  successors = listSuccessors(spec, state, move),
): Step | null {
  const possible = successors.filter((next) => fitsMove(spec, state, next, move));
  const next = possible.at(move.choice % Math.max(1, possible.length));
  if (next === undefined) return null;
  const [before, after] = [state.messages as Value, next.messages as Value];
  return { move, state: next, sent: before === after ? [] : elements(difference(after, before)) };
}
