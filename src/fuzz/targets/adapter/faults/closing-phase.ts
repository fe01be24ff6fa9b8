/**
 * The closing phase is the last phase of some runs. It demands what the other phases hide: their
 * client writes during the reads, and they watch a leader only while all servers are up.
 *
 * For example, a leader serves a read only with the next command. The closing phase "reads" sends
 * no command once the leader has an entry of its own term, so it sees that stall. The closing phase
 * "bareQuorum" stops all servers that the others can do without, and demands that a leader lasts.
 * Each other kind has its own file in `progress/`: `progress-return.ts`, `progress-stalled-disks.ts`
 * and `progress-series.ts`.
 */
import type { Random } from "../../../../support/random.ts";
import type { ClosingPhase } from "../../../moves/schedule.ts";
import { FaultFreeRun } from "../progress/fault-free.ts";
import { canCheckProgress } from "../progress/phase.ts";
import {
  checkProgressWithout,
  PROGRESS_LIMITS,
  type ProgressLimits,
} from "../progress/progress.ts";
import { canCrash, minoritiesOf } from "../progress/quorums.ts";
import type { AdapterWorld } from "../world/world.ts";

/** In thousandths: the runs that end with a bare quorum. Few runs end with learners. */
const BARE_QUORUM_RATE = { withLearners: 750, without: 200 };
/** In thousandths: those of the other runs that end with reads. */
const READS_RATE = 600;
/** In thousandths: the runs that end with each phase of an offer. */
const RETURN_RATE = 250;
const STALLED_DISKS_RATE = 200;
/** In thousandths: the stalled minorities that have the leader. */
const STALLED_LEADER_RATE = 650;
/**
 * The seeds of the runs that end with a long series. That costs as much as dozens of runs. So it
 * goes by the seed and not by chance: each search has a few, and one comes early.
 */
const LONG_SERIES = { first: 20, every: 250 };
/** In thousandths: the chance of each last fault before the phase. */
const FAULT_RATE = 500;
/** A command takes so many steps: to the leader, to the followers, back, and out as committed. */
const STEPS_OF_A_COMMAND = 4;

const HAS_LASTING_FAULT: readonly ClosingPhase[] = [
  "returningServer",
  "stalledLeader",
  "stalledFollowers",
];

/** Null if this run gets no closing phase. @param seed that of the run, and not of its cluster */
export function chooseClosingPhase(
  world: AdapterWorld,
  random: Random,
  seed: number,
): ClosingPhase | null {
  const { demands, offers, members } = world;
  if (!demands.closingPhase) return null;

  if (offers.longSeries && seed % LONG_SERIES.every === LONG_SERIES.first) return "longSeries";
  if (offers.stickyLeader && random.happens(RETURN_RATE)) return "returningServer";
  if (offers.stalledDisks && random.happens(STALLED_DISKS_RATE))
    return random.happens(STALLED_LEADER_RATE) ? "stalledLeader" : "stalledFollowers";

  const rate = BARE_QUORUM_RATE[members.committed.learners.length > 0 ? "withLearners" : "without"];
  if (offers.ticks && canCrash(world) && random.happens(rate)) return "bareQuorum";
  return offers.reads !== undefined && random.happens(READS_RATE) ? "reads" : null;
}

/** Ends a run with a few last faults, and a closing phase. */
export async function closeRun(
  world: AdapterWorld,
  kind: ClosingPhase,
  random: Random,
  limits: ProgressLimits = PROGRESS_LIMITS,
): Promise<void> {
  // A read is hardest for a member that has missed a commit, or has lost its leader.
  if (random.happens(FAULT_RATE)) await interruptCommand(world, random);
  if (canCheckProgress(world)) await disturbServer(world, random);
  if (HAS_LASTING_FAULT.includes(kind)) await endStorageFaults(world);
  if (!canCheckProgress(world)) return;

  world.closingPhase = kind;
  await checkProgressWithout(
    world,
    kind === "bareQuorum" ? chooseSpare(world, random) : [],
    limits,
  );
}

/** Takes a command a part of its way. The next phase loses the messages that are then under way. */
async function interruptCommand(world: AdapterWorld, random: Random): Promise<void> {
  const run = new FaultFreeRun(world, PROGRESS_LIMITS.calls);
  if (run.leader === undefined || world.parameters.clients === 0) return;

  world.propose(run.leader);
  for (let left = random.below(STEPS_OF_A_COMMAND); left >= 0; left--) await run.step();
}

/** One server may restart, or else its election timer may elapse. */
async function disturbServer(world: AdapterWorld, random: Random): Promise<void> {
  if (canCrash(world) && random.happens(FAULT_RATE))
    world.apply({ type: "restart", server: random.pick(world.hosts).serverIndex });
  else if (random.happens(FAULT_RATE))
    world.apply({ type: "timeout", server: random.pick(world.hosts).serverIndex, held: false });
  await world.flush();
}

/** A fault of the storage that has not struck yet would be a second fault. A restart ends it. */
async function endStorageFaults(world: AdapterWorld): Promise<void> {
  for (const { mayStop, serverIndex: server } of world.hosts)
    if (mayStop && canCrash(world)) world.apply({ type: "restart", server });
  await world.flush();
}

/** All learners, and as many voters as the others can do without. */
function chooseSpare(world: AdapterWorld, random: Random): readonly string[] {
  const { learners, voterSets } = world.members.committed;
  const minorities = minoritiesOf(world);
  return [
    ...learners.filter((id) => !voterSets.flat().includes(id)),
    ...(minorities.length > 0 ? random.pick(minorities) : []),
  ];
}
