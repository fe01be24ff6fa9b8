/**
 * Checks that an adapter gives the same answers to the same calls. Replays and shrinking rely on
 * that. For example, a Raft that reads the real clock may campaign at a tick in one run, and stay a
 * follower at that tick in the repeat. The message then shows both results of that move.
 */

import { describeMove } from "../counterexample/counterexample-moves.ts";
import { replay, scheduleOf } from "../faults/replay.ts";
import type { AdapterWorld, MoveRecord, Subject } from "../world/world.ts";

const BE_DETERMINISTIC =
  'Use no clock, no threads and no random numbers but from "seed". At "start", keep nothing of that server but "disk".';

/** The warning for a failure that a replay does not show. */
export const DID_NOT_REPEAT = `The adapter is not deterministic: the failure did not repeat.\n${BE_DETERMINISTIC}`;

/**
 * Two runs are compared by this text. So only a difference that a counterexample shows is noticed.
 */
function resultOf(record: MoveRecord | undefined): string {
  if (record === undefined) return "no answer";
  // Here the count may be our own, and it depends on how many flushes were queued behind the move.
  const isOurCount =
    record.move?.type === "crash" ||
    record.call?.do === "stop" ||
    record.call?.do === "tick" ||
    record.call?.do === "failStorage";
  return describeMove(isOurCount ? { ...record, pendingWrites: 0 } : record).result;
}

/** Why this run cannot be repeated, although its adapter may be deterministic; null if it can. */
export function shortfallOf(world: AdapterWorld): string | null {
  const { shortfall } = world.pendingWork;
  return shortfall && `${nameOf(world, shortfall.record)} ${shortfall.text}`;
}

function nameOf({ records, hosts, seed }: AdapterWorld, record: MoveRecord): string {
  const number = Math.max(0, records.indexOf(record) + 1 - hosts.length);
  return `Move ${number} of seed ${seed} (${describeMove(record).move})`;
}

/**
 * Makes the same moves again.
 *
 * @param moves the first moves of the run. By default they leave out a phase without progress,
 * which is long and only repeats itself
 * @returns a message about the first different answer, or null
 */
export async function differenceOnRepeat(
  subject: Subject,
  world: AdapterWorld,
  moves = scheduleOf(world).moves,
): Promise<string | null> {
  const { parameters, seed, hosts, extraChecker, violation } = world;
  const records = world.records.slice(0, hosts.length + moves.length);
  const again = await replay(
    // Such clients learn from the checker's logs which replies are right.
    // A failure can end a timeout after some of its ticks, so the repeat must end there too.
    extraChecker?.clients || violation !== null ? subject : { ...subject, checkMode: "off" },
    { parameters, moves, forgotten: null, adapter: { seed, heals: false } },
  );
  const firstDifference = records.findIndex(
    (record, index) => resultOf(record) !== resultOf(again.records[index]),
  );
  const record = records[firstDifference];
  if (record === undefined) return null;
  const { shortfall } = world.pendingWork;
  if (shortfall !== null && world.records.indexOf(shortfall.record) < firstDifference)
    return shortfallOf(world);
  const output = await subject.adapter.takeOutput();
  return [
    `The adapter is not deterministic. ${nameOf(world, record)} had two results:`,
    `  ${resultOf(record)}`,
    `  ${resultOf(again.records[firstDifference])}`,
    BE_DETERMINISTIC,
    ...(output === "" ? [] : ["Its last output:", output.replace(/^/gm, "  | ")]),
  ].join("\n");
}
