/**
 * A library may append entries of its own, such as barriers, which no state machine gets. Nothing
 * marks them. So an entry that all servers skip is a command only if it looks like an applied one.
 */
import { isObject } from "../../kernel/read/json.ts";
import { parseJson } from "../../read/files/json.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";
import { flatNameOf } from "../../read/handlers/entries.ts";

/** The value of such a field says what a command does. */
const KIND = /(type|kind|op|code|tag|action|method)$/i;

/** With such a field, a state machine can recognize a retry, and drop it. */
const IDENTITY = /(id|seq|sequence|serial|nonce|token)_?(no|num|number)?\\?"?:/i;

export class AppliedForms {
  readonly #forms = new Set<string>();
  readonly #commands = new Set<string>();

  constructor(applied: readonly LoggedEntry[]) {
    for (const entry of applied) {
      this.#forms.add(describeEntry(entry));
      this.#commands.add(entry.command ?? flatNameOf(entry));
    }
  }

  /** Whether a state machine had to get this entry. */
  isCommand(entry: LoggedEntry): boolean {
    const name = flatNameOf(entry);
    const mayBeRetry = this.#commands.has(entry.command ?? name) && IDENTITY.test(name);
    return !mayBeRetry && this.#forms.has(describeEntry(entry));
  }
}

function describeEntry({ command = "null", fields = new Map() }: LoggedEntry): string {
  const all: [string, string][] = [["command", command], ...fields];
  return all
    .map(([name, json]) => describeField(name, parseJson(json)))
    .sort()
    .join();
}

/** A field without its arguments: the names in an object, and the first word of a text. */
function describeField(name: string, value: unknown): string {
  if (isObject(value))
    return `${name}{${Object.entries(value).map(([key, it]) => describeField(key, it))}}`;
  if (KIND.test(name) || Array.isArray(value)) return `${name}=${JSON.stringify(value)}`;
  return `${name}:${typeof value === "string" ? findFirstWord(value) : typeof value}`;
}

/** A text may be JSON, whose first word is only the name of a field. Then all words count. */
function findFirstWord(text: string): string {
  const words = text.match(/\p{L}+/gu) ?? [];
  return text.startsWith("{") ? words.join() : (words[0] ?? "");
}
