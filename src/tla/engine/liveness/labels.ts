/**
 * The truth of atoms in the states and steps of the graph. Each is evaluated when it is first needed.
 * Most never are: one enabled action shows that a behavior cannot stop in a state.
 */
import { BATCH, type Queue } from "../numbered/queue.ts";
import { grown } from "../numbered/rows.ts";
import type { Visitor } from "../visitor.ts";
import type { Atom, Formula } from "./formula.ts";
import type { StateGraph } from "./graph.ts";

const KNOWN = 2;
const TRUE = 1;

export class Labels {
  readonly #atoms: readonly Atom[];
  readonly #graph: StateGraph;
  readonly #queue: Queue;
  readonly #visitor: Visitor;
  /** For each atom, two bits for each state or edge. */
  readonly #bits: Int32Array[];
  /** The state that the visitor's step has, and the edge whose next state it has. */
  state = -1;
  #edge = -1;
  /** The position of the atom that is being evaluated, or -1. */
  atom = -1;

  constructor(atoms: readonly Atom[], graph: StateGraph, queue: Queue, visitor: Visitor) {
    this.#atoms = atoms;
    this.#graph = graph;
    this.#queue = queue;
    this.#visitor = visitor;
    this.#bits = atoms.map(() => new Int32Array(0));
  }

  /** Whether a formula without temporal operators holds of an edge, which leaves `state`. */
  holds({ kind, parts, atom }: Formula, state: number, edge: number): boolean {
    if (atom >= 0) return this.#lookUp(atom, state, edge) === (kind === "atom");
    const decisive = kind === "or";
    for (let i = 0; i < parts.length; i++)
      if (this.holds(parts[i] as Formula, state, edge) === decisive) return decisive;
    return !decisive;
  }

  #lookUp(position: number, state: number, edge: number): boolean {
    const atom = this.#atoms[position] as Atom;
    if (atom.kind === "change" && edge === this.#graph.starts.at(state)) return false;
    const index = atom.kind === "state" ? state : edge;
    const word = index >> 4;
    const shift = 2 * (index & 15);
    let bits = this.#bits[position] as Int32Array;
    if (word >= bits.length) {
      bits = grown(bits, word + 1);
      this.#bits[position] = bits;
    }
    const known = (bits[word] as number) >> shift;
    if (known & KNOWN) return (known & TRUE) !== 0;
    if (state !== this.state) this.#loadState(state);
    if (atom.kind !== "state" && edge !== this.#edge) this.#loadEdge(edge);
    this.atom = position;
    const isTrue = this.#visitor.evaluateAtom(atom, position);
    this.atom = -1;
    bits[word] = (bits[word] as number) | ((isTrue ? KNOWN | TRUE : KNOWN) << shift);
    return isTrue;
  }

  #loadState(state: number): void {
    this.#visitor.setNow(this.#findBatch(state), this.#findOffset(state));
    this.state = state;
    this.#edge = -1;
  }

  #loadEdge(edge: number): void {
    const choice = this.#graph.choices?.at(edge) ?? -1;
    const target = this.#graph.targets.at(edge);
    if (choice >= 0) this.#visitor.setSuccessor(choice);
    else this.#visitor.setAfter(this.#findBatch(target), this.#findOffset(target));
    this.#edge = edge;
  }

  #findBatch(state: number): Int32Array {
    return this.#queue.batches[Math.floor(state / BATCH)] as Int32Array;
  }

  #findOffset(state: number): number {
    return (state % BATCH) * this.#visitor.step.width;
  }
}
