/**
 * A frequent failure ends most runs early, and so hides the others. Later runs go past it, or leave
 * out a kind of fault that it needs. A rare failure changes no run.
 */

import { isAllowable } from "../../../../../trace-check/index.ts";
import { Random, scatter } from "../../../../support/random.ts";
import type { Move } from "../../../moves/move.ts";
import type { SimulationParameters } from "../../../moves/parameters.ts";
import type { Plan } from "../../../moves/planner.ts";
import type { Counterexample } from "../counterexample/counterexample.ts";
import { SEPARATE_DEMANDS } from "../progress/phase.ts";
import { PROGRESS_PROPERTIES } from "../progress/progress.ts";
import { OWN_CHECKS } from "../world/checks/own-checks.ts";
import { IGNORES_FAILED_WRITE, nameStallCase } from "../world/checks/skips.ts";

/** A cause may end this share of the runs. Those runs may show another bug with its property. */
const TOLERATED_SHARE = 0.08;

/** In thousandths: how often a fault is left out, if the failure could also be skipped. */
const LEAVE_OUT_RATE = 300;
/** Before so many runs, little is known of what a failure needs. */
const RUNS_BEFORE_LEAVING_OUT = 40;

/** The parameters of a run without one kind of move. */
const WITHOUT: Partial<Record<Move["type"], Partial<SimulationParameters>>> = {
  restart: { crashEvery: 0 },
  handover: { handoverEvery: 0 },
  change: { changeEvery: 0, firstVoters: 0 },
  compact: { compactEvery: 0 },
};

interface Obstacle {
  readonly count: number;
  /** The name by which a run skips it; null if no run can. */
  readonly skip: string | null;
  /** The kinds of moves of WITHOUT that all its runs have had. */
  readonly needs: readonly Move["type"][];
}

/** The narrowest name by which a run goes past a failure. See `world/checks/skips.ts`. */
function nameSkip(key: string, property: string): string | null {
  if (SEPARATE_DEMANDS.includes(property)) return property;
  if (OWN_CHECKS.includes(property)) return OWN_CHECKS.includes(key) ? key : property;
  if (PROGRESS_PROPERTIES.includes(property)) return nameStallCase(property, key);
  return property === "NeverThrows" || key === IGNORES_FAILED_WRITE || isAllowable(key)
    ? key
    : null;
}

/**
 * A detour is a way for later runs to get around a frequent failure. For example, a restart loses a
 * vote in 20 of the first 50 runs. Most later runs then skip that failure, and some have no
 * restarts. A cause that has ended at most 8 % of the runs gets no detour.
 */
export class Detours {
  /** By cause and property, because a run skips properties. */
  readonly #obstacles = new Map<string, Obstacle>();

  /** Counts a failed run. @param moves all that it has made */
  note(key: string, { property }: Counterexample, moves: readonly Move[]): void {
    const id = `${key} ${property}`;
    const known = this.#obstacles.get(id);
    const made = new Set(moves.map(({ type }) => type));
    const needs = (known?.needs ?? [...made]).filter((type) => type in WITHOUT && made.has(type));

    const skip = nameSkip(key, property);
    this.#obstacles.set(id, { count: (known?.count ?? 0) + 1, skip, needs });
  }

  /** The plan with a way around each cause that has ended too many of the runs so far. */
  steer(plan: Plan, runs: number): Plan {
    const random = new Random(scatter(plan.seed, this.#obstacles.size));
    const skips = new Set<string>();
    let { parameters } = plan.start;

    for (const { count, skip, needs } of this.#obstacles.values()) {
      if (count <= TOLERATED_SHARE * runs) continue;
      // The moves with which a run begins need their own cluster.
      const canLeaveOut = needs.length > 0 && plan.start.moves.length === 0;
      if (
        canLeaveOut &&
        (skip === null || (runs >= RUNS_BEFORE_LEAVING_OUT && random.happens(LEAVE_OUT_RATE)))
      )
        parameters = { ...parameters, ...WITHOUT[random.pick(needs)] };
      else if (skip !== null) skips.add(skip);
    }

    const hasFailed = this.#obstacles.size > 0;

    // The corpus folder knows its schedules by their identity.
    const start = parameters === plan.start.parameters ? plan.start : { ...plan.start, parameters };
    return {
      ...plan,
      start,
      keepsGoing: { skips: [...skips], hasFailed },
    };
  }
}
