/**
 * Breadth-first search through the states of a spec. It counts as TLC does with one worker.
 *
 * A state is a vector of numbered values (numbered/numbering.ts), and is kept only until it is
 * explored. Afterwards it is a fingerprint and a link to its parent. A counterexample is generated
 * again from those. For liveness, all vectors and all steps are kept (liveness/checker.ts).
 *
 * Other threads may visit batches of states in advance (batch.ts). This thread still adds every
 * state itself, in the order of a search without them. So no result depends on their number.
 */

import type { Helpers, VisitedBatch } from "./batch.ts";
import { type ErrorFacts, EvaluationError, parseLocation, RefusedError } from "./errors.ts";
import { currentStep } from "./failed-conjuncts.ts";
import { LivenessChecker, type LivenessFault, type Loop } from "./liveness/checker.ts";
import { StateGraph } from "./liveness/graph.ts";
import { ownChoices } from "./logic.ts";
import type { Model } from "./model.ts";
import { Fingerprints } from "./numbered/fingerprints.ts";
import { pack, unpack } from "./numbered/packing.ts";
import { BATCH, NO_STATE, Queue } from "./numbered/queue.ts";
import type { State, StepPredicate, TakenStep } from "./spec.ts";
import { Stop, untilStopped } from "./stop.ts";
import { explored, withNewRegisters } from "./tlc-get.ts";
import { type Fault, TUNING, type Tuning, Visitor } from "./visitor.ts";

export type { Loop, TakenStep };

export interface ExploreOptions {
  /** It may throw, to end the search. */
  readonly onProgress?: (progress: Progress) => void;
  /** Gets the count of each label whenever progress is due. It may throw too. */
  readonly onLabels?: (labels: ReadonlyMap<string, number>) => void;
  readonly helpers?: Helpers | undefined;
  /** Allows a CHOOSE for which TLC's witness is not known, and gets the location of each. */
  readonly ownChoices?: Set<string>;
  readonly tuning?: Partial<Tuning>;
}

export interface Progress {
  readonly generatedStates: number;
  readonly distinctStates: number;
  readonly depth: number;
  /** How many states were found and are not explored yet. */
  readonly queue: number;
}

export interface Violation {
  readonly kind: "assumption" | "invariant" | "property" | "deadlock" | "error";
  /** The name of the invariant or property. For an error or an assumption, the message. */
  readonly name: string;
  /** Only an error or an assumption has them. */
  readonly facts?: ErrorFacts;
  readonly trace: readonly TakenStep[];
  /** Only a violation of liveness has one. */
  readonly loop?: Loop;
}

export interface Exploration extends Progress {
  readonly violation: Violation | null;
  /** Present if liveness holds only because no behavior is fair. */
  readonly isVacuous?: boolean | undefined;
  /**
   * Whether the counts must equal TLC's. With both a symmetry and a view they need not. TLC 2.18
   * takes the view of the least permuted state, and orders names by when its parser met them. So it
   * distinguishes states with the same view if another variable decides which is least.
   */
  readonly countsAsTlc: boolean;
  /** How often each action of the next-state relation generated a state, including zeros. */
  readonly actions: ReadonlyMap<string, number>;
  /** How many states have had each label: see ../compiler/inner-actions.ts. */
  readonly labels: ReadonlyMap<string, number>;
}

interface Found extends Omit<Violation, "trace"> {
  /** The last step, if the trace does not end at the state that was being explored. */
  readonly choice: Fault["choice"];
}

/** Progress is reported after exploring this many states, or sooner after generating this many. */
const PROGRESS_EVERY = { explored: 256, generated: 4096 };

/** Liveness is also checked before the end, so that a model too large to finish can be violated. */
const EARLY_CHECKS = { first: 64 * BATCH, factor: 8 };

/** Visits every state of the spec, or stops at the first that violates a property. */
export function explore(model: Model, options: ExploreOptions = {}): Exploration {
  ownChoices.places = options.ownChoices ?? null;
  try {
    return new Search(model, options).run();
  } finally {
    ownChoices.places = null;
    explored.level = null;
  }
}

class Search {
  readonly #model: Model;
  readonly #options: ExploreOptions;
  readonly #visitor: Visitor;
  readonly #seen = new Fingerprints();
  readonly #queue: Queue;
  /** Both are null without liveness. */
  readonly #graph: StateGraph | null;
  #liveness: LivenessChecker | null = null;
  /** The number of the state that is being explored. */
  #current = NO_STATE;
  /** Its level. The initial states are level 1, and it is 0 before them. */
  #depth = 0;
  /** The number of the first state of the next level. */
  #levelEnd = 0;
  /** The batches before this one have been offered to the helpers. */
  #offered = 0;
  /** How many states had been generated at the last report of progress. */
  #reported = 0;

  constructor(model: Model, options: ExploreOptions) {
    this.#model = model;
    this.#options = options;
    this.#queue = new Queue(model.variables.length);
    this.#graph = model.liveness ? new StateGraph({ hasView: model.view !== null }) : null;
    this.#visitor = new Visitor(model, { ...TUNING, ...options.tuning }, (lane1, lane2, choice) => {
      this.#graph?.add(lane1, lane2, choice);
      if (!this.#seen.add(lane1, lane2)) return false;
      this.#queue.add(this.#visitor.step.after, 0, this.#current, choice);
      return true;
    });
  }

  run(): Exploration {
    currentStep.action = "";
    explored.level = 0;
    let isVacuous = false;
    let found: Found | LivenessFault | null;
    try {
      found = this.#falseAssumption() ?? this.#initialStates() ?? this.#explore();
      const onProgress = () => this.#options.onProgress?.(this.#progress());
      isVacuous = found === null && this.#liveness?.hasFairBehavior(onProgress) === false;
    } catch (error) {
      found = this.#errorFound(error);
    }
    // The search stopped inside a level. States that it found in the next one count for the depth.
    if (this.#depth > 0 && this.#queue.count > this.#levelEnd) this.#depth++;
    const violation = found && this.#describe(found);
    const countsAsTlc = this.#model.symmetry === null || this.#model.view === null;
    return {
      ...this.#progress(),
      violation,
      ...(isVacuous && { isVacuous }),
      countsAsTlc,
      actions: this.#visitor.actions,
      labels: this.#visitor.labels,
    };
  }

  #describe(found: Found | LivenessFault): Violation {
    if ("trace" in found) return { kind: "property", ...found };
    const { kind, name, facts } = found;
    return { kind, name, ...(facts && { facts }), trace: this.#trace(found) };
  }

  #progress(): Progress {
    return {
      generatedStates: this.#visitor.generated,
      distinctStates: this.#queue.count,
      depth: this.#depth,
      queue: this.#queue.count - this.#current - 1,
    };
  }

  #falseAssumption(): Found | null {
    const broken = withNewRegisters(() =>
      this.#model.assumptions.findIndex((holds, i) => {
        this.#visitor.evaluating = `ASSUME ${i + 1}`;
        return !holds();
      }),
    );
    this.#visitor.evaluating = "";
    if (broken < 0) return null;
    const location = this.#model.places[`ASSUME ${broken + 1}`] ?? `number ${broken + 1}`;
    const name = `An ASSUME or AXIOM is false (${location}): change it, or the constants in the configuration.`;
    return { kind: "assumption", name, facts: { place: parseLocation(location) }, choice: null };
  }

  #initialStates(): Found | null {
    const { init, next, blank } = this.#model;
    // Such a model has only its assumptions.
    if (init === null || next === null) return null;
    let fault: Fault | null = null;
    let choice = 0;
    untilStopped(() =>
      init(blank(), (generated) => {
        fault = this.#visitor.visitInitial(generated, choice++);
        if (fault !== null) throw new Stop();
        this.#betweenStates(false);
      }),
    );
    return fault;
  }

  #explore(): Found | LivenessFault | null {
    let nextCheck = EARLY_CHECKS.first;
    const queue = this.#queue;
    for (let batch = 0; batch * BATCH < queue.count; batch++) {
      const visited = this.#visitedByHelper(batch);
      const fault = visited === null ? this.#visit(batch) : this.#merge(visited);
      if (fault !== null) return fault;
      if (this.#graph === null) queue.batches[batch] = null;
      if (this.#current + 1 < nextCheck) continue;
      nextCheck *= EARLY_CHECKS.factor;
      const early = this.#checkLiveness();
      if (early !== null) return early;
    }
    return this.#checkLiveness();
  }

  #checkLiveness(): LivenessFault | null {
    const { liveness } = this.#model;
    if (liveness === undefined || this.#graph === null) return null;
    this.#visitor.evaluating = "";
    explored.level = null;
    this.#liveness ??= new LivenessChecker(liveness(), this.#graph, this.#queue, this.#visitor);
    return this.#liveness.check(() => this.#options.onProgress?.(this.#progress()));
  }

  /** Goes on to the next state of the queue. */
  #advance(): void {
    this.#graph?.startState();
    if (++this.#current === this.#levelEnd) {
      this.#depth++;
      this.#levelEnd = this.#queue.count;
    }
  }

  /** Reports the progress if it is due, and drops the values that no waiting state needs. */
  #betweenStates(isDue: boolean): void {
    const visitor = this.#visitor;
    if (isDue || visitor.generated >= this.#reported + PROGRESS_EVERY.generated) {
      this.#reported = visitor.generated;
      this.#options.onLabels?.(visitor.labels);
      this.#options.onProgress?.(this.#progress());
    }
    if (!visitor.needsTidying) return;
    visitor.tidy((old) => {
      this.#queue.batches.forEach((waiting, batch) => {
        if (waiting === null) return;
        const vectors = this.#queue.vectorsOf(batch);
        vectors.set(unpack(visitor.numbering, pack(old, vectors)));
      });
    });
  }

  /** The batch may still grow while it is visited. */
  #visit(batch: number): Fault | null {
    const vectors = this.#queue.batches[batch] as Int32Array;
    const width = this.#model.variables.length;
    for (let i = 0; i < BATCH && this.#current + 1 < this.#queue.count; i++) {
      this.#advance();
      this.#betweenStates(i % PROGRESS_EVERY.explored === 0);
      explored.level = this.#depth;
      const fault = this.#visitor.visit(vectors, i * width);
      if (fault !== null) return fault;
    }
    return null;
  }

  /** Offers later batches to the helpers, and returns their result for this one, if there is any. */
  #visitedByHelper(batch: number): VisitedBatch | null {
    const { helpers } = this.#options;
    if (helpers === undefined || this.#model.usesTlcGet) return null;
    const full = Math.floor(this.#queue.count / BATCH);
    this.#offered = Math.max(this.#offered, batch + 1);
    for (; this.#offered < Math.min(full, batch + helpers.reach); this.#offered++) {
      const vectors = this.#queue.vectorsOf(this.#offered);
      helpers.offer(this.#offered, this.#seen, () => pack(this.#visitor.numbering, vectors));
    }
    const visited = helpers.take(batch);
    return visited?.choices.length && ownChoices.places === null ? null : visited;
  }

  /** Adds the states that a helper has found, as if this thread had visited the batch. */
  #merge({ states, found, edges, actions, labels, choices }: VisitedBatch): null {
    for (const place of choices) ownChoices.places?.add(place);
    const vectors = unpack(this.#visitor.numbering, states);
    const width = this.#model.variables.length;
    for (let parent = 0, i = 0, at = 0; parent < BATCH; parent++) {
      this.#advance();
      for (; at < edges.length && edges[at] === parent; at += 4)
        this.#graph?.add(edges[at + 2] as number, edges[at + 3] as number, edges[at + 1] as number);
      for (; 4 * i < found.length && found[4 * i] === parent; i++) {
        if (this.#seen.add(found[4 * i + 2] as number, found[4 * i + 3] as number))
          this.#queue.add(vectors, i * width, this.#current, found[4 * i + 1] as number);
      }
    }
    for (const [action, count] of actions) this.#visitor.count(action, count);
    for (const [label, count] of labels) this.#visitor.countLabel(label, count);
    this.#betweenStates(true);
    return null;
  }

  /** An evaluation error is a result, as in TLC. An uncertain one makes the model unsupported. */
  #errorFound(error: unknown): Found {
    // Compiled code recurses on JavaScript's stack, so an overflow is an error of the model. Any
    // other error of JavaScript is not a result, and is passed on.
    const isTooDeep = error instanceof RangeError && error.message.includes("call stack");
    const met = isTooDeep
      ? new EvaluationError("A recursion of the model does not end, or is too deep.")
      : error;
    if (!(met instanceof EvaluationError || met instanceof RefusedError)) throw met;

    const name = this.#liveness?.isInFairness ? "the fairness" : this.#visitor.evaluating;
    const location = this.#model.places[name];
    const where = location === undefined ? `module ${this.#model.name}` : `${name}, ${location}`;
    const { message } = met;
    const isUncertain = met instanceof EvaluationError && !met.isCertain;
    const facts = {
      reason: met.facts.reason,
      place: met.facts.place ?? parseLocation(location),
      definition: location && name,
      original: { message, isUncertain },
    };
    if (met instanceof EvaluationError && met.isCertain)
      return { kind: "error", name: `${message}\nIt is met in ${where}.`, facts, choice: null };
    const doubt = isUncertain
      ? "\nIt is not certain that TLC meets this error, so the expression is not covered by the compiled engine."
      : "";
    throw new RefusedError(`${message}${doubt} It is met in ${where}.`, facts);
  }

  /** The states from an initial one to the violation. The plain code generates them again. */
  #trace({ name, choice }: Found): readonly TakenStep[] {
    // An error in a temporal formula is met in a state that was explored earlier.
    const labelled = this.#liveness?.labels.state ?? NO_STATE;
    const choices = this.#queue.choicesTo(labelled === NO_STATE ? this.#current : labelled);
    const steps: TakenStep[] = [];
    for (const each of choice === null ? choices : [...choices, choice]) {
      explored.level = steps.length;
      steps.push(this.#stepAfter(steps.at(-1)?.state ?? null, each));
    }
    if (choice !== null && !this.#isViolated(name, steps))
      throw new Error(`The counterexample that was generated again does not violate ${name}.`);
    return steps;
  }

  #isViolated(name: string, steps: readonly TakenStep[]): boolean {
    const { invariants, initialProperties, stepProperties } = this.#model;
    const last = (steps.at(-1) as TakenStep).state;
    const before = steps.at(-2)?.state;
    const isFalse = (now: State) => (each: StepPredicate) =>
      each.name === name && !each.holds(now, last);
    if (invariants.some(isFalse(last))) return true;
    return before === undefined
      ? initialProperties.some(isFalse(last))
      : stepProperties.some(isFalse(before));
  }

  /** The successor at a position. If `before` is null, it is the initial state at that position. */
  #stepAfter(before: State | null, choice: number): TakenStep {
    const step = this.#visitor.findStep(before, (_, position) => position === choice);
    if (step === null) throw new Error("A state of a counterexample was not found again.");
    return step;
  }
}
