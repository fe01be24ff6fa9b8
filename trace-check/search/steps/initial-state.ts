/** Builds the first state of the spec from the initial states in a trace's header. */
import {
  makeFunction,
  record,
  recordShape,
  setOf,
  tuple,
} from "../../../src/tla/engine/runtime.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import type { InitialState, TraceEntry, TraceHeader } from "../../../src/trace/format.ts";
import { initiallyCommitted } from "../../../src/trace/initial.ts";
import { specValue } from "../../read/steps/event-records.ts";
import type { Names } from "../../read/steps/names.ts";

/**
 * An entry that is committed, and the lowest term whose leader committed it, as far as is known.
 */
const COMMITTED = recordShape(["entry", "term"]);

/** The variables that differ from the spec's own Init. Null if the header has no initial states. */
export function initialVariables({ servers, initial }: TraceHeader, names: Names) {
  if (initial === undefined) return null;
  const states = servers.map(
    (name): InitialState => initial[name] ?? { currentTerm: 0, log: [1, []] },
  );
  const all: Value[] = servers.map((name) => names.server(name));
  const perServer = (rule: (state: InitialState) => Value) =>
    makeFunction(setOf(all), (server) => rule(states[all.indexOf(server)] as InitialState));
  const known = knownEntries(states);
  const log = (entries: readonly TraceEntry[]) =>
    specValue(names, "entries", entries) as FunctionValue;
  return {
    currentTerm: perServer(({ currentTerm }) => currentTerm),
    votedFor: perServer(({ votedFor = null }) => specValue(names, "vote", votedFor)),
    log: perServer(({ log: [from, entries] }) => log([...known.slice(0, from - 1), ...entries])),
    commitIndex: perServer(initiallyCommitted),
    lastApplied: perServer((state) => Math.max(state.lastApplied ?? 0, state.snapshotIndex ?? 0)),
    snapshotIndex: perServer(({ snapshotIndex = 0 }) => snapshotIndex),
    committed: tuple(
      log(known)
        .list()
        .map((entry, position) => {
          // A server that knows of the commit learned it from a leader of its own term or an
          // earlier one.
          const knowing = states.filter((state) => initiallyCommitted(state) > position);
          return record(COMMITTED, [entry, Math.min(...knowing.map((each) => each.currentTerm))]);
        }),
    ),
  };
}

/**
 * The entries that are committed or in a snapshot, from index 1. An entry that only snapshots have
 * gets a placeholder command and the term of the snapshot.
 */
function knownEntries(states: readonly InitialState[]): readonly TraceEntry[] {
  const known: TraceEntry[] = [];
  // A shorter snapshot overwrites a longer one, so that each ends with an entry of its own term.
  const largestFirst = states.toSorted((a, b) => (b.snapshotIndex ?? 0) - (a.snapshotIndex ?? 0));
  for (const { snapshotIndex = 0, snapshotTerm = 0 } of largestFirst) {
    for (let index = 1; index <= snapshotIndex; index++)
      known[index - 1] = { term: snapshotTerm, command: `entry ${index}, of a snapshot` };
  }
  for (const state of states) {
    const [from, entries] = state.log;
    for (let index = from; index <= initiallyCommitted(state); index++)
      known[index - 1] = entries[index - from] as TraceEntry;
  }
  return known;
}
