/** What a phase without faults demands of reads. */

import type { Stall } from "../world/checks/stall-causes.ts";
import type { ClientRequest } from "../world/requests.ts";
import { HEARTBEAT } from "./fault-free.ts";
import { isAcknowledged, type Phase } from "./phase.ts";

/** The leader and one other member are asked together, again and again. */
export async function expectReads(phase: Phase): Promise<void> {
  const { world, learner } = phase;
  const readsAtLeader: ClientRequest[] = [];
  const readsAtOther: ClientRequest[] = [];
  // The leader must serve a read. The other member may also reject one, but must answer.
  const isServed = () => readsAtLeader.some(isAcknowledged);
  const isAnswered = () => readsAtOther.some(({ answer }) => answer !== null);
  await phase.expect(
    "ReadsAreServed",
    () => {
      if (!isServed()) return { kind: "noReadAtLeader" };
      return isAnswered() ? null : { kind: learner ? "noReadAtLearner" : "noReadAtFollower" };
    },
    phase.throttled(2 * HEARTBEAT, (leader) => {
      if (!isServed()) readsAtLeader.push(world.read(0, leader));
      // Without a learner and a follower, the leader gets these reads too.
      const other = learner && phase.isMember(learner) ? learner : (phase.followers[0] ?? leader);
      if (!isAnswered()) readsAtOther.push(world.read(0, other));
    }),
  );
}

/**
 * The leader gets two reads, one just after the other. Nobody repeats them, and nobody writes. It
 * must serve or reject both, unless its term ends or its members change.
 */
export async function expectEachRead(phase: Phase): Promise<void> {
  const problem = await readTwice(phase);
  if (problem === null) return;
  if (phase.blameStorage("A stable leader neither served nor rejected a read."))
    return await expectEachRead(phase);
  phase.failLate("ReadsAreAnswered", problem);
}

/** @returns the problem, if a read has no answer at the deadline */
async function readTwice(phase: Phase): Promise<Stall | null> {
  const { world } = phase;
  const { leader } = phase.run;
  if (!world.offers.everyRead || world.parameters.clients === 0 || leader === undefined)
    return null;
  const { term } = leader.state;
  const { index } = world.members.inUse(leader);
  const isStable = () =>
    phase.run.leader === leader &&
    leader.state.term === term &&
    world.members.inUse(leader).index === index;
  const reads: ClientRequest[] = [];
  return await phase.runUntil(
    "ReadsAreAnswered",
    () => {
      const open = reads.find(({ answer }) => answer === null);
      // The reads are sent one at a time, so no open read does not yet mean that both are done.
      const areBothAnswered = reads.length === 2 && !open;
      // Null ends the demand. A lost read is excused if the leader or its members have changed, or
      // if a storm may have dropped a message.
      if (!isStable() || !phase.isReliable || areBothAnswered) return null;
      return { kind: "readDropped", leader: leader.id, read: `${(open ?? reads[0])?.id}` };
    },
    () => {
      if (reads.length < 2) reads.push(world.read(reads.length, leader));
    },
  );
}
