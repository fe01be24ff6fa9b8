/**
 * A trace without a configuration is checked against its first voters. This finds the signs that
 * the voters have changed, and that the logger has not marked it.
 */
import type { Excuses, Origin } from "./excuses.ts";
import type { Entry } from "./read-entry.ts";
import type { Reader } from "./reader.ts";

/** What programs call an entry that changes the members. */
export const WORDS_OF_CHANGES = /conf(ig|_?change)|member|voter|(add|remove)_?(node|server|peer)/i;

export class FixedVoters {
  /** One configuration shows that the logger marks changes. */
  #isMarked = false;
  #unlistedServer: Origin | undefined;
  #unmarkedChange: Origin | undefined;
  readonly #excuses: Excuses;
  readonly #servers: Reader["servers"];

  constructor({ excuses, servers }: Reader) {
    this.#excuses = excuses;
    this.#servers = servers;
  }

  /** A line sends a request to a server that the header does not list. */
  takeUnlisted(): void {
    this.#unlistedServer ??= this.#excuses.mark();
  }

  /** A line logs an entry that is not from before the trace, for the first time. */
  takeEntry({ configuration, commandName, command, others }: Entry): void {
    this.#isMarked ||= configuration !== undefined;
    if (this.#isMarked || this.#unmarkedChange !== undefined) return;
    const content = [commandName, command, others];
    if (hasText(content, (it) => WORDS_OF_CHANGES.test(it)) && hasText(content, this.#namesServer))
      this.#unmarkedChange = this.#excuses.mark();
  }

  finish(): void {
    if (this.#isMarked) return;
    this.#excuses.addAt("unlistedServer", this.#unlistedServer);
    this.#excuses.addAt("unmarkedChange", this.#unmarkedChange);
  }

  readonly #namesServer = (text: string) =>
    [text, ...text.split(/\s+/), ...text.split(/[^\w.-]+/)].some((it) => this.#servers.has(it));
}

/** Whether a key or a value at any depth fits. */
function hasText(value: unknown, fits: (text: string) => boolean): boolean {
  if (value === undefined || value === null) return false;
  if (typeof value !== "object") return fits(String(value));
  if (Array.isArray(value)) return value.some((it) => hasText(it, fits));
  return Object.entries(value).some(([key, it]) => fits(key) || hasText(it, fits));
}
