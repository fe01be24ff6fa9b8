import type { TraceEvent } from "../../trace/format.ts";
import { type Attempt, NEVER_RETURNS, withoutLimit } from "./endless.ts";
import { forgetRule } from "./forgotten-rules.ts";
import type { Move } from "./moves.ts";
import { checkHistory } from "./oracles/ending.ts";
import type { Violation } from "./oracles/violation.ts";
import type { SimulationParameters } from "./parameters.ts";
import { runExecution, runWithoutFaults } from "./run.ts";
import { World } from "./world.ts";

/** An execution that needs no seed: the parameters of a cluster, and all its moves. */
export interface Schedule {
  readonly parameters: SimulationParameters;
  /** The rule that the servers forget; null for none. */
  readonly forgotten: string | null;
  readonly moves: readonly Move[];
  /** For our own Raft: the faults end after the moves, and a run with this seed must make progress. */
  readonly healingSeed?: number;
  /** For another Raft. */
  readonly adapter?: {
    readonly seed: number;
    /** Whether progress is judged after the moves. */
    readonly heals: boolean;
    /** Whether the servers that the moves leave down stay down then. Otherwise `downForGood` counts. */
    readonly staysDown?: boolean;
  };
}

/** The result of replaying a schedule. */
export interface ReplayResult {
  readonly violation: Violation | null;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
  /** The moves that were possible, in order. The others changed nothing. */
  readonly applied: readonly Move[];
  readonly events: readonly TraceEvent[];
  /** For each move that applied, how many events there were after it. */
  readonly eventsAfter: readonly number[];
}

/**
 * Replays a schedule to its end or its first violation. It skips a move that is not possible, such
 * as the delivery of a message that was never sent. So any list of moves is a schedule.
 *
 * @param isTraced whether to record the events of the trace, which is a little slower
 * @param attempt sets a time limit
 */
export function replaySchedule(
  schedule: Schedule,
  isTraced: boolean,
  attempt: Attempt = withoutLimit,
): ReplayResult {
  const rules = schedule.forgotten === null ? null : forgetRule(schedule.forgotten);
  const events: TraceEvent[] = [];
  const world = new World({
    parameters: schedule.parameters,
    keepsMessages: true,
    ...(rules === null ? {} : { rules }),
    ...(isTraced ? { trace: (event: TraceEvent) => events.push(event) } : {}),
  });
  const applied: Move[] = [];
  const eventsAfter: number[] = [];
  let current: Move | null = null;
  const hasEnded = attempt(() => {
    for (const move of schedule.moves) {
      if (world.violation !== null) break;
      current = move;
      if (!world.apply(move)) continue;
      world.takeSent();
      world.takeAnswered();
      applied.push(move);
      eventsAfter.push(events.length);
    }
    current = null;
    const { parameters, healingSeed } = schedule;
    if (healingSeed !== undefined) runWithoutFaults(world, { parameters, seed: healingSeed });
  });
  if (!hasEnded && current !== null) {
    applied.push(current);
    eventsAfter.push(events.length);
  }
  if (!hasEnded) world.fail(NEVER_RETURNS);
  const ending = world.violation === null ? checkHistory(world) : null;
  if (ending !== null && ending.violation !== null) world.fail(ending.violation);
  const undecided = ending?.undecided ?? [];
  return { violation: world.violation, undecided, applied, events, eventsAfter };
}

/** Runs a seed again, and records its moves. That includes a last move that never ends. */
export function recordSchedule(
  parameters: SimulationParameters,
  seed: number,
  forgotten: string | null,
  attempt: Attempt = withoutLimit,
): Schedule {
  const moves: Move[] = [];
  const rules = forgotten === null ? null : forgetRule(forgotten);
  const record = (move: Move) => moves.push(move);
  attempt(() => runExecution({ parameters, seed, rules: rules ?? undefined, record }));
  return { parameters, forgotten, moves };
}
