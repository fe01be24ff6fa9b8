/** What the closing phase of a run demands. `faults/closing-phase.ts` explains it, and leads up to it. */

import type { Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import type { ClientRequest } from "../world/requests.ts";
import { HEARTBEAT } from "./fault-free.ts";
import { isAcknowledged, type Phase } from "./phase.ts";
import { expectLastEntry } from "./progress-last-entry.ts";
import { expectReturnToDeposeNobody } from "./progress-return.ts";
import { expectLongSeries } from "./progress-series.ts";
import { expectCommitsWithStalledDisks } from "./progress-stalled-disks.ts";

export const READS_NEED_NO_WRITE = "ReadsNeedNoWrite";
export const QUORUM_KEEPS_LEADER = "QuorumKeepsLeader";

/** A member may serve no reads. But it may also reject the first ones, until it knows the leader. */
const ENOUGH_REJECTIONS = 3;

/** In election timeouts. A leader's first check of its quorum may still count earlier replies. */
const TIMEOUTS_TO_LAST = 2;

/** Demands the properties of `world.closingPhase`. */
export async function expectClosing(phase: Phase): Promise<void> {
  const { world, run } = phase;

  await phase.expect("LeaderIsElected", () => (run.leader ? null : { kind: "noLeader" }));
  const kind = world.closingPhase;
  if (kind === "longSeries") return await expectLongSeries(phase);
  if (kind === "returningServer") return await expectReturnToDeposeNobody(phase);
  if (kind === "stalledLeader" || kind === "stalledFollowers")
    return await expectCommitsWithStalledDisks(phase, kind);
  if (kind === "bareQuorum") await expectLeaderToLast(phase);

  if (world.offers.reads === undefined || world.parameters.clients === 0) return;
  if (world.skips.skipDemand(READS_NEED_NO_WRITE)) return;
  // A read also waits if replication has stalled. That failure has its own name.
  await expectLastEntry(phase);
  await expectReadsWithoutWrite(phase);
}

/** Some leader must last. The first ones need not, because the faults may still affect them. */
async function expectLeaderToLast(phase: Phase): Promise<void> {
  const { run } = phase;
  let term: number | undefined;
  let since = run.now;

  phase.renewDeadline();
  await phase.expect(QUORUM_KEEPS_LEADER, () => {
    const current = run.leader?.state.term;
    if (current === undefined || current !== term) [term, since] = [current, run.now];

    const hasLasted = run.now - since > TIMEOUTS_TO_LAST * run.electionTimeout + HEARTBEAT;
    return hasLasted || !phase.isReliable ? null : { kind: "quorumLosesLeader" };
  });
}

/** Each member is asked for reads until it has served one, unless it never serves any. */
async function expectReadsWithoutWrite(phase: Phase): Promise<void> {
  const { world, run } = phase;
  const reads = new Map<AdapterHost, readonly ClientRequest[]>();
  const listWaiting = (leader: AdapterHost) =>
    phase.serving.filter(
      (host) =>
        world.members.isServedBy(leader, host) && !hasAnswered(phase, host, reads.get(host)),
    );

  // A leader may put reads off until it has an entry of its own term (§8).
  const write = phase.throttled(run.electionTimeout, (leader) => world.propose(leader));
  const read = phase.throttled(2 * HEARTBEAT, (leader) => {
    for (const host of listWaiting(leader))
      reads.set(host, [...(reads.get(host) ?? []), world.read(0, host)]);
  });

  const findMissing = (): Stall | null => {
    const { leader } = run;
    if (!phase.isReliable) return null;
    if (leader === undefined) return { kind: "noLeader" };

    const waiting = listWaiting(leader);
    if (waiting.includes(leader)) return { kind: "noIdleReadAtLeader", leader: leader.id };
    const [host] = waiting;
    if (host === undefined) return null;
    const rejects = countAnswers(reads.get(host)) >= ENOUGH_REJECTIONS;
    const kind = rejects ? "idleReadsRejected" : "noIdleReadAtMember";
    return { kind, server: host.id, leader: leader.id };
  };

  phase.renewDeadline();
  const problem = await phase.runUntil(READS_NEED_NO_WRITE, findMissing, () => {
    const { lastEntry, state } = run.leader ?? {};
    if (lastEntry?.term !== state?.term) write();
    read();
  });
  if (problem === null) return;

  if (!phase.blameStorage("A read waited for a new command."))
    return phase.failLate(READS_NEED_NO_WRITE, problem);
  await phase.expectCommit();
  await expectReadsWithoutWrite(phase);
}

function hasAnswered({ world }: Phase, host: AdapterHost, reads: readonly ClientRequest[] = []) {
  if (reads.some(isAcknowledged)) return true;
  if (host.leads || world.readService.isExpectedOf(host)) return false;
  return countAnswers(reads) >= ENOUGH_REJECTIONS;
}

function countAnswers(reads: readonly ClientRequest[] = []): number {
  return reads.filter(({ answer }) => answer !== null).length;
}
