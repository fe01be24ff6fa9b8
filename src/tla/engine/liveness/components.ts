/** Strongly connected components, by Tarjan's algorithm without recursion. */
import { IntegerList } from "./graph.ts";
import type { Product } from "./product.ts";

/** The arcs inside each component, one component after the other, and where each component ends. */
export interface Partition {
  readonly arcs: Int32Array;
  readonly ends: Int32Array;
}

/** Splits parts of one product. The time for a part does not depend on the size of the whole. */
export class Components {
  readonly #product: Product;
  readonly #isAllowed: Uint8Array;
  /** For a node: 0 before its visit, then its height on the stack, and at last minus its component. */
  readonly #marks: Int32Array;
  readonly #stack = new IntegerList();
  /** For each node whose visit is interrupted: its next arc, and the least height that it reaches. */
  readonly #path = new IntegerList();
  #count = 0;

  constructor(product: Product) {
    this.#product = product;
    this.#isAllowed = new Uint8Array(product.targets.length);
    this.#marks = new Int32Array(product.states.length);
  }

  /** The components that these arcs form, in the order of their first arcs. Arcs keep their order. */
  split(arcs: Int32Array): Partition {
    const { sources, targets } = this.#product;
    const marks = this.#marks;
    for (let i = 0; i < arcs.length; i++) {
      const arc = arcs[i] as number;
      this.#isAllowed[arc] = 1;
      marks[sources.at(arc)] = 0;
      marks[targets.at(arc)] = 0;
    }
    this.#count = 0;
    for (let i = 0; i < arcs.length; i++) {
      const node = sources.at(arcs[i] as number);
      if (marks[node] === 0) this.#visit(node);
    }
    return this.#group(arcs);
  }

  #visit(root: number): void {
    const { starts, sources, targets } = this.#product;
    const marks = this.#marks;
    const stack = this.#stack;
    const path = this.#path;
    let node = root;
    let arc = starts.at(node);
    let least = this.#enter(node);
    for (;;) {
      if (arc < starts.at(node + 1)) {
        const mark = this.#isAllowed[arc] === 1 ? (marks[targets.at(arc)] as number) : -1;
        if (mark === 0) {
          path.push(arc);
          path.push(least);
          node = targets.at(arc);
          arc = starts.at(node);
          least = this.#enter(node);
          continue;
        }
        if (mark > 0 && mark < least) least = mark;
        arc++;
        continue;
      }
      if (least === marks[node]) {
        this.#count++;
        while (stack.length >= least) marks[stack.at(--stack.length)] = -this.#count;
      }
      if (path.length === 0) return;
      least = Math.min(least, path.at(--path.length));
      arc = path.at(--path.length);
      node = sources.at(arc++);
    }
  }

  #enter(node: number): number {
    this.#stack.push(node);
    this.#marks[node] = this.#stack.length;
    return this.#stack.length;
  }

  /** The component that has both ends of an arc, from 1. It is 0 for an arc between two. */
  #findComponent(arc: number): number {
    const mark = this.#marks[this.#product.sources.at(arc)] as number;
    return mark === this.#marks[this.#product.targets.at(arc)] ? -mark : 0;
  }

  /** A counting sort. */
  #group(arcs: Int32Array): Partition {
    const sizes = new Int32Array(this.#count + 1);
    for (let i = 0; i < arcs.length; i++) {
      const component = this.#findComponent(arcs[i] as number);
      sizes[component] = (sizes[component] as number) + 1;
      this.#isAllowed[arcs[i] as number] = 0;
    }
    const sorted = new Int32Array(arcs.length - (sizes[0] as number));
    const positions = new Int32Array(this.#count + 1);
    const ends = new IntegerList();
    for (let i = 0, end = 0; i < arcs.length; i++) {
      const component = this.#findComponent(arcs[i] as number);
      if (component === 0) continue;
      let position = positions[component] as number;
      if (position === 0) {
        position = end;
        end += sizes[component] as number;
        ends.push(end);
      }
      sorted[position] = arcs[i] as number;
      positions[component] = position + 1;
    }
    return { arcs: sorted, ends: ends.items.subarray(0, ends.length) };
  }
}
