/** `--explain-for`: the time for all that follows a failure of `lockstep fuzz --exec`. */

import { parseSchedule } from "../../fuzz/moves/schedule-file.ts";
import { explain } from "../../fuzz/moves/shrink/explain.ts";
import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import { findOf } from "../../fuzz/targets/adapter/explain/find.ts";
import { HARM_MOVES } from "../../fuzz/targets/adapter/explain/harm.ts";
import { limitTime } from "../../fuzz/targets/adapter/explain/limited.ts";
import { adapterParameters, emptySchedule } from "../../fuzz/targets/adapter/faults/run.ts";
import { ADAPTER_SIZES } from "../../fuzz/targets/adapter/search/campaign.ts";
import type { Subject } from "../../fuzz/targets/adapter/world/subject.ts";
import type { CommandIo } from "../command.ts";
import type { FuzzOptions } from "./options.ts";

/** The command that continues gets this many times as long. */
const MORE_TIME = 10;

/** The same Raft, with the time for so many failures. It begins now. */
export function beginExplaining(
  subject: Subject,
  { explainSeconds, keepsGoing, duration, hasExplainTime }: FuzzOptions,
  io: CommandIo,
  failures = 1,
) {
  // `--for` has planned the time of a table already.
  const isPlanned = keepsGoing && duration !== null && !hasExplainTime;
  const milliseconds = isPlanned ? Infinity : 1000 * explainSeconds * Math.max(1, failures);
  return limitTime(subject, { milliseconds, onProgress: (line) => io.stderr(`${line}\n`) });
}

/** The command that continues the work which was cut short; undefined if none was. */
export function formatContinuation(
  { cutShort }: Counterexample,
  replay: string,
  { explainSeconds, harmMoves }: FuzzOptions,
): string | undefined {
  if (cutShort === undefined) return undefined;
  const seconds = MORE_TIME * (Number.isFinite(explainSeconds) ? explainSeconds : 60);
  const moves = harmMoves === HARM_MOVES ? "" : ` --harm-moves ${harmMoves}`;
  return `${replay}${moves} --explain-for ${Math.ceil(seconds / 60)}m`;
}

/** Shrinks the failure of a replay and searches for its harm, as a search does. */
export function explainReplayed(
  subject: Subject,
  failure: Counterexample,
  harmMoves: number,
): Promise<Counterexample> {
  const { adapter } = parseSchedule(failure.schedule);
  const { offers } = subject;
  // A small cluster, or a quorum of its own, may be all that this Raft supports.
  const isUsual = ADAPTER_SIZES.includes(failure.servers) && offers.commitQuorum === undefined;
  const parametersOf = adapterParameters(isUsual ? ADAPTER_SIZES : [failure.servers], offers);
  return explain(findOf({ ...subject, skips: adapter?.skips }, failure, harmMoves), (seed) =>
    emptySchedule(parametersOf(seed), seed),
  );
}
