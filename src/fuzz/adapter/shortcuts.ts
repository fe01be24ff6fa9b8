/**
 * Shortcuts through a long run. A stable cluster behaves the same however it got there. So the
 * moves between two stable points can often be left out together. Finding them needs no call of the
 * adapter.
 */
import type { Move } from "../sim/moves.ts";
import { withServers } from "../sim/shrink.ts";
import type { Summary } from "./answer.ts";
import type { Turn } from "./turn.ts";

/** A moment at which all servers that are up have applied the whole log of one leader. */
interface StablePoint {
  /** The number of moves up to it. */
  readonly moveCount: number;
  readonly leader: number;
  readonly down: readonly number[];
  /** The last configuration that a leader has logged, as text. */
  readonly members: string;
}

/**
 * Lists of moves that skip from the first stable point of a configuration to a later one. The
 * shortest is first.
 */
export function shortcutsThrough(turns: readonly Turn[], moves: readonly Move[]): Move[][] {
  const points = stablePointsIn(turns).filter(({ moveCount }) => moveCount <= moves.length);
  const shortcuts = points.flatMap((to) => {
    const from = points.find(({ members }) => members === to.members) ?? to;
    if (from === to) return [];
    const shortcut = [...leadingTo(to, from, moves), ...moves.slice(to.moveCount)];
    return [shortcut];
  });
  return shortcuts.sort((one, other) => one.length - other.length);
}

/**
 * The moves up to `from`, changed so that they end with the same leader and the same servers down
 * as `to`.
 */
function leadingTo(to: StablePoint, from: StablePoint, moves: readonly Move[]): Move[] {
  const swap = (server: number) => {
    if (server === from.leader) return to.leader;
    return server === to.leader ? from.leader : server;
  };
  const down = from.down.map(swap);
  return [
    ...moves.slice(0, from.moveCount).map((move) => withServers(move, swap)),
    ...down
      .filter((server) => !to.down.includes(server))
      .map((server): Move => ({ type: "restart", server })),
    ...to.down
      .filter((server) => !down.includes(server))
      .map((server): Move => ({ type: "crash", server, survive: 0 })),
  ];
}

/**
 * The stable points of a run. Of those that differ only in their logs, it keeps the first and the
 * last.
 */
function stablePointsIn(turns: readonly Turn[]): StablePoint[] {
  const states: (Summary | undefined)[] = [];
  const points: StablePoint[] = [];
  let members = "";
  let moveCount = 0;
  for (const { move, host, state, log } of turns) {
    if (move !== null) moveCount++;
    states[host.serverIndex] = state;
    const change = log?.entries.findLast(({ configuration }) => configuration);
    if (change && state?.role === "Leader") members = JSON.stringify(change.configuration);
    const leader = stableLeader(states);
    if (leader < 0) continue;
    const down = states.flatMap((each, server) => (each === undefined ? server : []));
    const isAlike = (other: StablePoint | undefined) =>
      other?.leader === leader && other.members === members && `${other.down}` === `${down}`;
    if (isAlike(points.at(-1)) && isAlike(points.at(-2))) points.pop();
    points.push({ moveCount, leader, down, members });
  }
  return points;
}

/**
 * The leader's index, or -1 if the cluster is not stable. A server in another term is ignored: it
 * may not be a member.
 */
function stableLeader(states: readonly (Summary | undefined)[]): number {
  const term = Math.max(...states.map((state) => state?.term ?? 0));
  const leader = states.findIndex((state) => state?.role === "Leader" && state.term === term);
  const end = states[leader]?.lastIndex;
  const isDone = (state: Summary | undefined) =>
    state?.term !== term || (state.lastApplied ?? state.commitIndex) === end;
  return end !== 0 && states.every(isDone) ? leader : -1;
}
