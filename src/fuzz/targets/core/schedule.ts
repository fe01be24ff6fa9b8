import type { Message } from "../../../core/index.ts";
import type { TraceEvent } from "../../../trace/format.ts";
import { forgetRule } from "../../moves/forgotten-rules.ts";
import type { Move } from "../../moves/move.ts";
import type { SentMessages } from "../../moves/network.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { Schedule } from "../../moves/schedule.ts";
import type { Made, Script } from "../../moves/shrink/script.ts";
import type { Violation } from "../../moves/violation.ts";
import { type Attempt, NEVER_RETURNS, withoutLimit } from "./endless.ts";
import { checkHistory } from "./oracles/ending.ts";
import { runExecution, runWithoutFaults } from "./run.ts";
import type { Watch } from "./watch.ts";
import { World } from "./world.ts";

/** The result of replaying a schedule. */
export interface ReplayResult {
  readonly violation: Violation | null;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
  /** The moves that were possible, in order. The others changed nothing. */
  readonly applied: readonly Move[];
  readonly events: readonly TraceEvent[];
  /** Those moves, with their messages. */
  readonly records: readonly Made[];
  readonly steps: number;
  /** Present if the core has thrown. */
  readonly stack?: string;
}

/** What shrinking adds to a replay. */
export interface ReplayOptions {
  /** Gives the moves, in place of the schedule. */
  readonly script?: Script | undefined;
  /** Gets each event. The replay ends at its divergence. */
  readonly watch?: Watch | undefined;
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
  { isTraced }: { isTraced: boolean },
  attempt: Attempt = withoutLimit,
  { script = () => schedule.moves, watch }: ReplayOptions = {},
): ReplayResult {
  const { parameters, forgotten, healingSeed } = schedule;
  const rules = forgotten === null ? null : forgetRule(forgotten);
  const events: TraceEvent[] = [];
  const trace = (event: TraceEvent) => (watch ? watch.take(event) : events.push(event));
  const world = new World({
    parameters,
    keepsMessages: true,
    ...(rules && { rules }),
    ...((isTraced || watch) && { trace }),
  });
  const messages = world.messages as SentMessages<Message>;
  const records: Made[] = [];
  const workOf = (server: number): Move | null => {
    const host = world.hosts[server];
    if (!host?.server) return null;
    if (host.pending.length > 0) return { type: "persist", server };
    return host.isBehind ? { type: "execute", server, entries: 100 } : null;
  };
  // The move that is being made. If the time limit ends it, it must still be in the records.
  let current: Move | null = null;
  const hasEnded = attempt(() => {
    for (const move of script({ parameters, records, messages, workOf })) {
      if (world.violation !== null || watch?.divergence) break;
      current = move;
      // Looked up before the move, which may send other messages and so change the age of this one.
      const received =
        move.type === "deliver" ? messages.find(move.from, move.to, move.message, move.age) : null;
      if (!world.apply(move)) continue;
      // Only an `answer` move delivers an answer, so this list is just emptied.
      world.takeAnswered();
      records.push({ move, received: received ?? undefined, sent: [...world.takeSent()] });
    }
    current = null;
    if (healingSeed !== undefined) runWithoutFaults(world, { parameters, seed: healingSeed });
  });
  if (!hasEnded && current !== null) records.push({ move: current });
  if (!hasEnded) world.fail(NEVER_RETURNS);
  const ending = world.violation === null ? checkHistory(world) : null;
  if (ending !== null && ending.violation !== null) world.fail(ending.violation);
  const undecided = ending?.undecided ?? [];
  const applied = records.flatMap(({ move }) => move ?? []);
  return {
    violation: world.violation,
    undecided,
    applied,
    events,
    records,
    steps: world.steps,
    ...(world.stack !== "" && { stack: world.stack }),
  };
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
