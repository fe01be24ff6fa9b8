/** Reads an author's log entries. */

import { readPath } from "../../../../../trace-check/index.ts";
import { isObject } from "../../../../support/unknown.ts";
import type { Corrections } from "./corrections.ts";
import { lastName, leavesOf, pathsFor } from "./fields.ts";

/** An entry of a wire trace. */
export interface WireEntry {
  readonly term: number;
  readonly command: string | null;
}

/**
 * Only the client's operation is compared. Other fields, such as `committed` or the client's
 * address, may rightly differ between two messages.
 */
const OPERATION = /^(type|key|val(ue)?|(value)?(from|to)|op|operation|command|cmd|data|payload)$/;
const MAX_PATHS = 100;

/** Learns the form of entries, which are objects or tuples. */
export class EntryReader {
  readonly #correctedTerm: string | undefined;
  readonly #correctedCommand: readonly string[] | undefined;
  /** For each path: whether all its values could be the entry's term. */
  readonly #paths = new Map<string, boolean>();
  readonly #compared = new Set<string>();
  /** Undefined before `settle`, and if no path or several paths may be the term. */
  #termPath: string | undefined;
  #hasEntries = false;

  constructor({ fields }: Corrections) {
    this.#correctedTerm = fields.get("entry.term");
    this.#correctedCommand = fields.get("entry.command")?.split(",");
  }

  /** The entries of a request have terms from its `prevLogTerm` to its `term`. */
  learn(entries: unknown, prevLogTerm: number, term: number): void {
    // A request may repeat a long log. Its last entries are the new ones.
    for (const entry of listOf(entries).slice(-8)) {
      if (entry === null) continue;
      this.#hasEntries = true;
      for (const [path, value] of typeof entry === "object" ? leavesOf(entry) : []) {
        if (this.#paths.size >= MAX_PATHS && !this.#paths.has(path)) continue;
        const mayBeTerm = typeof value === "number" && value >= prevLogTerm && value <= term;
        // One value outside the range rules a path out for good.
        this.#paths.set(path, mayBeTerm && this.#paths.get(path) !== false);
      }
    }
  }

  /** Decides where the term is, after all entries were seen. */
  settle(): void {
    const paths = [...this.#paths.keys()];
    // A term inside an entry's operation may be another one.
    const named = pathsFor("term", paths).filter(
      (path) => !path.includes(".") || this.#paths.get(path),
    );
    // A place in a tuple, or a name such as `TermReceived`, counts only if all its values fit.
    const fitting = paths.filter(
      (path) => /^\d+$|^[^.]*term[^.]*$/i.test(path) && this.#paths.get(path),
    );
    const found = named.length > 0 ? named : fitting;
    this.#termPath = this.#correctedTerm ?? (found.length === 1 ? found[0] : undefined);
  }

  /**
   * Whether the first entry is the placeholder with which many logs begin. The path of the term is
   * not settled yet. So every field must be empty: 0, false, "", null or an empty list.
   */
  beginsWithPlaceholder(entries: unknown): boolean {
    const [first] = listOf(entries);
    if (typeof first !== "object" || first === null) return false;
    return leavesOf(first).every(([, value]) => !value || (Array.isArray(value) && !value.length));
  }

  /** Call `settle` first. A missing term counts as 0, because Go leaves out a field that is 0. */
  read(entries: unknown): WireEntry[] {
    return listOf(entries).map((entry) => {
      const term = readPath(entry, (this.#termPath ?? "").split("."));
      return {
        term: typeof term === "number" ? Math.max(0, term) : 0,
        command: typeof entry === "object" && entry !== null ? this.#commandOf(entry) : null,
      };
    });
  }

  /** The text by which an entry is compared: its compared fields, sorted. Null if it has none. */
  #commandOf(entry: object): string | null {
    // In a tuple with more than numbers, a number may be a count that changes.
    const isNumbers = Array.isArray(entry) && entry.every((value) => typeof value === "number");
    const leaves = leavesOf(entry)
      .filter(([path, value]) => value !== null && this.#isCompared(path, value, isNumbers))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    for (const [path] of leaves) if (this.#compared.size < MAX_PATHS) this.#compared.add(path);
    const parts = leaves.map(([path, value]) => `${path}=${JSON.stringify(value, sortKeys)}`);
    return parts.length === 0 ? null : parts.join(" ");
  }

  /**
   * Whether a field of an entry counts as a part of its command. What the user has said decides
   * first.
   */
  #isCompared(path: string, value: unknown, isNumbers: boolean): boolean {
    if (path === this.#termPath) return false;
    if (this.#correctedCommand !== undefined)
      return this.#correctedCommand.some(
        (corrected) => path === corrected || path.startsWith(`${corrected}.`),
      );
    // A position in a tuple has no name, so the type of its value decides.
    if (/^\d+$/.test(path)) return isNumbers || typeof value === "string" || Array.isArray(value);
    return OPERATION.test(lastName(path));
  }

  /** Why entries cannot be read; null if they can. */
  get problem(): string | null {
    const paths = [...this.#paths.keys()];
    if (!this.#hasEntries) return null;
    const has = `An entry has ${paths.join(", ") || "no fields"}`;
    if (!paths.includes(this.#termPath ?? ""))
      return `The term of an entry was not found. ${has}. Add --read entry.term=PATH.`;
    if (this.#correctedCommand === undefined || this.#compared.size > 0) return null;
    return `No entry has ${this.#correctedCommand.join(" or ")}. ${has}. Correct --read entry.command.`;
  }

  /** How entries were read; null if there were none. */
  get reading() {
    if (!this.#hasEntries) return null;
    const term = this.#termPath ?? null;
    const others = [...this.#paths.keys()].filter((path) => path !== term);
    const notCompared = others.filter((path) => !this.#compared.has(path));
    return { term, compared: [...this.#compared].sort(), notCompared: notCompared.sort() };
  }
}

/** Go writes an empty list as null. Some authors send one entry without a list. */
export function listOf(entries: unknown): readonly unknown[] {
  if (entries === undefined || entries === null) return [];
  return Array.isArray(entries) ? entries : [entries];
}

function sortKeys(_name: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}
