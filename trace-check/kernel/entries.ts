/**
 * In the spec a command is a number, a new one for each entry. The first line that logs the entry
 * defines the real command for that number. Every later line must log the same command.
 */

import type { Origin } from "./assumptions/excuses.ts";
import { FixedVoters, type GuessChange } from "./assumptions/fixed-voters.ts";
import { canonical, isObject, isSame, NONE } from "./read/json.ts";
import type { Mapping } from "./read/mapping.ts";
import {
  type Entry,
  isWholeChange,
  makeVoters,
  readEntry,
  type Voters,
} from "./read/read-entry.ts";
import type { Reader } from "./read/reader.ts";
import { fieldOf, itemsOf, type Spec, termOf, type Value } from "./spec.ts";
import { LASTING, need, needSame, reject } from "./verdict.ts";

/** What all comparisons need. */
export interface Context {
  readonly spec: Spec;
  readonly reader: Reader;
  readonly entries: Entries;
}

/** What the lines have logged about one entry. */
export interface Content {
  /** The entry as it first appeared in a log or a message. */
  firstLogged?: Entry;
  /** The value that a state machine applied for it, before it appeared in a log or a message. */
  applied?: { readonly value: unknown };
  /** Whether it changes the voters in the spec, and whether that change is still unlogged. */
  readonly isChange: boolean;
  isUnloggedChange: boolean;
  /** Whether a chaos test has asked its leader for that change. */
  isPlanned?: boolean;
  /** Whether a state machine skipped it, and whether one got null for it. */
  isSkipped?: true;
  isNull?: true;
  /** Whether a state machine applied it, and whether a client requested it. */
  isApplied?: true;
  isRequested?: true;
  /** The first logged digest of a state machine that has applied up to here. */
  stateDigest?: unknown;
  /** Which of its commands the state machines have got one by one. The others are retries. */
  parts?: readonly unknown[];
  /** Whether its command was compared with a second value of the trace. */
  isConfirmed?: true;
  /** Where a step has made this change, and where it was first skipped before a line logged it. */
  changedAt?: Origin;
  skippedAt?: Origin;
}

export const commandOf = fieldOf("command");
export const configurationOf = fieldOf<Value>("configuration");
export const indexOf = fieldOf("index");
const votersIn = fieldOf<Value>("voters");
const newVotersIn = fieldOf<Value>("newVoters");
const middleSetsIn = fieldOf<Value>("middleSets");

/** The voters of a configuration of the spec. */
export function votersOf(configuration: Value): Voters {
  return makeVoters(
    itemsOf(votersIn(configuration)),
    itemsOf(middleSetsIn(configuration)).map(itemsOf<number>),
    itemsOf(newVotersIn(configuration)),
  );
}

export class Entries {
  /** By the number of the command. */
  readonly contents: Content[] = [];
  /** How many entries were committed before the trace. */
  committedAtStart = 0;
  readonly fixedVoters: FixedVoters;
  readonly #reader: Reader;
  /** Whether any entry is logged with a command, and whether one without is applied as a command. */
  #logsCommands = false;
  #omitsCommands = false;
  /** How many entries of `numbering.uncounted` have been checked to be empty. */
  #uncounted = 0;
  /** The digests of state machines that have applied nothing. Two are enough. */
  readonly #firstDigests = new Set<string>();

  constructor(reader: Reader, seemsToChange: GuessChange) {
    this.#reader = reader;
    this.fixedVoters = new FixedVoters(reader, seemsToChange);
  }

  /** The command for a new entry. */
  newCommand(isChange = false): number {
    const content: Content = { isChange, isUnloggedChange: isChange };
    if (isChange) content.changedAt = this.#reader.excuses.mark();
    return this.contents.push(content) - 1;
  }

  contentOf(entry: Value): Content {
    return this.contents[commandOf(entry)] as Content;
  }

  /**
   * Compares an entry of a log or of a message with the spec's.
   *
   * @param isAtWitness a witness gets and stores only the term
   */
  compare(logged: Entry, entry: Value, index: number, isAtWitness: boolean): void {
    this.#reader.omitted.requireSingle(index);
    needSame("the term of an entry", logged.term, termOf(entry));
    needSame("the index of an entry", logged.index ?? index, index);
    if (isAtWitness) {
      this.#reader.leaveUnread("the entries of witnesses", [
        logged.command,
        logged.others,
        logged.configuration,
      ]);
      return;
    }
    const content = this.contentOf(entry);
    this.#compareVoters(logged, entry, index);
    content.isUnloggedChange = false;
    if (content.firstLogged !== undefined) {
      if (!hasSameContent(logged, content.firstLogged))
        reject(`entry ${index} differs from what an earlier line logs`);
      content.isConfirmed = true;
      return;
    }
    content.firstLogged = logged;
    if (index > this.committedAtStart) this.fixedVoters.takeEntry(logged);
    this.#logsCommands ||= !isBare(logged);
    if (content.applied !== undefined) this.apply(content.applied.value, entry, index);
    if (content.isSkipped) this.skip(entry, index);
  }

  /** A state machine applies a value for this entry: its command, or the entry itself. */
  apply(value: unknown, entry: Value, index: number): void {
    const content = this.contentOf(entry);
    if (content.firstLogged === undefined && isWholeChange(value))
      this.compare(readEntry(value, this.#reader), entry, index, false);
    const { firstLogged } = content;
    this.use(entry, index, "isApplied");
    if ((firstLogged ?? content.applied) !== undefined) content.isConfirmed = true;
    if (firstLogged === undefined) {
      this.#applyUnlogged(value, content, index);
      return;
    }
    if (content.parts !== undefined) this.applyParts(this.listCommands(entry), entry, index);
    const hasCommand = firstLogged.command !== undefined || firstLogged.others === undefined;
    if (hasCommand && isSame(value, firstLogged.command)) {
      if (isBare(firstLogged)) content.isNull = true;
      if (this.#omitsCommands && content.applied) this.#applyUnlogged(value, content, index);
      return;
    }
    const whole = isObject(value)
      ? readEntry(this.#reader.asEntry(value), this.#reader)
      : undefined;
    const isEntry =
      whole !== undefined &&
      hasSameContent(whole, firstLogged) &&
      (whole.term ?? firstLogged.term) === firstLogged.term &&
      (whole.index ?? index) === index &&
      isSame(whole.configuration ?? firstLogged.configuration, firstLogged.configuration);
    if (isEntry) return;
    if (this.#logsCommands || content.isSkipped || content.isNull)
      reject(`the applied value is not the committed entry ${index}`, {
        cause: "unmatchedCommand",
      });
    // The trace logs only the terms of entries. So the state machines are compared with each other.
    this.#omitsCommands = true;
    if (content.applied === undefined)
      this.#reader.leaveUnread("commands that no entry logs", value);
    this.#applyUnlogged(value, content, index);
  }

  #applyUnlogged(value: unknown, content: Content, index: number): void {
    content.applied ??= { value };
    if (!isSame(value, content.applied.value))
      reject(`two servers apply different values at ${index}`);
  }

  /** The commands of a batch, or else the one command of an entry. */
  listCommands(entry: Value): readonly unknown[] {
    const { command, others } = this.contentOf(entry).firstLogged ?? {};
    if (others !== undefined) return [{ ...others, command }];
    return Array.isArray(command) ? command : [command];
  }

  /** A state machine gets these of an entry's commands. Each one must get the same. */
  applyParts(parts: readonly unknown[], entry: Value, index: number): void {
    const content = this.contentOf(entry);
    const known = content.parts ?? (content.isApplied ? this.listCommands(entry) : parts);
    if (!isSame(parts, known))
      reject(`two state machines get different commands of entry ${index}`);
    content.parts = parts;
    content.isConfirmed = true;
  }

  /** `finish` compares these, because a program may never set lastApplied. */
  noteFirstDigest(digest: unknown): void {
    this.#reader.leaveUnread("digests without an applied entry", digest);
    if (this.#firstDigests.size < 2) this.#firstDigests.add(canonical(digest));
  }

  /** All state machines have the same digest after an entry. */
  compareDigest(digest: unknown, entry: Value, index: number): void {
    const content = this.contentOf(entry);
    content.stateDigest ??= digest;
    if (!isSame(digest, content.stateDigest))
      reject(`two state machines have different digests after entry ${index}`);
  }

  /**
   * A snapshot has the voters that its last entry has.
   *
   * @param votersChange whether an entry that no line logs may have changed them
   */
  compareSnapshot(logged: Voters, entry: Value, index: number, votersChange: boolean): void {
    if (isSame(logged, votersOf(configurationOf(entry)))) return;
    const covered = votersChange
      ? this.contents.slice(this.committedAtStart, commandOf(entry) + 1)
      : [];
    if (index > this.committedAtStart && covered.every(({ firstLogged }) => firstLogged))
      reject(`the snapshot up to ${index} has other voters than in the spec`);
    this.#reader.leaveUnread("voters that no logged entry has", logged);
    if (index > this.committedAtStart) this.#reader.excuses.add("hiddenChange");
  }

  /** Notes that a state machine or a client treats this entry as a command. */
  use(entry: Value, index: number, how: "isApplied" | "isRequested"): void {
    const content = this.contentOf(entry);
    this.#reader.omitted.requireSingle(index);
    content[how] = true;
    if (content.isSkipped) this.skip(entry, index);
  }

  /** A state machine skips this entry. If it is not logged yet, it must turn out to be empty. */
  skip(entry: Value, index: number): void {
    const content = this.contentOf(entry);
    content.isSkipped = true;
    if (content.firstLogged === undefined && index > this.committedAtStart)
      content.skippedAt ??= this.#reader.excuses.mark();
    if (content.firstLogged === undefined ? content.isApplied : !this.isEmpty(entry))
      reject(`the state machine did not get entry ${index} in its turn`, {
        ...LASTING,
        cause: "skippedEntry",
      });
  }

  /** A server has applied this index. Each uncounted entry before it must be empty. */
  skipUncounted(index: number, findEntry: (index: number) => Value): void {
    const { uncounted = NONE } = this.#reader.numbering;
    for (; (uncounted[this.#uncounted] ?? index) < index; this.#uncounted++) {
      const empty = uncounted[this.#uncounted] as number;
      this.skip(findEntry(empty), empty);
    }
  }

  /** Whether the entry is logged and has no command, so that a state machine may skip it. */
  isEmpty(entry: Value): boolean {
    const { firstLogged, isChange, isApplied, isRequested, applied } = this.contentOf(entry);
    if (firstLogged === undefined || (this.#omitsCommands && applied !== undefined)) return false;
    if ((firstLogged.command ?? null) === null && firstLogged.others === undefined) return true;
    // A real command may be "" or "noop", or come with a configuration. Then it is applied or
    // requested.
    if (isApplied || (isRequested && !isChange)) return false;
    return firstLogged.configuration !== undefined || looksEmpty(firstLogged, this.#reader.mapping);
  }

  finish(): void {
    need(
      this.#firstDigests.size < 2 || this.contents.every((it) => it.stateDigest === undefined),
      "two state machines have different digests before their first entry",
    );
    need(
      !(this.#omitsCommands && this.#logsCommands),
      "a command is applied, and its entry has none",
    );
    for (const { firstLogged, applied, isConfirmed } of this.contents)
      if (!isConfirmed)
        this.#reader.leaveUnread("commands that are logged once", [
          firstLogged?.command,
          firstLogged?.others,
          applied,
        ]);
    this.#excuseUnlogged();
  }

  #excuseUnlogged(): void {
    const { excuses } = this.#reader;
    this.fixedVoters.finish();
    for (const { firstLogged, isUnloggedChange, isPlanned, changedAt, skippedAt } of this
      .contents) {
      if (isPlanned) continue;
      if (isUnloggedChange) excuses.addAt("hiddenChange", changedAt);
      else if (firstLogged === undefined) excuses.addAt("unseenEmptyEntry", skippedAt);
    }
  }

  #compareVoters({ configuration: logged }: Entry, entry: Value, index: number): void {
    const configuration = configurationOf(entry);
    if (logged === undefined) {
      need(
        indexOf(configuration) !== index,
        "an entry changes the voters in the spec, and not in the trace",
      );
    } else if (!isSame(logged, votersOf(configuration))) {
      // The spec begins with the voters that these entries have led to.
      if (index > this.committedAtStart) reject(`entry ${index} has other voters than in the spec`);
      this.#reader.leaveUnread("voters from before the trace", logged);
    }
  }
}

const isBare = ({ command, others }: Entry) => command === undefined && others === undefined;

/** A missing command equals null, because many encoders omit null. */
function hasSameContent(one: Entry, other: Entry): boolean {
  if (one.commandName && other.commandName && one.commandName !== other.commandName) return false;
  // The spec has no voters of its own for an entry from before the trace.
  if (one.configuration && other.configuration && !isSame(one.configuration, other.configuration))
    return false;
  return isSame(one.command, other.command) && isSame(one.others, other.others);
}

const EMPTY_VALUES = ['""', "{}", "[]", "null"];

function looksEmpty({ command, others = {}, raw }: Entry, mapping: Mapping): boolean {
  if (mapping.hasMark("noOp", { ...raw, command: undefined })) return true;
  const isOnlyCommand = Object.keys(others).every((key) =>
    mapping.hasMark("usual", { [key]: others[key] }),
  );
  return (
    isOnlyCommand &&
    (EMPTY_VALUES.includes(canonical(command)) || mapping.hasMark("noOp", { command }))
  );
}
