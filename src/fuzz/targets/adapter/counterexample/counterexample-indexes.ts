/** The checker gives the first entry the index 1. A counterexample counts as its Raft does. */
import type { Summary } from "../protocol/answer.ts";
import type { AdapterWorld } from "../world/world.ts";

/** The words before an index in the checker's sentences. The first count how far the log is committed. */
const PROGRESS = "commit ?index|lastApplied|leaderCommit";
const POSITION = "\\w*index|entry|entries|ends at|matches up to|match at";
const LINK =
  " (?:of s\\d )?(?:is still |is |was |to |of |there is |went back from |should be (?:at most )?)?";
/** A quoted value is matched first, so that it stays as it is. */
const INDEX = new RegExp(
  `"(?:[^"\\\\]|\\\\.)*"|\\b((?:(${PROGRESS})|${POSITION})${LINK})` +
    `(\\d+)\\b(?:( to |\\. This line has |\\. s\\d has )(\\d+)\\b(?! entr))?`,
  "gi",
);

/** What the checker has added to the indexes of a Raft. */
interface Shifts {
  readonly positions: number;
  readonly progress: number;
}

/** A sentence of the checker, with the Raft's own indexes. */
export function renumber(text: string, { positions, progress }: Shifts): string {
  if (positions === 0 && progress === 0) return text;
  return text.replaceAll(INDEX, (whole, words, ofProgress, index, link, second) => {
    if (words === undefined) return whole;
    const shift = ofProgress === undefined ? positions : progress;
    return `${words}${index - shift}${link === undefined ? "" : link + (second - shift)}`;
  });
}

/**
 * The numbering of one run. For example, a Raft gives its first entry the index 0. The checker adds
 * 1, and writes "entry 3". The counterexample says "entry 2", as the user's own output does.
 */
export class OwnIndexes {
  readonly shifts: Shifts;
  /** A summary takes the length of a list for its last index. These are the true ones. */
  readonly #lastIndexes = new Map<Summary, number>();

  constructor({ trace: { shifts }, records }: AdapterWorld) {
    this.shifts = shifts;
    if (shifts.positions === 0 && !shifts.hasPlaceholder) return;

    const errors = records.map(({ state, log }) =>
      state && log
        ? state.lastIndex - (log.from + log.entries.length - 1 - shifts.positions)
        : null,
    );
    // The checker's log is missing in a first start, and in an answer that shows none.
    const atStart = errors.find((error) => error !== null) ?? 0;
    const byServer = new Map<string, number>();
    for (const [position, { host, state }] of records.entries()) {
      const error = errors[position] ?? byServer.get(host.id) ?? atStart;
      byServer.set(host.id, error);
      if (state !== undefined) this.#lastIndexes.set(state, state.lastIndex - error);
    }
  }

  /** A state of the run, with the last index that its Raft would name. */
  correct(state: Summary): Summary {
    return { ...state, lastIndex: this.#lastIndexes.get(state) ?? state.lastIndex };
  }
}
