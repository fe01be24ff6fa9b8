/** What can be done with a move of any kind. `kinds.ts` has the table that all of this reads. */
import type { Random } from "../../support/random.ts";
import { findKind, MOVE_TYPES, type Move, type MoveType } from "./kinds.ts";

export type { Move };

const FIELDS = new Map(MOVE_TYPES.map((type) => [type, Object.entries(findKind(type).fields)]));

function listFields(move: Move) {
  const values: Readonly<Record<string, unknown>> = move;
  return (FIELDS.get(move.type) ?? []).map(([name, field]) => ({
    name,
    field,
    value: values[name],
  }));
}

function makeMove(
  type: MoveType,
  values: readonly (readonly [string, unknown])[],
  held: boolean,
): Move {
  return { type, ...Object.fromEntries(values), ...(findKind(type).mayBeHeld && { held }) } as Move;
}

function isHeld(move: Move): boolean {
  return "held" in move && move.held;
}

/** A move in one line, such as `deliver s1 to s2 RequestVoteRequest`. */
export function formatMove(move: Move): string {
  const words = listFields(move).map(({ field, value }) => field.format(value));
  return [move.type, ...words, isHeld(move) ? "held" : ""].filter((word) => word !== "").join(" ");
}

/**
 * Parses a move; null if the line is not one. With `hasOwnTypes`, it accepts an adapter's moves and
 * message types.
 */
export function parseMove(
  line: string,
  options: { readonly hasOwnTypes?: boolean } = {},
): Move | null {
  const [first, ...words] = line.trim().split(/\s+/);
  const type = MOVE_TYPES.find((each) => each === first);
  if (type === undefined) return null;
  const { fields, only, ignoresRest } = findKind(type);
  if (only === "adapter" && !options.hasOwnTypes) return null;

  const held = words.at(-1) === "held";
  if (held) words.pop();
  const values = Object.entries(fields).map(
    ([name, field]) => [name, field.read(words, options)] as const,
  );
  if (values.some(([, value]) => value === null) || (words.length > 0 && !ignoresRest)) return null;

  const move = makeMove(type, values, held);
  return isWellFormed(move) ? move : null;
}

function isWellFormed(move: Move): boolean {
  if (move.type !== "change") return true;
  return move.voters.length > 0 && !move.voters.some((voter) => move.learners.includes(voter));
}

/** The indexes of all servers that a move names. */
export function serversOf(move: Move): readonly number[] {
  return listFields(move).flatMap(({ field, value }) => field.listServers?.(value) ?? []);
}

/** The move with each server's position in `kept` as its index. Null if it needs another server. */
export function renameServers(move: Move, kept: readonly number[]): Move | null {
  const values = listFields(move).map(
    ({ name, field, value }) => [name, field.rename?.(value, kept) ?? value] as const,
  );
  const renamed = makeMove(move.type, values, isHeld(move));
  return isWellFormed(renamed) && !serversOf(renamed).includes(-1) ? renamed : null;
}

/** Simpler variants of a move, the simplest first. */
export function simplerMoves(move: Move): readonly Move[] {
  const variants = listFields(move).flatMap(({ name, field, value }) =>
    (field.simplify?.(value) ?? []).map((simpler) => ({ ...move, [name]: simpler })),
  );
  return "held" in move && move.held ? [{ ...move, held: false }, ...variants] : variants;
}

/** The size of the details that `simplerMoves` reduces. */
export function measureDetails(move: Move): number {
  return listFields(move).reduce(
    (sum, { field, value }) => sum + (field.measure?.(value) ?? 0),
    Number(isHeld(move)),
  );
}

/** A move of one server, with random values in its other fields. */
export function drawMove<Type extends MoveType>(
  type: Type,
  server: number,
  servers: readonly number[],
  random: Random,
): Move<Type> {
  const values = (FIELDS.get(type) ?? []).map(([name, field]) => {
    if (field.draw === undefined)
      throw new Error(`The field ${name} of the move ${type} cannot be drawn. Give it a draw.`);
    return [name, name === "server" ? server : field.draw(random, servers)] as const;
  });
  return makeMove(type, values, false) as Move<Type>;
}
