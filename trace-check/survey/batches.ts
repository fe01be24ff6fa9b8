/**
 * A program may list the commands of a batch one by one. If no line has shown an entry, nothing then
 * says how many commands it has. That happens after a late start.
 */
import type { Section } from "../read/files/sections.ts";
import { receive, type Work } from "../read/files/work.ts";
import { type Call, type LoggedEntry, readHandlerHeader } from "../read/handlers/call.ts";
import { batchOf } from "../read/handlers/entries.ts";
import { type FromZero, Indexing } from "../read/handlers/indexing.ts";
import { type Doubted, readsAny } from "../verdict/doubt.ts";
import { type Finding, isAccusation, type Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { obtain } from "../violations/wire/collections.ts";
import { readValidCalls } from "./entries.ts";
import { UnsentBatches } from "./unsent-batches.ts";
import { WrappedParts } from "./wrapped-parts.ts";

const DOUBTS: Doubted = ["appliedOrder", "appliedIndex", "appliedCommand"];

/** Entries that may be batches. */
export interface OpenBatches extends Unknown {
  /** Leaves out of a call what depends on them. */
  keepKnown(call: Call): Call;
}

/** What the lines of one server have shown. Only they have a sure order. */
class Shown {
  /** The lines whose lists may have an entry that it had not shown. */
  readonly openLines = new Set<number>();
  readonly #indexes = new Set<number>();
  /** Where its next list begins, and the snapshot that it may load before that. */
  #lastApplied = 0;
  #snapshot = 0;

  add(index: number): void {
    this.#indexes.add(index);
  }

  take({ line, state, received, applied, isRestart }: Call): void {
    if (isRestart) this.#lastApplied = state.snapshotIndex ?? 0;
    this.#snapshot = Math.max(this.#snapshot, received?.lastIncludedIndex ?? 0);
    if (applied?.length && this.#lacksEntry(state.lastApplied)) this.openLines.add(line);
    this.#lastApplied = state.lastApplied ?? this.#lastApplied;
  }

  /** Without lastApplied, each list is placed by all earlier ones. */
  #lacksEntry(end: number | undefined): boolean {
    if (end === undefined)
      return (
        this.openLines.size > 0 || !(this.#snapshot > 0 || this.#indexes.has(this.#lastApplied + 1))
      );

    const start = Math.max(this.#lastApplied, this.#snapshot < end ? this.#snapshot : 0);
    for (let index = start + 1; index <= end; index++) if (!this.#indexes.has(index)) return true;
    return false;
  }
}

class UnshownBatches implements OpenBatches {
  readonly doubts = DOUBTS;
  readonly #servers = new Map<string, Shown>();
  /** The commands of all batches, and those of all lists. */
  readonly #items = new Set<string>();
  readonly #applied = new Set<string>();
  #first: Call | undefined;

  /** Whether lists have batches command by command, and some list cannot be divided. */
  get isAny(): boolean {
    return this.#first !== undefined && [...this.#items].some((json) => this.#applied.has(json));
  }

  keepKnown(call: Call): Call {
    return this.#isAt(call) ? { ...call, applied: undefined } : call;
  }

  /** Whether the list of a call may have an entry that no earlier line of its server shows. */
  #isAt({ server, line }: Call): boolean {
    return this.#servers.get(server)?.openLines.has(line) === true;
  }

  take(call: Call): void {
    const { server, state, received, sent, applied = [] } = call;
    const shown = obtain(this.#servers, server, () => new Shown());
    if (state.log) this.#show(shown, state.log.from, state.log.entries);
    for (const message of [received, ...sent])
      if (message?.entries) this.#show(shown, (message.prevLogIndex ?? 0) + 1, message.entries);

    shown.take(call);
    for (const { json } of applied) this.#applied.add(json);
    if (this.#isAt(call)) this.#first ??= call;
  }

  askAbout(): Question | null {
    if (this.#first === undefined) return null;
    return new Question(this.#first, {
      field: "applied",
      problem: `the lists have batches command by command, and no earlier line of ${this.#first.server} shows the entries of this list`,
      remedy:
        "Add `log` to the state, or list each batch as one value. Or check the trace without the lists",
      options: ["--read", "line.ignore=applied"],
    });
  }

  #show(shown: Shown, first: number, entries: readonly LoggedEntry[]): void {
    for (const [offset, entry] of entries.entries()) {
      shown.add(first + offset);
      for (const json of batchOf(entry)?.keys() ?? []) this.#items.add(json);
    }
  }
}

/** Whether a finding in a handler trace is worth the reading that `surveyBatches` takes. */
export function mayRestOnList(finding: Finding): boolean {
  if (!isAccusation(finding) || finding.call === undefined) return false;
  return finding.kind === "harm" || readsAny(finding, DOUBTS) || readsAny(finding, ["answer"]);
}

/** Reads all valid lines of a handler trace. Null if they leave no batch open. */
export function* surveyBatches(
  sections: readonly Section[],
  { hasLists, fromZero }: { hasLists: boolean; fromZero: FromZero | undefined },
): Work<OpenBatches | null> {
  const { servers, voters = servers } = readHandlerHeader(sections[0]?.header.value);
  const kinds = [
    ...(voters.length === 1 ? [new UnsentBatches(voters[0] as string)] : []),
    ...(hasLists ? [new WrappedParts(), new UnshownBatches()] : []),
  ];
  if (kinds.length === 0) return null;

  const indexing = Indexing.of(sections, fromZero);
  for (const section of sections)
    for (const calls of readValidCalls(section, indexing))
      for (const call of yield* receive(calls))
        for (const kind of kinds) kind.take(indexing.fromOne(call));
  return kinds.find(({ isAny }) => isAny) ?? null;
}
