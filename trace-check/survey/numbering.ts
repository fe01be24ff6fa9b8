/**
 * How a trace numbers its log. The header or an empty log shows that. Otherwise `"lastLogIndex":2`
 * beside three entries is a fault, or the first entry has index 0. And in any trace, one field may
 * count from 0 while the others count from 1.
 */

import type { DecodedCall, DecodedMessage } from "../kernel/read/decode.ts";
import { isObject, toList } from "../kernel/read/json.ts";
import type { Mapping } from "../kernel/read/mapping.ts";
import type { Rule } from "../kernel/read/notation.ts";
import { type Note, noteQuestion } from "../read/files/note.ts";
import type { FileLocation } from "../read/files/traces.ts";
import { finished, type Work } from "../read/files/work.ts";
import type { AppliedValue, HandlerHeader } from "../read/handlers/call.ts";
import { carries, hasNoContent, isInBatch, maySkip } from "../read/handlers/entries.ts";
import type { FromZero } from "../read/handlers/indexing.ts";
import { readApplied } from "../read/handlers/read-entry.ts";
import { ALL_VALUES, type Doubted } from "../verdict/doubt.ts";
import { type Accusation, exceptAmongKnown, type Unknown } from "../verdict/findings.ts";
import { Guessed, Question } from "../verdict/question.ts";
import type { ShownEntries } from "./shown-entries.ts";
import { keyOf } from "./unlogged-restarts.ts";

const FROM_ONE: FromZero = [];
const FROM_ZERO: FromZero = ["positions", "progress"];
/** The first entry has index 0, and commitIndex is the number of committed entries. */
const MIXED: FromZero = ["positions"];

/** To be adopted, a numbering must explain all calls, or this many more. A few more may be chance. */
const MARGIN = 20;
/** The first commands settle whether their indexes are too low. */
const MAX_CLAIMS = 200;

/** Harm that reads no log, such as two leaders of one term, is the same in each numbering. */
const OF_INDEXES: Doubted = ["history", "log"];

/** A line says that a command is at an index. */
interface Claim extends FileLocation {
  readonly index: number;
  readonly value: AppliedValue;
}

/** What the trials have shown. */
export interface Settled {
  /** The numbering, if it is not the reader's. */
  readonly fromZero?: FromZero | undefined;
  /** The others that explain as many calls. Harm must show in them too. */
  readonly rivals?: readonly FromZero[];
}

/** Where the search has stopped with the reader's numbering, and after how many calls. */
type Stop = FileLocation & { readonly calls: number; readonly fromZero: FromZero };

type LowField = "lastApplied" | "applied" | "answered";

export class Numbering {
  settled: Settled = {};
  /** Whether a line has the first election of a new cluster. Its empty logs show how they are counted. */
  isShown = false;
  readonly #header: HandlerHeader & { readonly isByHandler?: boolean };
  readonly #mapping: Mapping | undefined;
  readonly #shown: ShownEntries;
  #ofTrials: readonly Unknown[] = [];

  /** By the index of the first entry: a line whose empty log shows it. */
  readonly #firstIndexes = new Map<number, FileLocation>();
  /** What commitIndex is before the first commit, if a line shows that: -1 or 0. */
  readonly #noCommits = new Set<number>();
  #hasCommitIndex = false;
  #hasPlaceholder = false;
  #hasParts = false;
  /** After a -1, the reader shifts the indexes of commands itself. */
  #hasMinusOne = false;
  /** An initial state with the first entries of the log. Behind a snapshot, any numbering fits. */
  #stored: FileLocation | undefined;
  /** A line with an empty log, a lastApplied of -1 and a commitIndex of 0. */
  #lowLastApplied: FileLocation | undefined;

  readonly #claims = { applied: [] as Claim[], answered: [] as Claim[] };
  readonly #asked = new Map<string, unknown>();
  /** By server: its last applied index since its start. */
  readonly #reached = new Map<string, number>();
  /** The lines that apply an index again. No shift explains that. */
  readonly #repeats = new Set<string>();

  constructor(header: HandlerHeader, shown: ShownEntries, mapping?: Mapping) {
    this.#header = header;
    this.#shown = shown;
    this.#mapping = mapping;
  }

  /** Looks for signs in a canonical line of either format. A line may come twice. */
  takeSigns({ state = {}, initial, received, sent }: DecodedCall, place: FileLocation): void {
    for (const it of [state, ...toList(received), ...toList(sent)] as Partial<DecodedMessage>[]) {
      const index = it.lastLogIndex ?? it.prevLogIndex;
      const isEmpty = index === -1 || (index === 0 && (it.lastLogTerm ?? it.prevLogTerm) === 0);
      if (isEmpty) this.#firstIndexes.getOrInsertComputed(index + 1, () => place);
      this.isShown ||= it.term === 1 && it.lastLogTerm === 0;
      if (it.leaderCommit === -1) this.#noCommits.add(-1);
      this.#hasMinusOne ||= it.prevLogIndex === -1 || it.leaderCommit === -1;
    }

    const { log, snapshotIndex = -1, lastLogTerm, commitIndex, lastApplied } = state;
    const isEmpty = log?.length === 0 || lastLogTerm === 0;
    if (snapshotIndex === 0 && state.snapshotTerm === 0)
      this.#firstIndexes.getOrInsertComputed(1, () => place);
    this.#hasCommitIndex ||= commitIndex !== undefined;
    if (commitIndex === -1) this.#noCommits.add(-1);
    // A snapshot with a term may end at index 0.
    const hasSnapshot = snapshotIndex > 0 || (snapshotIndex === 0 && Boolean(state.snapshotTerm));
    if (commitIndex === 0 && isEmpty && !hasSnapshot) this.#noCommits.add(0);
    if (commitIndex === 0 && isEmpty && lastApplied === -1) this.#lowLastApplied ??= place;
    if (initial && log?.length && snapshotIndex < 0) this.#stored ??= place;
    this.#hasMinusOne ||= commitIndex === -1 || lastApplied === -1;
    this.#hasPlaceholder ||= isObject(log?.[0]) && log[0].term === 0;
    this.#hasParts ||= typeof log?.[0] === "number";
  }

  /** Collects the indexes of commands. The lines of each server must come once, in their order. */
  takeClaims(line: DecodedCall, place: FileLocation): void {
    const { server, restarted, applied, asked, answered } = line;
    const claim = (claims: Claim[], index: unknown, command: unknown) => {
      if (typeof index !== "number" || command === undefined || claims.length >= MAX_CLAIMS) return;
      const value = readApplied(command);
      if (!maySkip({ command: value.json })) claims.push({ ...place, index, value });
    };

    if (restarted) this.#reached.delete(server);
    for (const { index, command } of toList(applied).filter(isObject)) {
      if (typeof index !== "number") continue;
      if (index <= (this.#reached.get(server) ?? -1)) this.#repeats.add(keyOf(place));
      this.#reached.set(server, index);
      claim(this.#claims.applied, index, command);
    }

    if (this.#claims.answered.length >= MAX_CLAIMS) return;
    for (const { id, command, read } of toList(asked))
      this.#asked.set(`${id}`, read ? undefined : command);
    for (const { id, index, refused } of toList(answered))
      if (!refused) claim(this.#claims.answered, index, this.#asked.get(`${id}`));
  }

  /** Whether `firstIndex` in the header would settle what the lines leave open. */
  get needsHeader(): boolean {
    const { isByHandler = false, firstIndex } = this.#header;
    return isByHandler && firstIndex === undefined && this.#listPossible().length > 1;
  }

  /** Whether all empty logs contradict the header's `firstIndex`. */
  get contradictsHeader(): boolean {
    return this.#askAboutHeader() !== null;
  }

  /** What puts each finding in doubt. */
  get unknowns(): readonly Unknown[] {
    return [{ doubts: OF_INDEXES, askAbout: () => this.#askAboutHeader() }, ...this.#ofTrials];
  }

  /**
   * Tries each possible numbering after the search has stopped. A wrong one soon contradicts the logs.
   *
   * @param countExplained the calls that a numbering explains. It is infinite if no call fails.
   */
  *tryOthers(stop: Stop, countExplained: (fromZero: FromZero) => Work<number>): Work<void> {
    const [stored, hasParts] = [this.#stored, this.#hasParts];
    const isDeclared = this.#header.firstIndex !== undefined;
    // A part of a log that counts from 0 can make an initial state invalid, also behind a snapshot.
    const mayPartsDiffer = hasParts && this.#header.firstIndex === 0;
    if (stop.calls === 0 && stored === undefined && !mayPartsDiffer) return;

    const own = stop.fromZero.filter((it) => hasParts || it !== "from").join();
    const count = (it: FromZero) => (it.join() === own ? finished(stop.calls) : countExplained(it));
    // The number in `"log":[5,…]` may count in either way.
    function* tryOne(plain: FromZero) {
      const withParts: FromZero = [...plain, "from"];
      const calls = yield* count(plain);
      const more = hasParts && plain !== FROM_ONE ? yield* count(withParts) : 0;
      return { plain, fromZero: more > calls ? withParts : plain, calls: Math.max(calls, more) };
    }
    const trials = [];
    for (const each of this.#listPossible()) trials.push(yield* tryOne(each));

    const most = Math.max(stop.calls, ...trials.map(({ calls }) => calls));
    const best = trials.find(({ calls }) => calls + MARGIN >= most && calls > stop.calls);
    // Stored positions must show it. Otherwise the shift may only excuse a commit that is off by one.
    const isShift = stored && !isDeclared && best && best.plain !== FROM_ONE;
    const mayExcuse = isShift && (yield* tryOne(["progress"])).calls >= most;

    // Without a -1, the kernel accepts a shift only for stored entries, or if the header has it.
    const isClear = !mayExcuse && most > stop.calls + MARGIN;
    const isSure = best?.plain === FROM_ZERO || (isDeclared && this.#noCommits.has(0));
    const adopted = isClear && isSure && (stored || isDeclared) ? best : undefined;
    const least = Math.max(1, adopted ? most : stop.calls);
    const rivals = trials
      .filter((it) => it !== adopted && it.calls >= least)
      .map((it) => it.fromZero);
    this.settled = {
      fromZero: adopted?.fromZero,
      rivals: rivals.filter((it) => it.join() !== own),
    };
    if (best === undefined || adopted || (isDeclared && !isClear)) return;

    const question = this.#askAboutTrials(stored ?? stop, isClear ? best.plain : undefined);
    this.#ofTrials = [
      exceptAmongKnown({ doubts: isClear ? ALL_VALUES : OF_INDEXES, askAbout: () => question }),
    ];
  }

  /** The numberings that the header and the empty logs allow. With none, the reader's stands. */
  #listPossible(): readonly FromZero[] {
    const { firstIndex } = this.#header;
    const shown = firstIndex === undefined ? this.#firstIndexes : new Set([firstIndex]);
    if (shown.has(1) || this.#hasPlaceholder) return [];
    // The header speaks for each index but a commitIndex, which may count the committed entries.
    const mayCount = firstIndex === undefined || this.#stored || this.#hasCommitIndex;
    return [
      ...(this.#noCommits.has(0) ? [] : [FROM_ZERO]),
      ...(this.#noCommits.has(-1) || !mayCount ? [] : [MIXED]),
      ...(shown.has(0) ? [] : [FROM_ONE]),
    ];
  }

  /** The fields that seem to count from 0 in a log that counts from 1. */
  listLowFields(): ReadonlyMap<LowField, Unknown> {
    const low = new Map<LowField, Unknown>();
    // The reader shifts both after a -1 in either. Each commit then looks one too high.
    if (this.#lowLastApplied && !this.#noCommits.has(-1) && this.#header.firstIndex !== 1)
      low.set("lastApplied", this.#doubtLastApplied(this.#lowLastApplied));
    for (const place of ["applied", "answered"] as const)
      if (this.#areLow(place)) low.set(place, this.#doubtClaims(place));
    return low;
  }

  /** A pass names its numbering under `assumed`. */
  listNotes(isCertified: boolean): readonly Note[] {
    if (isCertified) return [];
    const isAssumed = this.settled.fromZero && this.#header.firstIndex === undefined;
    const note = {
      kind: "storedFromZero",
      place: `${this.#stored?.file}`,
      text: "its indexes fit the stored entries only if they count from 0, and were read in that way",
    };
    if (isAssumed) return [note];
    const question = this.#askAboutHeader();
    return question ? [noteQuestion(question)] : [];
  }

  /** Null unless all empty logs contradict the header. */
  #askAboutHeader(): Question | null {
    const { firstIndex } = this.#header;
    if (firstIndex === undefined || this.#firstIndexes.has(firstIndex)) return null;
    const place = this.#firstIndexes.get(1 - firstIndex);
    if (place === undefined) return null;
    return new Question(place, {
      cause: "wrongFirstIndex",
      problem: `the header has "firstIndex":${firstIndex}, but here an empty log ends at index ${0 - firstIndex}`,
      remedy: `Write "firstIndex":${1 - firstIndex}, or log the index ${firstIndex - 1} for an empty log. A placeholder of term 0 does not count as the first entry`,
    });
  }

  /** @param likely the numbering that explains far more calls, if there is one */
  #askAboutTrials(place: FileLocation, likely: FromZero | undefined): Question {
    const isDeclared = this.#header.firstIndex !== undefined;
    if (likely === MIXED && (isDeclared || this.#stored))
      return new Guessed(place, {
        cause: "countedCommits",
        problem:
          "the first entry seems to have index 0, but commitIndex seems to count the entries",
        remedy: isDeclared
          ? "If that is so, log commitIndex, lastApplied and leaderCommit less 1. If not, begin with a line in which commitIndex is -1"
          : 'If that is so, write "snapshotIndex":-1 in each initial state. If the first entry has index 1, write "firstIndex":1 in the header',
      });

    return askAboutFirstIndex(place, likely && Number(likely === FROM_ONE));
  }

  #doubtLastApplied(place: FileLocation): Unknown {
    const rules = [...(this.#mapping?.stated ?? []), ...(this.#mapping?.known.values() ?? [])];
    const path = rules.find(({ field }) => field === "lastApplied")?.right ?? "lastApplied";
    const question = new Question(place, {
      cause: "shiftedLastApplied",
      field: "state.lastApplied",
      problem: "with an empty log, lastApplied is -1 and commitIndex is 0",
      answer: { read: [`state.lastApplied=${path}+1`] },
    });
    return { doubts: ["log", "sentLog", "logEnd", "voters"], askAbout: () => question };
  }

  /** Whether each command is in the entry after its index, and some are not at their index. */
  #areLow(place: "applied" | "answered"): boolean {
    const isShifted = this.#hasMinusOne || this.#header.firstIndex === 0 || this.settled.fromZero;
    if (isShifted || findPath(place, this.#mapping?.stated) !== undefined) return false;

    const entries = this.#shown.first;
    const isAt = (value: AppliedValue, index: number) =>
      [...(entries.get(index)?.values() ?? [])].some(
        (entry) => !hasNoContent(entry) && (carries(entry, value) || isInBatch(entry, value.json)),
      );
    const claims = this.#claims[place].filter(({ index }) => entries.has(index + 1));
    if (claims.every(({ index, value }) => isAt(value, index))) return false;
    if (!claims.every(({ index, value }) => isAt(value, index + 1))) return false;

    // A server that takes each command from the next entry has skipped the first one.
    const indexes = new Set(claims.map(({ index }) => index));
    const lowest = Math.min(...indexes);
    const skipsFirst = [...entries].some(
      ([index, all]) => index <= lowest && !all.values().some(maySkip),
    );
    // But the first command need not have an answer.
    return !skipsFirst || (place === "answered" && indexes.size >= 3);
  }

  #doubtClaims(place: "applied" | "answered"): Unknown {
    const field = `${place}.index`;
    const entry = `${field}=${findPath(place, this.#mapping?.known.values()) ?? "index"}`;
    // In a handler trace, a mapping takes only the command of an applied value.
    const isMappable = place === "answered" || !this.#header.isByHandler;
    const question = new Question(this.#claims[place][0] as Claim, {
      cause: "shiftedIndex",
      field,
      problem:
        "this index seems to count from 0, and the log from 1: each command is in the entry after its index",
      remedy: isMappable
        ? `Add 1 to it. If it does count as the log does, add --read ${entry} instead`
        : "Log it from 1. With --read applied.command=command, the indexes are not checked",
      withoutOptions: [isMappable ? "Add 1 to it" : "Log it from 1"],
      answer: isMappable ? { read: [`${entry}+1`] } : undefined,
    });
    if (place === "answered") return { doubts: ["answer"], askAbout: () => question };

    const isRepeat = (it: Accusation) =>
      !it.reads.includes("appliedIndex") && this.#repeats.has(keyOf(it));
    return {
      doubts: ["appliedIndex", "appliedOrder"],
      askAbout: (accusation) => (isRepeat(accusation) ? null : question),
    };
  }
}

/** The question about a failure that another numbering would end. */
export function askAboutFirstIndex(place: FileLocation, likely?: number): Guessed {
  const seems = likely === undefined ? "" : `. The lines fit better if it has index ${likely}`;
  return new Guessed(place, {
    cause: "unknownFirstIndex",
    problem: `no line shows whether the first entry has index 0 or 1, and that decides which line is wrong${seems}`,
  });
}

function findPath(place: string, rules: Iterable<Rule> = []): string | undefined {
  return [...rules].find((rule) => rule.place === place && rule.field === "index")?.right;
}
