import { setTimeout as wait } from "node:timers/promises";
import type { Index } from "../../core/index.ts";
import type { RunningServer } from "../running-server.ts";
import { nextStep } from "./plan.ts";
import {
  type ClusterMembers,
  type MemberChange,
  MembersError,
  type MembersProgress,
  type MembersStep,
  type MembersStepAnswer,
} from "./types.ts";

/** By which the leader is asked, wherever it is. */
export interface LeaderAccess {
  members(): Promise<ClusterMembers>;
  step(step: MembersStep): Promise<MembersStepAnswer>;
}

/** Asks a server in this process, as long as it leads. */
export function leaderAccess(
  server: Required<Pick<RunningServer, "members" | "stepMembers">>,
): LeaderAccess {
  return {
    async members() {
      const now = server.members();
      if (now.leader === now.id) return now;
      throw new MembersError(
        `server ${now.id} does not lead: ask ${now.leader ?? "again when there is a leader"}`,
      );
    },
    async step(step) {
      return server.stepMembers(step);
    },
  };
}

/** How to wait for a change of the members. */
export interface ChangeOptions {
  /** Called with every progress of the change. */
  readonly onProgress?: (progress: MembersProgress) => void;
  /** The change is given up after this time without progress; by default half a minute. */
  readonly patienceMilliseconds?: number;
}

/** The change is possible, but a server that it waits for does not answer or catch up. */
export class NoProgress extends MembersError {}

const PATIENCE_MILLISECONDS = 30_000;

/** So often the leader is asked how far it is: a new server is to have what was there that long ago. */
const LOOK_MILLISECONDS = 100;

/** A server that is connected may be receiving a snapshot, of which nothing is known until it is there. */
const TIMES_FOR_SNAPSHOTS = 20;

/** How far a new server is, is said so often. */
const TELL_MILLISECONDS = 1000;

/**
 * Brings about a change of the members, step by step. Whatever breaks it off, the same change can be
 * asked for again, and goes on where it stands.
 *
 * @returns the members after it
 * @throws MembersError for a change that cannot be, or one that does not come on
 */
export async function carryOut(
  change: MemberChange,
  leader: LeaderAccess,
  options: ChangeOptions = {},
): Promise<ClusterMembers> {
  const { patienceMilliseconds = PATIENCE_MILLISECONDS, onProgress } = options;
  let told = { kind: "", text: "", at: 0 };
  let reached: Index = 0;
  let refusal: string | null = null;
  let movedAt = performance.now();
  let caughtUpTo: Index = Number.POSITIVE_INFINITY;
  for (let hasBegun = false; ; ) {
    const members = await leader.members();
    const next = nextStep(members, change, caughtUpTo, hasBegun);
    caughtUpTo = members.lastIndex;
    if (next.type === "done") return members;
    const now = performance.now();
    const text = refusal ?? next.text;
    const kind = text.replaceAll(/ \d+/g, "");
    if (kind !== told.kind || (next.type === "wait" && next.reached !== reached)) movedAt = now;
    if (kind !== told.kind || (text !== told.text && now - told.at > TELL_MILLISECONDS)) {
      told = { kind, text, at: now };
      onProgress?.({ text, members });
    }
    reached = next.type === "wait" ? next.reached : 0;
    refusal = null;
    if (next.type === "step") {
      ({ refusal } = await leader.step(next.step));
      if (refusal === null) hasBegun = true;
    }
    const isAlive = next.type === "wait" && next.isAlive;
    if (now - movedAt > patienceMilliseconds * (isAlive ? TIMES_FOR_SNAPSHOTS : 1)) {
      throw new NoProgress(
        `the change makes no progress: ${refusal ?? text}. Ask for the same change again to continue it`,
      );
    }
    await wait(LOOK_MILLISECONDS);
  }
}
