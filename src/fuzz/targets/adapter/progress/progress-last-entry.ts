/**
 * What a stable leader must finish by itself. The next command or election would repair a stall.
 * For example, a leader sends an entry only when a command arrives, and the last such message is
 * lost. With a client that keeps writing, nobody notices. Here nobody writes, so the entry is never
 * committed.
 */

import type { Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import { HEARTBEAT } from "./fault-free.ts";
import type { Phase } from "./phase.ts";

export const LAST_ENTRY_COMMITS = "LastEntryCommits";

/** A new leader may append its empty entry only at its next tick. */
const TIME_FOR_AN_EMPTY_ENTRY = 2 * HEARTBEAT;

/** In election timeouts. A correct Raft may take longer, as if it sends one entry at a time. */
const USUAL_TIMEOUTS = 4;

/** What a correct design may do. */
const NOTES = {
  slow: `Without a new command, a leader took more than ${USUAL_TIMEOUTS} election timeouts to commit its last entry at all members`,
  earlierTerm:
    "Entries of earlier terms waited for a new command, because the leader appended no empty entry",
  belowSnapshot: "A server's commit index stayed below its snapshot, although no write was pending",
  storage:
    "An entry waited for a new command. That was not counted as a failure, because a failed write or load may be the cause",
};

/**
 * Nobody writes, and all clocks run. The leader must commit its last entry if that is of its own
 * term, and each member must learn that. The demand ends with the leader's term.
 */
export async function expectLastEntry(phase: Phase): Promise<void> {
  const { world, run } = phase;
  const { leader } = run;
  if (!world.demands.lastEntry || leader === undefined) return;

  const { term } = leader.state;
  const isStable = () => run.leader === leader && leader.state.term === term && phase.isReliable;
  const isOwn = () => leader.lastEntry?.term === term;
  const isWaiting = () =>
    isStable() && !isOwn() && !hasCommitted(phase, leader, leader.lastEntry?.index ?? 0);
  const note = (kind: keyof typeof NOTES) => world.noteProgress(kind, NOTES[kind]);

  await phase.wait(TIME_FOR_AN_EMPTY_ENTRY, () => !isWaiting());
  if (phase.goesOn && isWaiting()) note("earlierTerm");
  if (!isOwn()) return;

  const since = run.now;
  const findMissing = watchEntry(phase, leader);
  phase.renewDeadline();
  const problem = await phase.runUntil(LAST_ENTRY_COMMITS, () =>
    isStable() ? findMissing() : null,
  );
  phase.renewDeadline();

  if (problem !== null) {
    if (run.running.some(({ mayStop }) => mayStop)) note("storage");
    else phase.failLate(LAST_ENTRY_COMMITS, problem);
  } else if (phase.goesOn && isStable()) {
    if (run.now - since > USUAL_TIMEOUTS * run.electionTimeout) note("slow");
    if (phase.serving.some(isBelowSnapshot)) note("belowSnapshot");
  }
}

/** The result says what is missing for the entry that is the last one now. A leader may add more. */
function watchEntry(phase: Phase, leader: AdapterHost): () => Stall | null {
  const { members } = phase.world;
  const index = leader.lastEntry?.index ?? 0;
  let goal: number | undefined;

  return () => {
    if (!hasCommitted(phase, leader, index))
      return { kind: "lastEntryNotCommitted", leader: leader.id };

    const committed = goal ?? leader.state.commitIndex;
    goal = committed;
    const behind = phase.serving.find(
      (host) => readCommitted(host) < committed && members.isServedBy(leader, host),
    );
    return behind ? { kind: "commitNotLearned", server: behind.id, leader: leader.id } : null;
  };
}

/** @param index counts from 1. If a Raft's log counts from 0, its commit index may do so too. */
function hasCommitted({ world }: Phase, host: AdapterHost, index: number): boolean {
  const { positions, progress } = world.trace.shifts;
  return readCommitted(host) + Math.max(positions, progress) >= index;
}

/** Not the applied index: a correct follower may apply later. */
function readCommitted({ state: { commitIndex, snapshotIndex } }: AdapterHost): number {
  return snapshotIndex > 0 ? Math.max(commitIndex, snapshotIndex) : commitIndex;
}

function isBelowSnapshot(host: AdapterHost): boolean {
  return host.state.commitIndex < readCommitted(host) && host.pendingWrites === 0;
}
