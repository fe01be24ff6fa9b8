/** The fingerprint of a state of a model: of its variables, or of its VIEW. */
import type { CompiledSpec } from "../spec.ts";
import { FunctionValue, forced, type Value } from "../values.ts";
import { Identity } from "./identity.ts";
import { NONE, type Numbering } from "./numbering.ts";
import { permutationsOf } from "./symmetry.ts";
import { ValueHashes } from "./value-hashes.ts";

/** A longer tuple is hashed as one value. */
const MAX_PARTS = 64;

export class StateIdentity {
  /** The last fingerprint. It is kept here, so that no pair is allocated. */
  lane1 = 0;
  lane2 = 0;
  readonly #numbering: Numbering;
  readonly #hashes: ValueHashes;
  /** By the length of the vectors. */
  readonly #identities: (Identity | undefined)[] = [];
  readonly #parts = new Int32Array(MAX_PARTS);
  /** The positions of the variables that the view consists of. Null if it is more than that. */
  readonly #viewed: readonly number[] | null;
  /** Whether the view must be evaluated, and given to `ofView`. */
  readonly needsView: boolean;

  constructor(spec: CompiledSpec, numbering: Numbering) {
    this.#numbering = numbering;
    this.#hashes = new ValueHashes(numbering, permutationsOf(spec));
    const viewed = spec.viewed?.map((name) => spec.variables.indexOf(name)) ?? [];
    this.#viewed = viewed.length > 0 && viewed.length <= MAX_PARTS ? viewed : null;
    this.needsView = spec.view !== null && this.#viewed === null;
  }

  /** How many words the hashes of the values take. */
  get size(): number {
    return this.#hashes.size;
  }

  /** Call it when the numbering has restarted. */
  restart(): void {
    this.#hashes.restart();
    this.#identities.length = 0;
  }

  ofState(vector: Int32Array): void {
    const viewed = this.#viewed;
    if (viewed === null) {
      this.#compute(vector, vector.length);
      return;
    }
    for (let i = 0; i < viewed.length; i++) this.#parts[i] = vector[viewed[i] as number] as number;
    this.#compute(this.#parts, viewed.length);
  }

  /**
   * A view is mostly a tuple. Its parts are hashed as a vector, so that no value is
   * numbered for each state.
   *
   * @param isSettled see `numberOfSettled`. Without it, the result is false for a lazy view.
   */
  ofView(given: Value, isSettled: boolean): boolean {
    const view = forced(given);
    const size = view instanceof FunctionValue && view.domain.kind === "tuple" && view.domain.size;
    // With one part, the vector would be that of a view which is not a tuple.
    const parts = size && size > 1 && size <= MAX_PARTS ? (view as FunctionValue).list() : [view];
    for (let i = 0; i < parts.length; i++) {
      const part = parts[i] as Value;
      const numbering = this.#numbering;
      this.#parts[i] = isSettled ? numbering.numberOfSettled(part) : numbering.numberOf(part);
      if (this.#parts[i] === NONE) return false;
    }
    this.#compute(this.#parts, parts.length);
    return true;
  }

  #compute(vector: Int32Array, length: number): void {
    this.#identities[length] ??= new Identity(this.#hashes, length);
    const identity = this.#identities[length];
    identity.compute(vector);
    this.lane1 = identity.lane1;
    this.lane2 = identity.lane2;
  }
}
