/** Checks OneStatePerIndex. */
import type { Call } from "../../read/handlers/call.ts";
import { contrastValues, lineText, type Origin, Violation } from "./violation.ts";

export class Digests {
  /** By index, the first line with a digest of a state machine. */
  readonly #firsts = new Map<number, Origin & { readonly digest: string }>();
  /** The first difference at index 0. */
  #atZero: Violation | null = null;

  /** A program may never set lastApplied. So index 0 counts only if another index has a digest. */
  get violation(): Violation | null {
    return this.#firsts.size > 1 ? this.#atZero : null;
  }

  /**
   * @returns a violation that counts only if `violation` has it after the last line
   * @throws Violation
   */
  take(call: Call): Violation | null {
    const { lastApplied: index, stateDigest: digest, snapshotIndex } = call.state;
    if (index === undefined || digest === undefined) return null;
    // A program may load its snapshot before it sets lastApplied.
    if (index === 0 && (snapshotIndex || call.isInitial || this.#atZero !== null)) return null;

    const { file, line, server } = call;
    const first = this.#firsts.get(index);
    if (first === undefined) this.#firsts.set(index, { file, line, server, digest });
    if (first === undefined || first.digest === digest) return null;

    const when = index === 0 ? "Before its first entry" : `After entry ${index}`;
    const [own, other] = contrastValues(digest, first.digest);
    const facts = `${when}, the state machine of ${server} has the digest ${own}. That of ${first.server} has ${other} (${lineText(first, call)}).`;
    const violation = new Violation("OneStatePerIndex", call, facts, [first.digest, digest]);
    if (this.#firsts.size > 1 || index > 0) throw violation;
    this.#atZero = violation;
    return violation;
  }
}
