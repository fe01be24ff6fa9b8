/**
 * What an evaluation can ask about a step. A query is a positive number, whose last two bits give its
 * kind. The queries of elements and sites are stored once each, and have a record.
 */
import { FALSE, NONE, TRUE } from "../numbered/numbering.ts";
import { Rows } from "../numbered/rows.ts";

/** The value of a site for some operands. The query is the position of its record. */
export const SITE = 0;
/** A variable. The other bits are its position in `Step.both`. */
export const VARIABLE = 1;
/** An element of another query's value, or the answer to a question about it. The query is the position of its record. */
export const ELEMENT = 2;
/** Whether a variable has the same number in both states. The other bits say which. */
export const IS_SAME = 3;

// What a site reads. Its last value holds until that changes.
export const READS_NOTHING = 0;
export const READS_NOW = 1;
/** The next state, and perhaps the current one too. */
export const READS_AFTER = 2;

/** The field of a record that has the query's last value. */
export const VALUE = 0;
// The other fields of a site.
export const READS = 1;
/** The time at which `VALUE` was computed. */
export const TIME = 2;
export const ROOT = 3;
export const SITE_NUMBER = 4;
// Those of an element.
/** What it asks: see questions.ts. It is 0 for the element itself. */
export const QUESTION = 1;
/** The query whose element it is. */
export const WHOLE = 2;
/** The value of that query when `VALUE` was computed, its domain, and the key's position in that. */
export const LAST_WHOLE = 3;
export const LAST_DOMAIN = 4;
export const LAST_POSITION = 5;
/** The position in `Step.both` of the variable that it is a part of, at any depth. */
export const OWNER = -1;
/** The value of that variable when `VALUE` was computed. */
export const LAST_OWNER = -2;

/** The room of a record. That of an element begins two words later, which its kind needs. */
const WORDS = 8;

/** The first word in the row of a loop. Those of elements and questions are -1 and the next ones. */
const LOOP = -16;

/** How many results of `withLastOperand` are remembered. */
const REMEMBERED = 1 << 13;

export class Queries {
  /** The memory of a page is taken only when it is first written. */
  readonly records: Int32Array;
  /** What each query is: a site's number or a negative one, and then the operands. */
  #rows = new Rows();
  readonly #row: number[] = [0, 0, 0];
  /** Triples of a query, a last operand and the result. A new one replaces that in its slot. */
  readonly #variants = new Int32Array(3 * REMEMBERED);

  /** @param capacity the most queries */
  constructor(capacity: number) {
    this.records = new Int32Array(capacity * WORDS);
  }

  get isFull(): boolean {
    return this.#rows.count * WORDS >= this.records.length;
  }

  /** Forgets all queries. */
  restart(): void {
    this.#rows = new Rows();
    this.#variants.fill(NONE);
  }

  /**
   * The query of a site. It is `NONE` if there is no room for more.
   *
   * @param row has the site's number and its operands, up to `length`
   */
  ofSite(row: readonly number[], length: number, reads: number): number {
    const query = this.#find(row, length);
    if (query === NONE) return NONE;
    this.records[query + READS] = reads;
    this.records[query + SITE_NUMBER] = row[0] as number;
    return query;
  }

  /** The query of a site that differs from another in its last operand, which is a value. */
  withLastOperand(query: number, operand: number): number {
    const variants = this.#variants;
    const hash = Math.imul(Math.imul(query, 0x2c1b3c6d) + operand, 0x297a2d39);
    const slot = 3 * ((hash >>> 16) & (REMEMBERED - 1));
    if (variants[slot] !== query || variants[slot + 1] !== operand) {
      const row = [this.records[query + SITE_NUMBER] as number];
      for (let i = 0; i < this.operandCount(query) - 1; i++) row.push(this.operand(query, i));
      row.push(operand);
      variants[slot] = query;
      variants[slot + 1] = operand;
      variants[slot + 2] = this.ofSite(row, row.length, this.records[query + READS] as number);
    }
    return variants[slot + 2] as number;
  }

  /**
   * The query of an element, given the number of its key. It is `NONE` if there is no room.
   *
   * @param question what to ask about that key instead
   */
  ofElement(whole: number, key: number, question = 0): number {
    this.#row[0] = -1 - question;
    this.#row[1] = whole;
    this.#row[2] = key;
    const room = this.#find(this.#row, 3);
    if (room === NONE) return NONE;
    this.records[room + ELEMENT + WHOLE] = whole;
    this.records[room + ELEMENT + QUESTION] = question;
    this.records[room + ELEMENT + OWNER] =
      (whole & 3) === VARIABLE ? whole >> 2 : (this.records[whole + OWNER] as number);
    return room + ELEMENT;
  }

  /**
   * The number of a loop, which has operands but no value: see loops.ts. `NONE` if there is no room.
   *
   * @param first the query of the part, whose last operand is to be the element
   * @param source the query of the set, or of the function whose keys it takes
   */
  ofLoop(first: number, source: number, isOverKeys: boolean): number {
    return this.#find([LOOP, first, source, isOverKeys ? TRUE : FALSE], 4);
  }

  #find(row: readonly number[], length: number): number {
    if (this.isFull) return NONE;
    const next = this.#rows.count * WORDS;
    const room = this.#rows.numberOf(row, 0, length) * WORDS;
    if (room === next) for (let word = 0; word < WORDS; word++) this.records[room + word] = 0;
    return room;
  }

  operandCount(query: number): number {
    const { starts } = this.#rows;
    return (starts[(query >> 3) + 1] as number) - (starts[query >> 3] as number) - 1;
  }

  operand(query: number, index: number): number {
    const { words, starts } = this.#rows;
    return words[(starts[query >> 3] as number) + 1 + index] as number;
  }
}
