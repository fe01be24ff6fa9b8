/**
 * The product of the explored states and a tableau. Its edges are called *arcs*, to tell them from
 * those of the state graph. Nodes and arcs are numbered breadth first, so a smaller number has a
 * path that is no longer.
 */
import { IntegerList, type StateGraph } from "./graph.ts";
import type { Tableau } from "./tableau.ts";

export class Product {
  // For each node: its two parts, the arc that found it (or -1), and its first arc.
  readonly states = new IntegerList();
  readonly tableauNodes = new IntegerList();
  readonly foundBy = new IntegerList();
  readonly starts = new IntegerList();
  // For each arc: its two nodes, and its edge in the state graph.
  readonly sources = new IntegerList();
  readonly targets = new IntegerList();
  readonly edges = new IntegerList();
  /** The nodes of one state form a chain: for each state its last, and for each node the one before. */
  readonly #last: Int32Array;
  readonly #before = new IntegerList();

  /** @param tick is called for each node, and may throw to end the work */
  constructor(graph: StateGraph, tableau: Tableau, tick: () => void) {
    const explored = graph.starts.length;
    this.#last = new Int32Array(explored).fill(-1);
    for (let state = 0; state < Math.min(graph.initialStates, explored); state++)
      this.#number(state, 0, -1);
    for (let node = 0; node < this.states.length; node++) {
      tick();
      this.#addArcs(node, graph, tableau);
    }
    this.starts.push(this.targets.length);
  }

  #addArcs(node: number, graph: StateGraph, tableau: Tableau): void {
    const state = this.states.at(node);
    this.starts.push(this.targets.length);
    for (let edge = graph.starts.at(state), end = graph.findEnd(state); edge < end; edge++) {
      const target = graph.targets.at(edge);
      if (target >= graph.starts.length) continue;
      const next = tableau.follow(this.tableauNodes.at(node), state, edge);
      for (let i = 0; i < next.length; i++) {
        this.targets.push(this.#number(target, next[i] as number, this.targets.length));
        this.sources.push(node);
        this.edges.push(edge);
      }
    }
  }

  #number(state: number, tableauNode: number, arc: number): number {
    const last = this.#last[state] as number;
    for (let node = last; node >= 0; node = this.#before.at(node))
      if (this.tableauNodes.at(node) === tableauNode) return node;
    this.#last[state] = this.states.length;
    this.#before.push(last);
    this.states.push(state);
    this.tableauNodes.push(tableauNode);
    this.foundBy.push(arc);
    return this.states.length - 1;
  }

  /** The arcs of a shortest path from an initial node. */
  findPrefix(node: number): number[] {
    const arcs: number[] = [];
    for (let arc = this.foundBy.at(node); arc >= 0; arc = this.foundBy.at(this.sources.at(arc)))
      arcs.push(arc);
    return arcs.reverse();
  }

  /** A shortest path of allowed arcs whose last one is wanted. There must be one. */
  findPath(from: number, allowed: Uint8Array, isWanted: (arc: number) => boolean): number[] {
    const foundBy = new Int32Array(this.states.length).fill(-1);
    const queue = new IntegerList();
    queue.push(from);
    for (let i = 0; i < queue.length; i++) {
      const node = queue.at(i);
      for (let arc = this.starts.at(node); arc < this.starts.at(node + 1); arc++) {
        if (allowed[arc] === 0) continue;
        if (isWanted(arc)) {
          const path = [arc];
          for (let at = node; at !== from; at = this.sources.at(foundBy[at] as number))
            path.push(foundBy[at] as number);
          return path.reverse();
        }
        const target = this.targets.at(arc);
        if (foundBy[target] !== -1) continue;
        foundBy[target] = arc;
        queue.push(target);
      }
    }
    throw new Error("A strongly connected component lacks a path.");
  }
}
