/** Finds a retry that one list of applied commands has, and that another leaves out. */
import { parseJson } from "../../read/files/json.ts";
import type { AppliedValue, Call, LoggedEntry } from "../../read/handlers/call.ts";
import { batchOf } from "../../read/handlers/entries.ts";
import { findSerial } from "../../read/handlers/retries.ts";
import type { Committed } from "./committed.ts";
import { lineText, type Origin, originOf, Violation, valueText } from "./violation.ts";

export class DroppedRetries {
  /** The first disagreement. It is harm only if the command changes the state. */
  violation: Violation | null = null;
  readonly #committed: Committed;
  /** By each command that has a serial number: the indexes of its copies. */
  readonly #copies = new Map<string, number[]>();
  /** By index and command: what the first list did with that retry. */
  readonly #choices = new Map<string, Origin & { readonly isApplied: boolean }>();

  /** @param committed what the whole trace shows */
  constructor(committed: Committed) {
    this.#committed = committed;
    for (let index = 1; index <= committed.lastCommand; index++) {
      for (const json of committed.isLogged(index) ? listCommands(committed.at(index)) : []) {
        if (!json.startsWith("{") || findSerial(parseJson(json)) === undefined) continue;
        this.#copies.set(json, [...(this.#copies.get(json) ?? []), index]);
      }
    }
  }

  /** The values are all that a state machine got of the entries in (after, last]. */
  take(call: Call, values: readonly AppliedValue[], after: number, last: number): void {
    if (this.#copies.size === 0) return;

    for (let index = after + 1; index <= Math.min(last, this.#committed.lastCommand); index++) {
      for (const json of listCommands(this.#committed.at(index))) {
        const [first = index, ...retries] = this.#copies.get(json) ?? [];
        if (first === index) continue;

        // A list that has only some of the retries does not show which.
        const listed = values.filter((it) => hasCommand(it, json)).length - Number(first > after);
        const passed = retries.filter((it) => after < it && it <= last).length;
        if (listed === 0 || listed === passed) this.#compare(call, index, json, listed > 0);
      }
    }
  }

  #compare(call: Call, index: number, json: string, isApplied: boolean): void {
    const first = this.#choices.getOrInsertComputed(`${index} ${json}`, () => ({
      ...originOf(call),
      isApplied,
    }));
    if (first.isApplied === isApplied || this.violation !== null) return;

    const [applies, drops] = isApplied ? [call, first] : [first, call];
    const facts = `${applies.server} applies the retry ${valueText(json)} at index ${index} (${lineText(applies, call)}), and ${drops.server} leaves it out (${lineText(drops, call)}).`;
    this.violation = new Violation("AppliedInOrder", call, facts, [json, null]);
    this.violation.isAboutRetry = true;
  }
}

function listCommands(entry: LoggedEntry): readonly string[] {
  return entry.command === undefined ? [] : [...(batchOf(entry)?.keys() ?? [entry.command])];
}

function hasCommand({ json, entry = {} }: AppliedValue, command: string): boolean {
  return [{ command: json }, entry].some((it) => listCommands(it).includes(command));
}
