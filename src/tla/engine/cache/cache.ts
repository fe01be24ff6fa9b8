/**
 * The `T` of cached code (src/tla/compiler/sites.ts). Such code reads and assigns variables only
 * through this object, so a recording has everything on which a site's result depends.
 *
 * A site is cached only if each operand has a word: see calls.ts. Otherwise it runs as a part of its
 * caller, which has made that operand.
 */

import { equal } from "../compare.ts";
import { type ActionCode, isEnabled } from "../enabled.ts";
import { apply, domain } from "../functions.ts";
import { NONE, type Numbering, TRUE } from "../numbered/numbering.ts";
import type { Step } from "../numbered/step.ts";
import { enumerated } from "../set-operators.ts";
import type { Value } from "../values.ts";
import { Calls, type Continuation } from "./calls.ts";
import { changed } from "./changes.ts";
import { Edits } from "./edits.ts";
import { NotCached } from "./not-cached.ts";
import { IS_SAME, READS, READS_NOTHING, VARIABLE } from "./queries.ts";
import { answerOf, type Question } from "./questions.ts";
import type { Recording } from "./recording.ts";
import { type Capacity, Replay } from "./replay.ts";
import { Site, type SiteCode } from "./site.ts";
import {
  ASSIGN,
  ASSIGN_BY_QUERY,
  CHANGE,
  CHANGE_BY_QUERY,
  EACH,
  EMIT,
  operation,
  PART,
  START,
  UNASSIGN,
} from "./trees.ts";
import { KEPT, Trial } from "./trial.ts";

export class Cache {
  readonly replay: Replay;
  readonly edits: Edits = new Edits(this);
  readonly #coarseMisses: number;
  readonly #step: Step;
  readonly #now: Int32Array;
  readonly #after: Int32Array;
  readonly #numbering: Numbering;
  readonly #recording: Recording;
  /** The variables that running code has assigned, in order. */
  readonly #assigned: number[] = [];
  readonly #calls: Calls;
  /** The innermost ENABLED that is running. It takes all assignments. */
  #trial: Trial | null = null;
  readonly #outermostTrial: Trial;

  constructor(step: Step, numbering: Numbering, capacity: Capacity) {
    this.#coarseMisses = capacity.coarseMisses;
    this.#step = step;
    this.#now = step.now;
    this.#outermostTrial = new Trial(step.now);
    this.#after = step.after;
    this.#numbering = numbering;
    this.replay = new Replay(step, numbering, capacity, (word) => this.#calls.operandOf(word));
    this.#calls = new Calls(step, numbering, this.replay.queries, this.emit);
    this.#recording = this.replay.recording;
  }

  /** Forgets all that is cached. No site may be running. */
  restart(): void {
    this.replay.restart();
    this.#calls.restart();
  }

  /** Call it after the code has thrown. */
  recover(): void {
    this.#assigned.length = 0;
    this.replay.hasFailed = false;
  }

  site(code: SiteCode, isShared = false): Site {
    const site = new Site(this.replay.sites.length, code, isShared, this.#coarseMisses);
    this.replay.sites.push(site);
    return site;
  }

  /** The query for a call of a site, or `NONE` if an operand has no number. */
  queryOf(site: Site, operands: readonly unknown[]): number {
    return this.#calls.queryOf(site, operands, this.#trial?.after ?? null);
  }

  /** The rest of an action, as an operand. The site itself has no tree. */
  continuation(site: Site, operands: never[]): Continuation {
    return this.#calls.continuation(site, operands, this.queryOf(site, operands));
  }

  /** Whether the caller is to run the site's code itself. */
  skips(site: Site): boolean {
    if (site.isInline || (this.#recording.isCoarse && !site.isShared)) return true;
    // A caller that is being recorded needs the query: what the site reads would spoil its tree.
    if (site.pause === 0 || this.#recording.isOn || site.isShared) return false;
    site.pause--;
    return true;
  }

  /** The value of a site. */
  value(site: Site, operands: never[]): Value {
    const query = this.queryOf(site, operands);
    if (query !== NONE && this.replay.isKnown(query)) site.hits++;
    const number = query === NONE ? NONE : this.replay.valueOf(query);
    if (number === NONE) return site.code(...operands) as Value;
    if (this.replay.queries.records[query + READS] !== READS_NOTHING) this.#test(query, number);
    return this.#numbering.valueOf(number);
  }

  /** Records the value of a query, unless it follows from the whole variables that were just read. */
  #test(query: number, number: number): void {
    const recording = this.#recording;
    if (recording.isOn && !this.replay.isDetermined(query)) recording.test(query, number);
  }

  /** `ENABLED action`, in the state `now`. */
  isEnabled(action: ActionCode<Int32Array>, now: Int32Array, ...operands: unknown[]): boolean {
    const outer = this.#trial;
    if (outer !== null) outer.inner ??= new Trial(now);
    const trial = outer?.inner ?? this.#outermostTrial;
    trial.now = now;
    this.#trial = trial;
    try {
      return isEnabled(action, trial.after, now, ...operands);
    } finally {
      trial.undo(0);
      this.#trial = outer;
    }
  }

  /** In place of an expression that only the plain code evaluates. */
  giveUp(): never {
    throw new NotCached();
  }

  /** The value of a variable. */
  read(state: Int32Array, variable: number): Value {
    const number = state[variable] as number;
    if (number === NONE) throw new NotCached();
    if (number === KEPT) return this.read((this.#trial as Trial).now, variable);
    if (this.#recording.isOn && state !== this.#trial?.after)
      this.#recording.test(this.#variableQuery(state, variable), number);
    return this.#numbering.valueOf(number);
  }

  /** `variable[key]`. */
  readElement(state: Int32Array, variable: number, key: Value): Value {
    if (this.#recording.isOn) return this.readPath(state, variable, [key]);
    return apply(this.read(state, variable), key);
  }

  /** `variable[key]...[key]`. The rest of the variable does not count as read. */
  readPath(state: Int32Array, variable: number, keys: readonly Value[]): Value {
    const isFine = this.#recording.isOn && !this.#recording.isCoarse;
    const query = isFine ? this.#pathQuery(state, variable, keys) : NONE;
    const number = query === NONE ? NONE : this.replay.valueOf(query);
    if (number !== NONE) {
      this.#test(query, number);
      return this.#numbering.valueOf(number);
    }
    let value = this.read(state, variable);
    for (let i = 0; i < keys.length; i++) value = apply(value, keys[i] as Value);
    return value;
  }

  /** Asks about `variable[key]...[key]`. Only the answer counts as read: see questions.ts. */
  ask(
    question: Question,
    operand: Value,
    state: Int32Array,
    variable: number,
    keys: readonly Value[],
  ): Value {
    const whole = this.#recording.isCoarse ? NONE : this.#pathQuery(state, variable, keys);
    const key = whole === NONE ? NONE : this.#numbering.numberOf(operand);
    const query = key === NONE ? NONE : this.replay.queries.ofElement(whole, key, question);
    const number = query === NONE ? NONE : this.replay.valueOf(query);
    if (number === NONE) return answerOf(question, this.readPath(state, variable, keys), operand);
    this.#test(query, number);
    return this.#numbering.valueOf(number);
  }

  /** Whether a variable certainly has the same value in both states. False says nothing. */
  isSame(variable: number): boolean {
    if (this.#trial !== null) return this.#trial.after[variable] === KEPT;
    const query = 4 * variable + IS_SAME;
    const number = this.replay.valueOf(query);
    this.#recording.test(query, number);
    return number === TRUE;
  }

  #variableQuery(state: Int32Array, variable: number): number {
    return 4 * (state === this.#now ? variable : this.#step.width + variable) + VARIABLE;
  }

  #pathQuery(state: Int32Array, variable: number, keys: readonly Value[]): number {
    // The states of an ENABLED have no queries.
    if (state !== this.#now && state !== this.#after) return NONE;
    let query = this.#variableQuery(state, variable);
    for (let i = 0; i < keys.length && query !== NONE; i++) {
      const key = this.#numbering.numberOf(keys[i] as Value);
      query = key === NONE ? NONE : this.replay.queries.ofElement(query, key);
    }
    return query;
  }

  /** The elements of a set that reads the next state. A lazy one would see that state change. */
  settledElements(set: Value): readonly Value[] {
    const elements = enumerated(set);
    if (elements.some((each) => this.#numbering.numberOf(each) === NONE)) throw new NotCached();
    return elements;
  }

  /**
   * Runs a part of an action. It is cached only if nothing is assigned yet. Its recording also has
   * all that follows it in the action.
   */
  generate(site: Site, operands: never[]): void {
    const query = this.#assigned.length === 0 ? this.queryOf(site, operands) : NONE;
    if (query === NONE) {
      site.code(...operands);
      return;
    }
    this.#generatePart(query);
  }

  /** `generate` with each element as the last operand. The others are numbered only once. */
  generateEach(site: Site, operands: unknown[], elements: readonly Value[]): void {
    const first =
      this.#assigned.length === 0 && this.#trial === null ? this.queryOf(site, operands) : NONE;
    for (let i = 0; i < elements.length; i++) {
      const element = elements[i] as Value;
      const number = first === NONE || this.skips(site) ? NONE : this.#numbering.numberOf(element);
      const query = number === NONE ? NONE : this.replay.queries.withLastOperand(first, number);
      operands[operands.length - 1] = element;
      if (query === NONE) site.code(...(operands as never[]));
      else this.#generatePart(query);
    }
  }

  /**
   * `generateEach` for the elements of `variable[key]...[key]`, or for those of its DOMAIN. The caller
   * then does not depend on that value.
   */
  generateOver(
    site: Site,
    operands: unknown[],
    now: Int32Array,
    variable: number,
    keys: readonly Value[],
    isOverKeys: boolean,
  ): void {
    const { queries, loops } = this.replay;
    const first =
      this.#assigned.length === 0 && this.#trial === null ? this.queryOf(site, operands) : NONE;
    const source = first === NONE ? NONE : this.#pathQuery(now, variable, keys);
    const loop = source === NONE ? NONE : queries.ofLoop(first, source, isOverKeys);
    if (loop !== NONE && loops.generate(loop)) {
      this.#recording.addLabelled(EACH, loop);
      return;
    }
    const whole = this.readPath(now, variable, keys);
    this.generateEach(site, operands, enumerated(isOverKeys ? domain(whole) : whole));
  }

  #generatePart(query: number): void {
    if (this.replay.isNeverEnabled(query)) return;
    this.replay.generate(query);
    if (!this.replay.isNeverEnabled(query)) this.#recording.addLabelled(PART, query);
  }

  numberOfAction(name: string): number {
    return this.#step.actions.numberOf(name);
  }

  numberOfLabel(label: string): number {
    return this.#step.labels.numberOf(label);
  }

  label(label: number): void {
    if (this.#trial !== null) return;
    this.replay.label = label;
    this.#recording.label = label;
  }

  start(action: number): void {
    if (this.#trial !== null) return;
    this.replay.action = action;
    this.#recording.add(START, action);
  }

  /** Whether every variable has its next value. */
  isComplete(): boolean {
    return this.mark() === this.#after.length;
  }

  readonly emit = (): void => {
    if (!this.isComplete()) throw new NotCached();
    this.#step.addSuccessor(this.replay.action, this.replay.label);
    this.#recording.addLabelled(EMIT, 0);
  };

  /** The next value of a variable, if it has one. */
  assigned(variable: number): Value | undefined {
    const after = this.#trial?.after ?? this.#after;
    return after[variable] === NONE ? undefined : this.read(after, variable);
  }

  /** `variable' = value`: assigns the variable, or tests it if it has its next value. */
  assign(variable: number, value: Value): boolean {
    const before = this.assigned(variable);
    const number = this.#numbering.numberOfAssigned(value);
    if (this.#trial !== null) {
      if (before !== undefined) return equal(before, value);
      return number === NONE ? this.giveUp() : this.#trial.set(variable, number);
    }
    if (before !== undefined)
      return number === this.#after[variable] || agreeInOtherForm(before, value);
    this.#set(variable, number);
    this.#recording.add(operation(ASSIGN, variable), number);
    return true;
  }

  /** Like `assign`, for the value of a site. The caller's tree then does not branch on that value. */
  assignBySite(variable: number, site: Site, operands: never[]): boolean {
    if (this.skips(site)) return this.assign(variable, site.code(...operands) as Value);
    const query = this.#canRecord(variable) ? this.queryOf(site, operands) : NONE;
    const number = query === NONE ? NONE : this.replay.valueOf(query);
    if (number === NONE) return this.assign(variable, this.value(site, operands));
    this.#set(variable, number);
    this.#recording.add(operation(ASSIGN_BY_QUERY, variable), query);
    return true;
  }

  /** Like `assign`, for the variable's current value with a change: see changes.ts. */
  change(variable: number, change: Value): boolean {
    const number = this.#canRecord(variable) ? this.#numbering.numberOf(change) : NONE;
    if (number === NONE)
      return this.assign(
        variable,
        changed(this.read(this.#trial?.now ?? this.#now, variable), change),
      );
    this.#set(variable, this.replay.changes.applied(this.#now[variable] as number, number));
    this.#recording.add(operation(CHANGE, variable), number);
    return true;
  }

  /** Like `change`, for the value of a site. */
  changeBySite(variable: number, site: Site, operands: never[]): boolean {
    if (this.skips(site)) return this.change(variable, site.code(...operands) as Value);
    const query = this.#canRecord(variable) ? this.queryOf(site, operands) : NONE;
    const change = query === NONE ? NONE : this.replay.valueOf(query);
    if (change === NONE) return this.change(variable, this.value(site, operands));
    this.#set(variable, this.replay.changes.applied(this.#now[variable] as number, change));
    this.#recording.add(operation(CHANGE_BY_QUERY, variable), query);
    return true;
  }

  /** Whether an equation assigns a variable of the step, so that a tree can repeat that. */
  #canRecord(variable: number): boolean {
    return this.#trial === null && this.#after[variable] === NONE;
  }

  /** `UNCHANGED variable`. */
  keep(variable: number): boolean {
    const trial = this.#trial;
    if (trial !== null) {
      if (trial.after[variable] === NONE) return trial.set(variable, KEPT);
      return this.isSame(variable) || this.assign(variable, this.read(trial.now, variable));
    }
    if (this.#after[variable] !== NONE) return this.#isKept(variable);
    this.#set(variable, this.#now[variable] as number);
    this.#recording.keep(variable);
    return true;
  }

  #isKept(variable: number): boolean {
    if (this.isSame(variable)) return true;
    return agreeInOtherForm(this.read(this.#after, variable), this.read(this.#now, variable));
  }

  #set(variable: number, number: number): void {
    if (number === NONE) throw new NotCached();
    this.#after[variable] = number;
    this.#assigned.push(variable);
    this.replay.afterChanged();
  }

  /** What `undo` needs to come back to this point. */
  mark(): number {
    return (this.#trial?.assigned ?? this.#assigned).length;
  }

  /** Takes back the assignments since `mark`. */
  undo(mark: number): void {
    const assigned = this.#assigned;
    this.#trial?.undo(mark);
    if (this.#trial !== null || assigned.length === mark) return;
    while (assigned.length > mark) {
      const variable = assigned.pop() as number;
      this.#after[variable] = NONE;
      if (mark > 0) this.#recording.add(UNASSIGN, variable);
    }
    if (mark === 0) this.#recording.unassignAll();
    this.replay.afterChanged();
  }
}

/** If a second equation gives the same value in another form, the plain code takes that form. */
function agreeInOtherForm(before: Value, value: Value): false {
  if (equal(before, value)) throw new NotCached();
  return false;
}
