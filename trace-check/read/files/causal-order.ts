/**
 * Merges the lines of all servers so that each receipt comes after its send. All formats use it.
 */
import { type Batches, receiveNext, type Work } from "./work.ts";

/** In a wait: a line of any server may end it. */
export const ANY_SERVER = null;

/** Why a line cannot come next. */
export interface Wait {
  /** The server that must continue first; null for any. */
  readonly server: string | null;
  /** If lines wait for each other, the one with the lowest value stops waiting first. */
  readonly waitPriority: number;
}

/** What a format knows about the order of its lines. */
interface Ordering<Line> {
  /** Null if the line can come next. */
  waitOf(line: Line): Wait | null;
  /** Of lines that do not wait, the one with the lowest rank comes first. */
  rankOf(line: Line): number;
  taken?(line: Line): void;
}

interface Queue<Line> {
  lines: Line[];
  /** The position of the first line that was not taken. */
  next: number;
  /** Why that line waits. Null if it does not, or if this call of `take` has not asked yet. */
  wait: Wait | null;
}

/** Holds only the lines that were added and cannot be taken yet. */
export class CausalOrder<Line extends { readonly server: string }> {
  readonly #ordering: Ordering<Line>;
  readonly #queues = new Map<string, Queue<Line>>();

  constructor(ordering: Ordering<Line>) {
    this.#ordering = ordering;
  }

  add(line: Line): void {
    const queue = this.#queues.get(line.server);
    if (queue === undefined) this.#queues.set(line.server, { lines: [line], next: 0, wait: null });
    else queue.lines.push(line);
  }

  /** The lines of a server that were not taken yet. */
  waiting(server: string): readonly Line[] {
    const queue = this.#queues.get(server);
    return queue?.lines.slice(queue.next) ?? [];
  }

  /**
   * The next line, or undefined if more lines must be added first. A line whose wait can never end
   * is returned too, so that the checker can report it.
   *
   * @param mayContinue whether more lines of a server can still be added. Null means any server.
   */
  take(mayContinue = (_server: string | null) => false): Line | undefined {
    for (const queue of this.#queues.values()) queue.wait = null;
    let best = this.#lowestNotWaiting();
    while (best !== undefined) {
      best.wait = this.#ordering.waitOf(best.lines[best.next] as Line);
      if (best.wait === null) break;
      best = this.#lowestNotWaiting();
    }
    best ??= this.#findStuck(mayContinue);
    if (best === undefined) return undefined;
    const line = best.lines[best.next++] as Line;
    // Taken lines are removed only when they are half of the list, so that the cost stays linear.
    // The list is thus empty once all its lines are taken. `#findStuck` relies on that.
    if (2 * best.next >= best.lines.length) {
      best.lines = best.lines.slice(best.next);
      best.next = 0;
    }
    this.#ordering.taken?.(line);
    return line;
  }

  /** Among the servers that are not known to wait, the one whose next line has the lowest rank. */
  #lowestNotWaiting(): Queue<Line> | undefined {
    let best: Queue<Line> | undefined;
    let lowest = Number.POSITIVE_INFINITY;
    for (const queue of this.#queues.values()) {
      const line = queue.wait === null ? queue.lines[queue.next] : undefined;
      if (line === undefined) continue;
      const rank = this.#ordering.rankOf(line);
      if (rank < lowest) {
        best = queue;
        lowest = rank;
      }
    }
    return best;
  }

  /**
   * Finds a wait that can never end: it is part of a cycle, or it is for a server that has ended.
   */
  #findStuck(mayContinue: (server: string | null) => boolean): Queue<Line> | undefined {
    const waiting = [...this.#queues.values()].filter(({ wait }) => wait !== null);
    // The order of the files must not decide between equal waits.
    const rankOf = ({ lines, next }: Queue<Line>) => this.#ordering.rankOf(lines[next] as Line);
    waiting.sort((a, b) => rankOf(a) - rankOf(b));
    const stuck: Queue<Line>[] = [];
    for (const first of waiting) {
      const { server } = first.wait as Wait;
      if (server === ANY_SERVER) {
        if (!mayContinue(ANY_SERVER)) stuck.push(...waiting);
      } else if (!this.#queues.get(server)?.lines.length) {
        // The awaited server has no line left. If it has ended, nothing can end this wait.
        if (!mayContinue(server)) return first;
      } else if (this.#isInCycle(first, waiting.length)) stuck.push(first);
    }
    return stuck.sort((a, b) => (a.wait as Wait).waitPriority - (b.wait as Wait).waitPriority)[0];
  }

  /**
   * Whether a server waits for itself, through at most `length` servers that wait for each other.
   */
  #isInCycle(first: Queue<Line>, length: number): boolean {
    let queue: Queue<Line> | undefined = first;
    for (let steps = 0; steps < length; steps++) {
      const server: string | null = queue?.wait?.server ?? ANY_SERVER;
      queue = server === ANY_SERVER ? undefined : this.#queues.get(server);
      if (queue === first) return true;
    }
    return false;
  }
}

/**
 * Merges files while they are read. More of a file is read only when the merge needs it.
 *
 * @param take is called for each line, in order. It returns false to stop.
 * @returns whether all lines were taken
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function* mergeStreams<Line extends { readonly server: string }>(
  files: readonly Batches<Line>[],
  order: CausalOrder<Line>,
  take: (line: Line) => boolean,
): Work<boolean> {
  // `lines` counts the lines of a file that were read and not taken.
  const all = files.map((batches) => ({ batches, lines: 0 }));
  const open = new Set(all);
  // It never has the key ANY_SERVER. A wait for any server therefore needs every file.
  const fileOf = new Map<string | null, (typeof all)[number]>();
  // The files that must be read further before the next line can be chosen.
  const needed = new Set(all);
  // A line waits for a server. So its file is needed, or every file if that is not known yet.
  const mayContinue = (server: string | null): boolean => {
    const own = fileOf.get(server);
    const candidates = [...open].filter((file) => own === undefined || file === own);
    for (const file of candidates) needed.add(file);
    return candidates.length > 0;
  };
  try {
    while (needed.size > 0) {
      for (const file of needed) {
        const lines = yield* receiveNext(file.batches);
        if (lines === null) open.delete(file);
        for (const line of lines ?? []) {
          fileOf.set(line.server, file);
          file.lines++;
          order.add(line);
        }
      }
      needed.clear();
      // The next line of a file that has none waiting may have to come first.
      for (const file of open) if (file.lines === 0) needed.add(file);
      while (needed.size === 0) {
        const line = order.take(mayContinue);
        if (line === undefined) break;
        if (!take(line)) return false;
        // A line was found after all, so the files that `mayContinue` has asked for can wait.
        if (needed.size > 0) needed.clear();
        const file = fileOf.get(line.server) as (typeof all)[number];
        if (--file.lines === 0 && open.has(file)) needed.add(file);
      }
    }
    return true;
  } finally {
    for (const { batches } of open) batches.return();
  }
}
