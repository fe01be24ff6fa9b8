/** Checks the liveness properties of a model, on the states that a search has explored so far. */
import { RefusedError } from "../errors.ts";
import type { Queue } from "../numbered/queue.ts";
import type { Liveness, State, TakenStep, Temporal } from "../spec.ts";
import type { Visitor } from "../visitor.ts";
import { holdsOnLasso } from "./evaluate.ts";
import { type Lasso, LoopSearch } from "./fair-loop.ts";
import { listAtoms, Normalizer, splitFormula } from "./formula.ts";
import type { StateGraph } from "./graph.ts";
import { Labels } from "./labels.ts";

/** How a behavior goes on after its last state. */
export interface Loop {
  /** The position in the trace to which it returns, from 0. */
  readonly start: number;
  /** The action of that step. Null if the behavior stutters for ever. */
  readonly action: string | null;
}

/** A fair behavior that violates a property. */
export interface LivenessFault {
  readonly name: string;
  readonly trace: readonly TakenStep[];
  readonly loop: Loop;
}

/** `onProgress` is called after so many small pieces of work. */
const TICKS = 1 << 14;

function makeTicker(onProgress: () => void): () => void {
  let ticks = 0;
  return () => {
    if (++ticks % TICKS === 0) onProgress();
  };
}

export class LivenessChecker {
  readonly labels: Labels;
  readonly #liveness: Liveness;
  readonly #graph: StateGraph;
  readonly #queue: Queue;
  readonly #visitor: Visitor;
  readonly #normalizer: Normalizer;

  constructor(liveness: Liveness, graph: StateGraph, queue: Queue, visitor: Visitor) {
    const atoms = listAtoms(liveness);
    this.#liveness = liveness;
    this.#graph = graph;
    this.#queue = queue;
    this.#visitor = visitor;
    this.#normalizer = new Normalizer(atoms);
    this.labels = new Labels(atoms, graph, queue, visitor);
  }

  /** The first property that is violated. A violation in a part of the graph is one in the whole. */
  check(onProgress: () => void): LivenessFault | null {
    const tick = makeTicker(onProgress);
    const fairness = this.#normalizer.normalize(this.#liveness.fairness);
    for (const { name, formula } of this.#liveness.properties) {
      this.#visitor.evaluating = name;
      const negation = this.#normalizer.normalize({ kind: "not", parts: [formula] });
      // One case at a time keeps the product small. Cases about the loop all have the same product.
      for (const wanted of negation.scope === "loop" ? [negation] : splitFormula("or", negation)) {
        const lasso = new LoopSearch(this.#graph, this.labels, fairness, wanted, tick).run();
        if (lasso !== null) return this.#confirm(name, formula, lasso);
      }
    }
    // The search goes on, and changes the visitor's step.
    this.labels.state = -1;
    return null;
  }

  /** Without a fair behavior, every liveness property holds. */
  hasFairBehavior(onProgress: () => void): boolean {
    const fairness = this.#normalizer.normalize(this.#liveness.fairness);
    const anything = this.#normalizer.normalize({ kind: "and", parts: [] });
    return (
      new LoopSearch(this.#graph, this.labels, fairness, anything, makeTicker(onProgress)).run() !==
      null
    );
  }

  /** Whether the atom that is being evaluated belongs to the specification. */
  get isInFairness(): boolean {
    const { atom } = this.labels;
    return atom >= 0 && atom < listAtoms({ ...this.#liveness, properties: [] }).length;
  }

  /** The plain code takes the steps again, and evaluates the fairness and the property on them. */
  #confirm(name: string, property: Temporal, { initial, prefix, loop }: Lasso): LivenessFault {
    const [choice] = this.#queue.choicesTo(initial);
    let last =
      this.#visitor.findStep(null, (_, position) => position === choice) ?? this.#fail(name);
    const steps = [last];
    for (const edge of [...prefix, ...loop]) {
      last = this.#takeEdge(last.state, edge) ?? this.#fail(name);
      steps.push(last);
    }
    if (loop.length === 0) steps.push({ action: null, state: last.state });
    const states = steps.map(({ state }) => state);
    const start = prefix.length;
    const identify = (state: State) => this.#visitor.identify(state).join();
    const isCounterexample =
      identify(last.state) === identify(states[start] as State) &&
      holdsOnLasso(this.#liveness.fairness, states, start) &&
      !holdsOnLasso(property, states, start);
    if (!isCounterexample) this.#fail(name);
    const { action } = steps.pop() as TakenStep;
    return { name, trace: steps, loop: { start, action } };
  }

  /** Under a VIEW, different steps may lead to the edge's target. Its own is tried first. */
  #takeEdge(before: State, edge: number): TakenStep | null {
    const graph = this.#graph;
    const visitor = this.#visitor;
    const choice = graph.choices?.at(edge);
    const fits = (state: State) =>
      visitor.isWithinConstraints(before, state) &&
      graph.hasFingerprint(graph.targets.at(edge), ...visitor.identify(state));
    const own =
      choice !== undefined && visitor.findStep(before, (state, i) => i === choice && fits(state));
    return own || visitor.findStep(before, fits);
  }

  #fail(name: string): never {
    if (this.#graph.choices === null)
      throw new Error(`The counterexample that was generated again does not violate ${name}.`);
    this.#visitor.evaluating = "VIEW";
    throw new RefusedError(
      `The VIEW merges states that differ in their steps, or in what ${name} or the fairness reads. Liveness with such a VIEW is not covered by the compiled engine.`,
    );
  }
}
