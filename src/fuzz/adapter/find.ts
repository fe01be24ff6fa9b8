/** A failure of another Raft on its way to a short story. */
import { explain, type Find } from "../sim/driver/campaign.ts";
import type { Schedule } from "../sim/schedule.ts";
import { parseSchedule } from "../sim/schedule-file.ts";
import { type Story, storyOf } from "./counterexample.ts";
import { DID_NOT_REPEAT, differenceOnRepeat } from "./determinism.ts";
import { failureOf } from "./failure.ts";
import { shrinkableHang } from "./hang.ts";
import { type Origin, replayToHarm, searchForHarm, seekingHarm } from "./harm.ts";
import { AdapterError } from "./protocol.ts";
import { replay, scheduleOf } from "./replay.ts";
import type { AdapterWorld, Subject } from "./world.ts";

type Repeated = ReturnType<Find<Story>["repeat"]>;

/**
 * A failed run of a search, or of a replay.
 *
 * @param harmMoves the limit of the search for harm. Without it, the story does not speak of harm
 */
export function findOf(subject: Subject, unshrunk: Story, harmMoves?: number): Find<Story> {
  return {
    repeat: async () => {
      if (unshrunk.property === "NeverHangs") return await shrinkableHang(subject, unshrunk);
      const world = await replay(subject, parseSchedule(unshrunk.schedule));
      if (world.violation === null)
        return { story: { ...unshrunk, warning: unshrunk.warning ?? DID_NOT_REPEAT } };
      const seekHarm = (story: Story, clusterOf?: Origin["clusterOf"]) => ({
        repeat: () => harmAfter(subject, story, { long: scheduleOf(world), clusterOf }, harmMoves),
      });
      return { ...(await shrinkable(subject, world)), seekHarm };
    },
    storyAfter: (error) => {
      if (!(error instanceof AdapterError)) throw error;
      return { ...unshrunk, warning: `The failure could not be shrunk. ${error.message}` };
    },
  };
}

/** Shrinks a failed run and describes it. */
export function explainFailure(subject: Subject, world: AdapterWorld): Promise<Story> {
  return explain({ repeat: () => shrinkable(subject, world) });
}

/**
 * Goes on from a broken rule to its harm, within `moves` moves. Without `moves` the story stays as
 * it is.
 */
async function harmAfter(subject: Subject, story: Story, origin: Origin, moves?: number): Repeated {
  if (moves === undefined || story.firstWrongStep === null || story.warning !== null)
    return { story };
  if (moves === 0) return { story: { ...story, movesWithoutHarm: 0 } };
  const short = parseSchedule(story.schedule);
  const harmed =
    (await replayToHarm(subject, short)) ?? (await searchForHarm(subject, short, origin, moves));
  if (harmed === null) return { story: { ...story, movesWithoutHarm: moves } };
  return await shrinkable(seekingHarm(subject), harmed);
}

/** The failure for the shrinker. A hang, or a run that does not repeat, gives its story at once. */
async function shrinkable(subject: Subject, world: AdapterWorld): Repeated {
  // Only `findOf` shortens the time for an answer. Without that, each attempt would take all of it.
  if (world.violation?.property === "NeverHangs") return { story: await storyOf(world) };
  const warning = await differenceOnRepeat(subject, world);
  if (warning !== null) return { story: { ...(await storyOf(world)), warning } };
  const tell = async (short: Schedule) => {
    for (const schedule of [short, scheduleOf(world)]) {
      await subject.adapter.takeOutput();
      const replayed = await replay({ ...subject, keepsOutput: true }, schedule);
      if (replayed.violation !== null) return await storyOf(replayed);
    }
    return { ...(await storyOf(world)), warning: DID_NOT_REPEAT };
  };
  return { failure: failureOf(subject, world), tell };
}
