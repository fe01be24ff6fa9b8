/** Counts the values of a step trace, and those among them that nothing compares. */
import type { Unread } from "../../kernel/verdict.ts";

export class UnreadValues {
  /** How many values were seen, with the unread ones. */
  values = 0;
  readonly #counts = new Map<string, number>();

  /** Counts the values of a line. */
  see(line: unknown): void {
    this.values += valuesIn(line);
  }

  /** Counts a part of a line as unread. */
  add(kind: string, value: unknown): void {
    if (value !== undefined) this.addCount(kind, valuesIn(value));
  }

  addCount(kind: string, count: number): void {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + count);
  }

  get unread(): readonly Unread[] {
    return Array.from(this.#counts, ([kind, count]) => ({ kind, count }));
  }
}

/** A list or an object counts by what it holds. An empty one counts as one value. */
function valuesIn(value: unknown): number {
  let count = 0;
  // A line may be nested more deeply than the stack allows.
  const waiting = [value];
  while (waiting.length > 0) {
    const next = waiting.pop();
    const parts = typeof next === "object" && next !== null ? Object.values(next) : [];
    if (parts.length === 0) count++;
    for (const part of parts) {
      if (typeof part === "object") waiting.push(part);
      else count++;
    }
  }
  return count;
}
