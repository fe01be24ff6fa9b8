/**
 * A line may raise lastApplied past a command, and have no list `applied`. Either its handler does
 * not log that list, or the encoder leaves out an empty one and the command was skipped. A skip is
 * likely if both its server and its handler have lists elsewhere, and no list is ever empty. That is
 * still a guess, so the user gets a question.
 */
import type { Call } from "../../read/handlers/call.ts";
import type { Violation } from "./violation.ts";

export class MissingLists {
  /** False once a line has an empty list, or a list has made up for a missing one. */
  #meansEmpty = true;
  /** The handlers and the servers that have raised lastApplied in a line with a list. */
  readonly #handlers = new Set<string>();
  readonly #servers = new Set<string>();
  /** The first skip of each handler at each server. */
  readonly #skips = new Map<string, Violation>();

  /** Call it after the last line. */
  get violations(): readonly Violation[] {
    if (!this.#meansEmpty) return [];
    return [...this.#skips.values()].filter(
      ({ call }) => this.#handlers.has(nameHandler(call)) && this.#servers.has(call.server),
    );
  }

  noteEmptyList(): void {
    this.#meansEmpty = false;
  }

  /** A list has commands that an earlier lastApplied had passed. */
  noteLateList(): void {
    this.#meansEmpty = false;
  }

  noteList(call: Call): void {
    this.#handlers.add(nameHandler(call));
    this.#servers.add(call.server);
  }

  /** Whether a skip in this line could be the one to report. */
  isOpen(call: Call): boolean {
    return this.#meansEmpty && !this.#skips.has(namePlace(call));
  }

  add(violation: Violation): void {
    violation.lacksList = true;
    this.#skips.set(namePlace(violation.call), violation);
  }
}

const namePlace = (call: Call) => `${nameHandler(call)} at ${call.server}`;

function nameHandler({ received, otherReceived, asked }: Call): string {
  return (received ?? otherReceived)?.type ?? (asked?.length ? "a client" : "a timer");
}
