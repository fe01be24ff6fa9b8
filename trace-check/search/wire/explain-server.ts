/**
 * Explains the lines of one server. Where it is stuck, it goes back to a recent doubtful choice and
 * makes that another way. It keeps the change if it then gets further.
 */
import { explainLine } from "./explain-line.ts";
import type { Server, State } from "./server.ts";
import { Stuck } from "./stuck.ts";
import type { Line } from "./trace.ts";

/**
 * The search for a certificate of a wire trace goes back and tries other choices. It gives up when
 * it has gone through a server's lines this many times in all, and through 20,000 lines more.
 * @limit traces
 */
export const MAX_SEARCH_PASSES = 20;
const EXTRA_LINES = 20_000;

/** How many of the latest choices may be the reason why a line is stuck. */
const RECENT_CHOICES = 24;
const LINES_PER_CHECKPOINT = 32;

/** The server before one of its lines. */
interface Checkpoint {
  readonly line: number;
  readonly state: State;
  readonly steps: number;
  readonly matches: number;
  readonly choices: number;
}

/** A change of one choice. */
interface Repair {
  /** The position of the first line that it may affect. */
  readonly position: number;
  apply(): void;
  undo(): void;
}

/**
 * Takes a server through the lines of its agenda.
 *
 * @returns its state after the first `count` lines, or the furthest line at which it was stuck
 */
export function explainServer(server: Server, count: number): State | Stuck {
  const run = new Run(server, count);
  let stuck = run.goOn();
  while (stuck !== undefined) {
    const next = getPast(run, stuck);
    if (next === stuck && run.linesLeft > 0) return stuck;
    if (next === stuck)
      return new Stuck(
        stuck.position,
        `${stuck.reason}, and the search has reached its limit`,
        stuck.cause,
      );
    stuck = next;
  }
  return run.afterCount ?? server.state;
}

/** Returns the same `stuck` if no repair helps, and undefined if one explains all lines. */
function getPast(run: Run, stuck: Stuck): Stuck | undefined {
  let changedFrom = stuck.position;
  for (const repair of run.repairsFor(stuck)) {
    if (run.linesLeft <= 0) break;
    repair.apply();
    run.goBackTo(Math.min(changedFrom, repair.position));
    changedFrom = repair.position;
    const next = run.goOn();
    if (next === undefined || next.position > stuck.position) return next;
    repair.undo();
  }
  return stuck;
}

class Run {
  readonly server: Server;
  linesLeft: number;
  afterCount: State | undefined;
  readonly #count: number;
  readonly #lines: readonly Line[];
  readonly #checkpoints: Checkpoint[] = [];
  #next = 0;

  constructor(server: Server, count: number) {
    this.#count = count;
    this.server = server;
    this.#lines = server.agenda.lines;
    this.linesLeft = MAX_SEARCH_PASSES * this.#lines.length + EXTRA_LINES;
  }

  /** Explains the remaining lines. */
  goOn(): Stuck | undefined {
    const { server } = this;
    try {
      for (; this.#next < this.#lines.length; this.#next++) {
        if (this.#next % LINES_PER_CHECKPOINT === 0) this.#save();
        if (this.#next === this.#count) this.afterCount = server.state.copy();
        this.linesLeft--;
        explainLine(server, this.#lines[this.#next] as Line);
      }
      return undefined;
    } catch (error) {
      if (error instanceof Stuck) return error;
      throw error;
    }
  }

  /** Undoes the line at this position, all later ones, and perhaps a few before it. */
  goBackTo(position: number): void {
    const { server } = this;
    let checkpoint = this.#checkpoints.pop() as Checkpoint;
    while (this.#positionOf(checkpoint) > position && checkpoint.line > 0)
      checkpoint = this.#checkpoints.pop() as Checkpoint;
    this.#next = checkpoint.line;
    server.state = checkpoint.state;
    server.steps.length = checkpoint.steps;
    server.matches.length = checkpoint.matches;
    server.choices.made.length = checkpoint.choices;
  }

  /** The most promising come first. */
  repairsFor({ promised: entry, position }: Stuck): readonly Repair[] {
    const { made, answers, losses } = this.server.choices;
    const repairs: Repair[] = [];
    if (entry !== undefined) {
      const isBefore = ({ state }: Checkpoint) => !state.log.upTo(state.promised).has(entry);
      const before = this.#checkpoints.findLast(isBefore);
      repairs.push({
        position: before === undefined ? 0 : this.#positionOf(before),
        apply: () => losses.push({ entry, position }),
        undo: () => losses.pop(),
      });
    }
    for (const { name, position, count } of made.slice(-RECENT_CHOICES).reverse()) {
      const old = answers.get(name) ?? 0;
      for (let offset = 1; offset < count; offset++)
        repairs.push({
          position,
          apply: () => answers.set(name, (old + offset) % count),
          undo: () => answers.set(name, old),
        });
    }
    return repairs;
  }

  #save(): void {
    const { state, steps, matches, choices } = this.server;
    this.#checkpoints.push({
      line: this.#next,
      state: state.copy(),
      steps: steps.length,
      matches: matches.length,
      choices: choices.made.length,
    });
  }

  #positionOf({ line }: Checkpoint): number {
    return (this.#lines[line] as Line).position;
  }
}
