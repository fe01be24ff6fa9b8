/** Checks whether another Raft makes progress once the faults have ended. */

import type { Minority } from "../../../moves/scheduler/cluster.ts";
import type { AdapterWorld } from "../world/world.ts";
import { LEADER_IS_FOLLOWED } from "./needless-elections.ts";
import { canCheckProgress, type ProgressLimits } from "./phase.ts";
import { QUORUM_KEEPS_LEADER, READS_NEED_NO_WRITE } from "./progress-closing.ts";
import { LAST_ENTRY_COMMITS } from "./progress-last-entry.ts";
import { checkPhase } from "./progress-phase.ts";
import { NEW_TERMS_HAVE_CAUSE } from "./progress-return.ts";
import { HEALTHY_DISKS_COMMIT } from "./progress-stalled-disks.ts";
import { canDoWithout, minoritiesOf } from "./quorums.ts";

export type { ProgressLimits };

/** So many split votes in a row do not happen by chance. */
export const PROGRESS_LIMITS: ProgressLimits = { timeouts: 40, calls: 40_000 };
/**
 * Five servers need this many phases: ten minorities, and one with all up. A larger cluster gets no
 * more.
 */
const MAX_PHASES = 11;
/** Besides those, so many phases may give a minority a second phase. */
const MAX_REPEATS = 3;

/** The properties that are checked after the faults end, in their order. The last holds throughout. */
export const PROGRESS_PROPERTIES = [
  "LeaderIsElected",
  "ReadsAreAnswered",
  LAST_ENTRY_COMMITS,
  "CommandsCommit",
  "ClientsAreAnswered",
  "ReadsAreServed",
  "FollowersCatchUp",
  "TransfersGoToVoters",
  "ChangesComplete",
  "LeadersStay",
  "TransfersComplete",
  QUORUM_KEEPS_LEADER,
  READS_NEED_NO_WRITE,
  NEW_TERMS_HAVE_CAUSE,
  HEALTHY_DISKS_COMMIT,
  "StormsEnd",
  LEADER_IS_FOLLOWED,
];

/**
 * Decides what happens between two phases without faults, and which servers are down in the next.
 *
 * A stall may show only while certain servers are down. For example, three servers can have four
 * phases: without s1, without s2, without s3, and with all three. The plan chooses their order, and
 * may end the run earlier.
 */
export interface PhasePlan {
  /** May inject faults. */
  between?(): Promise<void>;
  /** The run ends after so many phases, even if some minorities were never down. */
  readonly maxPhases?: number;
  /** It may choose from `all`, and so give a minority a second phase. */
  choose(untried: readonly Minority[], all: readonly Minority[]): Minority;
}

/**
 * Checks progress in several phases: once with each minority down, and once with all servers up.
 */
export async function checkProgress(
  world: AdapterWorld,
  plan: PhasePlan = { choose: (untried) => untried[0] ?? [] },
  limits = PROGRESS_LIMITS,
): Promise<void> {
  const tried = new Set<string>();
  const isUntried = (down: Minority) => !tried.has(down.join());
  // The empty minority is the phase with all servers up. The list changes with the members.
  const all = () => [...minoritiesOf(world), []];
  let repeats = 0;
  for (let phase = 1; canCheckProgress(world); phase++) {
    const choices = all();
    // A change of members may have removed the servers of all untried minorities.
    const untried = choices.some(isUntried) ? choices.filter(isUntried) : [[]];
    // After MAX_REPEATS, the plan can choose only from `untried`, so the loop comes to an end.
    const down = plan.choose(untried, repeats < MAX_REPEATS ? choices : untried);
    if (!isUntried(down)) repeats++;
    tried.add(down.join());
    await checkProgressWithout(world, down, limits);
    if (!canCheckProgress(world) || tried.size === MAX_PHASES || !all().some(isUntried)) return;
    if (phase === plan.maxPhases) return;
    await plan.between?.();
  }
}

/** Checks progress once, with these servers down and all others up. */
export async function checkProgressWithout(
  world: AdapterWorld,
  down: readonly string[],
  limits = PROGRESS_LIMITS,
): Promise<void> {
  for (const { id, serverIndex: server, isUp } of world.hosts) {
    if (isUp && down.includes(id)) world.apply({ type: "crash", server, survive: 0 });
    if (!isUp && !down.includes(id)) world.apply({ type: "restart", server });
  }
  await world.flush();
  await checkProgressAsLeft(world, limits);
}

/**
 * Checks progress once. The servers that are down stay down, unless the others need them for a
 * quorum.
 */
export async function checkProgressAsLeft(
  world: AdapterWorld,
  limits = PROGRESS_LIMITS,
): Promise<void> {
  if (!canCheckProgress(world)) return;
  const down = world.hosts.filter(({ isUp }) => !isUp).map(({ id }) => id);
  // Restart one server and check again, because a restart can change which entries a log shows.
  if (down.length > 0 && !canDoWithout(world, down))
    return await checkProgressWithout(world, down.slice(0, -1), limits);
  world.healedAt = world.records.length;
  world.lastingFault = null;
  const full = world.hosts.filter(({ isUp, isWitness }) => isUp && !isWitness);
  if (world.offers.witnesses && !world.members.isQuorum(full))
    world.situations.add("witnessDecides");
  await checkPhase(world, limits);
  // A fault of the storage may strike only now. It is the last fault, and the phase begins again.
  const hasStopped = world.hosts.some(({ id, isUp }) => !isUp && !down.includes(id));
  if (hasStopped && canCheckProgress(world)) await checkProgressWithout(world, down, limits);
}
