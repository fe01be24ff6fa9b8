/**
 * A spec whose evaluations are cached. It gives an answer only where all went well. After an error,
 * or for anything else that it does not handle, the search asks the plain code. So every error and
 * every violation that is reported comes from that code.
 */

import { EvaluationError, RefusedError } from "../errors.ts";
import { listAtoms } from "../liveness/formula.ts";
import { FALSE, NONE, type Numbering, TRUE } from "../numbered/numbering.ts";
import type { Step } from "../numbered/step.ts";
import type { CompiledSpec, StepPredicate } from "../spec.ts";
import type { Value } from "../values.ts";
import { Cache } from "./cache.ts";
import { NotCached } from "./not-cached.ts";
import type { Capacity, Replay } from "./replay.ts";
import type { Site } from "./site.ts";

/** Builds a spec's cached code. Its states are vectors, which only the cache reads. */
export type BuildCached = (cache: Cache) => CompiledSpec;

/** The predicates that are evaluated together. */
export const CONSTRAINTS = 0;
export const INVARIANTS = 1;
export const STEP_PROPERTIES = 2;
const NEXT = 3;

export class CachedSpec {
  readonly #step: Step;
  readonly #cache: Cache;
  readonly #replay: Replay;
  readonly #spec: CompiledSpec;
  /** By the constants above. */
  readonly #sites: readonly Site[];
  #queries: readonly number[] = [];
  /** The sites of the atoms of liveness, and their queries. Null for one that has had no answer. */
  #atoms: (Site | null)[] | null = null;
  #atomQueries: number[] = [];

  constructor(build: BuildCached, step: Step, numbering: Numbering, capacity: Capacity) {
    this.#step = step;
    const cache = new Cache(step, numbering, capacity);
    const spec = build(cache);
    this.#cache = cache;
    this.#replay = cache.replay;
    this.#spec = spec;
    const all = (predicates: readonly StepPredicate[], now: never, after: never): boolean =>
      predicates.every(({ holds }) => holds(now, after));
    this.#sites = [
      cache.site(
        (now, after) =>
          all(spec.constraints, after, after) && all(spec.actionConstraints, now, after),
      ),
      cache.site((_, after) => all(spec.invariants, after, after)),
      cache.site((now, after) => all(spec.stepProperties, now, after)),
      cache.site((now, after) => void spec.next?.(now, after, cache.emit)),
    ];
    this.restart();
  }

  /** Forgets all that is cached. Call it when the numbering has restarted. */
  restart(): void {
    const { now, after } = this.#step;
    this.#cache.restart();
    this.#atomQueries = [];
    this.#queries = this.#sites.map((site) => this.#cache.queryOf(site, [now, after]));
  }

  /** Sets the successors of the step's current state. Returns false if it has no answer. */
  generate(): boolean {
    this.#step.after.fill(NONE);
    this.nowChanged();
    try {
      this.#replay.generate(this.#queries[NEXT] as number);
    } catch (error) {
      this.#fail(error);
    }
    return this.#hasSucceeded();
  }

  /** Call it when the step has another current state. */
  nowChanged(): void {
    if (this.#replay.needsRestart) this.restart();
    this.#replay.nowChanged();
  }

  /** Call it when the step has another next state. */
  afterChanged(): void {
    this.#replay.afterChanged();
  }

  /** Whether all predicates of a group hold of the step. Null if it has no answer. */
  holds(group: number): boolean | null {
    return this.#ask(this.#queries[group] as number);
  }

  /** The same for an atom of liveness, by its position in `listAtoms`. */
  holdsAtom(position: number): boolean | null {
    this.#atoms ??= this.#makeAtoms();
    const site = this.#atoms[position];
    if (!site) return null;
    this.#atomQueries[position] ||= this.#cache.queryOf(site, [this.#step.now, this.#step.after]);
    const query = this.#atomQueries[position];
    // There is no query if the cache is full.
    if (query === NONE) return null;
    const answer = this.#ask(query);
    if (answer === null) this.#atoms[position] = null;
    return answer;
  }

  #makeAtoms(): Site[] {
    let sites: Site[] = [];
    try {
      const liveness = this.#spec.liveness?.();
      if (liveness) sites = listAtoms(liveness).map(({ holds }) => this.#cache.site(holds));
    } catch (error) {
      this.#fail(error);
    }
    return this.#hasSucceeded() ? sites : [];
  }

  #ask(query: number): boolean | null {
    let value = NONE;
    try {
      value = this.#replay.valueOf(query);
    } catch (error) {
      this.#fail(error);
    }
    if (!this.#hasSucceeded()) return null;
    return value === TRUE || value === FALSE ? value === TRUE : null;
  }

  /** The view of the step's next state. Null if it has no answer. */
  view(): Value | null {
    let value: Value | null = null;
    try {
      value = this.#spec.view?.(this.#step.after as never) ?? null;
    } catch (error) {
      this.#fail(error);
    }
    return this.#hasSucceeded() ? value : null;
  }

  #fail(error: unknown): void {
    // The stack may overflow, because cached code needs more of it than plain code.
    const expected = [NotCached, EvaluationError, RefusedError, RangeError];
    if (!expected.some((kind) => error instanceof kind)) throw error;
    this.#replay.hasFailed = true;
  }

  #hasSucceeded(): boolean {
    if (!this.#replay.hasFailed) return true;
    this.#cache.recover();
    // A value that was computed after a caught error must not be used again.
    this.#replay.nowChanged();
    return false;
  }
}
