/** Finds what repeats in a list of moves, so that a counterexample can show it once. */
import type { MoveRecord } from "../world/move-record.ts";

/**
 * Moves that come several times in a row, with the same results.
 *
 * For example, the keys a, b, a, b, a, b, a are a repeat with the length 2, three times.
 */
export interface Repeat {
  /** The index of the first move. */
  readonly start: number;
  readonly length: number;
  /** How often they occur in total. An incomplete last round is not counted. */
  readonly times: number;
}

const MAX_REPEAT_LENGTH = 24;
/** Two rounds are easier to read as they are. */
const MIN_TIMES = 3;

/** The repeats in a list, from its start, without overlaps. */
export function repeatsIn(keys: readonly string[]): readonly Repeat[] {
  const repeats: Repeat[] = [];
  for (let start = 0; start < keys.length; start++) {
    let best: Repeat | null = null;
    // Of all lengths of a round, the one whose rounds cover the most moves wins. On a tie, the
    // shortest does.
    for (let length = 1; length <= MAX_REPEAT_LENGTH; length++) {
      let end = start + length;
      while (end < keys.length && keys[end] === keys[end - length]) end++;
      const times = Math.floor((end - start) / length);
      const bestSpan: number = best === null ? 0 : best.times * best.length;
      if (times >= MIN_TIMES && times * length > bestSpan) best = { start, length, times };
    }
    if (best === null) continue;
    repeats.push(best);
    // The loop adds the missing 1.
    start += best.length * best.times - 1;
  }
  return repeats;
}

/**
 * A phase without progress: the moves that lead into its loop, and one round of the loop.
 *
 * For example, a leader is elected, and then a follower rejects each of its heartbeats. The
 * election is the lead-in. One heartbeat, its delivery and its rejection are in the round, however
 * often they recur.
 */
export interface Loop {
  readonly leadIn: readonly MoveRecord[];
  readonly round: readonly MoveRecord[];
  /** All moves from the start of the loop on. */
  readonly all: readonly MoveRecord[];
}

/**
 * Timers are random and terms grow, so such a loop never repeats exactly. Two moves count as the
 * same here if they differ only in numbers. The loop is what still happens in the second half.
 */
export function loopIn(records: readonly MoveRecord[]): Loop {
  const shapes = records.map(shapeOf);
  const recurring = new Set(shapes.slice(Math.floor(shapes.length / 2)));
  const settled = shapes.findLastIndex((shape) => !recurring.has(shape)) + 1;
  // A round is easiest to read if it begins with a timer or a client. A flood of messages may have
  // neither.
  const cause = records.findIndex((record, index) => index >= settled && isCause(record));
  const start = cause < 0 || cause > records.length / 2 ? settled : cause;
  const all = records.slice(start);
  // `delete` is true only the first time, so the round has one move of each shape.
  const round = all.filter((record) => recurring.delete(shapeOf(record)));
  return { leadIn: records.slice(0, start), round, all };
}

const MAX_MOVES_BEFORE_LOOP = 30;
const MAX_MOVES_OF_LOOP = 30;
const MAX_EARLIER_REQUESTS = 6;
const REQUESTS: readonly unknown[] = ["read", "handover", "change"];

/**
 * The moves of a loop that a counterexample shows. A phase can have thousands. The last requests
 * are always among them, since the failure may be that one of them got no answer.
 */
export function shownOf({ leadIn, round }: Pick<Loop, "leadIn" | "round">) {
  const requests = leadIn
    .slice(0, -MAX_MOVES_BEFORE_LOOP)
    .filter(({ move }) => REQUESTS.includes(move?.type))
    .slice(-MAX_EARLIER_REQUESTS);
  const shown = {
    leadIn: [...requests, ...leadIn.slice(-MAX_MOVES_BEFORE_LOOP)],
    round: round.filter(
      ({ move }, index) => index < MAX_MOVES_OF_LOOP || REQUESTS.includes(move?.type),
    ),
  };
  const leftOut = {
    leadIn: leadIn.length - shown.leadIn.length,
    round: round.length - shown.round.length,
  };
  return { ...shown, leftOut };
}

function isCause({ move }: MoveRecord): boolean {
  return move?.type !== "deliver" && move?.type !== "flush" && move?.type !== "apply";
}

/** A move without its numbers. Moves with the same shape count as the same in a loop. */
function shapeOf({ move, host, received, state, sent = [] }: MoveRecord): string {
  const messages = [...(received ? [received] : []), ...sent].map(({ type, from, to, logged }) => {
    const flags = Object.values(logged).filter((value) => typeof value === "boolean");
    return `${type} ${from} ${to} ${flags.join()}`;
  });
  return `${move?.type} ${host.id} ${state?.role} ${[...new Set(messages)].join()}`;
}
