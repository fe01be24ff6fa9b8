/** The entries that no request is known to explain. None of them may hold a rejected command. */

import { type Context, commandOf } from "../entries.ts";
import { canonical, isSame } from "../read/json.ts";
import type { Value } from "../spec.ts";
import { need } from "../verdict.ts";
import { type Copy, holds, isCommitted, listForms, type Request } from "./client-requests.ts";
import { mayNumberBeServer, omitSerials } from "./command-words.ts";

/** An entry whose command is presumed until a later line logs it. */
interface UnloggedEntry {
  readonly entry: Value;
  readonly index: number;
  /** Undefined if nothing is presumed. */
  readonly command: unknown;
  readonly copies: readonly Copy[];
  /** Whether it may hold a rejected command, although it is never logged or committed. */
  isSuspect: boolean;
}

export class UnrequestedEntries {
  /** Whether one of them is not empty. It may be any rejected command, re-encoded. */
  #hasCommand = false;
  readonly #unlogged: UnloggedEntry[] = [];
  readonly #changes: Value[] = [];
  /** Those from before the first request. A line may log a request after its entry. */
  readonly #early: Value[] = [];
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /** No request has the command of this entry. */
  add(entry: Value): void {
    const { entries } = this.#context;
    if (!entries.isEmpty(entry)) this.#hasCommand = true;
    else if (entries.contentOf(entry).isChange) this.#changes.push(entry);
  }

  addEarly(entry: Value): void {
    this.#early.push(entry);
  }

  addUnlogged(unlogged: UnloggedEntry): void {
    this.#unlogged.push(unlogged);
  }

  /** A server rejects a command. An unlogged entry that it has got since the request may hold it. */
  noteRejection(server: number, { entriesBefore }: Request): void {
    const older = this.#unlogged.findLastIndex(({ entry }) => commandOf(entry) < entriesBefore);
    for (const each of this.#unlogged.slice(older + 1))
      each.isSuspect ||= each.copies.length === 0 && holds(this.#context.spec, server, each);
  }

  /**
   * @param rejected for each command, its last rejected request, and whether no other has followed it
   * @param stored the requested commands that entries hold as they are
   */
  finish(
    rejected: ReadonlyMap<string, readonly [Request, isLast: boolean]>,
    stored: Iterable<unknown>,
  ): void {
    const hasRejected = (entry: Value) =>
      this.#listLogged(entry).some((it) => rejected.has(canonical(it)));
    for (const each of this.#unlogged) this.#comparePresumed(each, hasRejected);
    if (rejected.size === 0) return;

    // A request that differs from such a command only in its numbers would be stored as it is too.
    const forms = new Set(Array.from(this.#changes.length > 0 ? stored : [], writeForm));
    const mayBeChange = (it: Request) => !forms.has(writeForm(it.command)) && this.#mayBeChange(it);
    const mayHaveRun =
      this.#hasCommand ||
      this.#early.some(hasRejected) ||
      [...rejected.values()].some(([request, isLast]) => isLast && mayBeChange(request));
    need(!mayHaveRun, "a command is rejected, and an entry that no request explains may hold it", {
      cause: "unmatchedCommand",
    });
  }

  /** Compares what was presumed of an entry with what later lines have logged. */
  #comparePresumed(unlogged: UnloggedEntry, hasRejected: (entry: Value) => boolean): void {
    const { entry, index, command, copies, isSuspect } = unlogged;
    const logged = this.#listLogged(entry);
    if (copies.length > 0 && logged.some((it) => isSame(it, command))) return;

    need(
      copies.every(({ owner }) => owner === undefined),
      `no line shows the acknowledged command in entry ${index}`,
      { cause: "unmatchedCommand" },
    );
    if (hasRejected(entry)) this.#hasCommand = true;
    else if (isSuspect || logged.length > 0 || isCommitted(this.#context, unlogged))
      this.add(entry);
  }

  /** Whether a change of the voters follows a request that names a server, or has its text. */
  #mayBeChange({ command, entriesBefore }: Request): boolean {
    const later = this.#changes.filter((entry) => commandOf(entry) >= entriesBefore);
    if (later.length === 0) return false;

    const words = listWords(command);
    const names = listWords(
      mayNumberBeServer(command) ? omitSerials(command) : omitNumbers(command),
    );
    if (names.some((word) => this.#context.reader.servers.has(word))) return true;
    return (
      words.length > 0 &&
      later.some((entry) => {
        const own = listWords(this.#context.entries.contentOf(entry).firstLogged?.command ?? "");
        return words.every((word) => own.includes(word));
      })
    );
  }

  /** What lines have logged as the command of an entry. */
  #listLogged(entry: Value): readonly unknown[] {
    const { firstLogged, applied } = this.#context.entries.contentOf(entry);
    if (firstLogged !== undefined) return listForms(firstLogged);
    return applied === undefined ? [] : [applied.value];
  }
}

function listWords(command: unknown): readonly string[] {
  return canonical(command).match(/[^\s"',=:()[\]{}+\\]+/g) ?? [];
}

function writeForm(command: unknown): string {
  return canonical(omitNumbers(command));
}

function omitNumbers(command: unknown): unknown {
  return JSON.parse(JSON.stringify(command, (_, it) => (typeof it === "number" ? null : it)));
}
