/**
 * Finds a behavior that satisfies a formula: a path to a loop in the product with its tableau.
 *
 * The steps that a behavior repeats for ever lie in one strongly connected component. First it tries
 * the loop through all arcs of a component. If that lacks a step for `[]<>p`, so does each smaller
 * loop. If it violates `<>[]p`, the arcs without p are removed, and the components of the rest are
 * tried. So each condition of strong fairness splits a component at most once.
 */
import { Components } from "./components.ts";
import { type Formula, splitFormula } from "./formula.ts";
import { IntegerList, type StateGraph } from "./graph.ts";
import type { Labels } from "./labels.ts";
import { Product } from "./product.ts";
import { Tableau } from "./tableau.ts";

/** A behavior, as edges of the state graph without stuttering. With an empty loop, it stops. */
export interface Lasso {
  readonly initial: number;
  readonly prefix: readonly number[];
  readonly loop: readonly number[];
}

/** The arcs from `start` up to `end`. Most components have one arc, and a view of it costs more. */
interface Component {
  readonly arcs: Int32Array;
  readonly start: number;
  readonly end: number;
}

export class LoopSearch {
  readonly #graph: StateGraph;
  readonly #labels: Labels;
  readonly #tableau: Tableau;
  readonly #product: Product;
  readonly #components: Components;
  readonly #tick: () => void;
  /** The spec's conditions on the loop. The one that was violated last comes first. */
  readonly #fairness: Formula[];
  /** The fair component with the shortest prefix so far, and its first arc. */
  #best: Component | null = null;
  #bestArc = Infinity;

  /** @param tick is called often, and may throw to end the search */
  constructor(
    graph: StateGraph,
    labels: Labels,
    fairness: Formula,
    wanted: Formula,
    tick: () => void,
  ) {
    const assumed = splitFormula("and", fairness);
    this.#graph = graph;
    this.#labels = labels;
    this.#tick = tick;
    this.#fairness = assumed.filter(({ scope }) => scope === "loop");
    this.#tableau = new Tableau(
      [wanted, ...assumed.filter(({ scope }) => scope !== "loop")],
      labels,
    );
    this.#product = new Product(graph, this.#tableau, tick);
    this.#components = new Components(this.#product);
  }

  run(): Lasso | null {
    const all = new Int32Array(this.#product.targets.length);
    for (let arc = 0; arc < all.length; arc++) all[arc] = arc;
    this.#searchIn(all, []);
    return this.#best && this.#makeLasso(this.#best);
  }

  /** @param chosen the disjuncts that are being tried. The others have their own turn. */
  #searchIn(allowed: Int32Array, chosen: readonly Formula[]): void {
    const { arcs, ends } = this.#components.split(allowed);
    for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number) {
      if ((arcs[start] as number) >= this.#bestArc) return;
      const component = { arcs, start, end: ends[i] as number };
      const violated = this.#findViolated(component, chosen);
      if (violated === null) {
        this.#best = component;
        this.#bestArc = arcs[start] as number;
      } else if (component.end - start > 1) this.#shrink(component, violated, chosen);
    }
  }

  /** Searches those parts of a component in which a loop may satisfy a condition that the whole violates. */
  #shrink(component: Component, { kind, parts }: Formula, chosen: readonly Formula[]): void {
    if (kind === "or") for (const part of parts) this.#shrink(component, part, [part, ...chosen]);
    if (kind === "and")
      this.#shrink(
        component,
        parts.find((part) => !this.#satisfies(component, part)) as Formula,
        chosen,
      );
    if (kind !== "finally") return;
    const kept = new IntegerList();
    for (let i = component.start; i < component.end; i++) {
      const arc = component.arcs[i] as number;
      if (this.#holds(parts[0] as Formula, arc)) kept.push(arc);
    }
    this.#searchIn(kept.items.subarray(0, kept.length), chosen);
  }

  /**
   * A condition that the loop through all arcs violates. The obligations of any one node are enough:
   * those about the loop are never dropped, and a `<>F` that it lacks is not postponed for ever.
   */
  #findViolated(component: Component, chosen: readonly Formula[]): Formula | null {
    for (const each of chosen) if (!this.#satisfies(component, each)) return each;
    for (const each of this.#listObligations(component.arcs[component.start] as number))
      if (!this.#satisfies(component, each)) return each;
    const fairness = this.#fairness;
    for (let i = 0; i < fairness.length; i++) {
      const each = fairness[i] as Formula;
      if (this.#satisfies(component, each)) continue;
      for (let at = i; at > 0; at--) fairness[at] = fairness[at - 1] as Formula;
      fairness[0] = each;
      return each;
    }
    return null;
  }

  #satisfies(component: Component, condition: Formula): boolean {
    const { kind, parts } = condition;
    // The arcs of the product already keep to `[]F`.
    if (kind === "always") return true;
    if (kind === "and") return parts.every((part) => this.#satisfies(component, part));
    if (kind === "or") return parts.some((part) => this.#satisfies(component, part));
    const decisive = kind !== "finally";
    for (let i = component.start; i < component.end; i++)
      if (this.#meets(condition, component.arcs[i] as number) === decisive) return decisive;
    return !decisive;
  }

  /** Whether an arc has the p of `[]<>p` or `<>[]p`, or leaves a node at which `<>F` is not postponed. */
  #meets(condition: Formula, arc: number): boolean {
    if (condition.kind === "eventually") return !this.#listObligations(arc).includes(condition);
    return this.#holds(condition.parts[0] as Formula, arc);
  }

  #holds(formula: Formula, arc: number): boolean {
    const { states, sources, edges } = this.#product;
    this.#tick();
    return this.#labels.holds(formula, states.at(sources.at(arc)), edges.at(arc));
  }

  #listObligations(arc: number): readonly Formula[] {
    const { tableauNodes, sources } = this.#product;
    return this.#tableau.obligations[tableauNodes.at(sources.at(arc))] as readonly Formula[];
  }

  /** The conditions of which a loop in a fair component must meet each at some arc. */
  #listGoals(component: Component, condition: Formula): readonly Formula[] {
    const { kind, parts } = condition;
    if (kind === "often" || kind === "eventually") return [condition];
    if (kind === "and") return parts.flatMap((part) => this.#listGoals(component, part));
    const chosen = kind === "or" && parts.find((part) => this.#satisfies(component, part));
    return chosen ? this.#listGoals(component, chosen) : [];
  }

  /** The loop goes to the nearest goal that is still open, until none is, and then returns. */
  #makeLasso(component: Component): Lasso {
    const product = this.#product;
    const allowed = new Uint8Array(product.targets.length);
    for (const arc of component.arcs.subarray(component.start, component.end)) allowed[arc] = 1;
    const conditions = [...this.#listObligations(this.#bestArc), ...this.#fairness];
    let goals = conditions.flatMap((each) => this.#listGoals(component, each));
    const entry = product.sources.at(this.#bestArc);
    const paths: number[][] = [];
    const isWanted = (arc: number) =>
      goals.length > 0
        ? goals.some((goal) => this.#meets(goal, arc))
        : product.targets.at(arc) === entry;
    let node = entry;
    do {
      const path = product.findPath(node, allowed, isWanted);
      const last = path.at(-1) as number;
      goals = goals.filter((goal) => !this.#meets(goal, last));
      node = product.targets.at(last);
      paths.push(path);
    } while (goals.length > 0 || node !== entry);
    const toEntry = product.findPrefix(entry);
    const prefix = this.#listEdges(toEntry);
    const loop = this.#listEdges(paths.flat());
    // The tableau may enter its loop later than the states do.
    while (loop.length > 0 && prefix.at(-1) === loop.at(-1)) {
      loop.unshift(prefix.pop() as number);
      loop.pop();
    }
    return {
      initial: product.states.at(product.sources.at(toEntry[0] ?? this.#bestArc)),
      prefix,
      loop,
    };
  }

  /** No formula of TLA+ can tell whether a behavior has stuttering steps, so they are left out. */
  #listEdges(arcs: readonly number[]): number[] {
    const { states, sources, edges } = this.#product;
    return arcs
      .filter((arc) => edges.at(arc) !== this.#graph.starts.at(states.at(sources.at(arc))))
      .map((arc) => edges.at(arc));
  }
}
