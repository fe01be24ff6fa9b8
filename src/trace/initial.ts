/**
 * The initial states in a header, for servers that have a term or a log before their first step.
 */
import { FormatError, WHOLE_VALUE } from "./error.ts";
import type { InitialState, TraceEntry, TraceHeader } from "./format.ts";
import { asObject, checkShape, integer, type Shape, shape } from "./shape.ts";
import { type TraceForm, traceForm } from "./trace-form.ts";
import { checkVariable } from "./values.ts";

const VARIABLES = [
  "currentTerm",
  "votedFor",
  "log",
  "commitIndex",
  "lastApplied",
  "snapshotIndex",
] as const;

const stateShape: Shape<TraceForm> = shape<TraceForm>(
  "the state of a server",
  {
    ...Object.fromEntries(VARIABLES.map((name) => [name, checkVariable(name)])),
    snapshotTerm: integer(1, "the term of an entry"),
  },
  ["currentTerm", "log"],
  { role: "A server begins as a follower" },
);

/**
 * Checks the initial states of a header whose servers are known. Throws a FormatError.
 *
 * @returns how many keys they have
 */
export function checkInitial(value: unknown, header: TraceHeader): number {
  const { initial: _, ...others } = header;
  // A state may have variables that the events do not log. `initial` is left out, because
  // `traceForm` would read it before it is checked.
  const form = traceForm({ ...others, variables: VARIABLES });
  const states = asObject(value, "initial");
  for (const server in states) {
    form.keys++;
    try {
      if (!form.servers.has(server)) {
        const all = header.servers.join(", ");
        throw new FormatError(
          WHOLE_VALUE,
          "this is not in the cluster",
          `Name the header's servers: ${all}`,
        );
      }
      checkShape(states[server], stateShape, form);
      checkConsistency(states[server] as InitialState);
    } catch (error) {
      throw error instanceof FormatError ? error.inside(server) : error;
    }
  }
  checkCommitted(states as Readonly<Record<string, InitialState>>);
  return form.keys;
}

/** Checks that well-formed states are consistent. Throws a FormatError. */
export function checkInitialStates(states: Readonly<Record<string, InitialState>>): void {
  for (const state of Object.values(states)) checkConsistency(state);
  checkCommitted(states);
}

/** Up to which index a server knows its log to be committed. */
export function initiallyCommitted({ commitIndex = 0, snapshotIndex = 0 }: InitialState): number {
  return Math.max(commitIndex, snapshotIndex);
}

/** The last index of a server's log. */
export function initialLastIndex({ log: [from, entries] }: InitialState): number {
  return from - 1 + entries.length;
}

function checkConsistency(state: InitialState): void {
  const { currentTerm, lastApplied = 0, snapshotIndex = 0, snapshotTerm } = state;
  const [from, entries] = state.log;
  if (from !== snapshotIndex + 1) {
    throw new FormatError(
      "log[0]",
      `${from} is not ${snapshotIndex + 1}`,
      "Write the whole log [1,[...]], or all entries behind the snapshot and its snapshotIndex",
    );
  }
  if (snapshotIndex > 0 && snapshotTerm === undefined) {
    throw new FormatError(
      "snapshotTerm",
      "the field is missing beside snapshotIndex",
      "Write the term of the last entry that the snapshot includes",
    );
  }
  const committed = initiallyCommitted(state);
  if (committed > initialLastIndex(state)) {
    throw new FormatError(
      "commitIndex",
      `${committed} is past the end of the log, ${initialLastIndex(state)}`,
      "Write the log as it is when the trace begins",
    );
  }
  if (lastApplied > committed) {
    throw new FormatError(
      "lastApplied",
      `${lastApplied} is above the commit index, ${committed}`,
      "Write the commit index of the same moment",
    );
  }
  // The terms in a log never decrease, and none is above the server's own.
  let term = snapshotTerm ?? 0;
  for (const [offset, entry] of entries.entries()) {
    if (entry.term >= term && entry.term <= currentTerm) term = entry.term;
    else {
      throw new FormatError(
        `log[1][${offset}].term`,
        `${entry.term} is ${entry.term < term ? `less than that of the entry before, ${term}` : `above currentTerm, ${currentTerm}`}`,
        "Write the log and the term of the same moment",
      );
    }
  }
}

/** The committed entries are one log, so no term before the end of a snapshot is above that one's. */
function checkSnapshots(states: Readonly<Record<string, InitialState>>): void {
  for (const [server, { snapshotIndex, snapshotTerm }] of Object.entries(states)) {
    if (!snapshotIndex || !snapshotTerm) continue;
    for (const [other, state] of Object.entries(states)) {
      const [from, entries] = state.log;
      const termAt = (index: number) =>
        index < from ? state.snapshotTerm : entries[index - from]?.term;
      const committed = initiallyCommitted(state);
      // The last entry within the snapshot that the other server has committed. Terms never fall,
      // so it has the largest term. If the other's own snapshot ends later, that entry's term is
      // not known, and `index` is past `snapshotIndex`.
      const index = Math.max(from - 1, Math.min(snapshotIndex, committed));
      const term = index === 0 ? undefined : termAt(index);
      if (term === undefined || index > snapshotIndex || term <= snapshotTerm) continue;
      throw new FormatError(
        `${server}.snapshotTerm`,
        `the snapshot of ${server} ends at index ${snapshotIndex} in term ${snapshotTerm}, and ${other} has committed an entry of the later term ${term} at index ${index}`,
        "No execution of Raft leads to that: trace it from its first start to see where it went wrong",
      );
    }
  }
}

/** In every execution of Raft, all servers have the same committed entries. */
function checkCommitted(states: Readonly<Record<string, InitialState>>): void {
  checkSnapshots(states);
  const known = new Map<number, { readonly server: string; readonly entry: TraceEntry }>();
  for (const [server, state] of Object.entries(states)) {
    const [from, entries] = state.log;
    for (let index = from; index <= initiallyCommitted(state); index++) {
      const entry = entries[index - from] as TraceEntry;
      const other = known.get(index);
      if (other === undefined) known.set(index, { server, entry });
      else if (other.entry.term !== entry.term || other.entry.command !== entry.command) {
        throw new FormatError(
          `${server}.log[1][${index - from}]`,
          `${server} and ${other.server} have committed different entries at index ${index}`,
          "No execution of Raft leads to that: trace it from its first start to see where it went wrong",
        );
      }
    }
  }
}

/**
 * Merges the headers of an execution's files, each of which may have its server's initial state.
 * Throws a FormatError if the states are inconsistent.
 */
export function withAllInitial(first: TraceHeader, headers: readonly TraceHeader[]): TraceHeader {
  if (headers.every((header) => header.initial === undefined)) return first;
  const initial = Object.assign({}, ...headers.map((header) => header.initial));
  checkInitial(initial, first);
  return { ...first, initial };
}
