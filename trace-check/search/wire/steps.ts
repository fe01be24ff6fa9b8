/** The steps of one server. A long trace has millions, so they are rows of integers. */
import { ACTIONS } from "../../kernel/actions.ts";
import type { Send } from "./copies.ts";

/** The number of a step among those of its server, from 0. */
export type Step = number;

/** The message that a step uses: a logged one, the commit that it names, or one to the server itself. */
export type Source = Send | { readonly namedBy: Send } | Step;

const NAMES = [...ACTIONS.keys()] as string[];
const CODES = new Map(NAMES.map((name, code) => [name, code]));

/** A row has the position of its line, the action, the count of arguments, and up to four of them. */
const WIDTH = 7;
const FIRST_ARGUMENT = 3;

export class Steps {
  /** One for each step. To undo steps, shorten this list. */
  readonly sources: (Source | undefined)[] = [];
  #rows = new Int32Array(256 * WIDTH);
  /** The arguments that are not natural numbers. A row has the complement of their place here. */
  readonly #others: unknown[] = [];

  add(position: number, action: string, args: readonly unknown[], source?: Source): Step {
    let at = this.sources.length * WIDTH;
    if (at === this.#rows.length) {
      const full = this.#rows;
      this.#rows = new Int32Array(2 * at);
      this.#rows.set(full);
    }
    const rows = this.#rows;
    rows[at++] = position;
    rows[at++] = CODES.get(action) as number;
    rows[at++] = args.length;
    for (const it of args)
      rows[at++] = typeof it === "number" && it >= 0 ? it : ~(this.#others.push(it) - 1);
    return this.sources.push(source) - 1;
  }

  /** The position of the line inside which a step is taken. Undefined after the last step. */
  getPosition(step: Step): number | undefined {
    return step < this.sources.length ? this.#rows[step * WIDTH] : undefined;
  }

  getAction(step: Step): string {
    return NAMES[this.#rows[step * WIDTH + 1] as number] as string;
  }

  countArguments(step: Step): number {
    return this.#rows[step * WIDTH + 2] as number;
  }

  getArgument(step: Step, offset: number): unknown {
    const value = this.#rows[step * WIDTH + FIRST_ARGUMENT + offset] as number;
    return value >= 0 ? value : this.#others[~value];
  }

  /** The messages that the steps of an action use. */
  listSources(action: string): readonly (Source | undefined)[] {
    return this.sources.filter((_, step) => this.getAction(step) === action);
  }
}
