/** The spec's state of a cluster, taken on step by step, and what it says of one server. */
import { apply, equal, field, fieldName, setOf } from "../../src/engine/runtime.ts";
import type { State } from "../../src/engine/spec.ts";
import { FunctionValue, type Value } from "../../src/engine/values.ts";
import { LOGGED_VARIABLES, ROLE_OF, VARIABLE } from "../../src/protocol/index.ts";
import type {
  TraceChanges,
  TraceEntry,
  TraceEvent,
  TraceHeader,
  TraceMessage,
} from "../../src/trace/format.ts";
import { EventRecords } from "../judging/event-records.ts";
import { Names } from "../judging/names.ts";
import { plainValue } from "../judging/plain-values.ts";
import { TraceWalk } from "../judging/walk.ts";

const TERM = fieldName("term");
const COMMAND = fieldName("command");
const NO_VALUES: readonly Value[] = [];

export type LoggedChanges = { -readonly [Name in keyof TraceChanges]: TraceChanges[Name] };

/** A message that the spec has sent, as a trace and as the spec have it. */
export interface SpecMessage {
  readonly message: Omit<TraceMessage, "id">;
  readonly value: Value;
}

/** What a step is: an event without what came of it. */
export type StepToTake = Pick<
  TraceEvent,
  "server" | "action" | "command" | "configuration" | "index"
> & {
  /** The request that tells the parameters of a SendAppendEntries, or the receiver of a snapshot. */
  readonly request?: TraceMessage;
  readonly received?: Value;
  /** Of the values of nextIndex that Raft allows, the wanted one. */
  readonly nextIndex?: Readonly<Record<string, number>>;
};

export class SpecCluster {
  readonly #names: Names;
  readonly #records: EventRecords;
  readonly #walk: TraceWalk;
  /** The state of all servers; given back, it undoes the steps since. */
  state: State;
  /**
   * Whether an engine would find nothing: every step kept every property, and applied what the log
   * has. With snapshots, the properties also need the messages on their way.
   */
  isSettled: boolean;

  constructor(cluster: TraceHeader) {
    const { servers } = cluster;
    this.#names = new Names(servers);
    this.#records = new EventRecords(this.#names);
    const header = { ...cluster, variables: ["nextIndex"] } as const;
    const events = { at: () => false };
    this.#walk = new TraceWalk({ name: "", header }, this.#names, events);
    this.state = this.#walk.initial();
    this.isSettled = servers.every((server) => this.number("snapshotIndex", server) === 0);
  }

  /** Takes a step and gives the messages that it sends; null where the spec does not allow it. */
  take(step: StepToTake): readonly SpecMessage[] | null {
    const { received, request, nextIndex, ...event } = step;
    const record = this.#records.event(
      {
        seq: 0,
        ...event,
        ...(request === undefined ? {} : { sent: [request] }),
        ...(nextIndex === undefined ? {} : { changed: { nextIndex } }),
      },
      { received, isLast: false, sent: NO_VALUES, kept: NO_VALUES },
    );
    // Of the messages on their way only the one that is received matters to a step.
    const messages = setOf(received === undefined ? NO_VALUES : [received]);
    const before = { ...this.state, messages, sent: setOf(NO_VALUES) };
    const after = this.#walk.after(before, record);
    if (after === null) return null;
    const { server } = event;
    this.isSettled &&= !this.#walk.breaks(before, after, this.#names.server(server));
    this.state = after;
    this.isSettled &&= this.number("snapshotIndex", server) === 0;
    return listOf(after.sent).map((value) => ({ value, message: this.#message(value) }));
  }

  /** What a variable has for a server. */
  own(variable: string, server: string): Value {
    return apply(this.state[variable] as Value, this.#names.server(server));
  }

  number(variable: string, server: string): number {
    return this.own(variable, server) as number;
  }

  /** The servers that a server has votes of. */
  votesOf(server: string): readonly string[] {
    return listOf(this.own("votesGranted", server)).map((voter) => this.#server(voter));
  }

  votedFor(server: string): string | null {
    return this.#names.serverNamed(String(this.own("votedFor", server))) ?? null;
  }

  /** nextIndex or matchIndex of a leader for a peer. */
  byPeer(variable: string, server: string, peer: string): number {
    const indexes = this.own(variable, server) as FunctionValue;
    return indexes.values[indexes.domain.position(this.#names.server(peer))] as number;
  }

  lastIndex(server: string): number {
    return (this.own("log", server) as FunctionValue).domain.size;
  }

  termAt(server: string, index: number): number {
    return index === 0 ? 0 : (field(apply(this.own("log", server), index), TERM) as number);
  }

  /** Whether a server's log is as it was logged from an index on; a command may not be known. */
  hasEntries(server: string, from: number, logged: readonly Partial<TraceEntry>[]): boolean {
    const log = this.own("log", server) as FunctionValue;
    if (from + logged.length - 1 !== log.domain.size) return false;
    return logged.every(({ term, command }, place) => {
      const entry = log.values[from - 1 + place] as Value;
      if (field(entry, TERM) !== term) return false;
      return (
        command === undefined ||
        this.#names.commandNumbered(field(entry, COMMAND) as number) === command
      );
    });
  }

  /**
   * The entries that a log had from the first one on that is another now, up to an index; null for none.
   * What a snapshot stands for does not count.
   */
  entriesLost(server: string, before: Value, end: number): readonly TraceEntry[] | null {
    const log = this.own("log", server) as FunctionValue;
    if (log === before) return null;
    const compacted = this.number("snapshotIndex", server);
    const from = firstDifference(log, before as FunctionValue, compacted);
    if (from === null || from <= compacted || from >= end) return null;
    return (before as FunctionValue).values
      .slice(from - 1, end - 1)
      .map((each) => this.#entry(each));
  }

  /** The entries of a server's log from an index on. */
  entriesFrom(server: string, index: number): readonly TraceEntry[] {
    const log = this.own("log", server) as FunctionValue;
    return log.values.slice(index - 1, log.domain.size).map((entry) => this.#entry(entry));
  }

  /** All that a server has, to be compared later. */
  variablesOf(server: string): readonly Value[] {
    return LOGGED_VARIABLES.map((name) => this.own(name, server));
  }

  /** What changed of a server since then, as a trace has it. */
  changesSince(server: string, before: readonly Value[]): LoggedChanges {
    const changed: LoggedChanges = {};
    const role = this.own("role", server);
    LOGGED_VARIABLES.forEach((name, place) => {
      const old = before[place] as Value;
      const its = this.own(name, server);
      if (its === old || (ROLE_OF[name] ?? role) !== role) return;
      if (name === "votedFor") changed.votedFor = this.votedFor(server);
      else if (name === "votesGranted") changed.votesGranted = this.votesOf(server);
      else if (name === "log") {
        const from = firstDifference(its as FunctionValue, old as FunctionValue);
        if (from !== null) changed.log = [from, this.entriesFrom(server, from)];
      } else if (VARIABLE[name].isByPeer) {
        const indexes = this.#indexesChanged(server, its as FunctionValue, old as FunctionValue);
        if (Object.keys(indexes).length > 0) Object.assign(changed, { [name]: indexes });
      } else Object.assign(changed, { [name]: its });
    });
    return changed;
  }

  /** The peers whose index is not as it was. */
  #indexesChanged(
    server: string,
    { domain, values }: FunctionValue,
    before: FunctionValue,
  ): Readonly<Record<string, number>> {
    const changed: Record<string, number> = {};
    for (let place = 0; place < domain.size; place++) {
      const peer = this.#server(domain.key(place));
      if (peer !== server && values[place] !== before.values[place]) {
        changed[peer] = values[place] as number;
      }
    }
    return changed;
  }

  #entry(entry: Value): TraceEntry {
    return {
      term: field(entry, TERM) as number,
      command: this.#names.commandNumbered(field(entry, COMMAND) as number),
    };
  }

  #message(value: Value): Omit<TraceMessage, "id"> {
    const fields = Object(plainValue(value)) as Record<string, unknown>;
    const { from, to, entries, included: _included, ...others } = fields;
    return {
      ...others,
      from: this.#server(from as string),
      to: this.#server(to as string),
      ...(entries === undefined
        ? {}
        : {
            entries: listOf(field(value, fieldName("entries"))).map((entry) => this.#entry(entry)),
          }),
    } as unknown as Omit<TraceMessage, "id">;
  }

  #server(name: Value): string {
    return this.#names.serverNamed(String(name)) ?? "";
  }
}

/** The first index behind another one at which a log is not as it was; null where it is the same. */
function firstDifference(log: FunctionValue, before: FunctionValue, behind = 0): number | null {
  const shorter = Math.min(log.domain.size, before.domain.size);
  let same = log.values === before.values ? shorter : Math.min(behind, shorter);
  while (same < shorter && equal(log.values[same] as Value, before.values[same] as Value)) same++;
  return same === shorter && log.domain.size === before.domain.size ? null : same + 1;
}

function listOf(value: Value | undefined): readonly Value[] {
  if (value instanceof FunctionValue) return value.list();
  if (typeof value === "object" && "inAnyOrder" in value) return value.inAnyOrder();
  return NO_VALUES;
}
