import {
  RAFT_VARIABLES,
  type TraceChanges,
  type TraceEntry,
  type TraceLogChange,
  type TraceVariable,
  VARIABLES,
} from "./format.ts";
import { ROLE_OF, VARIABLE } from "./protocol/index.ts";

/** The type of a variable in a server: sets and maps, where a trace has lists and objects. */
export type ServerValue<Variable extends TraceVariable> = Variable extends "log"
  ? TracedLog
  : (typeof VARIABLE)[Variable]["domain"] extends "servers"
    ? ReadonlySet<string>
    : (typeof VARIABLE)[Variable]["isByPeer"] extends true
      ? ReadonlyMap<string, number>
      : Exclude<TraceChanges[Variable], undefined>;

/** The name of a logged variable of `spec/Raft.tla`. */
export type RaftVariable = (typeof RAFT_VARIABLES)[number];
/** The variables that every traced server has. */
export type RaftValues = { readonly [Variable in RaftVariable]: ServerValue<Variable> };
/** The variables of the modules on top of `spec/Raft.tla`. */
export type ExtensionValues = {
  readonly [Variable in Exclude<TraceVariable, RaftVariable>]?: ServerValue<Variable>;
};

/**
 * The variables that the recorder reads from a server, with the names of the specification. The
 * core's `Server` has them. A server without snapshots or reads leaves out their variables.
 */
export interface TracedServer extends RaftValues, ExtensionValues {
  readonly id: string;
}

/** A log with entries from index 1, or from after the snapshot. */
export interface TracedLog {
  readonly lastIndex: number;
  /** The entries from `first` to `last`, both included, as an array that is never changed. */
  slice(first: number, last: number): readonly TraceEntry[];
}

/** The state of a server, as the trace last logged it. */
export interface Shadow {
  seq: number;
  lastIndex: number;
  /** A value by peer is an array in the order of the servers. The server's own slot is unused. */
  readonly values: Record<string, unknown>;
}

/**
 * The variables that `isUnchangedLeader` compares by name, and two that it need not compare. Its
 * caller compares the log, and a leader logs no votesGranted. If a listed variable were not
 * compared there, a step that changes only that variable would not log it.
 */
const BY_NAME = [
  "role",
  "currentTerm",
  "votedFor",
  "log",
  "votesGranted",
  "commitIndex",
  "lastApplied",
  "snapshotIndex",
  "round",
  "nextIndex",
  "matchIndex",
  "confirmedRound",
];
const KNOWN_VARIABLES = VARIABLES.filter((name) => BY_NAME.includes(name));
/** Those of an edited spec. Nothing is assumed about their first values. */
const ADDED_VARIABLES = VARIABLES.filter((name) => !BY_NAME.includes(name));

/** The variables that a server has in every role, and those that belong to one role. */
const COMMON_VARIABLES = KNOWN_VARIABLES.filter((variable) => ROLE_OF[variable] === null);
const ROLE_VARIABLES = KNOWN_VARIABLES.filter((variable) => ROLE_OF[variable] !== null);
const VARIABLES_BY_ROLE = new Map(
  Array.from(new Set(ROLE_VARIABLES.map((variable) => ROLE_OF[variable])), (role) => [
    role,
    ROLE_VARIABLES.filter((variable) => ROLE_OF[variable] === role),
  ]),
);

/** A server before its first step: a follower of term 0 with an empty log. */
export function initialShadow(servers: number, seq: number): Shadow {
  const values: Record<string, unknown> = {};
  for (const each of KNOWN_VARIABLES) values[each] = firstValue(each, servers);
  return { seq, lastIndex: 0, values };
}

/** The initial value of a variable, as in the spec's Init: its smallest value. */
function firstValue(variable: TraceVariable, servers: number): unknown {
  const { domain, isByPeer } = VARIABLE[variable];
  if (domain === "role") return "Follower";
  if (domain === "vote") return null;
  if (domain === "servers") return new Set();
  const least = domain === "positive" ? 1 : 0;
  return isByPeer ? new Array<number>(servers).fill(least) : least;
}

/**
 * The whole state after a Restart, so that a reader need not know the state before the crash. A
 * variable of an extension of Raft is logged only if it has, or had, a non-initial value.
 */
export function restartedState(
  server: TracedServer,
  shadow: Shadow,
  servers: readonly string[],
): TraceChanges {
  const changed: Record<string, unknown> = {};
  for (const variable of COMMON_VARIABLES) {
    // The number of servers matters only for variables by peer, and none of these is one.
    const first = firstValue(variable, 0);
    const value = server[variable] ?? first;
    const isRaftVariable = RAFT_VARIABLES.some((each) => each === variable);
    if (isRaftVariable || value !== first || shadow.values[variable] !== first)
      changed[variable] = value;
    shadow.values[variable] = value;
  }
  shadow.lastIndex = server.log.lastIndex;
  changed.log = wholeLog(server.log, server.snapshotIndex ?? 0);
  for (const variable of ADDED_VARIABLES) shadow.values[variable] = undefined;
  return { ...changed, ...findAddedChanges(server, shadow, servers) };
}

/** All entries after the snapshot. */
function wholeLog(log: TracedLog, snapshotIndex: number): TraceLogChange {
  return [snapshotIndex + 1, log.slice(snapshotIndex + 1, log.lastIndex)];
}

/** The variables that differ from the shadow; null for none. Also updates the shadow. */
export function changesSince(
  server: TracedServer,
  logChangedFrom: number,
  shadow: Shadow,
  servers: readonly string[],
): TraceChanges | null {
  const known = findKnownChanges(server, logChangedFrom, shadow, servers);
  const added = ADDED_VARIABLES.length === 0 ? null : findAddedChanges(server, shadow, servers);
  return added === null ? known : { ...known, ...added };
}

/** An added variable is logged whole whenever its JSON differs from the shadow's. */
function findAddedChanges(
  server: TracedServer,
  { values }: Shadow,
  servers: readonly string[],
): TraceChanges | null {
  const peers = servers.filter((each) => each !== server.id);
  let changed: Record<string, unknown> | null = null;
  for (const variable of ADDED_VARIABLES) {
    const isInRole = (ROLE_OF[variable] ?? server.role) === server.role;
    const value = isInRole ? toLoggedValue(server[variable], peers) : undefined;
    const text = JSON.stringify(value);
    if (value !== undefined && text !== values[variable]) {
      changed ??= {};
      changed[variable] = value;
    }
    values[variable] = text;
  }
  return changed;
}

function toLoggedValue(value: unknown, peers: readonly string[]): unknown {
  if (value instanceof Set || Array.isArray(value)) return [...value].sort();
  if (!(value instanceof Map)) return value;
  // A peer that an event leaves out would keep its old number, also after a restart.
  return Object.fromEntries(peers.map((peer) => [peer, value.get(peer) ?? 0]));
}

function findKnownChanges(
  server: TracedServer,
  logChangedFrom: number,
  shadow: Shadow,
  servers: readonly string[],
): TraceChanges | null {
  const { values } = shadow;
  if (isUnchangedLeader(server, values, servers)) {
    const log = logChange(server.log, logChangedFrom, shadow.lastIndex, server.snapshotIndex);
    if (log === null) return null;
    shadow.lastIndex = server.log.lastIndex;
    return { log };
  }
  let changed: Record<string, unknown> | null = null;
  for (const variable of COMMON_VARIABLES) {
    let value: unknown = server[variable];
    if (variable === "log") {
      value = logChange(server.log, logChangedFrom, shadow.lastIndex, server.snapshotIndex);
      if (value === null) continue;
      shadow.lastIndex = server.log.lastIndex;
    } else {
      if (value === undefined || value === values[variable]) continue;
      // A new role begins with the first values of its variables, in the spec too. So only what
      // differs from those is logged.
      if (variable === "role") beginRole(values, servers);
      values[variable] = value;
    }
    changed ??= {};
    changed[variable] = value;
  }
  // This loop must come second: it compares with the values that `beginRole` has reset.
  for (const variable of VARIABLES_BY_ROLE.get(server.role) ?? []) {
    const change = changeOfRole(server, variable, values, servers);
    if (change === null) continue;
    changed ??= {};
    changed[variable] = change;
  }
  return changed;
}

/**
 * Whether a leader has changed nothing but its log. That holds for most steps, such as accepting a
 * command. Comparing each variable by its name is several times faster than the general loops.
 */
function isUnchangedLeader(
  server: TracedServer,
  logged: Readonly<Record<string, unknown>>,
  servers: readonly string[],
): boolean {
  return (
    server.role === "Leader" &&
    server.role === logged.role &&
    server.currentTerm === logged.currentTerm &&
    server.votedFor === logged.votedFor &&
    server.commitIndex === logged.commitIndex &&
    server.lastApplied === logged.lastApplied &&
    server.snapshotIndex === logged.snapshotIndex &&
    server.round === logged.round &&
    areSameIndexes(server.nextIndex, logged.nextIndex, servers) &&
    areSameIndexes(server.matchIndex, logged.matchIndex, servers) &&
    areSameIndexes(server.confirmedRound, logged.confirmedRound, servers)
  );
}

/**
 * A server without an index is skipped, as in `indexesChange`: the leader itself, or one that is
 * not a member.
 */
function areSameIndexes(
  indexes: ReadonlyMap<string, number> | undefined,
  logged: unknown,
  servers: readonly string[],
): boolean {
  const before = logged as readonly number[];
  return servers.every((server, serverIndex) => {
    const index = indexes?.get(server);
    return index === undefined || index === before[serverIndex];
  });
}

/** Resets the variables that belong to a role. */
function beginRole(values: Record<string, unknown>, servers: readonly string[]): void {
  for (const variable of ROLE_VARIABLES) values[variable] = firstValue(variable, servers.length);
}

/**
 * The value to log for a variable that belongs to a role; null if it did not change. Also updates
 * the shadow.
 */
function changeOfRole(
  server: TracedServer,
  variable: TraceVariable,
  values: Record<string, unknown>,
  servers: readonly string[],
): unknown {
  const value = server[variable];
  const before = values[variable];
  if (value === undefined || value === before) return null;
  const { domain, isByPeer } = VARIABLE[variable];
  if (isByPeer) {
    return indexesChange(value as ReadonlyMap<string, number>, before as number[], servers);
  }
  if (domain !== "servers") {
    values[variable] = value;
    return value;
  }
  const votes = value as ReadonlySet<string>;
  if (isSameSet(votes, before as ReadonlySet<string>)) return null;
  // A copy, because the server changes its set in place. The same set would never differ from
  // itself.
  values[variable] = new Set(votes);
  return servers.filter((voter) => votes.has(voter));
}

/**
 * The change of the log for an event, or null. If the step reports no change but the length
 * differs, the whole log is written, so that the checker sees the difference.
 *
 * @param reportedFrom the first index that the step says it changed; 0 for none
 */
function logChange(
  log: TracedLog,
  reportedFrom: number,
  lastIndexBefore: number,
  snapshotIndex = 0,
): TraceLogChange | null {
  if (reportedFrom > 0) {
    // A change must leave no hole after the old end of the log. Nor can it begin in the snapshot.
    const from = Math.max(Math.min(reportedFrom, lastIndexBefore + 1), snapshotIndex + 1);
    return [from, log.slice(from, log.lastIndex)];
  }
  return log.lastIndex === lastIndexBefore ? null : wholeLog(log, snapshotIndex);
}

function isSameSet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  if (a.size !== b.size) return false;
  for (const element of a) {
    if (!b.has(element)) return false;
  }
  return true;
}

/**
 * The peers whose index differs from the shadow; null for none. Also updates `before`, which is the
 * shadow's own array.
 */
function indexesChange(
  indexes: ReadonlyMap<string, number>,
  before: number[],
  servers: readonly string[],
): Record<string, number> | null {
  let changed: Record<string, number> | null = null;
  for (let serverIndex = 0; serverIndex < servers.length; serverIndex++) {
    const peer = servers[serverIndex] ?? "";
    const index = indexes.get(peer);
    if (index === undefined || index === before[serverIndex]) continue;
    before[serverIndex] = index;
    changed ??= {};
    changed[peer] = index;
  }
  return changed;
}
