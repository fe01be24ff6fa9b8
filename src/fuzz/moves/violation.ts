/** A violated property in a simulated execution. */
export interface Violation {
  /** The property's name. Properties of `spec/RaftProperties.tla` have the same name as there. */
  readonly property: string;
  /** What was seen, in one sentence. */
  readonly explanation: string;
}

/** Keeps the first violation, because later ones are usually its consequences. */
export class Verdict {
  #violation: Violation | null = null;
  #ignoredCount = 0;
  readonly #isIgnored: (property: string) => boolean;

  /** @param isIgnored whether violations of a property are only counted; by default none are */
  constructor(isIgnored: (property: string) => boolean = () => false) {
    this.#isIgnored = isIgnored;
  }

  get violation(): Violation | null {
    return this.#violation;
  }

  /** How often an ignored property was violated. */
  get ignoredCount(): number {
    return this.#ignoredCount;
  }

  fail(property: string, explanation: string): void {
    if (this.#isIgnored(property)) this.#ignoredCount++;
    else this.#violation ??= { property, explanation };
  }
}
