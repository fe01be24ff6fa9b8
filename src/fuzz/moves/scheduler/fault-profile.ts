/**
 * How one run chooses its moves. Each run leaves out some kinds of decisions and favours others, which
 * finds more than one even mix does (Groce et al., "Swarm Testing", 2012).
 */

import { Random, scatter } from "../../../support/random.ts";
import { findKind, MOVE_KINDS, MOVE_TYPES, type MoveType, type TypeWith } from "../kinds.ts";
import type { SimulationParameters } from "../parameters.ts";
import { hashOf } from "./hash.ts";
import { type StoredSwitches, switchesIn } from "./switches.ts";

/**
 * The decisions whose weights a profile draws together. Each draws one number of the run, even if
 * it is not used. So a change of this list changes the runs of each target, and the lab's grades.
 */
const MIXED = {
  timeout: MOVE_KINDS.timeout,
  heartbeat: MOVE_KINDS.heartbeat,
  /** Much of an election timeout passes. */
  wait: { weight: 1, leaderRate: 1000 },
  ask: MOVE_KINDS.ask,
  read: MOVE_KINDS.read,
  readAgain: { weight: 2, leaderRate: 750 },
  compact: MOVE_KINDS.compact,
  crash: MOVE_KINDS.crash,
  /** It crashes, and starts again at once. */
  restart: MOVE_KINDS.restart,
  isolate: { weight: 1.5, leaderRate: 300 },
  /** A leader is cut off, and appends commands that no other server gets. Logs then conflict. */
  depose: { weight: 4, leaderRate: 1000 },
  partition: { weight: 1 },
  /** An old message arrives, for the first time or again. */
  late: { weight: 3 },
  stallWrites: { weight: 1.5 },
  stallApplies: { weight: 1.5 },
  /** A leader is asked to hand over to it. */
  handover: MOVE_KINDS.handover,
  /** A leader is asked to add or remove it. */
  toggle: { weight: 2.5 },
  /** A leader is asked for any other members. */
  change: MOVE_KINDS.change,
};

type Weighted = TypeWith<{ weight: number }>;

/** Any other kind of move has random numbers of its own. A target that lacks it keeps its runs. */
const SEPARATE = MOVE_TYPES.filter(
  (type): type is Weighted => findKind(type).weight !== undefined && !(type in MIXED),
);

/** What can happen to one server, besides the messages and the work that flow by themselves. */
export type Decision = keyof typeof MIXED | Weighted;
const MIXED_DECISIONS = Object.keys(MIXED) as readonly Decision[];
export const DECISIONS = [...MIXED_DECISIONS, ...SEPARATE];

/** The usual weight of each decision, and how often it goes to a leader. */
export const USUAL: Readonly<Record<Decision, { weight: number; leaderRate?: number }>> = {
  ...MOVE_KINDS,
  ...MIXED,
};

/** Without these a run would stand still. */
const ALWAYS: readonly Decision[] = ["timeout", "heartbeat", "ask"];

/** These often end a leader's term. */
const DISRUPTIVE: readonly Decision[] = [
  "timeout",
  "depose",
  "crash",
  "restart",
  "partition",
  "wait",
];

/** In some runs an operator is busy, so that these meet each other. A transfer that fails ends by `wait`. */
const BY_OPERATOR: readonly Decision[] = ["handover", "toggle", "change", "wait"];

/** These leave a server behind. */
const HANDICAPS: readonly Decision[] = ["isolate", "stallWrites", "stallApplies"];

/** Rates are in thousandths. */
export interface FaultProfile {
  readonly weights: Readonly<Record<Decision, number>>;
  /** Whether the cluster and its parameters allow a decision, whatever its weight. */
  allows(decision: Decision): boolean;
  /** How often a decision comes while messages or work still wait. */
  readonly interruptRate: number;
  /** Whether it consists of fault scenarios. The previous profile's faults then end first. */
  readonly hasScenarios: boolean;
  /** How often a fault scenario begins in place of a decision. */
  readonly scenarioRate: number;
  /** How often a message, a write or an apply waits for the next round. */
  readonly lagRate: number;
  /** How often a message is held back. It may never arrive. */
  readonly holdRate: number;
  /** How often a message arrives twice in a row. */
  readonly repeatRate: number;
  /** How often the first message of a kind is held back. The later ones are held less and less. */
  readonly rareHoldRate: number;
  /** How often an old message reaches a server that has just entered a new state. */
  readonly lateRate: number;
  /** How often a leader gets a command in a round, besides those of the decisions. */
  readonly loadRate: number;
  /** How many commands may come at once. Few bugs need long logs, and those cost time. */
  readonly spareCommands: number;
  /** How often a decision is repeated at once, which fills queues and reaches limits. */
  readonly burstRate: number;
  /** How often another decision on the same server follows soon after one. */
  readonly chainRate: number;
  /** After so many decisions without a working leader, each further one ends a kind of fault. */
  readonly longestOutage: number;
  /** How often the faults end early, just after a server has entered a new state. */
  readonly endingRate: number;
  /** The most decisions for which a fault lasts. */
  readonly faultLength: number;
  /** How often a decision goes to the server in focus. */
  readonly focusRate: number;
  /** A fault with which that server begins, and which lasts long. */
  readonly handicap: Decision | null;
  /** How often a change makes a learner of a server that is not to vote. */
  readonly learnerRate: number;
  /** How often the storage fails just before the first message of a kind. Later ones get less. */
  readonly storageFaultRate: number;
}

/** In thousandths: the profiles that have a separate kind of move, unless its record says. */
const PROFILE_RATE = 600;
/** In thousandths: the profiles that consist of fault scenarios. Other faults would spoil most. */
const SCENARIO_RUN_RATE = 250;
/** Changes of members make more fault scenarios possible. */
const SCENARIO_RUN_RATE_WITH_CHANGES = 650;
const SCENARIOS_ONLY = {
  hasScenarios: true,
  scenarioRate: 1000,
  interruptRate: 30,
  holdRate: 0,
  rareHoldRate: 0,
  lateRate: 0,
  loadRate: 0,
  chainRate: 0,
  longestOutage: 0,
  handicap: null,
} satisfies Partial<FaultProfile>;

/** What the scheduler reads of a run's parameters. Its `compactEvery` counts entries, not time. */
export type SchedulerParameters = Pick<
  SimulationParameters,
  "servers" | "clients" | "compactEvery"
> &
  StoredSwitches;

/** What a cluster can do, besides what its parameters say. */
interface Abilities {
  has(type: MoveType): boolean;
  readonly hasLateWrites: boolean;
  readonly hasLateApplies: boolean;
}

/**
 * Draws a fault profile. A kind of fault that is switched off does not occur. Each list of numbers
 * is a choice, and a number that is listed twice is twice as likely.
 *
 * @param seed for the kinds of moves that draw their own numbers
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function drawProfile(
  random: Random,
  parameters: SchedulerParameters,
  abilities: Abilities,
  seed: number,
): FaultProfile {
  const hasPeers = parameters.servers > 1;
  const { hasCrashes, hasPartitions, hasTransfers, hasMemberChanges } = switchesIn(parameters);
  // A decision that is not listed here is always allowed.
  const isAllowed: Partial<Record<Decision, boolean>> = {
    ask: parameters.clients > 0,
    read: parameters.clients > 0 && abilities.has("read"),
    readAgain: parameters.clients > 0 && abilities.has("read"),
    compact: parameters.compactEvery > 0,
    crash: hasCrashes,
    restart: hasCrashes,
    isolate: hasPartitions && hasPeers,
    depose: hasPartitions && hasPeers,
    partition: hasPartitions && hasPeers,
    stallWrites: abilities.hasLateWrites,
    stallApplies: abilities.hasLateApplies,
    handover: hasTransfers && hasPeers,
    toggle: hasMemberChanges,
    change: hasMemberChanges,
    failStorage: hasCrashes,
  };
  const weights = Object.fromEntries(DECISIONS.map((each) => [each, USUAL[each].weight])) as Record<
    Decision,
    number
  >;
  for (const type of SEPARATE) {
    if (!abilities.has(type)) isAllowed[type] = false;
    const own = new Random(scatter(seed, hashOf(type)));
    const isUsed =
      isAllowed[type] !== false && own.happens(findKind(type).profileRate ?? PROFILE_RATE);
    weights[type] *= isUsed ? own.pick([1, 4]) : 0;
  }

  // In a quiet run a leader lasts, and logs grow.
  const disruption = random.pick([0.15, 0.5, 1, 2]);
  const isOperated = random.happens(400);
  const handicap = random.happens(600) ? random.pick(HANDICAPS) : null;
  for (const decision of MIXED_DECISIONS) {
    if (DISRUPTIVE.includes(decision)) weights[decision] *= disruption;
    // The factor 0 leaves a decision out of this profile. It is drawn even where it is not used.
    const factor = random.pick(ALWAYS.includes(decision) ? [0.5, 1, 1, 3] : [0, 0, 1, 1, 1, 4]);
    weights[decision] *= isOperated && BY_OPERATOR.includes(decision) ? 5 : factor;
    if (isAllowed[decision] === false) weights[decision] = 0;
  }
  const profile: FaultProfile = {
    weights,
    allows: (decision) => isAllowed[decision] !== false,
    interruptRate: random.pick([50, 150, 300, 600]),
    hasScenarios: false,
    scenarioRate: random.pick([0, 0, 200]),
    lagRate: random.pick([0, 0, 100, 400]),
    holdRate: random.pick([0, 0, 50, 200]),
    repeatRate: random.pick([0, 0, 0, 150]),
    rareHoldRate: random.pick([0, 0, 400, 800]),
    lateRate: random.pick([0, 0, 200, 800]),
    loadRate: parameters.clients > 0 ? random.pick([0, 0, 100, 400]) : 0,
    spareCommands: random.pick([2, 4, 4, 8, 8, 30]),
    burstRate: random.pick([0, 100, 300]),
    chainRate: random.pick([0, 300, 600]),
    longestOutage: random.pick([1, 2, 2, 6]),
    endingRate: random.pick([0, 0, 30]),
    faultLength: random.pick([4, 10, 10, 25]),
    focusRate: random.pick([0, 500, 800]),
    handicap: handicap !== null && isAllowed[handicap] !== false ? handicap : null,
    learnerRate: random.pick([0, 400, 900]),
    storageFaultRate: weights.failStorage > 0 ? random.pick([0, 300]) : 0,
  };
  const scenarioRunRate = hasMemberChanges ? SCENARIO_RUN_RATE_WITH_CHANGES : SCENARIO_RUN_RATE;
  return random.happens(scenarioRunRate) ? { ...profile, ...SCENARIOS_ONLY } : profile;
}
