/** Initial states that stand for the first calls of a long trace. */

import type { Call, LoggedState } from "../../../read/handlers/call.ts";
import type { CallChecker } from "../../../search/calls/checker.ts";
import type { Cluster } from "../../../search/safe-raft/cluster.ts";
import { ServerView } from "../../../search/safe-raft/state.ts";

/** A shortened initial state still shows this many committed entries. */
const ENTRIES_SHOWN = 3;

/**
 * The states of all servers after `count` calls, as initial lines. It yields two versions: first
 * with most of each log in a snapshot, then with the logs as they were. The checker must have kept
 * all calls.
 */
export function* statesBefore(checker: CallChecker, count: number): Generator<readonly Call[]> {
  const { cluster, history } = checker;
  const last = history[count - 1];
  if (last === undefined) return;
  const { file, line } = last.call;
  const earlier = [...checker.initial, ...history.slice(0, count).map(({ call }) => call)];
  // A server that joins later has no state in the spec yet, and so no role.
  const views = cluster.servers
    .map(({ id, name }) => ({ name, view: new ServerView({ state: last.after }, id) }))
    .filter(({ view }) => view.role !== undefined);
  // A server that has committed nothing is left out, or no log could be shortened.
  const lowestCommit = Math.min(
    ...views.map(({ view }) => view.commitIndex).filter((it) => it > 0),
  );
  for (const compacted of [lowestCommit - ENTRIES_SHOWN, 0]) {
    yield views.map(({ name: server, view }) => {
      const own = earlier.findLast((it) => it.server === server && it.state.snapshotIndex);
      // The snapshot has only committed entries. Within those, it is no shorter than the server's
      // own.
      const index = Math.min(view.commitIndex, Math.max(compacted, own?.state.snapshotIndex ?? 0));
      const state = stateOf(cluster, view, index);
      return {
        server,
        file,
        line,
        isInitial: true,
        isRestart: false,
        received: null,
        sent: [],
        state,
      };
    });
  }
}

/**
 * The state of a server in the spec, as an initial line has it. A candidate begins as a follower.
 */
function stateOf(cluster: Cluster, view: ServerView, snapshotIndex: number): LoggedState {
  const entries = Array.from({ length: view.lastIndex - snapshotIndex }, (_, position) =>
    cluster.commands.logged(view.entryAt(snapshotIndex + position + 1)),
  );
  return {
    currentTerm: view.term,
    votedFor: cluster.nameOf(view.vote),
    role: view.role === "Leader" ? "Leader" : "Follower",
    commitIndex: view.commitIndex,
    ...(view.lastApplied > 0 && { lastApplied: view.lastApplied }),
    ...(snapshotIndex > 0 && { snapshotIndex, snapshotTerm: view.termAt(snapshotIndex) }),
    log: { from: snapshotIndex + 1, entries },
  };
}
