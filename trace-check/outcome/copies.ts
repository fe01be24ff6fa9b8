/**
 * Counts the committed entries of each command against its requests. A pass is silent only if each
 * entry has an earlier request of its own, and no command or serial number is asked twice.
 */
import type { Asked, Call, LoggedEntry } from "../handlers/call.ts";
import { batchOf, flatNameOf, hasNoContent, mayHideCommand, maySkip } from "../handlers/entries.ts";
import { haveSameTypes } from "../handlers/entry-types.ts";
import type { Indexing } from "../handlers/indexing.ts";
import { commandAsValue } from "../handlers/read-entry.ts";
import type { Undecided } from "../handlers/undecided.ts";
import type { Committed } from "./committed.ts";
import type { Inferences } from "./inferences.ts";
import { Recent, RecentSet } from "./recent.ts";

interface CommandCount {
  /** The last request with this command; null if there is none. */
  id: string | null;
  hasSerial: boolean;
  /** Whether a follower was asked. A network may repeat the message that forwards a command. */
  isForwarded: boolean;
  /** How many attempts were not refused. */
  attempts: number;
  /** How many committed entries, or parts of a batch, have this command. */
  copies: number;
}

export class Copies {
  readonly #committed: Committed;
  readonly #indexing: Indexing;
  readonly #undecided: Undecided;
  readonly #inferences: Inferences;
  readonly #tallies = new Recent<string, CommandCount>((tally) => this.#settle(tally));
  readonly #serials = new RecentSet<string>();
  /** A trace that logs no command of a client says that once, and not for each entry. */
  #isCounting = false;

  constructor(
    committed: Committed,
    indexing: Indexing,
    undecided: Undecided,
    inferences: Inferences,
  ) {
    this.#committed = committed;
    this.#indexing = indexing;
    this.#undecided = undecided;
    this.#inferences = inferences;
  }

  get hasForgotten(): boolean {
    return this.#tallies.hasForgotten || this.#serials.hasForgotten;
  }

  /**
   * Counts an attempt. The first one of a trace also counts the entries that were committed before
   * it.
   */
  ask(command: string, { id, serial }: Asked, { state }: Call): void {
    const tally = this.#tallyOf(command);
    if (tally.id !== null || (serial && this.#serials.has(serial)))
      this.#inferences.add("repeatedRequest");
    if (serial) this.#serials.add(serial);
    tally.id = id;
    tally.hasSerial = serial !== undefined;
    tally.isForwarded ||= state.role !== undefined && state.role !== "Leader";
    tally.attempts++;
    // The rest runs once, at the first request. `commit` has ignored all entries until now.
    if (this.#isCounting) return;
    this.#isCounting = true;
    for (const entry of this.#committed.entries()) {
      if (!maySkip(entry)) this.#inferences.add("entryWithoutRequest");
      // A null from before the first request is a leader's own.
      if (entry.command !== "null" || mayHideCommand(entry)) this.commit(entry, undefined);
    }
  }

  refuse(command: string): void {
    const tally = this.#tallies.get(command);
    if (tally !== undefined) tally.attempts--;
  }

  /** An entry was counted by its answer, and is now shown to be a batch. */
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
    const command = flat ?? entry.command ?? flatNameOf(entry);
    // `#count` also makes tallies, for commands that nobody has asked for. Those have no id.
    const isAsked = (json: string) => (this.#tallies.get(json)?.id ?? null) !== null;
    // Leaders append empty entries and changes of members without a request.
    if (maySkip(entry) && !isAsked(command)) {
      if (entry.configuration === undefined && mayHideCommand(entry))
        this.#inferences.add("entryWithoutRequest");
      return;
    }
    // A list that a client has asked for as a whole is one command, and no batch.
    const parts = isAsked(command) ? undefined : batchOf(entry);
    const isBatch = parts !== undefined && [...parts.keys()].some(isAsked);
    if (isBatch || isAsked(command)) this.#compareFields(entry, flat);
    if (isBatch) for (const [part, copies] of parts) this.#count(part, copies);
    else this.#count(command);
  }

  /**
   * A request is matched with an entry by a name that leaves out some fields, the index and the
   * types. This notes each of those in which the two may differ.
   */
  #compareFields(entry: LoggedEntry, flat: string | undefined): void {
    const { fields, types } = entry;
    // Whether the request's command is the whole entry, and not only its field `command`.
    const isWhole = flat !== undefined && flat !== entry.command;
    const asked = isWhole ? commandAsValue(flat).entry : undefined;
    // `{"command":"x"}` may be a command of its own, and not the entry of "x".
    if (isWhole && hasNoContent({ fields }) && (entry.names ?? entry.configuration) === undefined)
      this.#inferences.add("entryWithoutRequest");
    if (flat === undefined && !hasNoContent({ fields })) this.#inferences.add("entryHasMoreFields");
    if (!haveSameTypes(asked?.types, types)) this.#inferences.add("unevenTypes");
    // A client does not know the term of its entry. So its `term` is data, and the entry lacks it.
    if (asked?.term !== undefined) this.#inferences.add("entryWithoutRequest");
    const askedIndex = asked?.fields?.get("index");
    if (askedIndex === fields?.get("index")) return;
    // The fields `index` differ. In a request it is data that the entry lacks. In the entry alone,
    // it is harmless only if it is the entry's position.
    if (askedIndex !== undefined) this.#inferences.add("entryWithoutRequest");
    else if (!this.#committed.isAtNamedIndex(entry, this.#indexing.shift))
      this.#inferences.add("entryHasMoreFields");
  }

  /** Call it after the last line. */
  end(): void {
    for (const tally of this.#tallies.values()) this.#settle(tally);
  }

  /** Counts entries with a command. A request that comes after the commit is not their cause. */
  #count(command: string, copies = 1): void {
    const tally = this.#tallyOf(command);
    tally.copies += copies;
    if (tally.id === null) this.#inferences.add("entryWithoutRequest");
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
   * A command's count is final. If it has more entries than attempts, a pass says that it may have
   * run twice.
   */
  #settle({ id, hasSerial, isForwarded, attempts, copies }: CommandCount): void {
    if (id === null || copies <= Math.max(1, attempts)) return;
    if (hasSerial) this.#inferences.add("repeatedRequest");
    else if (isForwarded) this.#inferences.add("forwardedTwice");
    else this.#undecided.add(id, "mayHaveRunTwice");
  }
}
