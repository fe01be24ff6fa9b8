/**
 * The known failures that a run goes past, so that they do not hide others. Each has a name:
 *
 * - A rule is waived, as by `--allow`.
 * - An exception stops its server, as a crash does.
 * - A property of progress is not demanded.
 */
import { type AllowedRule, allowableRules } from "../../../trace-check/index.ts";
import { maskValues } from "../causes/groups.ts";

/** A server that throws again after each restart would keep its run from ending. */
const MAX_EXCEPTIONS = 20;

const EXCEPTION = "NeverThrows: ";

/** Two exceptions are two bugs, unless their first lines differ only in values. */
export function nameException(explanation: string): string {
  const lines = explanation.replace(/^\S+ threw: /, "").split("\n");
  // Python names the exception after its stack.
  const line = lines[0]?.startsWith("Traceback") ? lines.at(-1) : lines[0];
  return EXCEPTION + maskValues(line ?? "");
}

/** Whether a server may stop in any call. Its calls cannot be sent in batches then. */
export function skipsExceptions(names: readonly string[] | undefined): boolean {
  return names?.some((name) => name.startsWith(EXCEPTION)) === true;
}

/** The rules among these names. */
export function listRules(names: readonly string[] = []): readonly string[] {
  return names.filter((name) => allowableRules().includes(name));
}

/** What one run may skip, and what it has skipped. */
export class Skips {
  readonly #names: readonly string[];
  readonly #exceptions: string[] = [];
  readonly #demands = new Set<string>();

  constructor(names: readonly string[] = []) {
    this.#names = names;
  }

  has(name: string): boolean {
    return this.#names.includes(name);
  }

  /** Whether the run goes on after this exception. */
  skipException(explanation: string): boolean {
    const name = nameException(explanation);
    if (!this.has(name) || this.#exceptions.length === MAX_EXCEPTIONS) return false;
    this.#exceptions.push(name);
    return true;
  }

  /** Whether a phase without faults leaves out this demand. */
  skipDemand(property: string): boolean {
    if (this.has(property)) this.#demands.add(property);
    return this.has(property);
  }

  /** What a replay must skip to take the same course. @param heals whether it demands progress */
  listUsed(allowed: readonly AllowedRule[], { heals }: { heals: boolean }): readonly string[] {
    return this.#names.filter(
      (name) =>
        allowed.some(({ rule, count }) => rule === name && count > 0) ||
        this.#exceptions.includes(name) ||
        (heals && this.#demands.has(name)),
    );
  }
}
