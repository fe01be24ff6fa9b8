/**
 * Runs `\E m \in DOMAIN bag : Part(m)` and `\E m \in set : Part(m)` on numbers. The tree of the action
 * has one entry for the loop, and so does not branch on the bag.
 *
 * Most handlers reject most messages by their type, or because no copy is left. A part that has read
 * only `bag[m]`, and has generated nothing, is skipped whenever `m` has that count again. It has run
 * once with that count, so skipping it hides no error.
 */
import { SET } from "../numbered/kinds.ts";
import { NONE, type Numbering, TRUE } from "../numbered/numbering.ts";
import { NotCached } from "./not-cached.ts";
import type { Queries } from "./queries.ts";
import type { Site } from "./site.ts";

/** What a loop needs of replay.ts. */
interface Replay {
  readonly queries: Queries;
  valueOf(query: number): number;
  siteOf(query: number): Site;
  isIdle(part: number, given: number): boolean;
  generate(part: number): void;
}

/** How many elements are remembered, of all loops together. */
const REMEMBERED = 1 << 14;

// A slot says which element it is about, and what is known of it.
const LOOP = 0;
const KEY = 1;
const COUNT = 2;
/** The query of the part for this element. */
const QUERY = 3;
/** How often the part has run, or `IDLE`. */
const VISITS = 4;
const WORDS = 5;

const IDLE = -1;

export class Loops {
  readonly #replay: Replay;
  readonly #numbering: Numbering;
  /** A new element replaces that in its slot. */
  readonly #slots = new Int32Array(WORDS * REMEMBERED);

  constructor(replay: Replay, numbering: Numbering) {
    this.#replay = replay;
    this.#numbering = numbering;
  }

  /** Call it when the queries have restarted. */
  restart(): void {
    this.#slots.fill(NONE);
  }

  /**
   * Adds the states that a loop generates: see `ofLoop` in queries.ts.
   *
   * @returns false, and does nothing, unless the elements are listed in a row
   */
  generate(loop: number): boolean {
    const replay = this.#replay;
    const { queries } = replay;
    const [first, source] = [queries.operand(loop, 0), queries.operand(loop, 1)];
    const isOverKeys = queries.operand(loop, 2) === TRUE;
    const whole = replay.valueOf(source);
    // A row never changes, so these arrays serve even after the rows have grown.
    const { words, starts } = this.#numbering.rows;
    const start = starts[whole] as number;
    const kind = words[start] as number;
    if (whole === NONE || (isOverKeys ? kind < 0 : kind !== SET)) return false;
    const keys = isOverKeys ? (starts[kind] as number) : start;
    const length = (starts[whole + 1] as number) - start;
    const slots = this.#slots;
    const site = replay.siteOf(first);
    for (let i = 1; i < length; i++) {
      const key = words[keys + i] as number;
      const count = words[start + i] as number;
      const hash = Math.imul(Math.imul(Math.imul(loop, 0x2c1b3c6d) + key, 31) + count, 0x297a2d39);
      const slot = WORDS * ((hash >>> 16) & (REMEMBERED - 1));
      if (slots[slot + LOOP] !== loop || slots[slot + KEY] !== key || slots[slot + COUNT] !== count)
        this.#remember(slot, loop, key, count);
      if (slots[slot + VISITS] === IDLE) {
        site.hits++;
        continue;
      }
      const query = slots[slot + QUERY] as number;
      const visits = ((slots[slot + VISITS] as number) + 1) & 0xffffff;
      slots[slot + VISITS] = visits;
      // The trees become finer with time. So the question is asked again, but ever more seldom.
      const isDue = visits > 1 && (visits & (visits - 1)) === 0;
      if (isDue && replay.isIdle(query, isOverKeys ? queries.ofElement(source, key) : NONE))
        slots[slot + VISITS] = IDLE;
      else replay.generate(query);
    }
    return true;
  }

  #remember(slot: number, loop: number, key: number, count: number): void {
    const { queries } = this.#replay;
    const query = queries.withLastOperand(queries.operand(loop, 0), key);
    // The queries are full, and start again before the next state.
    if (query === NONE) throw new NotCached();
    const slots = this.#slots;
    slots[slot + LOOP] = loop;
    slots[slot + KEY] = key;
    slots[slot + COUNT] = count;
    slots[slot + QUERY] = query;
    slots[slot + VISITS] = 0;
  }
}
