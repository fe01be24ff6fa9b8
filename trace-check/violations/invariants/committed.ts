/** OneEntryPerIndex and AcknowledgedIsCommitted: what the lines show at each committed index. */

import {
  type AppliedValue,
  type Call,
  type EntryPlace,
  type LoggedEntry,
  MAX_UNLOGGED_ENTRIES,
} from "../../read/handlers/call.ts";
import {
  agrees,
  batchOf,
  carries,
  entryJson,
  hasMore,
  hasNoContent,
  isEmptyCommand,
  isInBatch,
  mayHideCommand,
  maySkip,
  termsAgree,
} from "../../read/handlers/entries.ts";
import { joinedTypes } from "../../read/handlers/entry-types.ts";
import { mayWrap } from "../../read/handlers/wrapping.ts";
import { InitialEntries } from "./initial-entries.ts";
import { OfferedBatches } from "./offered-batches.ts";
import { contrastValues, lineText, type Origin, originOf, Violation } from "./violation.ts";

/** A command that an answer, or a list of applied commands, claims to be at an index. */
interface ClaimedCommand extends Origin {
  readonly value: AppliedValue;
  readonly isAnswer: boolean;
}

/** One index. Its origin is the first line that showed the entry's content. */
interface Slot {
  file: string;
  line: number;
  server: string;
  /** All that is logged about the entry, in logs and in messages. */
  entry: LoggedEntry;
  /** The entry as the first log showed it. A message may have other fields than a log. */
  inLog: LoggedEntry | undefined;
  /** Is used only while no log or message has had the entry's content. */
  claimed: ClaimedCommand | undefined;
  /**
   * 1 if a request was acknowledged for the whole entry, and 0 if none was. For a batch, how many
   * were acknowledged for each of its commands.
   */
  acknowledged: number | Map<string, number>;
  /** Whether a command that is not empty was acknowledged here. */
  isWrite: boolean;
  /** Whether a client has asked for this command, however empty it looks. */
  isAsked: boolean;
}

const UNKNOWN: LoggedEntry = {};

/** No real run skips this many indexes. Ignoring such an index bounds every search. */
const MAX_GAP = 4_000_000;

export class Committed {
  /** No index above this one is known to have a command. */
  lastCommand = 0;
  /**
   * Is called when the command at an index is first logged, and again if the `answered` one proves
   * to be in a batch.
   */
  onCommand: ((index: number, call: Call, answered?: string) => void) | null = null;
  readonly initial = new InitialEntries();
  readonly offered = new OfferedBatches((index) => this.isLogged(index));
  readonly #slots: (Slot | undefined)[] = [undefined];

  /** An answer with a higher index is far past every log. This bounds the search below it. */
  get lastPossible(): number {
    return this.#slots.length + MAX_UNLOGGED_ENTRIES;
  }

  /** No log of a real run reaches past this index. */
  get lastPlausible(): number {
    return this.#slots.length + MAX_GAP;
  }

  /** What is known about the entry at an index. It has no content if no line has logged any. */
  at(index: number): LoggedEntry {
    const slot = this.#slots[index];
    if (slot === undefined) return UNKNOWN;
    if (slot.claimed === undefined || !hasNoContent(slot.entry)) return slot.entry;
    const { value, isAnswer } = slot.claimed;
    // A list may have whole entries, and an answer names the command alone.
    if (!isAnswer && value.entry?.term !== undefined && !hasNoContent(value.entry))
      return value.entry;
    return { term: slot.entry.term, command: value.json };
  }

  /** What is known about each entry. */
  entries(): LoggedEntry[] {
    return this.#slots.flatMap((_, index) => this.at(index));
  }

  /** Whether a log or a message has had the content of an index. */
  isLogged(index: number): boolean {
    return !hasNoContent(this.#slots[index]?.entry ?? UNKNOWN);
  }

  /** The line that showed the content of an index. */
  originAt(index: number): Origin | undefined {
    const slot = this.#slots[index];
    return slot && hasNoContent(slot.entry) ? slot.claimed : slot;
  }

  /**
   * Whether the entry at an index may be another request's: a client was told that its command is
   * there, or the same command is also at another index.
   */
  isExplained(value: AppliedValue, index: number): boolean {
    // A number counts for the whole entry, and a map for the commands of a batch: see `Slot`.
    const acknowledged = this.#slots[index]?.acknowledged ?? 0;
    if (typeof acknowledged === "number" ? acknowledged > 0 : acknowledged.has(value.json))
      return true;
    return this.#slots.some((_, other) => {
      const entry = this.at(other);
      // `maySkip` also keeps out entries without content, which `carries` matches with any value.
      if (other === index || maySkip(entry)) return false;
      return carries(entry, value) || isInBatch(entry, value.json);
    });
  }

  /**
   * Whether a read must see the entry at an index. A client's write counts, even if it looks empty.
   */
  hasCommand(index: number): boolean {
    const entry = this.at(index);
    if (!maySkip(entry)) return true;
    return this.#slots[index]?.isWrite === true && entry.configuration === undefined;
  }

  /** Whether it is only a guess that an entry which may be skipped has no command. */
  isDoubtful(index: number, entry = this.at(index)): boolean {
    if (mayHideCommand(entry)) return true;
    if (this.#slots[index]?.isAsked !== true) return false;
    return entry.configuration === undefined || !isEmptyCommand(entry.command ?? "null");
  }

  /**
   * Whether only an answer has said what is at an index. The entry may still prove to be a batch.
   */
  isOnlyAnswered(index: number): boolean {
    const slot = this.#slots[index];
    return slot?.claimed?.isAnswer === true && hasNoContent(slot.entry);
  }

  /** An entry that looks empty equals the command of an open request. */
  markAsked(index: number): void {
    const slot = this.#slots[index];
    if (slot !== undefined) slot.isAsked = true;
  }

  /**
   * Gives one copy of a command in an entry to a request. False if other requests have them all. It
   * counts the request in either case, so call it once for each request and index.
   */
  takeCopy(index: number, json: string): boolean {
    const slot = this.#slots[index];
    if (slot === undefined) return true;
    const copies = batchOf(this.at(index))?.get(json);
    const before = slot.acknowledged;
    // An entry that is not a batch answers one request.
    if (copies === undefined) {
      // A wrapper may have several commands.
      const entry = this.at(index);
      if (before !== 0 && entry.command !== json && mayWrap(entry, json)) return true;
      slot.acknowledged = 1;
      return before === 0;
    }
    if (typeof before === "number" && before > 0) return false;
    const taken = typeof before === "number" ? new Map<string, number>() : before;
    const count = (taken.get(json) ?? 0) + 1;
    slot.acknowledged = taken.set(json, count);
    return count <= copies;
  }

  /**
   * Records an entry that a line logs as committed, and compares it with all earlier lines.
   *
   * @throws Violation
   */
  show(index: number, entry: LoggedEntry, place: EntryPlace, call: Call): void {
    if (!hasNoContent(entry)) this.offered.forget(index);
    const slot = this.#slots[index];
    if (slot !== undefined) {
      this.#requireSameEntry(slot, index, entry, place, call);
      this.#addLoggedParts(slot, index, entry, call);
      return;
    }
    const added = this.#add(index, entry, call);
    if (added === undefined) return;
    if (place === "log") added.inLog = entry;
    if (!hasNoContent(entry)) this.#sawCommand(index, call);
  }

  /**
   * Checks OneEntryPerIndex against the earlier lines.
   *
   * @throws Violation
   */
  #requireSameEntry(
    slot: Slot,
    index: number,
    entry: LoggedEntry,
    place: EntryPlace,
    call: Call,
  ): void {
    const known = slot.entry;
    // Only two logs must have the same fields. A message may have others.
    const inLog = place === "log" ? slot.inLog : undefined;
    const isSameTerm = termsAgree(entry, known);
    if (!isSameTerm || !agrees(known, entry) || (inLog && !haveSameFields(inLog, entry))) {
      const [first, second] = [entryJson(inLog ?? known), entryJson(entry)];
      const [earlier, later] = contrastValues(first, second);
      const facts = `${slot.server} shows ${earlier} as committed at index ${index} (${lineText(slot, call)}). ${call.server} shows ${later} there.`;
      throw new Violation("OneEntryPerIndex", call, facts, [first, second]);
    }
    if (place === "log") slot.inLog ??= entry;
  }

  /**
   * Records what this line is the first to show of an entry. An earlier claim must fit that too.
   *
   * @throws Violation
   */
  #addLoggedParts(slot: Slot, index: number, entry: LoggedEntry, call: Call): void {
    const { entry: known, claimed } = slot;
    const addsConfiguration = entry.configuration !== undefined && !known.configuration;
    const addsTypes = joinedTypes(known.types, entry.types) !== known.types;
    // The usual case: the line adds no term, no members, no type and no field.
    if (known.term !== undefined && !addsConfiguration && !addsTypes && !hasMore(entry, known))
      return;
    slot.entry = joined(known, entry);
    // At most the term is new, and a claim is compared only with content.
    if (hasNoContent(entry)) return;
    if (claimed !== undefined && !fitsClaim(slot.entry, claimed))
      throw wrongCommandAt(index, claimed, entryJson(entry), call, call);
    // Earlier checks have used the entry without these parts. They are not repeated.
    if (!hasNoContent(known)) return;
    // This line is the first to show the command. An answered command may prove to be in a batch.
    Object.assign(slot, originOf(call));
    const isBatch = claimed?.isAnswer === true && isInBatch(entry, claimed.value.json);
    // The answer has taken only one copy of its command, and the rest of the batch is still free.
    if (isBatch && slot.acknowledged === 1) slot.acknowledged = new Map([[claimed.value.json, 1]]);
    // `recordCommand` has announced a claimed command already. A batch must be announced again.
    if (claimed === undefined || isBatch) this.#sawCommand(index, call, claimed?.value.json);
  }

  /**
   * Records that an answer, or a list of applied commands, claims this command at an index.
   *
   * @throws Violation
   */
  recordCommand(
    index: number,
    value: AppliedValue,
    source: "answer" | "applied",
    call: Call,
  ): void {
    const isAnswer = source === "answer";
    const slot = this.#slots[index] ?? this.#add(index, UNKNOWN, call);
    if (slot === undefined) return;
    const claimed = { file: call.file, line: call.line, server: call.server, value, isAnswer };
    const known = this.at(index);
    const origin = this.originAt(index) as Origin;
    // A claim that repeats the stored one passes. `#addLoggedParts` compares that one with the
    // entry.
    if (!fitsClaim(known, claimed) && slot.claimed?.value.json !== value.json)
      throw wrongCommandAt(index, claimed, entryJson(known), origin, call);
    slot.isAsked ||= isAnswer;
    slot.isWrite ||= isAnswer && !isEmptyCommand(value.json) && !mentionsNoOp(value.entry);
    // An answer replaces a claim from a list, but nothing replaces an answer.
    if (hasNoContent(slot.entry) && slot.claimed?.isAnswer !== true) slot.claimed = claimed;
    // `known` was read before the claim was stored. So this claim is the first to name the command.
    if (hasNoContent(known)) this.#sawCommand(index, call);
  }

  /** Creates the slot of an index. Undefined for an index that no log can have. */
  #add(index: number, entry: LoggedEntry, { file, line, server }: Call): Slot | undefined {
    if (index < 1 || index > this.lastPlausible) return undefined;
    const slot = {
      file,
      line,
      server,
      entry,
      inLog: undefined,
      claimed: undefined,
      acknowledged: 0,
      isWrite: false,
      isAsked: false,
    };
    this.#slots[index] = slot;
    return slot;
  }

  /** Is called when the command at an index becomes known. @param answered as in `onCommand` */
  #sawCommand(index: number, call: Call, answered?: string): void {
    this.lastCommand = Math.max(this.lastCommand, index);
    this.onCommand?.(index, call, answered);
  }
}

/** Whether any name or value in a client's command is a word such as "noop". */
function mentionsNoOp(command: LoggedEntry | undefined): boolean {
  return command !== undefined && /"no.?op"/i.test(entryJson(command));
}

/** An answer may name a part of an entry. An applied value must stand for all of it. */
function fitsClaim(entry: LoggedEntry, { value, isAnswer }: ClaimedCommand): boolean {
  return (
    carries(entry, value) ||
    (isAnswer && (isInBatch(entry, value.json) || mayWrap(entry, value.json)))
  );
}

/** Two logs must show the same fields of an entry. Many encoders leave out an empty command. */
function haveSameFields(one: LoggedEntry, other: LoggedEntry): boolean {
  if (one.command === other.command && one.fields === other.fields) return true;
  // One log shows only the term. That agrees with an entry that may be skipped, but not with a
  // command.
  if (hasNoContent(one) || hasNoContent(other)) return maySkip(one) && maySkip(other);
  const withoutEmpty = (entry: LoggedEntry) =>
    isEmptyCommand(entry.command) ? { fields: entry.fields } : entry;
  return !hasMore(withoutEmpty(one), other) && !hasMore(withoutEmpty(other), one);
}

/** An entry with all that either of two agreeing entries shows. */
function joined(one: LoggedEntry, other: LoggedEntry): LoggedEntry {
  return {
    term: one.term ?? other.term,
    command: one.command ?? other.command,
    fields:
      one.fields && other.fields
        ? new Map([...one.fields, ...other.fields])
        : (one.fields ?? other.fields),
    names: one.names ?? other.names,
    types: joinedTypes(one.types, other.types),
    configuration: one.configuration ?? other.configuration,
  };
}

/**
 * The violation for a claimed command that is not the committed one.
 *
 * @param entry the committed entry, as JSON
 * @param logged the line that logs it
 */
function wrongCommandAt(
  index: number,
  claimed: ClaimedCommand,
  entry: string,
  logged: Origin,
  call: Call,
) {
  const { json } = claimed.value;
  const [command, shown] = contrastValues(json, entry);
  const did = claimed.isAnswer
    ? `told a client that ${command} is committed at index ${index}`
    : `applied ${command} at index ${index}`;
  const facts = `${claimed.server} ${did} (${lineText(claimed, call)}). ${logged.server} shows ${shown} as committed there (${lineText(logged, call)}).`;
  const property = claimed.isAnswer ? "AcknowledgedIsCommitted" : "OneEntryPerIndex";
  return new Violation(property, call, facts, logged === call ? [json, entry] : [entry, json]);
}
