/** A state of the compiled spec as plain data, with the page's names for servers and commands. */

import {
  type Names,
  NIL,
  type Value as PlainValue,
  plainValue,
} from "../../../../trace-check/browser.ts";
import type { Entry, Read, ServerId } from "../../../core/index.ts";
import type { TracedState } from "../../../fuzz/replay/server-state.ts";
import { apply } from "../../../tla/engine/runtime.ts";
import type { State } from "../../../tla/engine/spec.ts";
import type { Value } from "../../../tla/engine/values.ts";
import { VARIABLE, VARIABLES, type VariableName } from "../../../trace/protocol/index.ts";

/** A server in the spec. Its log is whole, including the entries that a snapshot covers. */
export interface ViewedServer extends TracedState {
  readonly reads: readonly Read[];
}

export interface ClusterView {
  readonly servers: ReadonlyMap<ServerId, ViewedServer>;
  /** What is committed at each index. */
  readonly committed: readonly Entry[];
}

type Domain = (typeof VARIABLE)[VariableName]["domain"];
type Fields = Readonly<Record<string, PlainValue>>;

/** Converts a state of the spec to plain data. */
export function viewOf(state: State, servers: readonly ServerId[], names: Names): ClusterView {
  const nameOf = (value: PlainValue): ServerId => names.serverNamed(String(value)) ?? String(value);
  const entryOf = (value: PlainValue): Entry => {
    const { term, command } = value as Fields;
    return { term: Number(term), command: names.commandNumbered(Number(command)) };
  };
  const list = <T>(value: PlainValue, read: (each: PlainValue) => T): readonly T[] =>
    (value as readonly PlainValue[]).map(read);
  const readers: Readonly<Record<Domain, (value: PlainValue) => unknown>> = {
    natural: Number,
    positive: Number,
    role: String,
    vote: (value) => (value === NIL ? null : nameOf(value)),
    servers: (value) => [...list(value, nameOf)].sort(),
    entries: (value) => list(value, entryOf),
    // A waiting read. Its other fields are history variables, which are not shown.
    records: (value) =>
      list(value, (read) => {
        const { round, index } = read as Fields;
        return { round: Number(round), index: Number(index) };
      }),
  };
  const variableOf = (variable: VariableName, server: ServerId): unknown => {
    const { domain, isByPeer } = VARIABLE[variable];
    const value = plainValue(apply(state[variable] as Value, names.server(server)));
    if (!isByPeer) return readers[domain](value);
    const peers = servers.filter((peer) => peer !== server);
    const ofPeers = value as Fields;
    return Object.fromEntries(
      peers.map((peer) => [peer, readers[domain](ofPeers[names.server(peer)] ?? null)]),
    );
  };
  const serverOf = (server: ServerId) =>
    Object.fromEntries(
      VARIABLES.map((variable) => [variable, variableOf(variable, server)]),
    ) as unknown as ViewedServer;
  const committed = state.committed === undefined ? [] : plainValue(state.committed);
  return {
    servers: new Map(servers.map((server) => [server, serverOf(server)])),
    committed: list(committed, (each) => entryOf((each as Fields).entry ?? null)),
  };
}

/**
 * The same server in the form of the implementation and of traces: its log begins after its
 * snapshot.
 */
export function tracedOf({ reads: _reads, ...state }: ViewedServer): TracedState {
  return { ...state, log: state.log.slice(state.snapshotIndex) };
}
