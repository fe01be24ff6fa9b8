/**
 * What a cluster must achieve in one `Phase` without faults. The demands come one after the other,
 * and the first that is missed names the failure. For example, a cluster elects a leader and
 * commits, but s3 never applies. It fails by `FollowersCatchUp`, and `LeadersStay` is not tried.
 */

import { switchesIn } from "../../../moves/scheduler/switches.ts";
import type { AdapterWorld } from "../world/world.ts";
import { HEARTBEAT } from "./fault-free.ts";
import { isAcknowledged, Phase, type ProgressLimits } from "./phase.ts";
import { expectChanges } from "./progress-changes.ts";
import { expectClosing } from "./progress-closing.ts";
import { expectLastEntry } from "./progress-last-entry.ts";
import { expectEachRead, expectReads } from "./progress-reads.ts";
import { expectNoTransferToLearner, expectTransfers } from "./progress-transfers.ts";

/** A storm may have so many times the messages with which it counts as one. */
const LONGEST_STORM = 5;

/** Runs one phase without faults. It ends early if a server stops. */
export async function checkPhase(world: AdapterWorld, limits: ProgressLimits): Promise<void> {
  const phase = new Phase(world, limits);
  await (world.closingPhase === null ? expectProgress(phase) : expectClosing(phase));
  if (phase.run.stormSince === null) return;
  await expectCalm(phase, LONGEST_STORM * limits.calls);
  // Each further phase could cost as much as this one.
  if (phase.goesOn)
    world.progressExcuse = `the servers sent more than ${limits.calls} messages in one phase without faults. The links then dropped what they could not carry, and the cluster made progress. Then the links could carry all messages, which counts as the end of the storm, although some may go back and forth for ever. The run ended there. Single reads and whom a transfer elects were not checked in the storm`;
}

/** Our links slow a storm down. So its time begins only after `deliveries` messages. */
async function expectCalm(phase: Phase, deliveries: number): Promise<void> {
  const { run } = phase;
  await phase.wait(Infinity, () => run.isCalm || run.isOverworked || run.deliveries > deliveries);
  phase.renewDeadline();
  await phase.expectWithoutWrites("StormsEnd", () =>
    run.isCalm ? null : { kind: "endlessStorm", deliveries },
  );
}

/**
 * Demands the properties in the order of PROGRESS_PROPERTIES. The last ones need all servers to be
 * up.
 */
async function expectProgress(phase: Phase): Promise<void> {
  const { world, run } = phase;
  const { offers, parameters } = world;
  const areAllUp = world.hosts.every(({ isUp }) => isUp);
  const hasTransfers = offers.handover && switchesIn(parameters).hasTransfers;
  // The messages of a read may repair a stall too. But a read is hardest for a leader that is new.
  await expectLastEntry(phase);
  await phase.expect("LeaderIsElected", () => (run.leader ? null : { kind: "noLeader" }));
  // After a failure, each further demand returns at once. See `Phase.goesOn`.
  if (parameters.clients > 0) await expectService(phase);
  await phase.expectCatchUp();
  if (hasTransfers && !world.skips.skipDemand("TransfersGoToVoters"))
    await expectNoTransferToLearner(phase);
  if (!areAllUp) return;
  if (parameters.firstVoters > 0) {
    await expectChanges(phase);
    await phase.expectCatchUp();
  }
  await expectStay(phase);
  if (hasTransfers && !world.skips.skipDemand("TransfersComplete")) await expectTransfers(phase);
}

/** This holds once the longest election timeout has passed without an election. */
function expectStay(phase: Phase): Promise<void> {
  const { world, run } = phase;
  let [ledAt, leaderlessAt] = [0, 0];
  let hasResigned = false;
  return phase.expect("LeadersStay", () => {
    if (world.demands.presentLeader && run.leader === undefined) {
      leaderlessAt = run.now;
      hasResigned ||= run.lastElectionAt < ledAt - HEARTBEAT;
    } else {
      ledAt = run.now;
    }

    if (run.now - Math.max(leaderlessAt, run.lastElectionAt) > run.electionTimeout) return null;
    return { kind: hasResigned ? "leaderResigns" : "timersElapse" };
  });
}

/**
 * Demands that commands are committed and answered, and that reads are served, as far as the
 * adapter offers that.
 */
async function expectService(phase: Phase): Promise<void> {
  const { offers, extraChecker } = phase.world;
  await expectEachRead(phase);
  await expectLastEntry(phase);
  await phase.expectCommit();
  if (offers.answers || extraChecker?.clients) {
    await phase.expect("ClientsAreAnswered", () =>
      phase.commands.some(isAcknowledged) ? null : { kind: "noAnswer" },
    );
  }
  if (offers.reads !== undefined) await expectReads(phase);
}
