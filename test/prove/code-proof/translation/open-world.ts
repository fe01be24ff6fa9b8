/**
 * A world that also finds values for what an execution leaves open, such as the element that a turn
 * of a loop gets. The proof holds for all of them, so a real run must agree with one.
 */

import type { Sort, Term } from "../../../../src/prove/code-proof/logic.ts";
import { type Datum, World } from "../../../../src/prove/code-replay/world.ts";
import type { Random } from "../../../../src/support/random.ts";

/** Says what is wrong, if anything is. */
export type Check = () => string | undefined;

export class OpenWorld extends World {
  readonly #random: Random;
  readonly #choices = new Map<string, Datum>();
  /** The values of the terms that rest on a choice. */
  readonly #unsteady = new Map<Term | string, Datum>();
  readonly #asked = new Set<string>();
  #looks = 0;
  readonly #symbolsMet = new Map<string, Term>();
  /** The selections, by the names of their symbols for ranks. */
  readonly #selections = new Map<string, NonNullable<Term["selects"]>>();

  constructor(servers: readonly string[], random: Random) {
    super(servers);
    this.#random = random;
  }

  protected override closed(term: Term, key: Term | string): Datum {
    if (this.#unsteady.has(key)) {
      this.#looks++;
      return this.#unsteady.get(key) as Datum;
    }
    const looks = this.#looks;
    const datum = super.closed(term, key);
    if (this.#looks > looks) {
      this.known.delete(key);
      this.#unsteady.set(key, datum);
    }
    return datum;
  }

  protected override compute(term: Term): Datum {
    if (term.search || term.selects) this.meet(term);
    return super.compute(term);
  }

  /** Notes a symbol, for `falseFact`. */
  meet(symbol: Term): void {
    this.#symbolsMet.set(symbol.op, symbol);
    if (symbol.selects) this.#selections.set(symbol.op.replace(/^\w+/, "rank"), symbol.selects);
  }

  /** The facts that z3 gets with a symbol must be true of its meaning. */
  readonly falseFact: Check = () => {
    for (const [name, symbol] of this.#symbolsMet) {
      if (!symbol.facts?.().every((f) => this.holds(f))) return `a fact of ${name} is false`;
    }
    return undefined;
  };

  protected override unknown(term: Term, data: readonly Datum[]): Datum {
    const selection = this.#selections.get(term.op);
    if (selection) return this.selected(selection).indexOf(Number(data[0])) + 1;
    // A free variable is a choice of the spec. A result is that of a function with `@ensures`.
    if (!term.isOpen && !/^(\?|result\d)/.test(term.op)) return super.unknown(term, data);
    const key = `${term.op} ${data}`;
    this.#looks++;
    this.#asked.add(key);
    if (!this.#choices.has(key)) this.#choices.set(key, this.choose(term.sort, this.#random));
    return this.#choices.get(key) as Datum;
  }

  protected choose(sort: Sort, random: Random): Datum {
    const isSmall = sort === "Int" && random.happens(600);
    return isSmall ? random.below(4) : random.pick(this.domain(sort));
  }

  /** Looks for choices with which all checks pass. If it finds none, it says what is wrong. */
  settle(checks: readonly Check[], tries = 1500): string | undefined {
    let left = tries;
    for (;;) {
      const failing = checks.find((check) => check() !== undefined);
      if (failing === undefined) return undefined;
      for (;;) {
        this.#unsteady.clear();
        this.#asked.clear();
        const wrong = failing();
        if (wrong === undefined) break;
        if (this.#asked.size === 0 || left-- <= 0) return wrong;
        for (const key of this.#asked) if (this.#random.happens(600)) this.#choices.delete(key);
      }
    }
  }
}
