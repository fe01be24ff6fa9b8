/**
 * Answers queries from the trees of earlier evaluations, on numbers alone. Where a tree does not
 * know the way, the site's code runs, and what it does is added to the tree.
 */

import { Keys } from "../numbered/keys.ts";
import { FALSE, NONE, type Numbering, TRUE } from "../numbered/numbering.ts";
import type { Step } from "../numbered/step.ts";
import { Changes } from "./changes.ts";
import { Loops } from "./loops.ts";
import { NotCached } from "./not-cached.ts";
import * as Q from "./queries.ts";
import { numberOfAnswer, type Question } from "./questions.ts";
import { NO_LABEL, Recording } from "./recording.ts";
import type { Site } from "./site.ts";
import * as Tree from "./trees.ts";

// V8 builds constants of this module into the machine code, but loads imported ones at each use.
const { ELEMENT, LAST_OWNER, OWNER, QUESTION, SITE, VARIABLE, READS_AFTER, READS_NOW } = Q;
const { LAST_DOMAIN, LAST_POSITION, LAST_WHOLE, READS, ROOT, SITE_NUMBER, TIME, VALUE, WHOLE } = Q;
const { ASSIGN, ASSIGN_BY_QUERY, EMIT, END, KEEP, PART, RESULT, START, UNASSIGN, UNKNOWN } = Tree;
const { CHANGE, CHANGE_BY_QUERY, EACH, LABEL, branch, kindOf, variableOf } = Tree;

/** How much a cache may hold before it starts again, or changes its form. */
export interface Capacity {
  readonly queries: number;
  /** In words of 32 bits. */
  readonly trees: number;
  /** How many misses a site may have before it stops being coarse: see site.ts. */
  readonly coarseMisses: number;
}

/** The clock has 31 bits, and is set back between two states after this time. */
const MAX_TIME = 1 << 29;

export class Replay {
  readonly queries: Q.Queries;
  readonly recording = new Recording();
  readonly changes: Changes;
  readonly loops: Loops;
  readonly sites: Site[] = [];
  /** The action that has started last. */
  action = 0;
  /** The label of the next state. A part of an action leaves it as it has found it. */
  label = 0;
  /** Whether a site has thrown. The code around it may have caught that, and recorded too little. */
  hasFailed = false;
  /** Whether trees may ask for a site that has since had a value without a number. */
  #hasStaleTrees = false;
  readonly #step: Step;
  readonly #numbering: Numbering;
  readonly #keys: Keys;
  readonly #trees: Tree.Trees;
  readonly #both: Int32Array;
  readonly #records: Int32Array;
  readonly #entries: Int32Array;
  /** By `READS`: when that last changed. */
  readonly #times = new Int32Array([1, 1, 1]);
  readonly #operandOf: (word: number) => unknown;

  /** @param operandOf gives the operand of a site that a word of its query stands for */
  constructor(
    step: Step,
    numbering: Numbering,
    capacity: Capacity,
    operandOf: (word: number) => unknown,
  ) {
    this.#step = step;
    this.#numbering = numbering;
    this.#operandOf = operandOf;
    this.queries = new Q.Queries(capacity.queries);
    this.#trees = new Tree.Trees(capacity.trees);
    this.#records = this.queries.records;
    this.#entries = this.#trees.entries;
    this.#both = step.both;
    this.#keys = new Keys(numbering);
    this.changes = new Changes(numbering, this.#keys);
    this.loops = new Loops(this, numbering);
  }

  /** Whether it is full, or has trees that would fail again and again. */
  get needsRestart(): boolean {
    return (
      this.#hasStaleTrees ||
      this.queries.isFull ||
      this.#trees.isFull ||
      (this.#times[READS_AFTER] as number) > MAX_TIME
    );
  }

  /** Forgets all queries and trees. No site may be running. */
  restart(): void {
    this.queries.restart();
    this.#trees.restart();
    this.#keys.restart();
    this.changes.restart();
    this.loops.restart();
    this.#times.fill(1);
    this.hasFailed = false;
    this.#hasStaleTrees = false;
  }

  /** Call it when the current state has changed. */
  nowChanged(): void {
    this.afterChanged();
    this.#times[READS_NOW] = this.#times[READS_AFTER] as number;
  }

  /** Call it when the next state has changed. */
  afterChanged(): void {
    this.#times[READS_AFTER] = (this.#times[READS_AFTER] as number) + 1;
  }

  /** The site of a query of that kind. */
  siteOf(query: number): Site {
    return this.sites[this.#records[query + SITE_NUMBER] as number] as Site;
  }

  /** Whether a query's last value still holds. */
  isKnown(query: number): boolean {
    return this.#records[query + TIME] === this.#times[this.#records[query + READS] as number];
  }

  /** The number of a query's value, or `NONE`. */
  valueOf(query: number): number {
    const kind = query & 3;
    if (kind === VARIABLE) return this.#both[query >> 2] as number;
    if (kind === SITE) return this.#valueOfSite(query);
    return kind === ELEMENT ? this.#element(query) : this.#isSame(query >> 2);
  }

  /**
   * Whether the value of a query follows from the whole variables that the running code has just read.
   * A test of it would then always have the same result.
   */
  isDetermined(query: number): boolean {
    return this.#followsFrom(query, this.#isReadWhole);
  }

  readonly #isReadWhole = (query: number): boolean =>
    (query & 3) === VARIABLE && this.recording.hasTested(query);

  /** Whether a part of an action is known to do nothing, for as long as one query keeps its value. */
  isIdle(part: number, given: number): boolean {
    const entries = this.#entries;
    let position = this.#records[part + ROOT] as number;
    while (position !== UNKNOWN && entries[position] !== END) {
      const word = entries[position] as number;
      if (word > 0 && this.#followsFrom(word, (query) => query === given))
        position = this.#test(position);
      else if (word === PART && this.isIdle(entries[position + 1] as number, given)) position += 2;
      else return false;
    }
    return position !== UNKNOWN;
  }

  /** Whether the trees show that the value of a query follows from those of the given queries. */
  #followsFrom(query: number, isGiven: (query: number) => boolean): boolean {
    if (isGiven(query)) return true;
    const kind = query & 3;
    if (kind === ELEMENT) return this.#followsFrom(this.#records[query + WHOLE] as number, isGiven);
    if (kind !== SITE) return false;
    const entries = this.#entries;
    let position = this.#records[query + ROOT] as number;
    while (position > UNKNOWN && entries[position] !== RESULT) {
      if (!this.#followsFrom(entries[position] as number, isGiven)) return false;
      position = this.#test(position);
    }
    return position !== UNKNOWN;
  }

  /** Even a value's comparison with itself may fail, if it has a lazy part. */
  #isSame(variable: number): number {
    const { now, after } = this.#step;
    const isSame = now[variable] === after[variable] && this.#numbering.lazyValues.length === 0;
    return isSame ? TRUE : FALSE;
  }

  #element(query: number): number {
    const records = this.#records;
    const owner = this.#both[records[query + OWNER] as number] as number;
    if (owner === records[query + LAST_OWNER]) return records[query + VALUE] as number;
    return this.#renewElement(query, owner);
  }

  /** @param owner the value of the variable, which has changed since the element was last read */
  #renewElement(query: number, owner: number): number {
    const records = this.#records;
    const source = records[query + WHOLE] as number;
    const whole = (source & 3) === VARIABLE ? owner : this.#element(source);
    if (whole !== records[query + LAST_WHOLE]) {
      records[query + VALUE] =
        records[query + QUESTION] === 0 ? this.#partOf(query, whole) : this.#answer(query, whole);
      records[query + LAST_WHOLE] = whole;
    }
    records[query + LAST_OWNER] = owner;
    return records[query + VALUE] as number;
  }

  #partOf(query: number, whole: number): number {
    const records = this.#records;
    const { words, starts } = this.#numbering.rows;
    const start = starts[whole] as number;
    const domain = words[start] as number;
    if (whole === NONE || domain < 0) return NONE;
    if (domain !== records[query + LAST_DOMAIN]) this.#locate(query, domain);
    const position = records[query + LAST_POSITION] as number;
    return position < 0 ? NONE : (words[start + 1 + position] as number);
  }

  #answer(query: number, whole: number): number {
    const question = this.#records[query + QUESTION] as Question;
    const operand = this.queries.operand(query, 1);
    return numberOfAnswer(this.#numbering, this.#keys, question, whole, operand);
  }

  #locate(query: number, domain: number): void {
    const key = this.queries.operand(query, 1);
    this.#records[query + LAST_POSITION] = this.#numbering.positionOf(domain, key);
    this.#records[query + LAST_DOMAIN] = domain;
  }

  #valueOfSite(query: number): number {
    const records = this.#records;
    const time = this.#times[records[query + READS] as number] as number;
    if (records[query + TIME] === time) return records[query + VALUE] as number;
    const entries = this.#entries;
    const site = this.sites[records[query + SITE_NUMBER] as number] as Site;
    let position = site.pause > 0 ? UNKNOWN : (records[query + ROOT] as number);
    while (position > UNKNOWN && entries[position] !== RESULT) position = this.#test(position);
    let value: number;
    if (position === UNKNOWN) value = this.#run(query, site, RESULT);
    else {
      site.hits++;
      value = position < 0 ? -position : (entries[position + 1] as number);
    }
    records[query + TIME] = time;
    records[query + VALUE] = value;
    return value;
  }

  /** How a tree continues after the test at a position: see `branch`. */
  #test(position: number): number {
    const entries = this.#entries;
    const query = entries[position] as number;
    // `valueOf` is recursive, so V8 does not inline its common cases.
    const kind = query & 3;
    let value: number;
    if (kind === VARIABLE) value = this.#both[query >> 2] as number;
    else if (kind === ELEMENT) value = this.#element(query);
    else if (kind !== SITE) value = this.#isSame(query >> 2);
    else if (this.isKnown(query)) value = this.#records[query + VALUE] as number;
    else value = this.#valueOfSite(query);
    const own = entries[position + 1] as number;
    if (own < 0) return value === NONE ? UNKNOWN : branch(entries, -own, value);
    return value === own ? position + 2 : UNKNOWN;
  }

  /** Whether a part of an action has ended without reading the state, as for a message of another type. */
  isNeverEnabled(query: number): boolean {
    if (this.#entries[this.#records[query + ROOT] as number] !== END) return false;
    this.siteOf(query).hits++;
    return true;
  }

  /** Adds the states that a part of an action generates. No variable may have a next value yet. */
  generate(query: number): void {
    const step = this.#step;
    const entries = this.#entries;
    const site = this.sites[this.#records[query + SITE_NUMBER] as number] as Site;
    const { end } = step;
    const { action, label } = this;
    let position = site.pause > 0 ? UNKNOWN : (this.#records[query + ROOT] as number);
    let hasAssigned = false;
    while (position !== UNKNOWN) {
      const word = entries[position] as number;
      if (word > 0) {
        position = this.#test(position);
        continue;
      }
      const operand = entries[position + 1] as number;
      if (word === END) {
        site.hits++;
        this.label = label;
        return;
      }
      if (word === START) this.action = operand;
      else if (word === PART) this.generate(operand);
      else if (word === EMIT) step.addSuccessor(this.action, this.label);
      else if (word === LABEL) this.label = operand;
      else if (word === EACH) {
        if (!this.loops.generate(operand)) break;
      } else {
        this.#change(word, operand);
        hasAssigned = true;
      }
      position += 2;
    }
    // The code starts from the beginning, so what the tree has done so far is taken back.
    step.end = end;
    this.action = action;
    this.label = label;
    if (hasAssigned) this.#change(Tree.UNASSIGN_ALL, 0);
    this.#run(query, site, END);
    this.label = label;
  }

  /** Does an operation that changes the next state. */
  #change(word: number, operand: number): void {
    const { now, after } = this.#step;
    const variable = variableOf(word);
    switch (kindOf(word)) {
      case ASSIGN:
        after[variable] = operand;
        break;
      case ASSIGN_BY_QUERY: {
        const value = this.valueOf(operand);
        if (value === NONE) throw new NotCached();
        after[variable] = value;
        break;
      }
      case CHANGE:
        after[variable] = this.changes.applied(now[variable] as number, operand);
        break;
      case CHANGE_BY_QUERY:
        after[variable] = this.changes.applied(now[variable] as number, this.valueOf(operand));
        break;
      case KEEP:
        for (let bits = operand; bits !== 0; bits &= bits - 1) {
          const at = variable + 31 - Math.clz32(bits & -bits);
          after[at] = now[at] as number;
        }
        break;
      case UNASSIGN:
        after[operand] = NONE;
        break;
      default:
        for (let at = 0; at < after.length; at++) after[at] = NONE;
    }
    this.afterChanged();
  }

  /** Runs a site's code, and returns the number of its value if `last` is `RESULT`. */
  #run(query: number, site: Site, last: typeof RESULT | typeof END): number {
    const { recording, queries } = this;
    const operands = new Array<never>(queries.operandCount(query));
    for (let i = 0; i < operands.length; i++)
      operands[i] = this.#operandOf(queries.operand(query, i)) as never;
    const { isOn: wasOn, isCoarse: wasCoarse, end: from, testsFrom, label } = recording;
    recording.label = NO_LABEL;
    recording.testsFrom = from;
    const isRecorded = site.pause === 0;
    if (!isRecorded) site.pause--;
    recording.isOn = isRecorded;
    recording.isCoarse = isRecorded && site.isCoarse && last === RESULT;
    try {
      const result = site.code(...operands);
      const value = result === undefined ? NONE : this.#numbering.numberOf(result);
      if (isRecorded) site.countMiss(recording.end - from);
      if (last === RESULT && value === NONE) {
        this.#hasStaleTrees ||= !site.isInline;
        site.isInline = true;
      } else if (isRecorded && !this.hasFailed) {
        recording.add(last, value);
        const root = this.#records[query + ROOT] as number;
        this.#records[query + ROOT] = this.#trees.add(root, recording.words, from, recording.end);
      }
      return value;
    } catch (error) {
      this.hasFailed = true;
      throw error;
    } finally {
      recording.isOn = wasOn;
      recording.isCoarse = wasCoarse;
      recording.end = from;
      recording.testsFrom = testsFrom;
      recording.label = label;
    }
  }
}
