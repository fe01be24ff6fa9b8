/** Builds the constant Start of SafeRaft from the initial states of the servers. */

import { withCommas } from "../../../src/support/counted.ts";
import { EMPTY_SET, record, recordShape, tuple } from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { FormatError } from "../../../src/trace/error.ts";
import type { InitialState } from "../../../src/trace/format.ts";
import { checkInitialStates, initiallyCommitted } from "../../../src/trace/initial.ts";
import type { Start as ProposedStart, Runs } from "../../kernel/certificate.ts";
import { atLine } from "../../read/files/traces.ts";
import type { Call, HandlerHeader, LoggedEntry } from "../../read/handlers/call.ts";
import { entryJson } from "../../read/handlers/entries.ts";
import { type Commands, IN_SNAPSHOT } from "./commands.ts";
import { requireSettledVoters } from "./start-voters.ts";
import { termOf } from "./state.ts";

/**
 * The most entries in an initial snapshot of a handler trace. The spec holds an entry for each
 * index of a snapshot.
 * @limit traces
 */
export const MAX_INITIAL_INDEX = 2_000_000;

const START = recordShape(
  "currentTerm votedFor log commitIndex committed firstTerm leader".split(" "),
);
const ENTRY = recordShape(["term", "command", "configuration"]);
const CONFIGURATION = recordShape(["index", "voters", "newVoters", "middleSets"]);

export class Start {
  /** The first voters. */
  readonly configuration: Value;
  readonly #header: HandlerHeader;
  readonly #commands: Commands;
  readonly #states = new Map<string, InitialState>();
  readonly #logs = new Map<string, readonly Value[]>();
  /** By term, the server that led it at the start. */
  readonly #leaders = new Map<number, string>();
  #committed: readonly Value[] = [];
  #firstTerm = 1;
  /** The start of a trace that begins late. It takes the place of all initial states. */
  #assumed: Value | undefined;
  /** The server that still leads the first term. Null if the trace must begin with an election. */
  leader: string | null = null;
  /** The lines that gave the states. */
  readonly calls: Call[] = [];

  constructor(header: HandlerHeader, voters: Value, commands: Commands) {
    this.#header = header;
    this.#commands = commands;
    this.configuration = record(CONFIGURATION, [0, voters, EMPTY_SET, EMPTY_SET]);
  }

  /**
   * Adds the initial states of some servers.
   *
   * @param isFixed whether a step has relied on what was committed at the start
   * @param begun the servers that have taken steps
   * @throws TraceFormatError
   */
  add(calls: readonly Call[], isFixed: boolean, begun: readonly string[]): void {
    this.calls.push(...calls);
    for (const call of calls) {
      atLine(call.file, call.line, () => {
        this.#states.set(call.server, initialState(call));
        this.#checkStates();
        if (call.state.role === "Leader") this.#addLeader(call);
      });
    }
    // A log without a snapshot shows what the snapshots of the others hide, also that of a witness.
    const snapshotIndexOf = ({ state }: Call) => state.snapshotIndex ?? 0;
    for (const call of calls.toSorted((a, b) => snapshotIndexOf(a) - snapshotIndexOf(b))) {
      const log = this.#wholeLogOf(call);
      this.#logs.set(call.server, log);
      const committed = initiallyCommitted(this.#states.get(call.server) as InitialState);
      if (!isFixed && committed > this.#committed.length) this.#committed = prefix(log, committed);
    }
    const upToDate = calls.filter(({ server }) => this.#hasCommitted(server));
    requireSettledVoters(upToDate, this.calls, this.#committed.length, this.#header.voters);
    if (!isFixed) this.#chooseFirstTerm(begun);
  }

  /** @param describe gives what is known of an entry */
  assume(start: ProposedStart, describe: (index: number, term: number) => LoggedEntry): void {
    const entries = new Map<string, Value>();
    const findEntry = (term: number, position: number) =>
      entries.getOrInsertComputed(`${position} ${term}`, () =>
        record(ENTRY, [term, this.#commands.add(describe(position + 1, term)), this.configuration]),
      );
    const expand = (runs: Runs) =>
      tuple(runs.flatMap(([term, count]) => new Array<number>(count).fill(term)).map(findEntry));

    const { currentTerm, votedFor, log, commitIndex, committed, firstTerm, leader } = start;
    const byServer = [currentTerm, votedFor, log.map(expand), commitIndex].map((it) => tuple(it));
    this.#assumed = record(START, [...byServer, expand(committed), firstTerm, leader]);
  }

  /** The entries of an initial state as values of the spec, with those of its snapshot. */
  #wholeLogOf({ server, state }: Call): readonly Value[] {
    const compacted = this.#snapshot(state.snapshotIndex ?? 0, state.snapshotTerm ?? 0);
    const logged = (state.log?.entries ?? []).map((entry, position) =>
      this.#entry(compacted.length + position, entry, this.#isWitness(server)),
    );
    // `concat` would copy a snapshot of millions of entries. `#snapshot` and `compressStart` also
    // walk a shared array only once.
    return logged.length === 0 ? compacted : compacted.concat(logged);
  }

  /**
   * Sets the first term that may have a leader in the trace. It is the term of a server that still
   * leads. Otherwise it is later than that of every leader, and of every uncommitted entry.
   */
  #chooseFirstTerm(begun: readonly string[]): void {
    const firstTerms = [this.#committed, ...this.#logs.values()].map((log) => {
      if (log.length === 0) return 1;
      const lastTerm = termOf(log.at(-1) as Value);
      return log.length > this.#committed.length ? lastTerm + 1 : lastTerm;
    });
    const afterLeaders = [...this.#leaders.keys()].map((term) => term + 1);
    this.#firstTerm = Math.max(1, ...firstTerms, ...afterLeaders);
    const term = Math.max(0, ...this.#leaders.keys());
    if (!this.#stillLeads(term, begun)) return;
    this.leader = this.#leaders.get(term) as string;
    this.#firstTerm = term;
  }

  #isWitness(server: string): boolean {
    return this.#header.witnesses?.includes(server) === true;
  }

  /** Of a witness, only the terms are compared with the other logs. @throws FormatError */
  #checkStates(): void {
    const all = [...this.#states];
    const withCommands = all.filter(([server]) => !this.#isWitness(server));
    checkInitialStates(Object.fromEntries(withCommands));
    if (withCommands.length === all.length) return;
    checkInitialStates(Object.fromEntries(all.map(([name, state]) => [name, onlyTerms(state)])));
  }

  /** The whole log of a server's initial state. */
  logOf(server: string): readonly Value[] {
    return this.#logs.get(server) ?? [];
  }

  /**
   * The log without the uncommitted entries of the leader's term. start-leader.ts adds those by
   * steps.
   */
  #startLogOf(server: string): readonly Value[] {
    const log = this.logOf(server);
    return this.leader === null ? log : prefix(log, this.#lengthBefore(this.#firstTerm, log));
  }

  /** The length of a log without its uncommitted entries of this term. */
  #lengthBefore(term: number, log: readonly Value[]): number {
    let length = log.length;
    while (length > this.#committed.length && termOf(log[length - 1] as Value) === term) length--;
    return length;
  }

  /** Whether a server begins with all entries that are committed at the start. */
  #hasCommitted(server: string): boolean {
    const last = this.#committed.at(-1);
    const own = this.logOf(server)[this.#committed.length - 1];
    return last === undefined || (own !== undefined && termOf(own) === termOf(last));
  }

  /**
   * Whether the leader of this term can still lead. No log may have an entry of a later term. And
   * start-leader.ts must be able to give each server its uncommitted entries of this term.
   *
   * @param term 0 if no initial state is a leader's
   */
  #stillLeads(term: number, begun: readonly string[]): boolean {
    const leader = this.#leaders.get(term);
    if (term === 0 || leader === undefined || !this.#hasCommitted(leader)) return false;
    return [...this.#states].every(([server, { currentTerm }]) => {
      const log = this.logOf(server);
      if (log.length > 0 && termOf(log.at(-1) as Value) > term) return false;
      // `#entry` gives equal entries one object, so `===` compares them.
      const endsInLeadersLog = this.logOf(leader)[log.length - 1] === log.at(-1);
      // The leader can send only entries that it has. The step Take needs the leader's term. A
      // server that has begun keeps its state, so it takes no steps of the start.
      const canTakeEntries = endsInLeadersLog && currentTerm === term && !begun.includes(server);
      // Otherwise it must have no uncommitted entry of this term.
      return canTakeEntries || this.#lengthBefore(term, log) === log.length;
    });
  }

  /** Records who leads a term at the start. @throws FormatError if two servers do */
  #addLeader({ server, state: { currentTerm = 0 } }: Call): void {
    const other = this.#leaders.get(currentTerm);
    this.#leaders.set(currentTerm, server);
    if (other === undefined) return;
    const problem = `${other} leads term ${currentTerm} too`;
    throw new FormatError("state.role", problem, "Trace the election that led to this");
  }

  /**
   * The constant Start, with its fields in the order of START. A server is its position from 1, and
   * 0 is nobody.
   */
  value(servers: readonly string[]): Value {
    if (this.#assumed !== undefined) return this.#assumed;
    const none: InitialState = { currentTerm: 0, log: [1, []] };
    const each = (read: (state: InitialState, name: string) => Value) =>
      tuple(servers.map((name) => read(this.#states.get(name) ?? none, name)));
    return record(START, [
      each(({ currentTerm }) => currentTerm),
      each(({ votedFor }) => servers.indexOf(votedFor ?? "") + 1),
      each((_, name) => tuple(this.#startLogOf(name))),
      each((state, name) =>
        name === this.leader ? this.#committed.length : initiallyCommitted(state),
      ),
      tuple(this.#committed),
      this.#firstTerm,
      servers.indexOf(this.leader ?? "") + 1,
    ]);
  }

  /** The entries of a snapshot. Those that no log has get the snapshot's term. */
  #snapshot(index: number, term: number): readonly Value[] {
    let known = prefix(this.#committed, index);
    for (const log of new Set(this.#logs.values())) {
      let end = Math.min(index, log.length);
      while (end > known.length && termOf(log[end - 1] as Value) !== term) end--;
      if (end > known.length) known = prefix(log, end);
    }
    if (known.length === index) return known;
    const compacted = record(ENTRY, [term, IN_SNAPSHOT, this.configuration]);
    // One object fills all indexes, so that `compressStart` sees them as one run.
    return known.concat(new Array<Value>(index - known.length).fill(compacted));
  }

  /**
   * The spec's value for an entry of an initial log. Equal entries of two logs get the same object.
   * `#stillLeads` relies on that.
   */
  #entry(position: number, logged: LoggedEntry, isOfWitness: boolean): Value {
    for (const log of this.#logs.values()) {
      const known = log[position];
      if (known === undefined) continue;
      // A witness has no commands, so the term alone identifies its entry.
      if (isOfWitness ? termOf(known) === logged.term : this.#commands.shows(known, logged, "log"))
        return known;
    }
    const command = this.#commands.add(isOfWitness ? this.#contentOf(position, logged) : logged);
    return record(ENTRY, [logged.term ?? 0, command, this.configuration]);
  }

  /** A witness's entry as a server with commands shows it. Without such a server, it may be any. */
  #contentOf(position: number, { term, configuration }: LoggedEntry): LoggedEntry {
    const logged = this.calls
      .filter(({ server }) => !this.#isWitness(server))
      .map(({ state: { log } }) => log?.entries[position + 1 - log.from]);
    return logged.find((entry) => entry !== undefined && entry.term === term) ?? { configuration };
  }
}

function onlyTerms(state: InitialState): InitialState {
  const [from, entries] = state.log;
  return { ...state, log: [from, entries.map(({ term }) => ({ term, command: "" }))] };
}

/** A snapshot has many entries, so equal logs share their array. */
function prefix(log: readonly Value[], length: number): readonly Value[] {
  return length >= log.length ? log : log.slice(0, length);
}

/**
 * Converts an initial line to the form in which step traces have it, so that both are checked
 * alike.
 *
 * @throws FormatError
 */
function initialState({ received, sent, state }: Call): InitialState {
  if (received !== null || sent.length > 0) {
    const remedy = "Write a line of its own for the state, and then one for the first call";
    throw new FormatError("initial", "the line has messages as well", remedy);
  }
  const { currentTerm, log, votedFor = null, snapshotTerm } = state;
  const { commitIndex = 0, lastApplied = 0, snapshotIndex = 0 } = state;
  if (currentTerm === undefined || log === undefined) {
    const missing = currentTerm === undefined ? "currentTerm" : "log";
    throw new FormatError(`state.${missing}`, "the field is missing", "Write the term and the log");
  }
  if (snapshotIndex > MAX_INITIAL_INDEX) {
    const problem = `an initial snapshot may have at most ${withCommas(MAX_INITIAL_INDEX)} entries`;
    throw new FormatError(
      "state.snapshotIndex",
      problem,
      "Add --late-start, which takes any index",
    );
  }
  const entries = log.entries.map((it) => ({ term: it.term ?? 0, command: entryJson(it) }));
  const indexes = {
    // A state machine on disk knows more than a commit index in memory.
    commitIndex: Math.max(commitIndex, lastApplied),
    lastApplied,
    snapshotIndex,
    ...(snapshotTerm !== undefined && { snapshotTerm }),
  };
  return { currentTerm, votedFor, ...indexes, log: [log.from, entries] };
}
