/** A time limit for all that follows a failure: shrinking, the search for harm, and the advice. */
import { Deadline } from "../../../engine/deadline.ts";
import { type Adapter, Interrupted } from "../protocol/protocol.ts";
import type { Subject } from "../world/subject.ts";

/** The work is planned for this share of the time. The rest is for its last replays. */
const PLANNED_SHARE = 0.8;
/** One replay of a stall may take long. So after this share, the adapter gets no further call. */
const CALLING_SHARE = 0.93;

const PROGRESS_MILLISECONDS = 5000;

/** The time limit has ended a run. */
export class OutOfTime extends Interrupted {}

/**
 * How long the work may take, and where its progress goes.
 *
 * For example, with 60 s, shrinking and the search for harm plan to end after 48 s. After about 56
 * s, each further call throws `OutOfTime`, and the shortest run so far is reported.
 */
export interface Limit {
  /** It may be infinite. */
  readonly milliseconds: number;
  /** Gets a line every few seconds. */
  onProgress(line: string): void;
}

/** The same Raft, with a time that begins now. An earlier deadline of the subject still holds. */
export function limitTime(
  subject: Subject,
  { milliseconds, onProgress }: Limit,
): Subject & { readonly deadline: Deadline } {
  const began = performance.now();
  let progress = "Repeating the failure";
  let printedAt = 0;

  // A call may block the thread, so a timer would never fire.
  const adapter = beforeEachCall(subject.adapter, () => {
    const elapsed = performance.now() - began;
    if (elapsed > CALLING_SHARE * milliseconds) throw new OutOfTime();
    if (elapsed - printedAt < PROGRESS_MILLISECONDS) return;
    printedAt = elapsed;
    onProgress(`${Math.round(elapsed / 1000)} s: ${progress}`);
  });
  const deadline = (subject.deadline ?? new Deadline()).within(PLANNED_SHARE * milliseconds);
  const noteProgress = (text: string) => {
    progress = text;
  };
  return { ...subject, adapter, deadline, noteProgress };
}

function beforeEachCall(adapter: Adapter, act: () => void): Adapter {
  const before =
    <Calls, Answers>(send: (calls: Calls) => Promise<Answers>) =>
    async (calls: Calls) => {
      act();
      return await send.call(adapter, calls);
    };
  return {
    call: before(adapter.call),
    takeOutput: () => adapter.takeOutput(),
    ...(adapter.callAll && { callAll: before(adapter.callAll) }),
    ...(adapter.hurry && { hurry: adapter.hurry.bind(adapter) }),
    ...(adapter.close && { close: adapter.close.bind(adapter) }),
  };
}
