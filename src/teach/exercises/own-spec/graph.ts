/** All states of the reader's design, breadth first, each with the state of Shard.tla that it stands for. */
import { ListedSet } from "../../../tla/engine/listed-set.ts";
import { type PrintedValue, parseValue } from "../../../tla/engine/printed-value.ts";
import type { Progress } from "../../../tla/engine/search.ts";
import { union } from "../../../tla/engine/set-operators.ts";
import { elements } from "../../../tla/engine/sets.ts";
import { show } from "../../../tla/engine/show.ts";
import type { State, TakenStep } from "../../../tla/engine/spec.ts";
import type { Value } from "../../../tla/engine/values.ts";
import type { ShownStep } from "../../../tla/model-check/texts/check-texts.ts";
import { type Design, GROUPS, type Group, type GroupView, NETWORK } from "./design.ts";

/** The step that the check adds: a message that the design has removed is in the network again. */
export const DUPLICATE = "(the network repeats a message)";

/** A design for this exercise has a few hundred states, and behaviors of about 20 steps. */
export const LIMITS = { states: 30_000, depth: 80 };

/** A state of the design, with what the check remembers of the behavior that led to it. */
export interface Node extends TakenStep {
  readonly parent: Node | null;
  readonly depth: number;
  readonly groups: Readonly<Record<Group, GroupView>>;
  /** The variables of Shard.tla. While no group serves, the counter keeps its last value. */
  readonly owners: readonly Group[];
  readonly counter: number;
  /** The counter with which B began to serve. Null before that. */
  readonly moved: number | null;
  /** Every message so far, by its text. Null once the network has repeated one. */
  readonly sent: ReadonlyMap<string, Value> | null;
  /** The nodes from which a step of the design leads here. */
  readonly sources: Node[];
}

export interface SearchOptions {
  /** Whether the network loses each message at once. */
  readonly losesAll: boolean;
  /** Gets each step, also one to a known state. It may throw, to end the search. */
  readonly onStep: (node: Node) => void;
  readonly onProgress: (progress: Progress) => void;
}

export class Graph {
  /** In the order of their depth. */
  readonly nodes: Node[] = [];
  /** The node whose steps are being made. After an error, it is where that happened. */
  current: Node | null = null;
  readonly #design: Design;
  readonly #options: SearchOptions;
  readonly #known = new Map<string, Node>();
  #generated = 0;

  constructor(design: Design, options: SearchOptions) {
    this.#design = design;
    this.#options = options;
  }

  /** @returns whether it has visited all states within `LIMITS` */
  search(): boolean {
    const { nodes } = this;
    for (const step of this.#design.steps(null)) this.#add(step, null);
    // The loop also visits the nodes that it adds.
    for (const [index, node] of nodes.entries()) {
      if (nodes.length > LIMITS.states || node.depth > LIMITS.depth) return false;
      this.current = node;
      for (const step of [...this.#design.steps(node.state), ...duplicatesIn(node)])
        this.#add(step, node);
      this.#options.onProgress({
        generatedStates: this.#generated,
        distinctStates: nodes.length,
        depth: node.depth,
        queue: nodes.length - index - 1,
      });
    }
    return true;
  }

  #add({ action, state }: TakenStep, parent: Node | null): void {
    this.#generated++;
    if (this.#options.losesAll) state[NETWORK] = new ListedSet([]);
    const node = nodeOf(this.#design, { action, state }, parent);
    this.#options.onStep(node);
    const values = this.#design.variables.map((name) => show(state[name] as Value));
    const sent = node.sent && [...node.sent.keys()].sort();
    const key = JSON.stringify([values, node.counter, node.moved, sent]);
    if (!this.#known.has(key)) {
      this.#known.set(key, node);
      this.nodes.push(node);
    }
    // A design must not need a duplicate to go on.
    if (parent !== null && action !== DUPLICATE) this.#known.get(key)?.sources.push(parent);
  }
}

function nodeOf(design: Design, step: TakenStep, parent: Node | null): Node {
  const groups = { A: design.view(step.state, "A"), B: design.view(step.state, "B") };
  const hasRepeated = step.action === DUPLICATE || parent?.sent === null;
  return {
    ...step,
    parent,
    depth: (parent?.depth ?? 0) + 1,
    groups,
    owners: GROUPS.filter((group) => groups[group].counter !== null),
    counter: groups.A.counter ?? groups.B.counter ?? parent?.counter ?? 0,
    moved: parent?.moved ?? groups.B.counter,
    sent: hasRepeated ? null : new Map([...(parent?.sent ?? []), ...messagesIn(step.state)]),
    sources: [],
  };
}

function messagesIn(state: State): ReadonlyMap<string, Value> {
  return new Map(elements(state[NETWORK] as Value).map((message) => [show(message), message]));
}

/** One duplicate a behavior is enough to show a fault, and keeps a finite design finite. */
function duplicatesIn({ state, sent }: Node): readonly TakenStep[] {
  const present = messagesIn(state);
  return [...(sent ?? [])]
    .filter(([text]) => !present.has(text))
    .map(([, message]) => ({
      action: DUPLICATE,
      state: { ...state, [NETWORK]: union(state[NETWORK] as Value, new ListedSet([message])) },
    }));
}

/** The set `owners` of Shard.tla, as TLC prints it. */
export function showOwners({ owners }: Node): string {
  return `{${owners.map(show).join(", ")}}`;
}

/** A variable with one value for each group is shown as two, so that a step marks only its own. */
function byGroup(name: string, value: PrintedValue): readonly (readonly [string, PrintedValue])[] {
  const parts = value.kind === "record" ? [...value.parts] : [];
  if (parts.map(([key]) => key).join() !== GROUPS.join()) return [[name, value]];
  return parts.map(([group, part]) => [`${name}["${group}"]`, part]);
}

/** The behavior that leads to a node. Each state also has the variables of Shard.tla. */
export function traceTo(last: Node | null): readonly ShownStep[] {
  const steps: ShownStep[] = [];
  for (let node = last; node !== null; node = node.parent) {
    const texts = [
      ["Shard!owners", showOwners(node)],
      ["Shard!counter", String(node.counter)],
      ...Object.entries(node.state).map(([name, value]) => [name, show(value as Value)]),
    ];
    const state = new Map(
      texts.flatMap(([name = "", text = ""]) => byGroup(name, parseValue(text))),
    );
    steps.unshift({ action: node.action, state });
  }
  return steps;
}
