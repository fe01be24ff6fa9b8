/** How another thread helps a search: it visits a batch of states, and reports what may be new. */

import { ownChoices } from "./logic.ts";
import type { Model } from "./model.ts";
import { Fingerprints } from "./numbered/fingerprints.ts";
import { type PackedStates, pack, unpack } from "./numbered/packing.ts";
import { BATCH } from "./numbered/queue.ts";
import { TUNING, type Tuning, Visitor } from "./visitor.ts";

/** A batch in which nothing is wrong. */
export interface VisitedBatch {
  /** The successors that may be new, in the order in which they were generated. */
  readonly states: PackedStates;
  /** For each: its parent's place in the batch, its choice (see `Queue`), and its two lanes. */
  readonly found: Int32Array;
  /** The same for all successors, if the model has liveness. */
  readonly edges: Int32Array;
  /** The helper's `ownChoices`. */
  readonly choices: readonly string[];
  /** How many states each action has generated. */
  readonly actions: ReadonlyMap<string, number>;
  readonly labels: ReadonlyMap<string, number>;
}

/** Other threads, as a search sees them. */
export interface Helpers {
  /** How many batches ahead of the search they may work. */
  readonly reach: number;
  /** Offers a batch. The batches come in their order, and the helpers may leave any. */
  offer(batch: number, seen: Fingerprints, states: () => PackedStates): void;
  /** The result for a batch. With null, the search visits the batch itself. */
  take(batch: number): VisitedBatch | null;
}

/** A helper forgets what it has reported after so many states. The search has those by then. */
const MAX_REPORTED = 1 << 15;

/** One helper. It must get its batches in their order. */
export class BatchVisitor {
  readonly #visitor: Visitor;
  #seen = new Fingerprints();
  #reported = new Fingerprints();
  #parent = 0;
  #found: number[] = [];
  #edges: number[] = [];
  #vectors: number[] = [];

  constructor(model: Model, tuning: Partial<Tuning> = {}) {
    const own = { ...TUNING, plainStates: 0, ...tuning };
    this.#visitor = new Visitor(model, own, (lane1, lane2, choice) => {
      if (model.liveness) this.#edges.push(this.#parent, choice, lane1, lane2);
      if (this.#seen.has(lane1, lane2) || !this.#reported.add(lane1, lane2)) return false;
      this.#found.push(this.#parent, choice, lane1, lane2);
      const { after } = this.#visitor.step;
      for (let i = 0; i < after.length; i++) this.#vectors.push(after[i] as number);
      return true;
    });
  }

  /**
   * Visits a batch. It returns null at a violation or an error, and for a value that cannot be sent.
   * The search then visits the batch itself, and so finds what it would find without helpers.
   *
   * @param seen the slots of the search's fingerprints
   */
  visit(batch: PackedStates, seen: Int32Array): VisitedBatch | null {
    const visitor = this.#visitor;
    visitor.taken.fill(0);
    visitor.labelled.fill(0);
    this.#seen = new Fingerprints(seen);
    if (this.#reported.count > MAX_REPORTED) this.#reported = new Fingerprints();
    this.#found = [];
    this.#edges = [];
    this.#vectors = [];
    const vectors = unpack(visitor.numbering, batch);
    try {
      for (this.#parent = 0; this.#parent < BATCH; this.#parent++) {
        if (visitor.needsTidying) this.#tidy(vectors);
        if (visitor.visit(vectors, this.#parent * visitor.step.width) !== null) return null;
      }
    } catch {
      return null;
    }
    const states = pack(visitor.numbering, new Int32Array(this.#vectors));
    if (states.lazyValues.length > 0) return null;
    return {
      states,
      found: new Int32Array(this.#found),
      edges: new Int32Array(this.#edges),
      choices: [...(ownChoices.places ?? [])],
      actions: visitor.actions,
      labels: visitor.labels,
    };
  }

  #tidy(batch: Int32Array): void {
    const { numbering } = this.#visitor;
    this.#visitor.tidy((old) => {
      batch.set(unpack(numbering, pack(old, batch)));
      this.#vectors = [...unpack(numbering, pack(old, new Int32Array(this.#vectors)))];
    });
  }
}
