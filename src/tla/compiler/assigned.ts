/**
 * Tracks the variables that formulas assign or leave unchanged. A step that starts from a copy of
 * the state cannot distinguish a second equation for a variable from the first, so that is
 * unsupported.
 */
import type { SourceLocation } from "../engine/errors.ts";
import type { Then } from "./conjuncts.ts";
import { unsupported } from "./tree.ts";

export class Assigned {
  /** Where `add` records. It stays empty unless steps start from a copy. */
  #current = new Set<string>();

  /** Notes variables of the formula that is being written. */
  add(variables: Iterable<string>): void {
    for (const variable of variables) this.#current.add(variable);
  }

  /** Writes a formula, and records its variables only in `variables`. */
  into(variables: Set<string>, write: () => string): string {
    const outer = this.#current;
    this.#current = variables;
    const written = write();
    this.#current = outer;
    return written;
  }

  /**
   * Writes a conjunct and those after it. Throws if both assign the same variable. `first` calls
   * `rest` while it is being written, so `into` keeps the variables of the two apart.
   */
  conjunction(place: SourceLocation, first: (then: Then) => string, rest: Then): string {
    const ofFirst = new Set<string>();
    const later = new Set<string>();
    const written = this.into(ofFirst, () => first(() => this.into(later, rest)));
    const twice = [...ofFirst].find((variable) => later.has(variable));
    if (twice !== undefined) unsupported(`a second equation for ${twice}' in one step`, place);
    this.add([...ofFirst, ...later]);
    return written;
  }
}
