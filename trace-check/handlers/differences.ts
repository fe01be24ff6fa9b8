/** What was logged of a server's state, held against the state that the spec gives it. */
import type { Value } from "../../src/engine/values.ts";
import type { TraceEvent, TraceLogChange, TraceVariable } from "../../src/trace/format.ts";
import type { LoggedState } from "./call.ts";
import type { LoggedChanges, SpecCluster } from "./spec-cluster.ts";

/** What to know of a server besides its state. */
interface Before {
  /** Whether it acts as a follower, whatever role the spec gives it. */
  readonly isFollowerAnyway: boolean;
  /** The log that the spec had for it before the call; null for none. */
  readonly log: Value | null;
}

/** The logged values that are not the spec's. */
export function differences(
  cluster: SpecCluster,
  server: string,
  state: LoggedState,
  { isFollowerAnyway, log: before }: Before,
): LoggedChanges {
  const different: LoggedChanges = {};
  for (const name of ["currentTerm", "commitIndex", "lastApplied", "snapshotIndex"] as const) {
    const value = state[name];
    if (value !== undefined && value !== cluster.number(name, server)) different[name] = value;
  }
  if (state.votedFor !== undefined && state.votedFor !== cluster.votedFor(server)) {
    different.votedFor = state.votedFor;
  }
  const log = logDifference(cluster, server, state, before);
  if (log !== null) different.log = log;
  if (isFollowerAnyway) return different;
  const role = cluster.own("role", server);
  if (state.role !== undefined && state.role !== role) different.role = state.role;
  if (role === "Candidate" && state.votesGranted !== undefined) {
    const votes = new Set(cluster.votesOf(server));
    const isSame =
      votes.size === state.votesGranted.length &&
      state.votesGranted.every((voter) => votes.has(voter));
    if (!isSame) different.votesGranted = state.votesGranted;
  }
  if (role !== "Leader") return different;
  const matchOf = (peer: string) => cluster.byPeer("matchIndex", server, peer);
  const matchIndex = without(server, state.matchIndex, (match, peer) => match === matchOf(peer));
  if (matchIndex !== null) different.matchIndex = matchIndex;
  // nextIndex is a hint: whatever Raft allows is right, also where no step changed it. One that only
  // follows from a wrong matchIndex is not told besides.
  const last = cluster.lastIndex(server);
  const nextIndex = without(server, state.nextIndex, (next, peer) => {
    const isFollowing = matchIndex?.[peer] !== undefined;
    return isFollowing || (next > matchOf(peer) && next <= last + 1);
  });
  if (nextIndex !== null) different.nextIndex = nextIndex;
  return different;
}

/** The indexes of peers that are not right; null where all are. */
function without(
  server: string,
  indexes: Readonly<Record<string, number>> | undefined,
  isRight: (index: number, peer: string) => boolean,
): Readonly<Record<string, number>> | null {
  const wrong = Object.entries(indexes ?? {}).filter(
    ([peer, index]) => peer !== server && !isRight(index, peer),
  );
  return wrong.length === 0 ? null : Object.fromEntries(wrong);
}

/** The log as it was logged, as a change; null where the spec has the same. */
function logDifference(
  cluster: SpecCluster,
  server: string,
  { log, lastLogIndex, lastLogTerm }: LoggedState,
  before: Value | null,
): TraceLogChange | null {
  const last = cluster.lastIndex(server);
  if (log !== undefined) {
    const { from, entries } = log;
    // What is before a change did not change.
    const kept = before === null ? null : cluster.entriesLost(server, before, from);
    if (kept === null && cluster.hasEntries(server, from, entries)) return null;
    const logged = entries.map(({ term, command = "" }) => ({ term, command }));
    return kept === null ? [from, logged] : [from - kept.length, [...kept, ...logged]];
  }
  const term = lastLogTerm ?? cluster.number("currentTerm", server);
  const entryAt = (index: number) => ({ term, command: unknownCommand(index, term) });
  if (lastLogIndex !== undefined && lastLogIndex < last) return [lastLogIndex + 1, []];
  if (lastLogIndex !== undefined && lastLogIndex > last) {
    const missing = Array.from({ length: lastLogIndex - last }, (_, i) => entryAt(last + 1 + i));
    return [last + 1, missing];
  }
  if (lastLogTerm === undefined || lastLogTerm === cluster.termAt(server, last)) return null;
  return [Math.max(1, last), [entryAt(last)]];
}

/** What stands for a command that was not logged: an index and a term tell entries apart. */
export function unknownCommand(index: number, term: number): string {
  return `entry ${index} of term ${term}`;
}

/** Events that say no more of their servers than the trace logs. */
export function asLogged(
  events: readonly TraceEvent[],
  variables: readonly TraceVariable[],
): readonly TraceEvent[] {
  const logged = new Set<string>(variables);
  return events.map((event) => {
    const { changed, ...rest } = event;
    if (changed === undefined) return event;
    const its = Object.entries(changed).filter(([name]) => logged.has(name));
    return its.length === 0 ? rest : { ...rest, changed: Object.fromEntries(its) };
  });
}
