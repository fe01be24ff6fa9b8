/**
 * An entry may have an acknowledged command and still be another command: a list that has it, or an
 * entry with more fields. Each acknowledgement that rests on such a likeness is counted.
 */

import type { Value } from "../../../src/tla/engine/values.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";
import { hasMoreThanCommand } from "../../read/handlers/empty-entries.ts";
import { batchOf, hasNoContent, isInBatch, unwrapPayload } from "../../read/handlers/entries.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";
import type { Commands } from "../safe-raft/commands.ts";
import { isExactly } from "./entries.ts";
import { REMEMBERED_REQUESTS, type Request, type Requests } from "./requests.ts";

interface Acknowledgement {
  readonly request: Request;
  readonly index: number;
  /** The entry of the spec. */
  readonly entry: Value;
}

export class Likeness {
  readonly #commands: Commands;
  readonly #requests: Requests;
  readonly #undecided: Undecided;
  /** The last ones whose entries are not logged yet. A later line may log them. */
  readonly #unlogged = new Set<Acknowledgement>();
  /** A cache: the requests of one batch are answered one after the other. */
  #lastBatch = { list: "", index: 0 };

  constructor(commands: Commands, requests: Requests, undecided: Undecided) {
    this.#commands = commands;
    this.#requests = requests;
    this.#undecided = undecided;
  }

  /**
   * Compares an acknowledged command with its entry. If no line has logged the entry's content
   * yet, the comparison is repeated at the end, or when too many are waiting.
   */
  take(acknowledgement: Acknowledgement): void {
    if (this.#compare(acknowledgement)) return;
    const unlogged = this.#unlogged;
    if (unlogged.add(acknowledgement).size > REMEMBERED_REQUESTS) {
      const oldest = unlogged.values().next().value as Acknowledgement;
      unlogged.delete(oldest);
      this.#compare(oldest);
    }
  }

  /** Call it after the last line. */
  end(): void {
    for (const each of this.#unlogged) this.#compare(each);
    this.#unlogged.clear();
  }

  /**
   * Counts the request as undecided unless its entry is exactly its command, or a true batch.
   * Returns false if no line has logged the entry's content.
   */
  #compare({ request, index, entry }: Acknowledgement): boolean {
    const logged = unwrapPayload(this.#commands.logged(entry), (json) => json === request.command);
    if (hasNoContent(logged)) return false;
    // Another client may have asked for the entry's whole command.
    const isOthers = logged.command !== request.command && this.#isAsked(logged);
    const isOwn = isInBatch(logged, request.command as string)
      ? this.#isBatch(logged, index) && !hasMoreThanCommand(logged.fields)
      : isExactly(logged, request);
    if (isOthers || !isOwn) this.#undecided.add(request.id);
    return true;
  }

  #isAsked({ command }: LoggedEntry): boolean {
    return command !== undefined && this.#requests.withCommand(command).size > 0;
  }

  /** Whether each item of a list has an attempt of its own that is in no other entry. */
  #isBatch(entry: LoggedEntry, index: number): boolean {
    const list = entry.command as string;
    if (this.#lastBatch.index === index && this.#lastBatch.list === list) return true;
    for (const [part, copies] of batchOf(entry) ?? []) {
      // A list may have one command several times, and each copy needs an attempt.
      let lacking = copies;
      for (const request of this.#requests.withCommand(part)) {
        lacking -= attemptsFor(request, index);
        if (lacking <= 0) break;
      }
      if (lacking > 0) return false;
    }
    this.#lastBatch = { list, index };
    return true;
  }
}

/** How many attempts of a request may be in the entry at an index. */
function attemptsFor({ attempts, carriers }: Request, index: number): number {
  const openAttempts = attempts.reduce((sum, { open }) => sum + open, 0);
  const elsewhere = carriers.filter((each) => each.index !== index).length;
  return Math.max(0, openAttempts - elsewhere);
}
