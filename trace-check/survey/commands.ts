/** Whether a trace logs applied commands in the form that they have in their entries. */
import { isObject, toList } from "../kernel/read/json.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { AppliedValue, Call, LoggedEntry } from "../read/handlers/call.ts";
import { carries, entryJson, isInBatch, maySkip } from "../read/handlers/entries.ts";
import { readApplied, readEntry } from "../read/handlers/read-entry.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { contrastValues } from "../violations/invariants/violation.ts";

/** The first entries and applied values settle it. Each of one kind meets each of the other. */
const MAX_ENTRIES = 2000;
const MAX_APPLIED = 50;

/** If an entry has bytes and `applied` has the decoded command, a correct server looks wrong. */
export class CommandForms implements Unknown {
  readonly doubts: Doubted = ["appliedCommand"];
  readonly #entries = new Map<string, LoggedEntry>();
  readonly #applied = new Map<string, AppliedValue & FileLocation>();
  #hasMatch = false;

  /** Whether there are entries and applied commands, and no command equals any entry. */
  get differ(): boolean {
    return !this.#hasMatch && this.#entries.size > 0 && this.#applied.size > 0;
  }

  /** Whether no later line can change `differ`. */
  get isSettled(): boolean {
    return this.#hasMatch || this.#applied.size === MAX_APPLIED;
  }

  /** Takes a line of a handler trace. */
  takeCall({ file, line, received, sent, state, applied = [] }: Call): void {
    if (this.isSettled) return;

    for (const holder of [received, ...sent, state.log])
      for (const entry of holder?.entries ?? []) this.#takeEntry(entry);
    for (const value of applied) this.#takeApplied({ ...value, file, line });
  }

  /** Takes a canonical line of a wire trace. */
  takeWireLine(value: unknown, place: FileLocation): void {
    if (this.isSettled) return;
    const { received, sent, applied } = fieldsOf(value);

    for (const message of [...toList(received), ...toList(sent)])
      for (const entry of toList(fieldsOf(message).entries))
        if (isObject(entry)) this.#takeEntry(readEntry(entry));
    for (const { command } of toList(applied).map(fieldsOf))
      if (command !== undefined) this.#takeApplied({ ...readApplied(command), ...place });
  }

  askAbout(): Question | null {
    if (!this.differ) return null;

    const [applied] = this.#applied.values();
    const [entry] = this.#entries.keys();
    if (applied === undefined || entry === undefined) throw new RangeError("nothing differs");
    const [command, content] = contrastValues(applied.json, entry);
    return new Question(applied, {
      cause: "decodedCommand",
      field: "applied",
      problem: `no applied command equals any entry. This line applies ${command}, and the first entry is ${content}`,
      withoutOptions: ["Log each applied command as it stands in its entry, before you decode it"],
    });
  }

  #takeEntry(entry: LoggedEntry): void {
    if (maySkip(entry) || this.#entries.size === MAX_ENTRIES) return;
    const json = entryJson(entry);
    if (this.#entries.has(json)) return;

    this.#entries.set(json, entry);
    this.#hasMatch ||= this.#applied.values().some((applied) => hasFormOf(entry, applied));
  }

  #takeApplied(applied: AppliedValue & FileLocation): void {
    const isEmpty = maySkip(applied.entry ?? { command: applied.json });
    if (isEmpty || this.isSettled || this.#applied.has(applied.json)) return;

    this.#applied.set(applied.json, applied);
    this.#hasMatch = this.#entries.values().some((entry) => hasFormOf(entry, applied));
  }
}

function hasFormOf(entry: LoggedEntry, applied: AppliedValue): boolean {
  return (
    carries(entry, applied) ||
    isInBatch(entry, applied.json) ||
    isNearlySame(entry.command ?? "", applied.json)
  );
}

/** No encoding changes only one character. So `x=2` beside `x=1` is a wrong command in the right form. */
function isNearlySame(one: string, other: string): boolean {
  if (one.length !== other.length) return false;

  let position = 0;
  while (position < one.length && one[position] === other[position]) position++;
  return one.slice(position + 1) === other.slice(position + 1);
}
