/** Plans the runs of a target that has moves. */

import { Random, scatter } from "../../support/random.ts";
import { Corpus, type Reached } from "../engine/corpus.ts";
import type { Planner, Target } from "../engine/target.ts";
import type { SimulationParameters } from "./parameters.ts";
import type { Schedule } from "./schedule.ts";

/** All that one run depends on. It can be sent to another thread. */
export interface Plan {
  /** Names the run. Each run of a search has the next one. */
  readonly seed: number;
  /** For the scheduler's choices. */
  readonly choices: number;
  /** The cluster, and the moves with which the run begins. */
  readonly start: Schedule;
  /** How many moves the scheduler adds. */
  readonly newMoves: number;
  /** Present if the search continues after a failure. */
  readonly keepsGoing?: {
    /** The failures that this run goes past. */
    readonly skips: readonly string[];
    /** Whether an earlier run has failed. */
    readonly hasFailed: boolean;
  };
}

/** What the search needs to know of a run. */
export interface SearchedRun {
  readonly hasFailed: boolean;
  /** The moves until the faults ended. */
  readonly moves: Schedule["moves"];
  readonly reached: Reached;
}

/** Our core, or an adapter. */
export interface MoveTarget<Run extends SearchedRun, Found> extends Target<Plan, Run, Found> {
  readonly planner: MovePlanner;
}

/** In thousandths: the runs that begin with moves from the corpus. */
const VARIED_RATE = 400;
/** Before so many runs, everything is new. */
const FIRST_VARIED = 24;

/** A run repeats an earlier schedule, goes on from a part of one in the corpus, or begins anew. */
export class MovePlanner implements Planner<Plan, SearchedRun> {
  readonly corpus = new Corpus<Schedule>();
  /** The cluster of a run that begins with no moves. */
  readonly clusterOf: (seed: number) => Schedule;
  /** Schedules of earlier searches. Each is run first, so that the corpus knows what it reaches. */
  earlier: readonly Schedule[] = [];
  /** May change each plan, by the failures so far. */
  steer = (plan: Plan): Plan => plan;

  constructor(clusterOf: (seed: number) => Schedule) {
    this.clusterOf = clusterOf;
  }

  plan(seed: number, number: number): Plan {
    // With the features, a search that begins from another corpus makes other choices.
    const random = new Random(scatter(seed, this.corpus.features));
    return this.steer({ seed, choices: random.next(), ...this.#chooseStart(seed, number, random) });
  }

  learn({ start }: Plan, { moves, reached }: SearchedRun): void {
    this.corpus.add({ ...start, moves }, reached);
  }

  #chooseStart(seed: number, number: number, random: Random): Pick<Plan, "start" | "newMoves"> {
    const repeated = this.earlier[number];
    if (repeated !== undefined) return { start: repeated, newMoves: 0 };

    const isVaried = number >= FIRST_VARIED && random.happens(VARIED_RATE);
    const prefix = isVaried ? this.corpus.pick(random) : null;
    if (prefix !== null) return { start: prefix, newMoves: newMovesOf(prefix.parameters, random) };

    const start = this.clusterOf(seed);
    return { start, newMoves: start.parameters.steps };
  }
}

/** Progress is checked where a run ends, so some runs end close to the rare feature. */
function newMovesOf({ steps }: SimulationParameters, random: Random): number {
  return random.between(0, random.pick([10, 100, Math.min(steps, 600)]));
}
