/**
 * Turns a failure of another Raft into a short counterexample. A `Find` is a failure as the search
 * has found it, with the ways to repeat it and to seek its harm. `explain` of the shrinker takes it
 * through these steps. For example, a run of 300 moves is replayed, and shrunk to the few that
 * break the rule. Those are continued until there is harm, and that run is shrunk too.
 */

import { isDeepStrictEqual } from "node:util";
import { counted } from "../../../../support/counted.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import { parseSchedule } from "../../../moves/schedule-file.ts";
import { explain, type Find } from "../../../moves/shrink/explain.ts";
import { READABLE_MOVES } from "../../../moves/shrink/shrink.ts";
import { type Counterexample, counterexampleOf } from "../counterexample/counterexample.ts";
import { keepsCause } from "../counterexample/failure-cause.ts";
import { replay, scheduleOf } from "../faults/replay.ts";
import { AdapterError, Interrupted } from "../protocol/protocol.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";
import { DID_NOT_REPEAT, differenceOnRepeat } from "./determinism.ts";
import { failureOf } from "./failure.ts";
import { shrinkableHang } from "./hang.ts";
import { type Origin, searchForHarm, seekingHarm } from "./harm.ts";
import { OutOfTime } from "./limited.ts";

type Repeated = ReturnType<Find<Counterexample>["repeat"]>;

/** Under a time limit: the share of one step, if another must follow it. */
const SHARE_FOR_SHRINKING = 0.5;
const SHARE_FOR_HARM = 0.8;

type Work = NonNullable<Counterexample["cutShort"]>[number];

function markCutShort(counterexample: Counterexample, work: Work): Counterexample {
  return { ...counterexample, cutShort: [...new Set([...(counterexample.cutShort ?? []), work])] };
}

const UNFINISHED: Readonly<Record<Work, string>> = {
  shrinking: "The failure could not be shrunk to the end.",
  harm: "The search for harm did not reach its end.",
};

/** The shortest run so far. It is reported if the adapter can answer no more calls. */
class BestSoFar {
  #world: AdapterWorld | null = null;
  #moves = Number.POSITIVE_INFINITY;

  offer({ noteProgress }: Subject, world: AdapterWorld): void {
    const { length } = scheduleOf(world).moves;
    if (length < this.#moves) [this.#world, this.#moves] = [world, length];
    noteProgress?.(`Shrinking, ${counted(this.#moves, "move")} left`);
  }

  /** @param known the counterexample if no run was offered @param first the work before an offer */
  async describeAfter(error: unknown, known: Counterexample, first: Work): Promise<Counterexample> {
    if (!(error instanceof AdapterError || error instanceof Interrupted)) throw error;
    const best = this.#world === null ? known : await counterexampleOf(this.#world);
    if (error instanceof OutOfTime) return markCutShort(best, this.#world ? "shrinking" : first);
    const why = error instanceof Interrupted ? "It was interrupted." : error.message;
    return { ...best, warning: `${UNFINISHED[first]} ${why}` };
  }
}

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
  const best = new BestSoFar();
  return {
    repeat: async () => {
      if (unshrunk.property === "NeverHangs") return await shrinkableHang(subject, unshrunk);
      const world = await repeatCheaply(subject, parseSchedule(unshrunk.schedule));
      if (world.violation === null)
        return { counterexample: { ...unshrunk, warning: unshrunk.warning ?? DID_NOT_REPEAT } };

      // A replayed schedule may go on to its harm.
      const candidates = unshrunk.harm === null ? [] : [parseSchedule(unshrunk.schedule)];
      const seekHarm = (short: Counterexample, clusterOf?: Origin["clusterOf"]) =>
        harmFindOf(subject, short, { long: scheduleOf(world), clusterOf, candidates }, harmMoves);
      const seeksHarm = Boolean(harmMoves) && unshrunk.firstWrongStep !== null;
      return {
        ...(await shrinkable(withShare(subject, seeksHarm ? SHARE_FOR_SHRINKING : 1), world, best)),
        seekHarm,
      };
    },
    counterexampleAfter: (error) => best.describeAfter(error, unshrunk, "shrinking"),
  };
}

/** Many stalls need no move at all. If the cause is known, that saves several long replays. */
async function repeatCheaply(subject: Subject, schedule: Schedule): Promise<AdapterWorld> {
  const isLongStall = schedule.adapter?.heals && schedule.moves.length > READABLE_MOVES;
  if (isLongStall && subject.cause !== undefined) {
    const calm = await replay(subject, { ...schedule, moves: [] });
    if (await keepsCause(subject, calm)) return calm;
  }
  return await replay(subject, schedule);
}

/** Shrinks a failed run and describes it. */
export function explainFailure(subject: Subject, world: AdapterWorld): Promise<Counterexample> {
  return explain({ repeat: () => shrinkable(subject, world) });
}

/**
 * Continues from a broken rule to its harm, within `moves` moves. Without `moves` the
 * counterexample stays as it is.
 */
export function harmFindOf(
  subject: Subject,
  counterexample: Counterexample,
  origin: Origin,
  moves?: number,
): Find<Counterexample> {
  const { firstWrongStep, warning, schedule } = counterexample;
  const best = new BestSoFar();
  return {
    repeat: async () => {
      if (moves === undefined || firstWrongStep === null || warning !== null)
        return { counterexample };
      if (moves === 0) return { counterexample: { ...counterexample, movesWithoutHarm: 0 } };

      const found = await searchForHarm(
        withShare(subject, SHARE_FOR_HARM),
        parseSchedule(schedule),
        origin,
        moves,
      );
      if (found.world !== null)
        return await shrinkable(seekingHarm(withShare(subject, 1)), found.world, best);
      const harmless = { ...counterexample, movesWithoutHarm: found.moves };
      return { counterexample: found.isCutShort ? markCutShort(harmless, "harm") : harmless };
    },
    counterexampleAfter: (error) => best.describeAfter(error, counterexample, "harm"),
  };
}

/** Each piece of work has its own deadline, which then shows whether that piece was cut short. */
function withShare(subject: Subject, share: number): Subject {
  return { ...subject, deadline: subject.deadline?.share(share) };
}

/** The failure for the shrinker. A hang, or a run that does not repeat, is reported at once. */
async function shrinkable(subject: Subject, world: AdapterWorld, best?: BestSoFar): Repeated {
  best?.offer(subject, world);
  // Only `findOf` shortens the time for an answer. Without that, each attempt would take all of it.
  if (world.violation?.property === "NeverHangs")
    return { counterexample: await counterexampleOf(world) };
  const warning = await differenceOnRepeat(subject, world);
  if (warning !== null) return { counterexample: { ...(await counterexampleOf(world)), warning } };

  let latest = world;
  const onAlike = (alike: AdapterWorld) => {
    latest = alike;
    best?.offer(subject, alike);
  };
  const describe = async (short: Schedule) => {
    if (await needsNoReplay(subject, latest, short)) return await counterexampleOf(latest);
    for (const schedule of [short, scheduleOf(world)]) {
      await subject.adapter.takeOutput();
      const replayed = await replay({ ...subject, keepsOutput: true }, schedule);
      if (replayed.violation !== null) return await counterexampleOf(replayed);
    }
    return { ...(await counterexampleOf(world)), warning: DID_NOT_REPEAT };
  };
  const counterexampleFor = async (short: Schedule) => {
    const described = await describe(short);
    return subject.deadline?.wasReached ? markCutShort(described, "shrinking") : described;
  };
  return { failure: failureOf(subject, world, { onAlike }), counterexampleFor };
}

/** A replay of a stall is long. It would only show which call has printed what. */
async function needsNoReplay({ adapter }: Subject, made: AdapterWorld, schedule: Schedule) {
  if (!schedule.adapter?.heals || !isDeepStrictEqual(scheduleOf(made), schedule)) return false;
  return made.records.every(({ output }) => !output) && (await adapter.takeOutput()) === "";
}
