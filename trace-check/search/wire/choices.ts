/** The doubtful choices of one server. Each has a likely answer, until a later line rules that out. */
import type { Entry } from "./log-tree.ts";

export interface Choice {
  readonly name: string;
  /** The position of the line at which it was first made. */
  readonly position: number;
  /** How many answers it has. The likely one is 0. */
  readonly count: number;
}

/** An entry that the server gives up at a line. Before that, it must not promise it without need. */
export interface Loss {
  readonly entry: Entry;
  readonly position: number;
}

export class Choices {
  /** The choices so far, in their order. */
  readonly made: Choice[] = [];
  /** By name: the answers that replace the likely ones. */
  readonly answers = new Map<string, number>();
  /** In the order of their positions. */
  readonly losses: Loss[] = [];

  /** Gives a number below `count`. */
  choose(name: string, position: number, count = 2): number {
    if (this.made.at(-1)?.name !== name) this.made.push({ name, position, count });
    return this.answers.get(name) ?? 0;
  }

  /** Gives the likely answer, or its opposite. */
  decide(name: string, position: number, likely: boolean): boolean {
    return likely === (this.choose(name, position) === 0);
  }

  /** How much of this log the server may promise at a line, although no message demands it. */
  mayPromise(log: Entry, now: number): number {
    let most = log.index;
    for (let at = this.losses.length - 1; at >= 0; at--) {
      const { entry, position } = this.losses[at] as Loss;
      if (position < now) break;
      if (log.has(entry)) most = Math.min(most, entry.index - 1);
    }
    return most;
  }
}
