/**
 * A broken rule is a cause. Harm is what a user of the Raft would see, and the invariant check
 * finds it. This search continues from a broken rule until there is harm.
 */

import { Random, scatter } from "../../support/random.ts";
import type { Schedule } from "../sim/schedule.ts";
import { replay } from "./replay.ts";
import { emptySchedule, runPlan } from "./run.ts";
import { Scenario } from "./scenario.ts";
import type { AdapterWorld, Subject } from "./world.ts";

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

/** Where a failure comes from. */
export interface Origin {
  /** The failure as it was found. It may have what the harm needs, such as committed entries. */
  readonly long: Schedule;
  /** The clusters of the campaign. The search uses no larger ones. A replay has none. */
  readonly clusterOf?: ((seed: number) => Schedule) | undefined;
}

/** The same Raft, checked so that a run continues after a broken rule. */
export const seekingHarm = (subject: Subject): Subject => ({ ...subject, seeksHarm: true });

/** Makes all moves of a schedule. Null unless they break a rule, and then do harm. */
export async function replayToHarm(subject: Subject, schedule: Schedule) {
  const world = await replay(seekingHarm(subject), schedule);
  return world.trace.cause !== null && world.trace.harm !== null ? world : null;
}

/**
 * A run that breaks the same rule first, and then does harm. Null if there is none within so many
 * moves. Most moves go to the continuations that fit the rule, and the rest to the scheduler.
 *
 * @param short the failure after shrinking
 */
export async function searchForHarm(
  subject: Subject,
  short: Schedule,
  { long, clusterOf = () => long }: Origin,
  maxMoves: number,
): Promise<AdapterWorld | null> {
  const seeking = seekingHarm(subject);
  const cause = await replay(subject, short);
  const random = new Random(scatter(cause.seed));
  const clusters = await clustersWithCause(subject, short, cause);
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
  for (let run = 0; spent.steered + spent.scheduled < maxMoves; run++) {
    const share = FIRST_STEERED_MOVES + STEERED_PER_SCHEDULED * spent.scheduled;
    const kind = spent.steered <= share ? "steered" : "scheduled";
    const world = await (kind === "steered" ? steered() : scheduled(run));
    const { trace, violation, records } = world;
    if (violation?.property === "NeverHangs") return null;
    if (trace.harm !== null && trace.cause?.rule === rule) return world;
    spent[kind] += records.length;
  }
  return null;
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
async function clustersWithCause(subject: Subject, short: Schedule, cause: AdapterWorld) {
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
  for (const other of seeds
    .flatMap((seed) => sizes.map((size) => emptySchedule(size, seed)))
    .slice(1)) {
    const { violation } = await replay(subject, { ...other, moves: short.moves });
    // Each further hang would cost the whole time limit of an answer.
    if (violation?.property === "NeverHangs") break;
    if (violation?.property === cause.violation?.property) clusters.push(other);
  }
  return clusters;
}
