import type { Plan } from "../planner.ts";
import type { Schedule } from "../schedule.ts";
import { type Failure, PATIENCES, type Patience, type Trial } from "./failure.ts";
import type { Script } from "./script.ts";
import { withSize } from "./simpler.ts";

/** In the unit of `Trial.cost`. That is about 20 s. */
export const MAX_COST = 200_000;

/** Makes trials within one budget. Each method gives null unless the trial fails alike. */
export class Trials {
  cost = 0;
  readonly failure: Failure;
  #patience: Patience = "little";

  constructor(failure: Failure) {
    this.failure = failure;
  }

  get isSpent(): boolean {
    return this.cost >= MAX_COST || this.failure.isOutOfTime?.() === true;
  }

  async play(schedule: Schedule, script: Script): Promise<Trial | null> {
    if (this.isSpent || schedule.parameters.servers < this.failure.minServers) return null;
    return this.#count(await this.failure.play(schedule, script, this.#patience));
  }

  async explore(plan: Plan): Promise<Trial | null> {
    const { start } = plan;
    // More than three servers need more moves, and fewer often cannot fail.
    const servers = Math.min(start.parameters.servers, Math.max(3, this.failure.minServers));
    const small = { ...start, parameters: withSize(start.parameters, servers) };
    const smallPlan = start.moves.length === 0 ? { ...plan, start: small } : plan;
    return this.#count(await this.failure.explore(smallPlan, this.#patience));
  }

  /** Repeats an uncertain trial with the usual time for progress, even if the budget is spent. */
  async confirm(trial: Trial): Promise<Trial | null> {
    if (trial.isCertain) return trial;
    const { schedule } = trial;
    return this.#count(await this.failure.play(schedule, () => schedule.moves, "full"));
  }

  /** Takes the least patience with which this run fails alike. */
  async findPatience({ waitsForProgress, schedule }: Trial): Promise<void> {
    while (waitsForProgress && !(await this.play(schedule, () => schedule.moves)))
      if (this.isSpent || !this.beMorePatient()) return;
  }

  /** Gives progress more time from now on. @returns false if it has all already */
  beMorePatient(): boolean {
    const next = PATIENCES[PATIENCES.indexOf(this.#patience) + 1];
    this.#patience = next ?? this.#patience;
    return next !== undefined;
  }

  #count(trial: Trial): Trial | null {
    this.cost += trial.cost;
    return trial.failsAlike ? trial : null;
  }
}
