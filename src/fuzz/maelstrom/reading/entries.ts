/** Reads the entries of a node's log. */
import {
  canonicalJson,
  findSpellings,
  Interpreter,
  joinLastNames,
  openMapping,
  Rejection,
  type Rule,
} from "../../../../trace-check/index.ts";
import { isObject } from "../../../support/unknown.ts";
import { flatten } from "./body.ts";
import { isCovered } from "./message-type.ts";

/**
 * The fields of a client's operation. Others, such as `committed` or the client's address, may
 * rightly differ between two messages.
 */
const OPERATION = /^(type|key|val(ue)?|(value)?(from|to)|op|operation|command|cmd|data|payload)$/;
const MAX_PATHS = 100;

/** Learns the form of entries during a run. The interpreter has turned each tuple into an object. */
export class EntryReader {
  readonly #stated: readonly Rule[];
  /** For each path: whether all its values could be the entry's term. */
  readonly #paths = new Map<string, boolean>();
  readonly #operation = new Set<string>();
  #interpreter: Interpreter | undefined;
  /** How entries are read; null before `settle`, and if there were none. */
  reading: { term: string | null; compared: string[]; notCompared: string[] } | null = null;
  /** Why entries cannot be read; null if they can. */
  problem: string | null = null;
  #hasEntries = false;
  #skipped = new Set<string>();

  constructor(stated: readonly Rule[]) {
    this.#stated = stated.filter(({ place }) => place === "entry");
  }

  /** The entries of a request have terms from its `prevLogTerm` to its `term`. */
  learn(entries: readonly unknown[], prevLogTerm: number, term: number): void {
    // A request may repeat a long log. Its last entries are the new ones.
    for (const entry of entries.slice(-8)) {
      this.#hasEntries ||= entry !== null;
      const leaves = isObject(entry) ? flatten(entry) : [];
      // In a tuple with more than numbers, a number may be a count that changes.
      const isNumbers = leaves.length > 0 && Object.values(entry as object).every(Number.isFinite);
      for (const [path, value] of leaves) {
        if (this.#paths.size >= MAX_PATHS && !this.#paths.has(path)) continue;
        const mayBeTerm = typeof value === "number" && value >= prevLogTerm && value <= term;
        this.#paths.set(path, mayBeTerm && this.#paths.get(path) !== false);
        const isOperation = /^\d+$/.test(path)
          ? isNumbers || typeof value === "string" || Array.isArray(value)
          : value !== null && OPERATION.test(joinLastNames(path));
        if (isOperation) this.#operation.add(path);
      }
    }
  }

  /** Writes the mapping of entries, after all were seen. */
  settle(): void {
    if (!this.#hasEntries) return;
    const paths = [...this.#paths.keys()].sort();
    const listStated = (field: string) => this.#stated.filter((it) => it.field === field);
    const term = listStated("term").at(-1)?.right ?? this.#findTerm(paths);
    const [command] = listStated("command").slice(-1);
    const compared = paths.filter((path) => {
      if (path === term || isCovered(path, listStated("ignore"))) return false;
      if (command) return isCovered(path, [command]);
      return this.#operation.has(path) || isCovered(path, listStated("payload"));
    });
    const notCompared = paths.filter((path) => path !== term && !compared.includes(path));
    this.reading = { term, compared, notCompared };
    const has = `An entry has ${paths.join(", ") || "no fields"}`;
    if (term === null || !paths.some((it) => it === term || isCovered(it, listStated("term"))))
      this.problem = `The term of an entry was not found. ${has}. Add --read entry.term=PATH.`;
    else if (command && compared.length === 0)
      this.problem = `No entry has ${command.right}. ${has}. Correct --read entry.command.`;
    // A path may be an object in other entries. Only the compared fields of that object count.
    this.#skipped = new Set(notCompared);
    const parts = command?.right.split(",") ?? compared;
    const entries = [
      `entry.term=${term}`,
      // Only a list of paths gives the values with their names, so the first path is there twice.
      ...(parts.length === 0 ? [] : [`entry.command=${parts},${parts[0]}`]),
      ...listStated("empty").map(({ text }) => text),
    ];
    this.#interpreter = new Interpreter(openMapping({}, entries, { mode: "lenient" }), true);
  }

  #findTerm(paths: readonly string[]): string | null {
    const fits = (path: string) => this.#paths.get(path);
    // A term inside an entry's operation may be another one.
    const named = findSpellings("term", paths).filter((it) => !it.includes(".") || fits(it));
    // A place in a tuple, or a name such as `TermReceived`, counts only if all its values fit.
    const fitting = paths.filter((it) => /^\d+$|^[^.]*term[^.]*$/i.test(it) && fits(it));
    const [path = null, other] = named.length > 0 ? named : fitting;
    return other === undefined ? path : null;
  }

  /** Call `settle` first. A missing term counts as 0, because Go leaves out a field that is 0. */
  read(logged: unknown): { term: number; command: string | null } {
    const interpreter = this.#interpreter;
    if (!interpreter || !isObject(logged)) return { term: 0, command: null };
    try {
      interpreter.ignored = undefined;
      const { term, command } = interpreter.readEntry(logged);
      const parts = (isObject(command) && this.reading?.compared.length ? flatten(command) : [])
        .map(([path, value]) => [path.replaceAll("%2e", "."), value] as const)
        .filter(([path, value]) => value !== null && !this.#skipped.has(path))
        .map(([path, value]) => `${path}=${canonicalJson(value)}`);
      return {
        term: Math.max(0, Number(term) || 0),
        command: [...new Set(parts)].sort().join(" ") || null,
      };
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      this.problem ??= `An entry of the log cannot be read: ${error.message}. Add --read entry.term=PATH.`;
      return { term: 0, command: null };
    }
  }
}

/** Many logs begin with an entry in which every field is 0, false, "", null or an empty list. */
export function isPlaceholder(entry: unknown): boolean {
  return (
    isObject(entry) && flatten(entry).every(([, it]) => !it || (Array.isArray(it) && !it.length))
  );
}
