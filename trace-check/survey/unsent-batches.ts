/**
 * A sole voter commits entries that it sends to nobody. Without `log`, no line then shows a batch.
 * Several commands at one index look like harm, and may only be one entry.
 */
import type { Call, LoggedEntry } from "../read/handlers/call.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { obtain } from "../violations/wire/collections.ts";

const DOUBTS = ["appliedOrder", "appliedIndex", "appliedCommand", "answer"] as const;

/** A line that has more commands than the entries from `first` to `last`. */
interface Sign {
  readonly file: string;
  readonly line: number;
  readonly first: number;
  readonly last: number;
}

export class UnsentBatches implements Unknown {
  readonly #voter: string;
  /** The indexes whose entries some line shows. */
  readonly #shown = new Set<number>();
  #showsEnd = false;
  readonly #signs: Sign[] = [];

  /** Where the next list begins, and the logged indexes that bound its end. */
  #listed = 0;
  #lastApplied: number | undefined;
  #bound: number | undefined;

  readonly #commandById = new Map<string, string | null>();
  readonly #firstRequestLine = new Map<string, number>();
  /** By index. */
  readonly #firstAnswer = new Map<number, { id: string; line: number }>();
  /** By line and id, the index of each answer that is right only for a batch. */
  readonly #furtherAnswers = new Map<string, number>();

  /** @param voter the only voter at the start */
  constructor(voter: string) {
    this.#voter = voter;
  }

  get isAny(): boolean {
    return this.askAbout() !== null;
  }

  /** Without the end of the log, nothing shows that the voter has stored what it commits. */
  get doubts(): Doubted {
    return this.#showsEnd ? DOUBTS : [...DOUBTS, "acknowledgements"];
  }

  /** The calls of the voter must come in their order. */
  take(call: Call): void {
    const { server, state, sent, isInitial } = call;
    if (state.log) this.#show(state.log.from, state.log.entries);
    for (const { prevLogIndex = 0, entries = [] } of sent) this.#show(prevLogIndex + 1, entries);
    if (server !== this.#voter) return;

    this.#showsEnd ||= state.lastLogIndex !== undefined && !isInitial;
    this.#takeList(call);
    this.#takeAnswers(call);
  }

  /** No list can be divided. The first answer at each index stays, so a stale read still shows. */
  keepKnown(call: Call): Call {
    const answered = call.answered?.filter(({ id }) => {
      const index = this.#furtherAnswers.get(`${call.line} ${id}`);
      return call.server !== this.#voter || index === undefined || this.#shown.has(index);
    });
    return { ...call, applied: undefined, answered };
  }

  askAbout(): Question | null {
    const sign = this.#signs.find((it) => this.#lacksEntry(it));
    if (sign === undefined) return null;
    return new Question(sign, {
      field: "state",
      problem: `${this.#voter} has several commands at one index, and no line shows whether that entry is a batch`,
      remedy: "Add `log` to the state",
    });
  }

  #show(first: number, entries: readonly LoggedEntry[]): void {
    for (const offset of entries.keys()) this.#shown.add(first + offset);
  }

  #lacksEntry({ first, last }: Sign): boolean {
    for (let index = first; index <= last; index++) if (!this.#shown.has(index)) return true;
    return false;
  }

  #takeList({ file, line, state, applied = [], isRestart, isInitial }: Call): void {
    if (isRestart || isInitial) this.#listed = state.snapshotIndex ?? 0;
    this.#lastApplied = state.lastApplied ?? this.#lastApplied;
    this.#bound = state.commitIndex ?? state.lastLogIndex ?? this.#bound;

    const start = this.#listed;
    this.#listed = this.#lastApplied ?? start + applied.length;
    const last = this.#lastApplied ?? this.#bound;
    if (!last || applied.length === 0 || start + applied.length <= last) return;

    // Only lastApplied says where a list begins. Without it, an earlier list may have had the batch.
    const first = this.#lastApplied === undefined ? Math.min(start + 1, last) : start + 1;
    this.#signs.push({ file, line, first, last });
  }

  /** A command that is first requested after the answer for an entry cannot be in that entry. */
  #takeAnswers({ file, line, asked = [], answered = [] }: Call): void {
    for (const { id, command } of asked) {
      this.#commandById.set(id, command);
      if (command !== null) obtain(this.#firstRequestLine, command, () => line);
    }

    for (const { id, index } of answered) {
      const command = this.#commandById.get(id);
      if (command == null || index === null) continue;
      const first = obtain(this.#firstAnswer, index, () => ({ id, line }));
      if (first.id === id || (this.#firstRequestLine.get(command) ?? line) > first.line) continue;
      this.#furtherAnswers.set(`${line} ${id}`, index);
      this.#signs.push({ file, line, first: index, last: index });
    }
  }
}
