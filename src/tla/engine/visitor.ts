/**
 * Visits one state: generates its successors, and checks each as TLC does. A successor outside a
 * constraint is generated and checked, but is not counted as distinct and not explored.
 *
 * It asks the cached code first (cache/cached-spec.ts), and the plain code where that has no answer.
 */

import { CachedSpec, CONSTRAINTS, INVARIANTS, STEP_PROPERTIES } from "./cache/cached-spec.ts";
import type { Capacity } from "./cache/replay.ts";
import { EvaluationError } from "./errors.ts";
import { currentStep } from "./failed-conjuncts.ts";
import type { Atom } from "./liveness/formula.ts";
import type { Model } from "./model.ts";
import { Numbering } from "./numbered/numbering.ts";
import { StateIdentity } from "./numbered/state-identity.ts";
import { Step } from "./numbered/step.ts";
import { stored } from "./rule-sets.ts";
import type { State, StepPredicate, TakenStep } from "./spec.ts";
import { Stop, untilStopped } from "./stop.ts";

/** Sizes that change how fast a search is and how much memory it takes, but never its result. */
export interface Tuning extends Capacity {
  /** The cached code is compiled after so many generated states. A small model is done sooner. */
  readonly plainStates: number;
  /** Values are numbered anew, without the unused ones, when they take so many more bytes. */
  readonly valueBytes: number;
}

export const TUNING: Tuning = {
  plainStates: 3000,
  coarseMisses: 200,
  queries: 1 << 18,
  trees: 1 << 22,
  valueBytes: 1 << 27,
};

/** A rough cost of a value beside its row: its object, and its slots in the tables. */
const BYTES_A_VALUE = 160;

/** With so many new values for each visited state, values count as seldom repeating. */
const FRESH_VALUES = 0.9;

/** The cached code is dropped if it has no answer so often, and for most states. */
const MAX_UNANSWERED = 1000;

/**
 * Takes the step's next state, with its fingerprint and its position among the successors. Returns
 * whether the state is new.
 */
export type Offer = (lane1: number, lane2: number, choice: number) => boolean;

/** What is wrong with a state, or with one of its successors. */
export interface Fault {
  readonly kind: "invariant" | "property" | "deadlock";
  readonly name: string;
  /** The position of the successor. Null for a deadlock. */
  readonly choice: number | null;
}

export class Visitor {
  readonly step: Step;
  readonly numbering: Numbering;
  generated = 0;
  /** How many states each action has generated, by its number in `step`. */
  readonly taken: number[] = [];
  /** The same for each label. */
  readonly labelled: number[] = [];
  /** What the plain code is evaluating, as a key of `places`. */
  evaluating = "";
  readonly #model: Model;
  readonly #tuning: Tuning;
  readonly #offer: Offer;
  readonly #identity: StateIdentity;
  readonly #hasConstraints: boolean;
  #cached: CachedSpec | null = null;
  #hasTriedCache = false;
  #visited = 0;
  #unanswered = 0;
  /** The values that stayed at the last `tidy`, and how many states had been visited. */
  #tidied = { bytes: 0, count: 0, visited: 0 };

  constructor(model: Model, tuning: Tuning, offer: Offer) {
    this.#model = model;
    this.#tuning = tuning;
    this.#offer = offer;
    this.step = new Step(model.variables.length);
    this.numbering = new Numbering(model.modelValues);
    this.#identity = new StateIdentity(model, this.numbering);
    this.#hasConstraints = model.constraints.length + model.actionConstraints.length > 0;
    for (const action of model.actions) this.count(action, 0);
    // Cached code gives the first label to a step that gets none.
    this.countLabel("", 0);
  }

  /** Counts states that an action has generated. */
  count(action: string, states: number): void {
    const number = this.step.actions.numberOf(action);
    this.taken[number] = (this.taken[number] ?? 0) + states;
    this.generated += states;
  }

  countLabel(label: string, states: number): void {
    const number = this.step.labels.numberOf(label);
    this.labelled[number] = (this.labelled[number] ?? 0) + states;
  }

  /** How many states have had each label. */
  get labels(): Map<string, number> {
    const all = this.step.labels.list.map((name, i) => [name, this.labelled[i] ?? 0] as const);
    return new Map(all.filter(([name, count]) => name !== "" && count > 0));
  }

  /** How many states each action has generated. */
  get actions(): Map<string, number> {
    return new Map(this.step.actions.list.map((name, number) => [name, this.taken[number] ?? 0]));
  }

  get #valueBytes(): number {
    const { rows } = this.numbering;
    return 4 * (rows.size + this.#identity.size) + BYTES_A_VALUE * rows.count;
  }

  /** Whether the values take too much memory. */
  get needsTidying(): boolean {
    // If values seldom repeat, old ones are of no use. A small table stays in the processor's cache.
    const { bytes, count, visited } = this.#tidied;
    const areFresh = this.numbering.rows.count - count > FRESH_VALUES * (this.#visited - visited);
    // The values that stayed raise the limit. Otherwise they could be copied for each state.
    const more = areFresh ? Math.max(7 * bytes, this.#tuning.valueBytes / 32) : Infinity;
    return this.#valueBytes >= bytes + Math.min(more, bytes + this.#tuning.valueBytes);
  }

  /**
   * Numbers the values anew, between two states.
   *
   * @param keep must number all vectors that are still needed again
   */
  tidy(keep: (old: Pick<Numbering, "rows" | "lazyValues">) => void): void {
    const { rows, lazyValues } = this.numbering;
    this.numbering.restart();
    this.#identity.restart();
    this.#cached?.restart();
    keep({ rows, lazyValues });
    const visited = this.#visited;
    this.#tidied = { bytes: this.#valueBytes, count: this.numbering.rows.count, visited };
  }

  /** Checks an initial state, which the plain code has just generated. */
  visitInitial(generated: State, choice: number): Fault | null {
    const model = this.#model;
    this.generated++;
    const state = this.#complete(generated);
    this.#number(state);
    this.#startCache();
    this.#cached?.nowChanged();
    // A state outside the constraints is not remembered, so it is checked each time.
    const inModel = this.#firstFalse(model.constraints, state, state) === null;
    const isNew = !inModel || this.#isNew(choice);
    const invariants = isNew && this.#cached?.holds(INVARIANTS) ? [] : model.invariants;
    const fault = isNew
      ? (this.#fault("invariant", invariants, state, state, choice) ??
        this.#fault("property", model.initialProperties, state, state, choice))
      : null;
    this.evaluating = "";
    return fault;
  }

  /** Visits the state whose vector begins at `at`. It throws where TLC meets an error. */
  visit(vectors: Int32Array, at: number): Fault | null {
    const { step } = this;
    const { width, now, after } = step;
    for (let i = 0; i < width; i++) now[i] = vectors[at + i] as number;
    this.#visited++;
    const failure = this.#generateCached() ? null : this.#generatePlain();
    const { successors, end } = step;
    const { hasLazySets } = this.numbering;
    for (let from = 0, choice = 0; from < end; from += width + 2, choice++) {
      let isSame = true;
      for (let i = 0; i < width; i++) {
        const number = successors[from + i] as number;
        after[i] = hasLazySets ? this.numbering.numberOfStored(number) : number;
        if (after[i] !== now[i]) isSame = false;
      }
      const action = successors[from + width] as number;
      this.taken[action] = (this.taken[action] ?? 0) + 1;
      const label = successors[from + width + 1] as number;
      this.labelled[label] = (this.labelled[label] ?? 0) + 1;
      this.generated++;
      this.evaluating = step.actions.list[action] as string;
      const fault = this.#check(choice, isSame);
      if (fault !== null) return fault;
    }
    // TLC checks each successor before it generates the next. So it meets this error only now.
    if (failure !== null) {
      this.evaluating = failure.action;
      throw failure.error;
    }
    if (end > 0 || !this.#model.checkDeadlock) return null;
    return { kind: "deadlock", name: "deadlock", choice: null };
  }

  #startCache(): void {
    if (!this.#hasTriedCache && this.generated >= this.#tuning.plainStates) {
      this.#hasTriedCache = true;
      const build = this.#model.cached?.() ?? null;
      this.#cached = build && new CachedSpec(build, this.step, this.numbering, this.#tuning);
    }
  }

  #generateCached(): boolean {
    this.#startCache();
    if (this.#cached === null) return false;
    this.step.end = 0;
    if (this.#cached.generate()) return true;
    if (++this.#unanswered > Math.max(MAX_UNANSWERED, this.#visited / 2)) this.#cached = null;
    return false;
  }

  /** Sets the successors. After an error it keeps those so far, and returns the error. */
  #generatePlain(): { readonly error: unknown; readonly action: string } | null {
    const { step } = this;
    step.end = 0;
    currentStep.action = "";
    currentStep.label = "";
    try {
      this.#model.next?.(this.#stateOf(step.now), this.#model.blank(), (generated) => {
        this.#number(this.#complete(generated));
        const { action, label } = currentStep;
        step.addSuccessor(step.actions.numberOf(action), step.labels.numberOf(label));
      });
      return null;
    } catch (error) {
      return { error, action: currentStep.action };
    }
  }

  /** @param isSame whether the step changes nothing */
  #check(choice: number, isSame: boolean): Fault | null {
    const { invariants, stepProperties } = this.#model;
    const cached = this.#cached;
    cached?.afterChanged();
    const inModel = !this.#hasConstraints || (cached?.holds(CONSTRAINTS) ?? this.#isInModel());
    const isNew = !inModel || (!isSame && this.#isNew(choice));
    if (isNew && invariants.length > 0 && cached?.holds(INVARIANTS) !== true) {
      const after = this.#stateOf(this.step.after);
      const fault = this.#fault("invariant", invariants, after, after, choice);
      if (fault !== null) return fault;
    }
    // A step to a known state may still be a new step, and violate a property.
    if (stepProperties.length === 0 || cached?.holds(STEP_PROPERTIES) === true) return null;
    const { now, after } = this.step;
    return this.#fault(
      "property",
      stepProperties,
      this.#stateOf(now),
      this.#stateOf(after),
      choice,
    );
  }

  #isInModel(): boolean {
    return this.isWithinConstraints(this.#stateOf(this.step.now), this.#stateOf(this.step.after));
  }

  isWithinConstraints(now: State, after: State): boolean {
    const { constraints, actionConstraints } = this.#model;
    return (
      this.#firstFalse(constraints, after, after) === null &&
      this.#firstFalse(actionConstraints, now, after) === null
    );
  }

  /** The fingerprint of a complete state, by the plain code. */
  identify(state: State): [lane1: number, lane2: number] {
    const identity = this.#identity;
    this.#number(state);
    const { view } = this.#model;
    if (view === null || !identity.needsView) identity.ofState(this.step.after);
    else identity.ofView(view(state), true);
    return [identity.lane1, identity.lane2];
  }

  /** The first wanted successor, by the plain code. If `before` is null, it is an initial state. */
  findStep(
    before: State | null,
    isWanted: (state: State, choice: number) => boolean,
  ): TakenStep | null {
    const { init, next, blank } = this.#model;
    let step: TakenStep | null = null;
    let choice = 0;
    const offer = (generated: State): void => {
      const state = this.#complete(generated);
      if (!isWanted(state, choice++)) return;
      step = { action: before === null ? null : currentStep.action, state };
      throw new Stop();
    };
    untilStopped(() => (before === null ? init?.(blank(), offer) : next?.(before, blank(), offer)));
    return step;
  }

  /** Sets the current state for `evaluateAtom`. */
  setNow(vectors: Int32Array, at: number): void {
    const { step } = this;
    for (let i = 0; i < step.width; i++) step.now[i] = vectors[at + i] as number;
    step.end = 0;
    this.#cached?.nowChanged();
  }

  /** Sets the next state for `evaluateAtom`. */
  setAfter(vectors: Int32Array, at: number): void {
    const { width, after } = this.step;
    for (let i = 0; i < width; i++)
      after[i] = this.numbering.numberOfStored(vectors[at + i] as number);
    this.#cached?.afterChanged();
  }

  /** Like `setAfter`, for a successor of the current state. That state must have been visited. */
  setSuccessor(choice: number): void {
    const failure = this.step.end > 0 || this.#generateCached() ? null : this.#generatePlain();
    if (failure !== null) throw failure.error;
    this.setAfter(this.step.successors, choice * (this.step.width + 2));
  }

  /** @param position that of the atom in `listAtoms` */
  evaluateAtom({ kind, holds }: Atom, position: number): boolean {
    const cached = this.#cached?.holdsAtom(position) ?? null;
    if (cached !== null) return cached;
    const now = this.#stateOf(this.step.now);
    return holds(now, kind === "state" ? now : this.#stateOf(this.step.after));
  }

  #isNew(choice: number): boolean {
    const identity = this.#identity;
    const { view } = this.#model;
    if (view !== null) this.evaluating = "VIEW";
    if (view === null || !identity.needsView) identity.ofState(this.step.after);
    else {
      const cached = this.#cached?.view() ?? null;
      if (cached === null || !identity.ofView(cached, false))
        identity.ofView(view(this.#stateOf(this.step.after)), true);
    }
    return this.#offer(identity.lane1, identity.lane2, choice);
  }

  #fault(
    kind: Fault["kind"],
    predicates: readonly StepPredicate[],
    now: State,
    after: State,
    choice: number,
  ): Fault | null {
    const name = this.#firstFalse(predicates, now, after);
    return name === null ? null : { kind, name, choice };
  }

  #firstFalse(predicates: readonly StepPredicate[], now: State, after: State): string | null {
    for (const { name, holds } of predicates) {
      this.evaluating = name;
      if (!holds(now, after)) return name;
    }
    return null;
  }

  /** A copy of a generated state. Every variable must have a value. */
  #complete(generated: State): State {
    const state = this.#model.copy(generated);
    for (const name of this.#model.variables) {
      const value = generated[name];
      if (value === undefined) {
        throw new EvaluationError(
          `Successor state is not completely specified by action ${currentStep.action} of the next-state relation. The following variable is not assigned: ${name}.`,
          { reason: { code: "incompleteStep", action: currentStep.action, variables: [name] } },
        );
      }
      // A lazy value may depend on variables that change later.
      const kept = stored(value);
      if (kept !== value) state[name] = kept;
    }
    return state;
  }

  /** Makes a complete state the step's next state. */
  #number(state: State): void {
    const { variables } = this.#model;
    for (let i = 0; i < variables.length; i++)
      this.step.after[i] = this.numbering.numberOfSettled(state[variables[i] as string] as never);
  }

  /** A new object each time, because a lazy value in a state may keep reading it. */
  #stateOf(vector: Int32Array): State {
    const { variables } = this.#model;
    const state = this.#model.blank();
    for (let i = 0; i < variables.length; i++)
      state[variables[i] as string] = this.numbering.valueOf(vector[i] as number);
    return state;
  }
}
