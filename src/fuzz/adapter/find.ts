/** Turns a failure of another Raft into a short counterexample. */
import { explain, type Find } from "../sim/driver/campaign.ts";
import type { Schedule } from "../sim/schedule.ts";
import { parseSchedule } from "../sim/schedule-file.ts";
import { type Counterexample, counterexampleOf } from "./counterexample.ts";
import { DID_NOT_REPEAT, differenceOnRepeat } from "./determinism.ts";
import { failureOf } from "./failure.ts";
import { shrinkableHang } from "./hang.ts";
import { type Origin, replayToHarm, searchForHarm, seekingHarm } from "./harm.ts";
import { AdapterError } from "./protocol.ts";
import { replay, scheduleOf } from "./replay.ts";
import type { AdapterWorld, Subject } from "./world.ts";

type Repeated = ReturnType<Find<Counterexample>["repeat"]>;

/**
 * A failed run of a search, or of a replay.
 *
 * @param harmMoves the limit of the search for harm. Without it, the result does not mention harm
 */
export function findOf(
  subject: Subject,
  unshrunk: Counterexample,
  harmMoves?: number,
): Find<Counterexample> {
  return {
    repeat: async () => {
      if (unshrunk.property === "NeverHangs") return await shrinkableHang(subject, unshrunk);
      const world = await replay(subject, parseSchedule(unshrunk.schedule));
      if (world.violation === null)
        return { counterexample: { ...unshrunk, warning: unshrunk.warning ?? DID_NOT_REPEAT } };
      const seekHarm = (counterexample: Counterexample, clusterOf?: Origin["clusterOf"]) => ({
        repeat: () =>
          harmAfter(subject, counterexample, { long: scheduleOf(world), clusterOf }, harmMoves),
      });
      return { ...(await shrinkable(subject, world)), seekHarm };
    },
    counterexampleAfter: (error) => {
      if (!(error instanceof AdapterError)) throw error;
      return { ...unshrunk, warning: `The failure could not be shrunk. ${error.message}` };
    },
  };
}

/** Shrinks a failed run and describes it. */
export function explainFailure(subject: Subject, world: AdapterWorld): Promise<Counterexample> {
  return explain({ repeat: () => shrinkable(subject, world) });
}

/**
 * Continues from a broken rule to its harm, within `moves` moves. Without `moves` the
 * counterexample stays as it is.
 */
async function harmAfter(
  subject: Subject,
  counterexample: Counterexample,
  origin: Origin,
  moves?: number,
): Repeated {
  if (
    moves === undefined ||
    counterexample.firstWrongStep === null ||
    counterexample.warning !== null
  )
    return { counterexample };
  if (moves === 0) return { counterexample: { ...counterexample, movesWithoutHarm: 0 } };
  const short = parseSchedule(counterexample.schedule);
  const harmed =
    (await replayToHarm(subject, short)) ?? (await searchForHarm(subject, short, origin, moves));
  if (harmed === null) return { counterexample: { ...counterexample, movesWithoutHarm: moves } };
  return await shrinkable(seekingHarm(subject), harmed);
}

/** The failure for the shrinker. A hang, or a run that does not repeat, is reported at once. */
async function shrinkable(subject: Subject, world: AdapterWorld): Repeated {
  // Only `findOf` shortens the time for an answer. Without that, each attempt would take all of it.
  if (world.violation?.property === "NeverHangs")
    return { counterexample: await counterexampleOf(world) };
  const warning = await differenceOnRepeat(subject, world);
  if (warning !== null) return { counterexample: { ...(await counterexampleOf(world)), warning } };
  const counterexampleFor = async (short: Schedule) => {
    for (const schedule of [short, scheduleOf(world)]) {
      await subject.adapter.takeOutput();
      const replayed = await replay({ ...subject, keepsOutput: true }, schedule);
      if (replayed.violation !== null) return await counterexampleOf(replayed);
    }
    return { ...(await counterexampleOf(world)), warning: DID_NOT_REPEAT };
  };
  return { failure: failureOf(subject, world), counterexampleFor };
}
