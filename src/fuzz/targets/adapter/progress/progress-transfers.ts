/**
 * What a phase without faults demands of transfers of leadership. An attempt misses if a transfer
 * begins, but does not elect its target. For example, s1 hands over to s2, and s2 campaigns and
 * loses. One miss may be chance, and six in a row fail the run.
 */

import { describeStall, type Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import { HEARTBEAT } from "./fault-free.ts";
import type { Phase } from "./phase.ts";
import { expectEachRead } from "./progress-reads.ts";

/** One transfer may miss its target by chance. So many in a row do not. */
const MAX_MISSES = 6;
/** A request that a follower has forwarded ends the leader's term within this time. */
const TIME_TO_FORWARD = 2 * HEARTBEAT;

/**
 * Makes one attempt.
 *
 * @returns how it missed its target; null if it did not, or no transfer began
 */
type Attempt = (phase: Phase, number: number) => Promise<Stall | null>;

/** A leader may reject transfers. But those that it begins must be able to elect their target. */
export async function expectTransfers(phase: Phase): Promise<void> {
  await expectToReachTarget(phase, askLeader);
  if (phase.world.offers.handoverAnywhere) await expectToReachTarget(phase, askFollower);
}

async function expectToReachTarget(phase: Phase, attempt: Attempt): Promise<void> {
  let misses = 0;
  for (let number = 0; phase.goesOn; number++) {
    const miss = await attempt(phase, number);
    // One attempt without a miss is enough. In a storm, a miss may be due to a dropped message.
    if (miss === null || !phase.goesOn || !phase.isReliable) return;
    if (phase.world.skips.allowsStall("TransfersComplete", miss)) return phase.renewDeadline();
    if (++misses >= MAX_MISSES && !phase.blameStorage("Transfers missed their target.")) {
      const explanation = `without faults, ${misses} transfers in a row did not elect their target. In the last one, ${describeStall(miss)}`;
      return phase.world.fail({ property: "TransfersComplete", explanation, cause: miss });
    }
    // The next attempt begins with followers that are up to date, so that its target can win.
    phase.renewDeadline();
    await phase.expectCatchUp();
  }
}

/** Asks for each voter in turn, until a later term has a leader. No message means a rejection. */
async function askLeader(phase: Phase, number: number): Promise<Stall | null> {
  const { world, run, followers } = phase;
  if (run.leader === undefined || followers.length === 0) return null;
  const { term } = run.leader.state;
  const asked: AdapterHost[] = [];
  // The check below runs before each step, and reads only the records that are new since then.
  let recordsSeen = world.records.length;
  let hasBegun = false;
  let candidate: AdapterHost | undefined;
  const hasNewLeader = () => (run.leader?.state.term ?? term) > term;
  await phase.expect(
    "TransfersComplete",
    () => {
      for (const { move, host, sent, state } of world.records.slice(recordsSeen)) {
        if (move?.type === "handover" && sent?.length) hasBegun = true;
        // A candidate whose own timer has fired does not show a transfer.
        const isPrompted = move?.type === "deliver" && host === asked.at(-1);
        if (isPrompted && state?.role === "Candidate" && state.term === term + 1) candidate = host;
      }
      recordsSeen = world.records.length;
      const isRejected = asked.length > 0 && !hasBegun;
      return hasNewLeader() || isRejected ? null : { kind: "transferWithoutElection" };
    },
    phase.throttled(run.electionTimeout / 2, (leader) => {
      const target = followers[(number + asked.length) % followers.length] ?? leader;
      asked.push(target);
      handOver(phase, leader, target);
    }),
  );
  if (!hasNewLeader()) return null;
  // The target campaigns in the next term. A leader of a later term means that nobody won that.
  const isLost = run.leader?.state.term !== term + 1;
  await expectServiceOfNewLeader(phase);
  // Without `candidate`, no target was seen to campaign, so this does not count as a miss.
  return isLost && candidate ? { kind: "targetLoses", target: candidate.id } : null;
}

/** A follower may ignore the request. If the leader's term ends, the target must follow it. */
async function askFollower(phase: Phase, number: number): Promise<Stall | null> {
  await phase.expectCatchUp();
  const { run, followers } = phase;
  const { leader } = run;
  const asked = followers[number % followers.length];
  const target = followers[(number + 1) % followers.length];
  if (!phase.goesOn || !leader || !asked || !target) return null;
  const { term } = leader.state;
  const hasEnded = () => !leader.leads || run.leader?.state.term !== term;
  handOver(phase, asked, target);
  await phase.wait(TIME_TO_FORWARD, hasEnded);
  // The leader is still there, so the request was ignored or rejected. Both are allowed.
  if (!hasEnded()) return null;
  await phase.expect("LeaderIsElected", () => (run.leader ? null : { kind: "noLeader" }));
  // Taken now, because the next demand lets time pass.
  const winner = run.leader;
  await expectServiceOfNewLeader(phase);
  if (winner === target) return null;
  return {
    kind: "transferElectsOther",
    asked: asked.id,
    target: target.id,
    winner: winner?.id ?? "nobody",
  };
}

async function expectServiceOfNewLeader(phase: Phase): Promise<void> {
  await expectEachRead(phase);
  await phase.expectCommit();
}

/** A learner cannot be elected. So a leader must not stop taking commands for a transfer to one. */
export async function expectNoTransferToLearner(phase: Phase): Promise<void> {
  const { world, run, learner } = phase;
  const { leader } = run;
  if (!phase.goesOn || !leader || !learner || world.parameters.clients === 0) return;
  if (world.members.isChanging(leader)) return;
  const { term, lastIndex } = leader.state;
  handOver(phase, leader, learner);
  await world.flush();
  // The last record is the request's. A leader that sends the learner nothing has rejected it.
  const hasBegun = world.records.at(-1)?.sent?.some(({ to }) => to === learner.id);
  if (!hasBegun || !phase.goesOn) return;
  const command = world.propose(leader);
  // A longer log shows that it took the command. In a new term, its transfer is over.
  const isServing = () => leader.state.lastIndex > lastIndex || leader.state.term !== term;
  await phase.wait(2 * HEARTBEAT, isServing);
  if (isServing() || !leader.leads || !phase.goesOn || !phase.isReliable) return;
  // Only the leader's own storage can keep it from appending.
  if (leader.mayStop && phase.blameStorage("A leader took no command in a transfer to a learner."))
    return await expectNoTransferToLearner(phase);
  const cause: Stall = {
    kind: "transferToLearner",
    leader: leader.id,
    learner: learner.id,
    command: `${command.command}`,
  };
  const explanation = `without faults, ${describeStall(cause)}`;
  world.fail({ property: "TransfersGoToVoters", explanation, cause });
}

function handOver({ world }: Phase, asked: AdapterHost, target: AdapterHost): void {
  world.apply({ type: "handover", server: asked.serverIndex, to: target.serverIndex, held: false });
}
