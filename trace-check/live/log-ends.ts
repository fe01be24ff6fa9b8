/**
 * Writes a whole log that has only grown as `[from, entries]`. Otherwise the recorded lines would
 * grow with the square of the run. In any doubt, a line stays as it is.
 */
import { type DecodedCall, isPartOfLog } from "../kernel/read/decode.ts";
import { type Fields, isObject, toList } from "../kernel/read/json.ts";
import { canonicalJson } from "../read/files/json.ts";
import { writeLine } from "./recordable.ts";
import type { RunningSearch } from "./running-search.ts";

/** Shorter logs cost little, and show how a program numbers its entries. */
const MIN_ENTRIES = 16;

/** How deep a mapping may have the log, as in `state.raft.log`. */
const MAX_DEPTH = 4;

/** A list in a line, and how to get that line with another value in its place. */
interface FoundList {
  readonly list: readonly unknown[];
  replace(value: unknown): unknown;
}

interface WholeLog {
  readonly snapshotIndex: number | undefined;
  readonly length: number;
  /** Its JSON with a comma for the last bracket, so that of a longer log begins with it. */
  readonly text: string;
}

export class LogEnds {
  readonly #search: RunningSearch;
  /** For each server whose last logged log was whole. */
  readonly #previous = new Map<string, WholeLog>();

  constructor(search: RunningSearch) {
    this.#search = search;
  }

  /** The line that the search has just read, or a shorter one with the same meaning. */
  shorten(line: unknown): unknown {
    const search = this.#search;
    const { canonical, ignored } = search;
    if (canonical === null) return line;
    const { server, restarted, initial, state: { log, snapshotIndex } = {} } = canonical;
    if (log === undefined && !mayCutLog(canonical)) return line;

    const before = this.#previous.get(server);
    this.#previous.delete(server);
    if (log === undefined || isPartOfLog(log) || log.length < MIN_ENTRIES) return line;

    // After a stop, the stages may find that a name or an index means something else.
    search.catchUp();
    if (search.stop !== null) return line;

    const skipped = new Set(ignored.map(([, , value]) => value));
    const lists = [...findLists(line, skipped, MAX_DEPTH)];
    const [found, rival] = lists.filter(({ list }) => list.length === log.length);
    const json = found && !rival ? writeLine(found.list, ignored) : null;
    if (found === undefined || json === null) return line;

    const text = `${json.slice(0, -1)},`;
    this.#previous.set(server, { snapshotIndex, length: log.length, text });
    if (before === undefined || restarted || initial) return line;
    if (before.snapshotIndex !== snapshotIndex || !text.startsWith(before.text)) return line;

    // One old entry stays, so that the line still shows the end of the log.
    const kept = before.length - 1;
    const shorter = found.replace([this.#findFirst(snapshotIndex) + kept, found.list.slice(kept)]);
    return hasSameState(canonical, search.decode(shorter)) ? shorter : line;
  }

  /** The `from` of a whole log's first item, in the program's own numbering. */
  #findFirst(snapshotIndex: number | undefined): number {
    const { positions, logFrom, hasPlaceholder } = this.#search.checker.indexing.shifts;
    const base = snapshotIndex === undefined ? 0 : Math.max(0, snapshotIndex + positions);
    return base + (hasPlaceholder ? 0 : 1) - logFrom;
  }
}

function* findLists(
  value: unknown,
  skipped: ReadonlySet<unknown>,
  depth: number,
): Generator<FoundList> {
  if (Array.isArray(value)) yield { list: value, replace: (other) => other };
  if (!isObject(value) || depth === 0) return;
  for (const [key, field] of Object.entries(value as Fields)) {
    if (skipped.has(field)) continue;
    for (const { list, replace } of findLists(field, skipped, depth - 1))
      yield { list, replace: (other) => ({ ...value, [key]: replace(other) }) };
  }
}

/** After such a line, the check may have other entries than the last logged ones. */
function mayCutLog({ restarted, received, state }: DecodedCall): boolean {
  const hasEntries = toList(received).some(
    ({ type }) => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest",
  );
  return hasEntries || restarted === true || state?.lastLogIndex !== undefined;
}

/** A mapping may take other fields from the log, such as the index of its first entry. */
function hasSameState(whole: DecodedCall, shorter: DecodedCall | null): boolean {
  const writeOthers = ({ state }: DecodedCall) => canonicalJson({ ...state, log: null });
  return (
    shorter !== null &&
    isPartOfLog(shorter.state?.log) &&
    writeOthers(whole) === writeOthers(shorter)
  );
}
