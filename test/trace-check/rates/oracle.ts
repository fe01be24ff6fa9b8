/** Finds the harm of a run. It sees everything, also what no trace logs. */
import { EMPTY_MACHINE } from "./raft/server.ts";
import { execute } from "./raft/service.ts";
import type { Call, Entry, Job, Machine } from "./raft/types.ts";

export type Harm = "two leaders" | "lost entry" | "wrong state" | "lost write" | "stale read";

/** An entry, the term in which it was first seen as committed, and the right state after it. */
interface Committed {
  readonly entry: Entry;
  readonly term: number;
  readonly machine: Machine;
}

export function* findHarm(calls: readonly Call[]): Generator<Harm> {
  const committed: Committed[] = [];
  yield* followLogs(calls, committed);

  for (const { state } of calls) {
    const right = state.applied === 0 ? EMPTY_MACHINE : committed[state.applied - 1]?.machine;
    if (right !== undefined && right.hash !== state.machine.hash) yield "wrong state";
  }

  yield* checkAnswers(calls, committed);
}

/** Fills `committed`. */
function* followLogs(calls: readonly Call[], committed: Committed[]): Generator<Harm> {
  const leaders = new Map<number, string>();
  for (const {
    server,
    state: { log, commit, term, role },
  } of calls) {
    for (const entry of log.slice(committed.length, commit))
      committed.push({
        entry,
        term,
        machine: execute(committed.at(-1)?.machine ?? EMPTY_MACHINE, entry),
      });

    const mustHave = (it: Committed, position: number) =>
      position < Math.min(commit, log.length) || (role === "Leader" && it.term < term);
    if (committed.some((it, position) => mustHave(it, position) && it.entry !== log[position]))
      yield "lost entry";

    if (role !== "Leader") continue;
    if ((leaders.get(term) ?? server) !== server) yield "two leaders";
    leaders.set(term, server);
  }
}

function* checkAnswers(calls: readonly Call[], committed: readonly Committed[]): Generator<Harm> {
  const mustSee = new Map<Job, number>();
  let acknowledged = 0;
  for (const { asked, answered } of calls) {
    for (const { job } of asked) if (!mustSee.has(job)) mustSee.set(job, acknowledged);

    for (const {
      request: { job },
      index,
    } of answered) {
      if (index === undefined) continue;
      if (job.command === undefined) {
        if (index < (mustSee.get(job) ?? 0)) yield "stale read";
      } else {
        if (committed[index - 1]?.entry.requests.every((it) => it.job !== job)) yield "lost write";
        acknowledged = Math.max(acknowledged, index);
      }
    }
  }
}
