/**
 * A broken rule is a cause. Harm is what a user of the Raft would see, and the invariant check
 * finds it. This search continues from a broken rule until there is harm.
 */

import { counted } from "../../../../support/counted.ts";
import { Random, scatter } from "../../../../support/random.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import { keepsCause } from "../counterexample/failure-cause.ts";
import { listOtherRules } from "../counterexample/harm-rules.ts";
import { replay } from "../faults/replay.ts";
import { emptySchedule, runPlan } from "../faults/run.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";
import { BrokenRuns } from "./broken-runs.ts";
import { Scenario } from "./scenario.ts";

/** How many moves the search for harm makes by default. */
export const HARM_MOVES = 100_000;

/** One number is drawn for each run. */
const NEW_MOVES = [20, 50, 100, 200];

/** So many moves go to continuations of the short failure for each that goes to the scheduler. */
const STEERED_PER_SCHEDULED = 3;
/** They begin alone, because they find most harm in fewer moves than a few scheduled runs make. */
const FIRST_STEERED_MOVES = 5000;

/** The clusters of so many seeds show which sizes a campaign has. */
const SEEDS_FOR_SIZES = 100;
const MAX_SEEDS = 200;
const MOVES_FOR_SEEDS = 3000;
const SHARE_FOR_SEEDS = 0.15;

/** After harm that needs another broken rule, the search goes on to so many times its moves. */
const FACTOR_FOR_OWN_HARM = 3;

/** In moves. They count towards the limit, but not as searched. */
const COST_OF_A_BROKEN_RUN = 100;

/** Where a failure comes from. */
export interface Origin {
  /** The failure as it was found. It may have what the harm needs, such as committed entries. */
  readonly long: Schedule;
  /** The clusters of the campaign. The search uses no larger ones. A replay has none. */
  readonly clusterOf?: ((seed: number) => Schedule) | undefined;
  /** Schedules that may lead to the harm as they are. */
  readonly candidates?: readonly Schedule[];
}

/**
 * The result of a search for harm.
 *
 * For example, the cause is a vote that a restart has lost. The search goes on from there, until
 * the server votes again and two servers lead one term. That is the harm. If it finds none, the
 * rule is still broken, and the run has still failed.
 */
export interface HarmSearch {
  /** Null if it has found none. */
  readonly world: AdapterWorld | null;
  /** How many moves it has made, up to its limit. */
  readonly moves: number;
  /** Whether the time has ended it before that limit. */
  readonly isCutShort: boolean;
}

/** The same Raft, checked so that a run continues after a broken rule. */
export const seekingHarm = (subject: Subject): Subject => ({ ...subject, seeksHarm: true });

/** Makes all moves of a schedule. Null unless they break a rule, and then do harm. */
export async function replayToHarm(subject: Subject, schedule: Schedule) {
  const world = await replay(seekingHarm(subject), schedule);
  return world.trace.cause !== null && world.trace.harm !== null ? world : null;
}

/**
 * Looks for a run that breaks the same rule first, and then does harm. It prefers one that breaks no
 * other rule, since that harm could come from a second bug.
 *
 * @param short the failure after shrinking
 */
export async function searchForHarm(
  subject: Subject,
  short: Schedule,
  origin: Origin,
  maxMoves: number,
): Promise<HarmSearch> {
  const cause = await replay(subject, short);
  let shared: AdapterWorld | null = null;
  let limit = maxMoves;
  let moves = 0;
  const broken = new BrokenRuns(subject.adapter);

  for await (const world of continueFrom(subject, short, cause, origin, broken)) {
    if (world?.violation?.property === "NeverHangs") break;
    moves = Math.min(maxMoves, moves + (world?.records.length ?? 0));
    subject.noteProgress?.(`Searching for harm, ${counted(moves, "move")} so far`);

    const isHarmed = world?.trace.harm && world.trace.cause?.rule === cause.violation?.property;
    if (isHarmed && (await broken.drop(keepsCause(subject, world)))) {
      if (listOtherRules(world.trace)?.length === 0) return { world, moves, isCutShort: false };
      shared ??= world;
      limit = Math.min(limit, FACTOR_FOR_OWN_HARM * moves);
    }
    if (moves + COST_OF_A_BROKEN_RUN * broken.count >= limit) break;
    if (subject.deadline?.isOver()) return { world: shared, moves, isCutShort: true };
  }
  return { world: shared, moves, isCutShort: false };
}

/**
 * Endless runs. Most moves go to the continuations that fit the rule, and the rest to the scheduler.
 * A broken run is null.
 */
async function* continueFrom(
  subject: Subject,
  short: Schedule,
  cause: AdapterWorld,
  { long, clusterOf = () => long, candidates = [] }: Origin,
  broken: BrokenRuns,
): AsyncGenerator<AdapterWorld | null> {
  const seeking = seekingHarm(subject);
  for (const schedule of [short, ...candidates]) yield await broken.drop(replay(seeking, schedule));

  const random = new Random(scatter(cause.seed));
  const clusters = await clustersWithCause(subject, short, cause, broken);
  const anew = () => random.pick(clusters);
  const sizes = Array.from(
    { length: SEEDS_FOR_SIZES },
    (_, seed) => clusterOf(seed).parameters.servers,
  );
  const largest = Math.max(...sizes, long.parameters.servers);
  const rule = cause.violation?.property;
  const steered = () =>
    replay(
      seeking,
      random.happens(350) ? grown(anew(), largest) : anew(),
      function* (stage, world) {
        for (const move of new Scenario(cause, world, random).moves(stage)) {
          // Harm after another rule would not count.
          if ((world.trace.cause?.rule ?? rule) !== rule) return;
          yield move;
        }
      },
    );
  const scheduled = async (run: number) => {
    const start = random.pick([short, long, anew()]);
    const plan = { seed: run, choices: random.next(), start, newMoves: random.pick(NEW_MOVES) };
    return (await runPlan(seeking, plan)).world;
  };
  const spent = { steered: 0, scheduled: 0 };
  for (let run = 0; ; run++) {
    const share = FIRST_STEERED_MOVES + STEERED_PER_SCHEDULED * spent.scheduled;
    const kind = spent.steered <= share ? "steered" : "scheduled";
    const world = await broken.drop(kind === "steered" ? steered() : scheduled(run));
    spent[kind] += world?.records.length ?? COST_OF_A_BROKEN_RUN;
    yield world;
  }
}

/** Some harm needs a quorum without both the culprit and an old leader, and so five servers. */
function grown(cluster: Schedule, servers: number): Schedule {
  const { parameters } = cluster;
  const allVote = parameters.firstVoters === parameters.servers;
  const firstVoters = allVote ? servers : parameters.firstVoters;
  return { ...cluster, parameters: { ...parameters, servers, firstVoters } };
}

/**
 * The harm may need other settings of the adapter, or more voters. These are the clusters in which
 * the cause occurs too, each without moves.
 */
async function clustersWithCause(
  subject: Subject,
  short: Schedule,
  cause: AdapterWorld,
  broken: BrokenRuns,
) {
  const { parameters } = short;
  const { firstVoters, servers } = parameters;
  const allVote = { ...parameters, firstVoters: servers };
  const sizes = firstVoters > 0 && firstVoters < servers ? [parameters, allVote] : [parameters];
  // Each cluster costs one replay of the cause. All of them share MOVES_FOR_SEEDS.
  const maxSeeds = Math.min(MAX_SEEDS, MOVES_FOR_SEEDS / cause.records.length / sizes.length);
  const seeds = Array.from(
    { length: subject.offers.seed ? 1 + maxSeeds : 1 },
    (_, offset) => cause.seed + offset,
  );
  // The cause's own cluster needs no replay. It is the one that `slice(1)` leaves out.
  const clusters = [emptySchedule(parameters, cause.seed)];
  const deadline = subject.deadline?.share(SHARE_FOR_SEEDS);
  for (const other of seeds
    .flatMap((seed) => sizes.map((size) => emptySchedule(size, seed)))
    .slice(1)) {
    const { violation } =
      (await broken.drop(replay(subject, { ...other, moves: short.moves }))) ?? {};
    // Each further hang would cost the whole time limit of an answer.
    if (violation?.property === "NeverHangs" || deadline?.isOver()) break;
    if (violation?.property === cause.violation?.property) clusters.push(other);
  }
  return clusters;
}
