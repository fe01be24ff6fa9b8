/**
 * Decides whether a message that names no sender gets `from`. Some adapters rely on that field.
 * Others reject an unknown field, or hash the message. Only a trial can tell them apart.
 */
import { faultFreeParameters } from "../../../moves/parameters.ts";
import { checkProgressAsLeft, PROGRESS_LIMITS } from "../progress/progress.ts";
import { type Fields, withSender } from "../protocol/answer.ts";
import { AdapterError } from "../protocol/protocol.ts";
import type { Senders, Subject } from "../world/subject.ts";
import { AdapterWorld } from "../world/world.ts";

/** Among three servers, one reply makes a majority, even if nobody knows its sender. */
const TRIAL_SIZES = [3, 5];

/** How far a cluster gets without faults. */
const STAGE = { nothing: 0, reply: 1, leader: 2, commit: 3, end: 4 } as const;

const ALWAYS_ADDED: Senders = { label: withSender, settle: (run) => run() };

/** Ends a run, because the trial needs the adapter's servers. */
class TrialIsDue extends Error {}

/**
 * An adapter whose messages all name their sender gets no trial, and so no further call.
 *
 * For example, an adapter's replies have no `from`, and its leader reads that field. The first such
 * message ends the run, and the trial runs a cluster without faults, with and without `from`. Only
 * the one with it commits. So the run begins again, and each message now gets `from`.
 */
export class TriedSenders implements Senders {
  readonly #subject: Subject;
  #addsFrom: boolean | null = null;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  label(content: Fields, from: string): Fields {
    if (this.#addsFrom === false) return content;

    const labeled = withSender(content, from);
    if (labeled !== content && this.#addsFrom === null) throw new TrialIsDue();
    return labeled;
  }

  async settle<Result>(run: () => Promise<Result>): Promise<Result> {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof TrialIsDue)) throw error;
    }

    this.#addsFrom = await needsFrom(this.#subject);
    await this.#subject.adapter.takeOutput();
    return await run();
  }
}

/** The trial has its own seed and sizes, so that each worker and each replay decides alike. */
async function needsFrom(subject: Subject): Promise<boolean> {
  for (const servers of TRIAL_SIZES) {
    const asSent = await tryCluster(subject, servers);
    if (asSent === STAGE.end) continue;

    // A bug of the Raft stops both clusters at the same stage.
    const labeled = await tryCluster(subject, servers, ALWAYS_ADDED);
    if (labeled !== asSent) return labeled > asSent;
  }
  return false;
}

/** Runs a cluster without faults, and checks no rule. @returns its stage */
async function tryCluster(
  { adapter, offers, demands }: Subject,
  servers: number,
  senders?: Senders,
): Promise<number> {
  // Some adapters fail only in batches.
  const oneAtATime = { call: (call: string) => adapter.call(call), takeOutput: async () => "" };
  const subject = { adapter: oneAtATime, offers, demands, checkMode: "off", senders } as const;
  const world = new AdapterWorld(subject, { ...faultFreeParameters, servers }, 1);

  try {
    await world.flush();
    await checkProgressAsLeft(world, { ...PROGRESS_LIMITS, lastProperty: "FollowersCatchUp" });
    if (world.violation === null) return STAGE.end;
  } catch (error) {
    // For example, a reply has no receiver.
    if (!(error instanceof AdapterError)) throw error;
  }

  const { records } = world;
  if (records.some(({ state }) => (state?.commitIndex ?? 0) > 0 && state?.role === "Leader"))
    return STAGE.commit;
  if (records.some(({ state }) => state?.role === "Leader")) return STAGE.leader;
  const hasReplied = records.some(({ received, sent = [] }) => received && sent.length > 0);
  return hasReplied ? STAGE.reply : STAGE.nothing;
}
