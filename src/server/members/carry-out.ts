import { setTimeout as wait } from "node:timers/promises";
import type { Index } from "../../core/index.ts";
import { type CallOptions, resultOf } from "../call-options.ts";
import { type Abort, unlessLate } from "../client/abort.ts";
import { READ_SETTINGS } from "../client/client-options.ts";
import type { RunningServer } from "../running-server.ts";
import { checkSettings, kind, orNull, type SettingsOf } from "../settings/settings.ts";
import { faultOfChange } from "./change-form.ts";
import { nextStep } from "./plan.ts";
import {
  type ClusterMembers,
  type MemberChange,
  MembersError,
  type MembersProgress,
  type MembersStep,
  type MembersStepAnswer,
} from "./types.ts";

/** The calls to the leader that a membership change needs, whether it is local or remote. */
export interface LeaderAccess {
  members(signal: Abort): Promise<ClusterMembers>;
  step(step: MembersStep, signal: Abort): Promise<MembersStepAnswer>;
}

/** Asks a server in this process. */
export function leaderAccess(
  server: Required<Pick<RunningServer, "members" | "stepMembers">>,
): LeaderAccess {
  return {
    members: async () => server.members(),
    step: async (step) => server.stepMembers(step),
  };
}

/** How to wait for a change of the members. */
export interface ChangeOptions extends CallOptions {
  /** Called with every progress of the change. */
  readonly onProgress?: (progress: MembersProgress) => void;
  /** The change is given up after this time without progress; by default half a minute. */
  readonly patienceMilliseconds?: number;
  /** The change is given up after this time, even if it makes progress; by default never. */
  readonly timeoutMilliseconds?: number;
}

const DURATION = orNull(
  kind(
    "a number of milliseconds is expected",
    (given) => typeof given === "number" && !Number.isNaN(given),
  ),
);
const SETTINGS: SettingsOf<ChangeOptions> = {
  ...READ_SETTINGS,
  onProgress: orNull(kind("a function is expected", (given) => typeof given === "function")),
  patienceMilliseconds: DURATION,
  timeoutMilliseconds: DURATION,
};

/** The change is possible, but a server that it waits for does not answer or catch up. */
export class NoProgress extends MembersError {}

/** The server that was asked does not lead, or no longer. The leader can continue the change. */
export class NotLeading extends MembersError {}

/** A leader that has stepped down may learn in this time that the change is done, or lead again. */
const ELECTION_MILLISECONDS = 2000;

const NO_PROGRESS_MILLISECONDS = 30_000;

/** How often the leader is polled. A new server has caught up if it is at most one poll behind. */
const POLL_MILLISECONDS = 100;

/**
 * Extends the timeout for a connected server: while it receives a snapshot, it shows no progress.
 */
const SNAPSHOT_TIMEOUT_FACTOR = 20;

/** The last poll may end this long after the timeout. Its own error names the cause better. */
const GRACE_MILLISECONDS = 3 * POLL_MILLISECONDS;

/** How often the progress of a new server is reported. */
const REPORT_MILLISECONDS = 1000;

/**
 * Performs a membership change, step by step. After any interruption, the same change can be
 * requested again, and continues where it stopped.
 *
 * @param rejectedMilliseconds how long the leader may reject the first step
 * @returns the members after the change
 * @throws MembersError if the change is impossible or makes no progress
 */
export async function carryOut(
  change: MemberChange,
  leader: LeaderAccess,
  given: ChangeOptions = {},
  rejectedMilliseconds = Number.POSITIVE_INFINITY,
): Promise<ClusterMembers> {
  const fault = faultOfChange(change);
  if (fault !== null) throw new MembersError(fault);
  checkSettings(SETTINGS, given);
  const { signal, ...options } = given;
  // Once the caller has its result, no further step is sent, and no request is repeated.
  const ended = new AbortController();
  const begin = () => {
    const limit = (options.timeoutMilliseconds ?? Number.POSITIVE_INFINITY) + GRACE_MILLISECONDS;
    const steps = takeSteps(
      change,
      leader,
      { ...options, signal: ended.signal },
      rejectedMilliseconds,
    );
    return unlessLate(limit, steps, () => describeTimeout("a server does not answer"));
  };
  const limits = signal === undefined ? {} : { signal };
  return await resultOf(begin, limits).finally(() => ended.abort());
}

function describeTimeout(cause: string): NoProgress {
  return new NoProgress(
    `the change is not done in time: ${cause}. Ask for the same change again to continue it`,
  );
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
async function takeSteps(
  change: MemberChange,
  leader: LeaderAccess,
  options: ChangeOptions & { readonly signal: AbortSignal },
  rejectedMilliseconds: number,
): Promise<ClusterMembers> {
  const { patienceMilliseconds = NO_PROGRESS_MILLISECONDS, onProgress, signal } = options;
  let reported = { kind: "", text: "", at: 0 };
  // The last index of the server that catches up, as of the previous poll; 0 if none does.
  let reached: Index = 0;
  let progressedAt = performance.now();
  // The leader's last index at the previous poll. Before the first poll, no server has caught up.
  let caughtUpTo: Index = Number.POSITIVE_INFINITY;
  const begunAt = performance.now();
  const deadline = begunAt + (options.timeoutMilliseconds ?? Number.POSITIVE_INFINITY);
  // When the server was last seen to lead. If it never was, the change does not wait for it.
  let ledAt = Number.NEGATIVE_INFINITY;
  // `hasBegun` says that a step was sent, and `hasChanged` that the leader has accepted one.
  let hasChanged = false;
  for (let hasBegun = false; ; await wait(POLL_MILLISECONDS)) {
    const members = await leader.members(signal);
    signal.throwIfAborted();
    const now = performance.now();
    if (members.leader !== members.id) {
      // The change itself may have ended the leadership, as when a leader removes itself.
      if (hasBegun && nextStep(members, change, caughtUpTo, { hasBegun: true }).type === "done")
        return members;
      // The server may be elected again, so a loss of leadership does not end the change at once.
      if (now < Math.min(deadline, ledAt + ELECTION_MILLISECONDS)) continue;
      throw new NotLeading(
        `server ${members.id} does not lead: ask ${members.leader ?? "again when there is a leader"}`,
      );
    }
    ledAt = now;
    const next = nextStep(members, change, caughtUpTo, { hasBegun });
    caughtUpTo = members.lastIndex;
    if (next.type === "done") return members;
    let refusal: string | null = null;
    if (next.type === "step") {
      const answer = await leader.step(next.step, signal);
      ({ refusal } = answer);
      // Even after a rejection: the step may have been sent twice, and accepted the first time.
      hasBegun = true;
      hasChanged ||= refusal === null;
      const isRejectedTooLong = !hasChanged && now - begunAt > rejectedMilliseconds;
      if (refusal !== null && (answer.isFinal === true || isRejectedTooLong))
        throw new MembersError(refusal);
    }
    const text = refusal ?? next.text;
    // The text without its numbers also measures progress: another text means another phase.
    const kind = text.replaceAll(/ \d+/g, "");
    const isNewPhase = kind !== reported.kind;
    if (isNewPhase || (next.type === "wait" && next.reached !== reached)) progressedAt = now;
    if (isNewPhase || (text !== reported.text && now - reported.at > REPORT_MILLISECONDS)) {
      reported = { kind, text, at: now };
      onProgress?.({ text, members });
    }
    reached = next.type === "wait" ? next.reached : 0;
    // It gives up before the deadline, not after it. But even the shortest timeout allows a second
    // poll.
    const isLastPoll = now + POLL_MILLISECONDS > deadline;
    const hasHadOnePoll = now > begunAt + POLL_MILLISECONDS;
    if (isLastPoll && hasHadOnePoll) throw describeTimeout(text);
    // A server that answers may be receiving a snapshot. Its index stands still meanwhile, so it
    // gets more time.
    const isAlive = next.type === "wait" && next.isAlive;
    if (now - progressedAt > patienceMilliseconds * (isAlive ? SNAPSHOT_TIMEOUT_FACTOR : 1)) {
      throw new NoProgress(
        `the change makes no progress: ${text}. Ask for the same change again to continue it`,
      );
    }
  }
}
