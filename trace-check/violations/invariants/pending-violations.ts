/** Violations that an attempt in a line of another file may still clear. */
import type { Undecided } from "../../read/handlers/undecided.ts";
import type { Violation } from "./violation.ts";

export class PendingViolations {
  readonly #byKey = new Map<string, { readonly violation: Violation; readonly id: string }>();
  readonly #undecided: Undecided;
  readonly #onNew: (violation: Violation) => void;

  /** @param onNew gets each violation before it is kept, and throws it if it is final */
  constructor(undecided: Undecided, onNew: (violation: Violation) => void) {
    this.#undecided = undecided;
    this.#onNew = onNew;
  }

  get violations(): Violation[] {
    return [...this.#byKey.values()].map(({ violation }) => violation);
  }

  /** Keeps the first violation of each key. @param id that of the request @throws Violation */
  report(key: string, id: string, violation: Violation): void {
    if (this.#byKey.has(key)) return;
    this.#onNew(violation);
    this.#byKey.set(key, { violation, id });
  }

  /**
   * Withdraws a violation, and counts its request as undecided. An attempt may have come before the
   * violation, but the files do not show that it did.
   */
  clear(key: string): void {
    const pending = this.#byKey.size === 0 ? undefined : this.#byKey.get(key);
    if (pending === undefined) return;
    this.#byKey.delete(key);
    this.#undecided.add(pending.id);
  }
}
