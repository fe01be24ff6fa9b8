/** Counts the committed entries of each command against its requests. */

import type { Asked, Call, LoggedEntry } from "../../read/handlers/call.ts";
import {
  batchOf,
  flatNameOf,
  hasNoContent,
  mayHideCommand,
  maySkip,
  unwrapPayload,
} from "../../read/handlers/entries.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import type { Committed } from "./committed.ts";
import { Recent } from "./recent.ts";

interface CommandCount {
  /** The last request with this command; null if there is none. */
  id: string | null;
  hasSerial: boolean;
  /** Whether a follower was asked. A network may repeat the message that forwards a command. */
  isForwarded: boolean;
  /** How many attempts were not rejected. */
  attempts: number;
  /** How many committed entries, or parts of a batch, have this command. */
  copies: number;
}

export class Copies {
  readonly #committed: Committed;
  readonly #undecided: Undecided;
  readonly #tallies = new Recent<string, CommandCount>((tally) => this.#settle(tally));
  /** Whether a client has asked for a command. */
  #isCounting = false;

  constructor(committed: Committed, undecided: Undecided) {
    this.#committed = committed;
    this.#undecided = undecided;
  }

  /**
   * Counts an attempt. The first one of a trace also counts the entries that were committed before
   * it.
   */
  ask(command: string, { id, serial }: Asked, { state }: Call): void {
    const tally = this.#tallyOf(command);
    tally.id = id;
    tally.hasSerial = serial !== undefined;
    tally.isForwarded ||= state.role !== undefined && state.role !== "Leader";
    tally.attempts++;
    // The rest runs once, at the first request. `commit` has ignored all entries until now.
    if (this.#isCounting) return;
    this.#isCounting = true;
    for (const entry of this.#committed.entries()) {
      // A null from before the first request is a leader's own.
      if (entry.command !== "null" || mayHideCommand(entry)) this.commit(entry, undefined);
    }
  }

  reject(command: string): void {
    const tally = this.#tallies.get(command);
    if (tally !== undefined) tally.attempts--;
  }

  /** An entry was counted by its answer, and now turns out to be a batch. */
  retract(command: string): void {
    const tally = this.#tallies.get(command);
    if (tally !== undefined) tally.copies--;
  }

  /**
   * Counts a committed entry for its command, or for each command of its batch.
   *
   * @param flat the command of a request that has exactly the fields of the entry
   */
  commit(entry: LoggedEntry, flat: string | undefined): void {
    if (!this.#isCounting || hasNoContent(entry)) return;
    // `#count` also makes tallies, for commands that nobody has asked for. Those have no id.
    const isAsked = (json: string) => (this.#tallies.get(json)?.id ?? null) !== null;
    const command = flat ?? unwrapPayload(entry, isAsked).command ?? flatNameOf(entry);
    // Leaders append empty entries and changes of members without a request.
    if (maySkip(entry) && !isAsked(command)) return;
    // A list that a client has asked for as a whole is one command, and no batch.
    const parts = isAsked(command) ? undefined : batchOf(entry);
    const isBatch = parts !== undefined && [...parts.keys()].some(isAsked);
    if (isBatch) for (const [part, copies] of parts) this.#count(part, copies);
    else this.#count(command);
  }

  /** Call it after the last line. */
  end(): void {
    for (const tally of this.#tallies.values()) this.#settle(tally);
  }

  /** Counts entries with a command. */
  #count(command: string, copies = 1): void {
    this.#tallyOf(command).copies += copies;
  }

  /** The count of a command. It is created on first use. */
  #tallyOf(command: string): CommandCount {
    const known = this.#tallies.get(command);
    if (known !== undefined) return known;
    const tally = { id: null, hasSerial: false, isForwarded: false, attempts: 0, copies: 0 };
    this.#tallies.close(command, tally);
    return tally;
  }

  /**
   * A command's count is final. If it has more entries than attempts, it may have run twice. A
   * serial number lets a state machine drop the copies, and a network may repeat what is forwarded.
   */
  #settle({ id, hasSerial, isForwarded, attempts, copies }: CommandCount): void {
    if (id === null || copies <= Math.max(1, attempts)) return;
    if (!hasSerial && !isForwarded) this.#undecided.add(id);
  }
}
