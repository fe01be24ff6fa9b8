/**
 * A trace without a configuration is checked against its first voters. This finds the signs that
 * the voters have changed, and that the logger has not marked it.
 */

import type { Entry } from "../read/read-entry.ts";
import type { Reader } from "../read/reader.ts";
import type { Excuses, Origin } from "./excuses.ts";

/** Whether an entry with this content seems to change the members. That is a guess of the survey. */
export type GuessChange = (
  content: unknown,
  servers: ReadonlyMap<string, number>,
  entry: Pick<Entry, "term" | "others">,
) => boolean;

export class FixedVoters {
  /** One configuration shows that the logger marks changes. */
  #isMarked = false;
  #unlistedServer: Origin | undefined;
  #unmarkedChange: Origin | undefined;
  readonly #excuses: Excuses;
  readonly #servers: Reader["servers"];
  readonly #seemsToChange: GuessChange;

  constructor({ excuses, servers }: Reader, seemsToChange: GuessChange) {
    this.#seemsToChange = seemsToChange;
    this.#excuses = excuses;
    this.#servers = servers;
  }

  /** A line sends a request to a server that the header does not list. */
  takeUnlisted(): void {
    this.#unlistedServer ??= this.#excuses.mark();
  }

  /** A line logs an entry that is not from before the trace, for the first time. */
  takeEntry({ term, configuration, commandName, command, others }: Entry): void {
    this.#isMarked ||= configuration !== undefined;
    if (this.#isMarked || this.#unmarkedChange !== undefined) return;
    if (this.#seemsToChange([commandName, command, others], this.#servers, { term, others }))
      this.#unmarkedChange = this.#excuses.mark();
  }

  finish(): void {
    if (this.#isMarked) return;
    this.#excuses.addAt("unlistedServer", this.#unlistedServer);
    this.#excuses.addAt("unmarkedChange", this.#unmarkedChange);
  }
}
