/**
 * Breadth-first search through the states of a spec. It counts as TLC does with one worker: a state
 * outside a constraint is generated and checked, but not counted as distinct and not explored.
 *
 * Whole states are kept only for two levels. Of the others, the search keeps a fingerprint and a
 * parent, both by the state's number. A counterexample is generated again from those.
 *
 * TLC stops at the first violation, and so meets no error in a later successor. The callbacks of
 * this search therefore throw `Stop` through the compiled code.
 */

import { EvaluationError, RefusedError } from "./errors.ts";
import { currentStep } from "./failed-conjuncts.ts";
import { Fingerprints } from "./fingerprints.ts";
import { Identity } from "./identity.ts";
import { stored } from "./rule-sets.ts";
import type { CompiledSpec, State, StepPredicate } from "./spec.ts";

/** In place of the number of a state: an initial state has none before it. */
const NO_STATE = -1;

/** Ends the generation of states. Compiled code has no other way to stop early. */
class Stop extends Error {}

export interface ExploreOptions {
  readonly onProgress?: (progress: Progress) => void;
}

export interface Progress {
  readonly generatedStates: number;
  readonly distinctStates: number;
  readonly depth: number;
  /** How many states were found and are not explored yet. */
  readonly queue: number;
}

/** A step of a counterexample; the first has no action. */
export interface TakenStep {
  readonly action: string | null;
  readonly state: State;
}

export interface Violation {
  readonly kind: "assumption" | "invariant" | "property" | "deadlock" | "error";
  /** The name of the invariant or property. For an error or an assumption, the message. */
  readonly name: string;
  readonly trace: readonly TakenStep[];
}

export interface Exploration extends Progress {
  readonly violation: Violation | null;
  /**
   * Whether the counts must equal TLC's. With both a symmetry and a view they need not. TLC 2.18
   * takes the view of the least permuted state, and orders names by when its parser met them. So it
   * distinguishes states with the same view if another variable decides which is least.
   */
  readonly countsAsTlc: boolean;
  /** How often each action of the next-state relation generated a state, including zeros. */
  readonly actions: ReadonlyMap<string, number>;
}

interface Found {
  readonly kind: Violation["kind"];
  readonly name: string;
  /** The number of the state that was being explored, or `NO_STATE`. */
  readonly from: number;
  /**
   * The violating step. It is kept, because under a view or a symmetry a harmless step may have the
   * same fingerprint. Null if the trace ends at `from`: a deadlock, an error, an assumption.
   */
  readonly step: TakenStep | null;
}

/** Progress is reported after exploring this many states. */
const PROGRESS_EVERY = 256;

/** Visits every state of the spec, or stops at the first that violates a property. */
export function explore(spec: CompiledSpec, options: ExploreOptions = {}): Exploration {
  return new Search(spec, options).run();
}

class Search {
  readonly #spec: CompiledSpec;
  readonly #options: ExploreOptions;
  readonly #identity: Identity;
  readonly #seen = new Fingerprints();
  /** By the number of a state, the number of the state from which it was first reached. */
  readonly #parents: number[] = [];
  readonly #actions = new Map<string, number>();
  #generated = 0;
  #queue = 0;
  /** The level that is being explored. The initial states are level 1, and it is 0 before them. */
  #depth = 0;
  /** The length of the path to the newest state. */
  #deepest = 0;
  #found: Found | null = null;
  /** What is being evaluated, as a key of `places`. Null for an action or the initial states. */
  #evaluating: string | null = null;

  constructor(spec: CompiledSpec, options: ExploreOptions) {
    this.#spec = spec;
    this.#options = options;
    this.#identity = new Identity(spec);
    for (const action of spec.actions) this.#actions.set(action, 0);
  }

  run(): Exploration {
    try {
      return this.#explore();
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      throw new RefusedError(`${error.message} It is met in ${this.#where()}.`);
    }
  }

  #where(): string {
    const name = this.#evaluating ?? currentStep.action;
    const location = this.#spec.places[name];
    return location === undefined ? `module ${this.#spec.name}` : `${name}, ${location}`;
  }

  /**
   * Searches breadth first, until no new state is left or something is violated. States are
   * numbered in the order in which they are found, and `first` is the number of the frontier's
   * first. So every state that gets a number must join the frontier, unless the search ends.
   */
  #explore(): Exploration {
    currentStep.action = "";
    this.#guarded(NO_STATE, () => this.#checkAssumptions());
    let frontier = this.#found === null ? this.#initialStates() : [];
    let first = 0;
    while (frontier.length > 0 && this.#found === null) {
      this.#depth++;
      const next: State[] = [];
      const nextFirst = this.#seen.count;
      for (let i = 0; i < frontier.length && this.#found === null; i++) {
        this.#queue = frontier.length - i - 1 + next.length;
        if (i % PROGRESS_EVERY === 0) this.#options.onProgress?.(this.#progress());
        this.#visit(frontier[i] as State, first + i, next);
      }
      first = nextFirst;
      frontier = next;
    }
    if (this.#found === null) return this.#result(null);
    const { kind, name } = this.#found;
    // The search stopped inside a level. States that it found in the next one count for the depth.
    if (this.#depth > 0) this.#depth = this.#deepest;
    return this.#result({ kind, name, trace: this.#trace(this.#found) });
  }

  #checkAssumptions(): void {
    const broken = this.#spec.assumptions.findIndex((holds) => !holds());
    if (broken < 0) return;
    const location = this.#spec.places[`ASSUME ${broken + 1}`] ?? `number ${broken + 1}`;
    const name = `An ASSUME or AXIOM is false (${location}): change it, or the constants in the configuration.`;
    this.#found = { kind: "assumption", name, from: NO_STATE, step: null };
  }

  #progress(): Progress {
    return {
      generatedStates: this.#generated,
      distinctStates: this.#seen.count,
      depth: this.#depth,
      queue: this.#queue,
    };
  }

  #result(violation: Violation | null): Exploration {
    const countsAsTlc = this.#spec.symmetry === null || this.#spec.view === null;
    return { ...this.#progress(), violation, countsAsTlc, actions: this.#actions };
  }

  /**
   * Generates and judges the initial states. Returns those that are new and meet the constraints.
   */
  #initialStates(): State[] {
    const states: State[] = [];
    const spec = this.#spec;
    if (spec.init === null || spec.next === null)
      throw new RefusedError(
        "A configuration without SPECIFICATION, or INIT and NEXT, is not covered by the compiled engine.",
      );
    this.#guarded(NO_STATE, () => {
      spec.init?.(spec.blank(), (generated) => {
        this.#generated++;
        const state = this.#complete(generated);
        const inModel = this.#isInModel(null, state);
        // A state outside the constraints is not remembered, so it is judged each time.
        const isNew = !inModel || this.#addIfNew(state, NO_STATE);
        this.#evaluating = null;
        if (!isNew) return;
        this.#judge("invariant", spec.invariants, NO_STATE, state);
        this.#judge("property", spec.initialProperties, NO_STATE, state);
        if (inModel) states.push(state);
        this.#evaluating = null;
      });
    });
    return states;
  }

  /** A copy of a generated state. Every variable must have a value. */
  #complete(generated: State): State {
    const state = this.#spec.blank();
    for (const name of this.#spec.variables) {
      const value = generated[name];
      if (value === undefined) {
        throw new EvaluationError(
          `Successor state is not completely specified by action ${currentStep.action} of the next-state relation. The following variable is not assigned: ${name}.`,
        );
      }
      // A lazy value may depend on variables that change later.
      state[name] = stored(value);
    }
    return state;
  }

  /** Adds a state to those that were seen, with its parent. Returns false if it was among them. */
  #addIfNew(state: State, parent: number): boolean {
    if (this.#spec.view !== null) this.#evaluating = "VIEW";
    this.#identity.compute(state);
    const number = this.#seen.add(this.#identity.lane1, this.#identity.lane2);
    if (number < 0) return false;
    this.#parents.push(parent);
    this.#deepest = this.#depth + 1;
    return true;
  }

  /** Evaluates a predicate, and notes its name for the message of an error. */
  #holds({ name, holds }: StepPredicate, state: State, next: State = state): boolean {
    this.#evaluating = name;
    return holds(state, next);
  }

  /** Whether a state and its step meet the constraints. `before` is null for an initial state. */
  #isInModel(before: State | null, state: State): boolean {
    const { constraints, actionConstraints } = this.#spec;
    return (
      constraints.every((each) => this.#holds(each, state)) &&
      (before === null || actionConstraints.every((each) => this.#holds(each, before, state)))
    );
  }

  /** Records the first predicate that is false of a state or its step, and then throws `Stop`. */
  #judge(
    kind: "invariant" | "property",
    predicates: readonly StepPredicate[],
    from: number,
    state: State,
    before = state,
  ): void {
    for (const each of predicates) {
      if (this.#holds(each, before, state)) continue;
      const action = from === NO_STATE ? null : currentStep.action;
      this.#found = { kind, name: each.name, from, step: { action, state } };
      throw new Stop();
    }
  }

  /** Generates and judges the successors of one state, and adds the new ones to `frontier`. */
  #visit(state: State, number: number, frontier: State[]): void {
    const spec = this.#spec;
    let hasNext = false;
    this.#guarded(number, () => {
      spec.next?.(state, spec.blank(), (generated) => {
        hasNext = true;
        this.#generated++;
        this.#actions.set(currentStep.action, (this.#actions.get(currentStep.action) ?? 0) + 1);
        this.#addSuccessor(state, this.#complete(generated), number, frontier);
        this.#evaluating = null;
      });
    });
    if (!hasNext && spec.checkDeadlock && this.#found === null) {
      this.#found = { kind: "deadlock", name: "deadlock", from: number, step: null };
    }
  }

  /**
   * Judges a successor as TLC does. One outside the constraints is judged too, but is not explored.
   */
  #addSuccessor(before: State, state: State, number: number, frontier: State[]): void {
    const spec = this.#spec;
    const inModel = this.#isInModel(before, state);
    const isNew = !inModel || this.#addIfNew(state, number);
    if (isNew) this.#judge("invariant", spec.invariants, number, state);
    // A step to a known state may still be a new step, and violate a property.
    this.#judge("property", spec.stepProperties, number, state, before);
    if (inModel && isNew) frontier.push(state);
  }

  /** Records an evaluation error as a result, as TLC does. An uncertain one becomes a refusal. */
  #guarded(from: number, work: () => void): void {
    try {
      work();
    } catch (error) {
      // `#judge` has already recorded the violation.
      if (error instanceof Stop) return;
      // Compiled code recurses on JavaScript's stack, so an overflow is an error of the model. Any
      // other error but an `EvaluationError` is not a result, and is passed on.
      const isTooDeep = error instanceof RangeError && error.message.includes("call stack");
      if (!isTooDeep && !(error instanceof EvaluationError)) throw error;
      if (error instanceof EvaluationError && !error.isCertain)
        throw new RefusedError(
          `${error.message}\nIt is not certain that TLC meets this error, so the expression is not covered by the compiled engine.`,
        );
      const why = isTooDeep
        ? "A recursion of the model does not end, or is too deep."
        : error.message;
      this.#found = {
        kind: "error",
        name: `${why}\nIt is met in ${this.#where()}.`,
        from,
        step: null,
      };
    }
  }

  /**
   * The states from an initial one to the violation. They are generated again along the parent
   * links.
   */
  #trace(found: Found): readonly TakenStep[] {
    const path: number[] = [];
    for (let at = found.from; at >= 0; at = this.#parents[at] ?? NO_STATE) path.unshift(at);
    const steps: TakenStep[] = [];
    for (const number of path) {
      const before = steps[steps.length - 1]?.state ?? null;
      steps.push(this.#regenerateStep(before, number));
    }
    return found.step === null ? steps : [...steps, found.step];
  }

  #numberOf(state: State): number {
    this.#identity.compute(state);
    return this.#seen.numberOf(this.#identity.lane1, this.#identity.lane2);
  }

  /**
   * Finds a state of a counterexample again among the successors of `before`, because the search
   * keeps only hashes. If `before` is null, it looks among the initial states. Several may have
   * the same fingerprint. The search explored the first of those that meet the constraints.
   */
  #regenerateStep(before: State | null, number: number): TakenStep {
    let step: TakenStep | null = null;
    const offer = (generated: State): void => {
      const state = this.#complete(generated);
      if (!this.#isInModel(before, state) || this.#numberOf(state) !== number) return;
      step = { action: before === null ? null : currentStep.action, state };
      throw new Stop();
    };
    const spec = this.#spec;
    try {
      if (before === null) spec.init?.(spec.blank(), offer);
      else spec.next?.(before, spec.blank(), offer);
    } catch (error) {
      if (!(error instanceof Stop)) throw error;
    }
    if (step === null) throw new Error("A state of a counterexample was not found again.");
    return step;
  }
}
