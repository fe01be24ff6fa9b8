/**
 * An entry may be a batch, whose commands a program lists and answers one by one. Several commands at
 * one index then look like harm. The lines leave that open in three cases:
 * - A sole voter commits entries that it sends to nobody, and has no `log`.
 * - Each command of a batch is logged in the form of an entry, as in `{"index":2,"command":"b"}`.
 * - A server lists the commands of an entry that it has not shown, as after a late start.
 */

import type { Call, HandlerHeader } from "../read/handlers/call.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Guessed, Question } from "../verdict/question.ts";
import type { ShownEntries } from "./shown-entries.ts";

const OF_LISTS = ["appliedOrder", "appliedIndex", "appliedCommand"] as const;

/** One case in which entries may be batches. */
export interface OpenBatches extends Unknown {
  /** Leaves out of a call what depends on them. */
  keepKnown(call: Call): Call;
}

/** Where the state machine of one server is. */
class Machine {
  /** Where its next list begins, and the snapshot that it may load before that. */
  listed = 0;
  snapshot = 0;
  /** The last logged indexes that bound the end of a list. */
  lastApplied: number | undefined;
  bound: number | undefined;
  /** The lines whose lists may have an entry that it had not shown. */
  readonly openLines = new Set<number>();
}

export class Batches {
  readonly #shown: ShownEntries;
  readonly #firstVoters: readonly string[];
  readonly #machines = new Map<string, Machine>();
  readonly #applied = new Set<string>();
  #firstOpen: Call | undefined;
  #firstWrapped: Call | undefined;

  /** The lines of a sole voter that have more commands than the entries from `first` to `last`. */
  readonly #crowded: (Pick<Call, "file" | "line" | "server"> & {
    readonly first: number;
    readonly last: number;
  })[] = [];
  #showsEnd = false;
  readonly #commandById = new Map<string, string | null>();
  readonly #firstRequestLine = new Map<string, number>();
  /** By index. */
  readonly #firstAnswer = new Map<number, { id: string; line: number }>();
  /** By line and id, the index of each answer that is right only for a batch. */
  readonly #furtherAnswers = new Map<string, number>();

  constructor({ voters }: HandlerHeader, shown: ShownEntries) {
    this.#shown = shown;
    this.#firstVoters = voters;
  }

  /** The calls of each server must come in their order, each after its entries are recorded. */
  take(call: Call): void {
    const { server, state, applied = [] } = call;
    const { parts, wholes } = this.#shown;
    for (const { json, entry } of applied) {
      this.#applied.add(json);
      const inner = entry?.command ?? "";
      if (!parts.has(json) && parts.has(inner) && !wholes.has(inner)) this.#firstWrapped ??= call;
    }

    this.#takeList(
      this.#machines.getOrInsertComputed(server, () => new Machine()),
      call,
    );
    if (!this.#mayBeAlone(server)) return;
    this.#showsEnd ||= state.lastLogIndex !== undefined && !call.isInitial;
    this.#takeAnswers(call);
  }

  /** After the last line: the first case that applies. Null if no batch is open. */
  findOpen(): OpenBatches | null {
    return this.#findUnsent() ?? this.#findWrapped() ?? this.#findUnshown();
  }

  /** Whether a server is the only voter at the start, or after a change that a line has shown. */
  #mayBeAlone(server: string): boolean {
    const [first, second] = this.#firstVoters;
    return (first === server && second === undefined) || this.#shown.soleVoters.has(server);
  }

  #takeList(machine: Machine, call: Call): void {
    const { file, line, server, state, received, applied = [] } = call;
    if (call.isRestart || call.isInitial) machine.listed = state.snapshotIndex ?? 0;
    machine.snapshot = Math.max(machine.snapshot, received?.lastIncludedIndex ?? 0);
    machine.lastApplied = state.lastApplied ?? machine.lastApplied;
    machine.bound = state.commitIndex ?? state.lastLogIndex ?? machine.bound;

    const { listed: start, lastApplied, bound } = machine;
    machine.listed = lastApplied ?? start + applied.length;
    if (applied.length === 0) return;
    if (this.#mayLackEntry(machine, call, start)) {
      machine.openLines.add(line);
      this.#firstOpen ??= call;
    }

    const last = lastApplied ?? bound;
    if (!this.#mayBeAlone(server) || !last || start + applied.length <= last) return;
    // Only lastApplied says where a list begins. Without it, an earlier list may have had the batch.
    const first = lastApplied === undefined ? Math.min(start + 1, last) : start + 1;
    this.#crowded.push({ file, line, server, first, last });
  }

  #mayLackEntry({ snapshot, openLines, lastApplied }: Machine, call: Call, start: number): boolean {
    const { server, state } = call;
    const end = state.lastApplied;
    if (end !== undefined)
      return this.#shown.lacksAny(Math.max(start, snapshot < end ? snapshot : 0) + 1, end, server);

    // Without lastApplied, each list is placed by all earlier ones.
    const next = (lastApplied ?? 0) + 1;
    return openLines.size > 0 || (snapshot === 0 && this.#shown.lacksAny(next, next, server));
  }

  /** A command that is first requested after the answer for an entry cannot be in that entry. */
  #takeAnswers({ file, line, server, asked = [], answered = [] }: Call): void {
    for (const { id, command } of asked) {
      this.#commandById.set(id, command);
      if (command !== null) this.#firstRequestLine.getOrInsertComputed(command, () => line);
    }

    for (const { id, index } of answered) {
      const command = this.#commandById.get(id);
      if (command == null || index === null) continue;
      const first = this.#firstAnswer.getOrInsertComputed(index, () => ({ id, line }));
      if (first.id === id || (this.#firstRequestLine.get(command) ?? line) > first.line) continue;
      this.#furtherAnswers.set(`${server} ${line} ${id}`, index);
      this.#crowded.push({ file, line, server, first: index, last: index });
    }
  }

  #findUnsent(): OpenBatches | null {
    const sign = this.#crowded.find(({ first, last }) => this.#shown.lacksAny(first, last));
    if (sign === undefined) return null;
    const question = new Guessed(sign, {
      cause: "unloggedBatch",
      field: "state",
      problem: `${sign.server} has several commands at one index, and no line shows whether that entry is a batch`,
      remedy: "Add `log` to the state",
    });

    // No list can be divided. The first answer at each index stays, so a stale read still shows.
    const keepKnown = (call: Call) => {
      const answered = call.answered?.filter(({ id }) => {
        const index = this.#furtherAnswers.get(`${call.server} ${call.line} ${id}`);
        return !index || !this.#shown.lacksAny(index, index);
      });
      return { ...call, applied: undefined, answered };
    };
    // Without the end of the log, nothing shows that the voter has stored what it commits.
    const ofCommits = this.#showsEnd ? [] : (["acknowledgements"] as const);
    const doubts: Doubted = [...OF_LISTS, "answer", ...ofCommits];
    return { doubts, askAbout: () => question, keepKnown };
  }

  #findWrapped(): OpenBatches | null {
    if (this.#firstWrapped === undefined) return null;
    const question = new Question(this.#firstWrapped, {
      cause: "splitBatch",
      field: "applied",
      problem: "a value has the form of an entry, but only one command of that entry's batch",
    });
    return withoutLists(question, () => true);
  }

  #findUnshown(): OpenBatches | null {
    const first = this.#firstOpen;
    if (!first || this.#shown.parts.isDisjointFrom(this.#applied)) return null;
    const question = new Question(first, {
      cause: "unloggedBatch",
      field: "applied",
      problem: `the lists have batches command by command, and no earlier line of ${first.server} shows the entries of this list`,
      remedy:
        "Add `log` to the state, or list each batch as one value. With --read line.ignore=applied, no list is checked",
      withoutOptions: ["Add `log` to the state, or list each batch as one value"],
    });
    return withoutLists(question, (it) => this.#machines.get(it.server)?.openLines.has(it.line));
  }
}

function withoutLists(question: Question, isOpen: (call: Call) => unknown): OpenBatches {
  const keepKnown = (call: Call) => (isOpen(call) ? { ...call, applied: undefined } : call);
  return { doubts: OF_LISTS, askAbout: () => question, keepKnown };
}
