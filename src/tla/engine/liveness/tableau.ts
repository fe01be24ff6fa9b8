/**
 * The tableau of a temporal formula, built as far as it is needed. A node has the *obligations* that
 * the rest of a behavior must meet. A step turns them into new ones, perhaps in several ways:
 * `[]F` needs F now and stays, and `<>F` needs F now or is postponed. A formula about the loop stays
 * as it is, and fair-loop.ts decides it. So fairness adds no nodes.
 */
import { RefusedError } from "../errors.ts";
import type { Formula } from "./formula.ts";
import type { Labels } from "./labels.ts";

type Obligations = readonly Formula[];

/** What earlier steps from a node have tested, and where they led. A new one has neither. */
interface Decision {
  test: Formula | null;
  ifTrue: Decision | null;
  ifFalse: Decision | null;
  nodes: readonly number[] | null;
}

const makeDecision = (): Decision => ({ test: null, ifTrue: null, ifFalse: null, nodes: null });

/** The most ways in which one step may meet the obligations of a node. */
const MAX_WAYS = 4096;

export class Tableau {
  /** By node. Node 0 has the formula itself. */
  readonly obligations: Obligations[];
  readonly #decisions = [makeDecision()];
  readonly #numbers = new Map<string, number>();
  readonly #labels: Labels;

  constructor(conjuncts: Obligations, labels: Labels) {
    this.obligations = [conjuncts];
    this.#numbers.set(conjuncts.map(({ id }) => id).join(), 0);
    this.#labels = labels;
  }

  /** The nodes to which an edge of the state graph leads. */
  follow(node: number, state: number, edge: number): readonly number[] {
    let decision = this.#decisions[node] as Decision;
    while (decision.test !== null) {
      const isTrue = this.#labels.holds(decision.test, state, edge);
      decision = (isTrue ? decision.ifTrue : decision.ifFalse) as Decision;
    }
    return decision.nodes ?? this.#record(node, state, edge);
  }

  #record(node: number, state: number, edge: number): readonly number[] {
    let decision = this.#decisions[node] as Decision;
    const ways = expandAll(this.obligations[node] as Obligations, (test) => {
      const isTrue = this.#labels.holds(test, state, edge);
      decision.test = test;
      decision.ifTrue ??= makeDecision();
      decision.ifFalse ??= makeDecision();
      decision = isTrue ? decision.ifTrue : decision.ifFalse;
      return isTrue;
    });
    decision.nodes = [...new Set(ways.map((way) => this.#number(way)))];
    return decision.nodes;
  }

  #number(way: Obligations): number {
    const sorted = way.toSorted((a, b) => a.id - b.id);
    const key = sorted.map(({ id }) => id).join();
    if (!this.#numbers.has(key)) {
      this.#numbers.set(key, this.obligations.push(sorted) - 1);
      this.#decisions.push(makeDecision());
    }
    return this.#numbers.get(key) as number;
  }
}

type Holds = (formula: Formula) => boolean;

/** For each way in which a step can begin to satisfy a formula, the obligations that are left. */
function expand(formula: Formula, holds: Holds): readonly Obligations[] {
  const { kind, parts, scope } = formula;
  if (scope === "step") return holds(formula) ? [[]] : [];
  if (scope === "loop") return [[formula]];
  if (kind === "and") return expandAll(parts, holds);
  if (kind === "always") return expandAll(parts, holds).map((way) => [...way, formula]);
  const ways: Obligations[] = [];
  for (const part of parts) {
    ways.push(...expand(part, holds));
    // No way is better than one that leaves nothing.
    if (ways.some((way) => way.length === 0)) return [[]];
  }
  return kind === "eventually" ? [...ways, [formula]] : ways;
}

function expandAll(conjuncts: Obligations, holds: Holds): readonly Obligations[] {
  let ways: readonly Obligations[] = [[]];
  for (const conjunct of conjuncts) {
    const more = expand(conjunct, holds);
    if (ways.length * more.length > MAX_WAYS) {
      throw new RefusedError(
        `A temporal formula with more than ${MAX_WAYS} cases in one step is not covered by the compiled engine.`,
      );
    }
    ways = dropSupersets(
      ways.flatMap((way) => more.map((each) => [...new Set([...way, ...each])])),
    );
    if (ways.length === 0) break;
  }
  return ways;
}

/** A behavior that meets some obligations also meets fewer, and postpones no more of them. */
function dropSupersets(ways: readonly Obligations[]): readonly Obligations[] {
  const kept: Obligations[] = [];
  for (const way of ways.toSorted((a, b) => a.length - b.length))
    if (!kept.some((smaller) => smaller.every((each) => way.includes(each)))) kept.push(way);
  return kept;
}
