/** The messages that the spec has sent, found again by what was logged of them. */
import { MESSAGE } from "../../src/protocol/index.ts";
import type { TraceEvent, TraceMessage } from "../../src/trace/format.ts";
import type { LoggedEntry, LoggedMessage } from "./call.ts";
import type { SpecMessage } from "./spec-cluster.ts";

/** A message that the spec has sent: which event sent it, and its place there. */
export interface Sent extends SpecMessage {
  readonly event: TraceEvent;
  readonly place: number;
  readonly id: string;
}

/** The fields that tell most messages of a sender, a receiver, a type and a term apart. */
const TELLING = [
  "prevLogIndex",
  "leaderCommit",
  "matchIndex",
  "lastLogIndex",
  "lastIncludedIndex",
  "voteGranted",
  "success",
] as const;

export class Mail {
  /** By sender, receiver, type and term: by their telling fields, the newest last. */
  readonly #sent = new Map<string, Map<string, Sent[]>>();
  /** The same by prevLogIndex, for what was logged in part. */
  readonly #byPrevious = new Map<string, Sent[]>();
  /** By the logger's own names of messages. */
  readonly #named = new Map<string, Sent>();

  readonly #counts = new Map<string, number>();

  /** What was added since the last call began, to be taken back where it does not count. */
  #added: Sent[][] = [];

  /** A call begins: what was added before it stays. */
  begin(): void {
    this.#added = [];
  }

  /** Takes back what was added since the call began. */
  undo(): void {
    for (const list of this.#added) list.pop();
    this.#added = [];
  }

  add(sent: Sent): void {
    const message = sent.message as unknown as LoggedMessage;
    const alike = this.#sent.get(envelope(message)) ?? new Map<string, Sent[]>();
    this.#sent.set(envelope(message), alike);
    const key = tellingFields(message);
    const same = alike.get(key) ?? [];
    alike.set(key, same);
    // Of messages that say the same one is enough: the network may repeat it.
    if (same.some((known) => says(known.message, message))) return;
    const previous = previousKey(message);
    const alikePrevious = this.#byPrevious.get(previous) ?? [];
    this.#byPrevious.set(previous, alikePrevious);
    same.push(sent);
    alikePrevious.push(sent);
    this.#added.push(same, alikePrevious);
    const ends = `${message.from}|${message.to}`;
    this.#counts.set(ends, (this.#counts.get(ends) ?? 0) + 1);
  }

  /** Remembers the logger's own name of a message. */
  name(id: string, sent: Sent): void {
    this.#named.set(id, sent);
  }

  /** The newest message that says all that was logged; null where there is none. */
  find(logged: LoggedMessage): Sent | null {
    return this.findAll(logged)[0] ?? null;
  }

  /**
   * The messages that a logged one may be, those first that are likely: several where not all of it
   * was logged.
   */
  findAll(logged: LoggedMessage): readonly Sent[] {
    const named = logged.id === undefined ? undefined : this.#named.get(logged.id);
    // A logger may give all messages of a broadcast the same id.
    const isThis = named !== undefined && named.message.to === logged.to;
    if (isThis && says(named.message, logged)) return [named];
    const alike = this.#sent.get(envelope(logged));
    if (alike === undefined) return [];
    const same = alike.get(tellingFields(logged))?.findLast(({ message }) => says(message, logged));
    if (same !== undefined) return [same];
    const lists =
      logged.prevLogIndex === undefined
        ? [...alike.values()]
        : [this.#byPrevious.get(previousKey(logged)) ?? []];
    const found = lists.flatMap((list) => list.filter(({ message }) => says(message, logged)));
    // Of acknowledgements the one that reaches furthest: what it says is true, whichever came.
    const reachOf = ({ message }: Sent) => matchIndexOf(message) ?? 0;
    return found.reverse().sort((a, b) => reachOf(b) - reachOf(a));
  }

  /** How many different messages a server has sent to another one. */
  countOf({ from, to }: LoggedMessage): number {
    return this.#counts.get(`${from}|${to}`) ?? 0;
  }

  /** How many different messages were sent to a server. */
  countTo(server: string): number {
    let count = 0;
    for (const [ends, number] of this.#counts) if (ends.endsWith(`|${server}`)) count += number;
    return count;
  }

  /** All messages of a term to a server, of each sender the newest first. */
  allTo(server: string, term: number): readonly Sent[] {
    const found: Sent[] = [];
    for (const alike of this.#sent.values()) {
      for (const list of alike.values()) {
        const [first] = list;
        if (first?.message.to === server && first.message.term === term) found.push(...list);
      }
    }
    return found.reverse();
  }

  /** The newest message of a server to another one of a type, whatever it says. */
  newest({ from, to, type }: LoggedMessage): Sent | null {
    let newest: Sent | null = null;
    for (const [key, alike] of this.#sent) {
      if (!key.startsWith(`${from}|${to}|${type}|`)) continue;
      for (const list of alike.values()) newest = list.at(-1) ?? newest;
    }
    return newest;
  }
}

/** Up to which index a message acknowledges entries; undefined where it does not. */
export function matchIndexOf(message: Omit<TraceMessage, "id">): number | undefined {
  return (message as unknown as LoggedMessage).matchIndex;
}

function envelope({ from, to, type, term }: LoggedMessage): string {
  return `${from}|${to}|${type}|${term}`;
}

function previousKey(message: LoggedMessage): string {
  return `${envelope(message)}|${message.prevLogIndex}`;
}

function tellingFields(message: LoggedMessage): string {
  return `${TELLING.map((name) => message[name]).join()},${message.entries?.length}`;
}

/** Whether all that a message says was logged: else several may be meant. */
export function isWhole(logged: LoggedMessage): boolean {
  return MESSAGE[logged.type].forms.some((form) =>
    Object.keys(form).every((name) => Reflect.get(logged, name) !== undefined),
  );
}

/** Whether a message says all that was logged of it. */
export function says(message: Omit<TraceMessage, "id">, logged: LoggedMessage): boolean {
  const its = message as unknown as LoggedMessage;
  for (const name of TELLING) {
    if (logged[name] !== undefined && logged[name] !== its[name]) return false;
  }
  for (const name of ["lastLogTerm", "prevLogTerm", "lastIncludedTerm"] as const) {
    if (logged[name] !== undefined && logged[name] !== its[name]) return false;
  }
  return logged.entries === undefined || agree(its.entries ?? [], logged.entries);
}

/** Whether entries are as they were logged. */
function agree(entries: readonly LoggedEntry[], logged: readonly LoggedEntry[]): boolean {
  return (
    entries.length === logged.length &&
    entries.every(({ term, command }, place) => {
      const its = logged[place];
      return its?.term === term && (its.command === undefined || its.command === command);
    })
  );
}
