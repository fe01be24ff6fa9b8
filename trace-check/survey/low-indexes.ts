/** Whether the index of answers, or of applied commands, counts from 0 in a log that counts from 1. */
import type { DecodedCall, DecodedWireLine } from "../kernel/decode.ts";
import { isObject, toList } from "../kernel/json.ts";
import type { Mapping } from "../kernel/mapping.ts";
import type { Rule } from "../kernel/notation.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { AppliedValue, LoggedEntry } from "../read/handlers/call.ts";
import { carries, entryJson, hasNoContent, isInBatch, maySkip } from "../read/handlers/entries.ts";
import { readApplied, readEntry } from "../read/handlers/read-entry.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { obtain } from "../violations/wire/collections.ts";
import { keyOf } from "./unlogged-restarts.ts";

/** By place: the values that compare its index with the log. */
const DOUBTED = { applied: ["appliedIndex", "appliedOrder"], answered: ["answer"] } as const;

/** The first entries and commands settle it. */
const MAX_KEPT = 200;

/** A line says that a command is at an index. */
interface Claim extends FileLocation {
  readonly index: number;
  readonly value: AppliedValue;
}

export class LowIndexes implements Unknown {
  readonly doubts: Doubted;
  readonly #place: keyof typeof DOUBTED;
  readonly #mapping: Mapping | undefined;
  /** In a handler trace, a mapping takes only the command of an applied value. */
  readonly #isMappable: boolean;
  /** By index: the entries that any leader has sent. */
  readonly #entries = new Map<number, Map<string, LoggedEntry>>();
  readonly #asked = new Map<string, unknown>();
  readonly #claims: Claim[] = [];
  /** By server: its last applied index since its start. */
  readonly #reached = new Map<string, number>();
  /** The lines that apply an index again. No shift explains that. */
  readonly #repeats = new Set<string>();
  /** After a -1, the reader shifts the indexes itself. */
  #hasMinusOne = false;

  constructor(place: keyof typeof DOUBTED, mapping: Mapping | undefined, isWire: boolean) {
    this.#isMappable = isWire || place === "answered";
    this.doubts = DOUBTED[place];
    this.#place = place;
    this.#mapping = mapping;
  }

  /** Whether each command is in the entry after its index, and some are not at their index. */
  get areLow(): boolean {
    if (this.#hasMinusOne || this.#findPath(this.#mapping?.stated) !== undefined) return false;

    const claims = this.#claims.filter(({ index }) => this.#entries.has(index + 1));
    if (claims.every(({ index, value }) => this.#isAt(value, index))) return false;
    if (!claims.every(({ index, value }) => this.#isAt(value, index + 1))) return false;

    // A server that takes each command from the next entry has skipped the first one.
    const indexes = new Set(claims.map(({ index }) => index));
    const lowest = Math.min(...indexes);
    const skipsFirst = [...this.#entries].some(
      ([index, all]) => index <= lowest && ![...all.values()].some(maySkip),
    );
    // But the first command need not have an answer.
    return !skipsFirst || (this.#place === "answered" && indexes.size >= 3);
  }

  /** Takes a canonical line of either format. */
  take(line: DecodedCall | DecodedWireLine, place: FileLocation): void {
    const { state, asked, answered, applied, sent } = line as DecodedCall;
    this.#hasMinusOne ||= state?.commitIndex === -1 || state?.lastApplied === -1;
    for (const { type, prevLogIndex = 0, leaderCommit, entries = [] } of toList(sent)) {
      if (type !== "AppendEntriesRequest" || prevLogIndex > MAX_KEPT) continue;
      this.#hasMinusOne ||= prevLogIndex === -1 || leaderCommit === -1;
      for (const [offset, logged] of entries.slice(0, MAX_KEPT).entries()) {
        const entry = readEntry(logged);
        obtain(this.#entries, prevLogIndex + 1 + offset, () => new Map()).set(
          entryJson(entry),
          entry,
        );
      }
    }
    if (this.#place === "applied") this.#noteRepeats(line as DecodedCall, place);
    if (this.#claims.length >= MAX_KEPT) return;

    if (this.#place === "applied") {
      for (const { index, command } of toList(applied).filter(isObject))
        this.#claim(index, command, place);
      return;
    }
    for (const { id, command, read } of toList(asked))
      this.#asked.set(`${id}`, read ? undefined : command);
    for (const { id, index, refused } of toList(answered))
      if (!refused) this.#claim(index, this.#asked.get(`${id}`), place);
  }

  askAbout({ reads, file, line }: Accusation): Question | null {
    if (!reads.includes("appliedIndex") && this.#repeats.has(keyOf({ file, line }))) return null;
    const [first] = this.#claims;
    if (first === undefined || !this.areLow) return null;

    const field = `${this.#place}.index`;
    const entry = `${field}=${this.#findPath(this.#mapping?.known.values()) ?? "index"}`;
    return new Question(first, {
      field,
      problem:
        "this index seems to count from 0, and the log from 1: each command is in the entry after its index",
      remedy: this.#isMappable
        ? `Add 1 to it. If it does count as the log does, add --read ${entry} instead`
        : "Log it from 1. Or check the commands without their indexes",
      withoutOptions: [this.#isMappable ? "Add 1 to it" : "Log it from 1"],
      options: ["--read", this.#isMappable ? `${entry}+1` : "applied.command=command"],
    });
  }

  #noteRepeats({ server, restarted, applied }: DecodedCall, place: FileLocation): void {
    if (restarted) this.#reached.delete(server);
    for (const { index } of toList(applied).filter(isObject)) {
      if (typeof index !== "number") continue;
      if (index <= (this.#reached.get(server) ?? -1)) this.#repeats.add(keyOf(place));
      this.#reached.set(server, index);
    }
  }

  #claim(index: unknown, command: unknown, place: FileLocation): void {
    if (typeof index !== "number" || command === undefined) return;
    const value = readApplied(command);
    if (!maySkip({ command: value.json })) this.#claims.push({ ...place, index, value });
  }

  #isAt(value: AppliedValue, index: number): boolean {
    return [...(this.#entries.get(index)?.values() ?? [])].some(
      (entry) => !hasNoContent(entry) && (carries(entry, value) || isInBatch(entry, value.json)),
    );
  }

  #findPath(rules: Iterable<Rule> = []): string | undefined {
    return [...rules].find(({ place, field }) => place === this.#place && field === "index")?.right;
  }
}
