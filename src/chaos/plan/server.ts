/** One server of a run, as the plan knows it. Times are counted in waits. */

import { StoredDisk } from "./stored-disk.ts";

/** The time of something that has not happened. */
export const NEVER = Number.NEGATIVE_INFINITY;

export class Server {
  readonly name: string;
  /** Its place in the option `names`. */
  readonly number: number;

  /** How often it has started. */
  starts = 0;
  /** From its step `start` to its step `stop`. */
  runs = false;
  /** Whether the test is in its step `start` or `stop`, or is about to unplug it. */
  isChanging = false;
  /** A write has ended it, and the plan has not yet restarted it. */
  hasCrashed = false;
  /** Its power is off, so what it still sends, applies or answers has not happened. */
  isUnplugged = false;
  stoppedAt = NEVER;
  /** When the test has asked for its address, until its process has joined. */
  awaitedSince: { readonly seconds: number; readonly waits: number } | undefined;
  /** By the plan's latest request, which the Raft may have rejected. */
  isRemoved = false;
  wasRemoved = false;
  wasAdded = false;

  /** The highest term that it has sent. */
  term = 0;
  /** Whether that term has risen since the last wait. */
  hasNewTerm = false;
  /** As its last message shows it. */
  role: "follower" | "preCandidate" | "candidate" | "leader" = "follower";
  /** When its election timer has surely been reset. Undefined if it has done more since. */
  heardAt: number | undefined;
  /** How many replies to a leader it has sent. */
  replies = 0;
  readonly disk = new StoredDisk();
  /** The last index that this incarnation has applied. */
  applied = -1;
  /** The number of the newest command in its last inspected state. Undefined if none was answered. */
  shown: number | undefined;
  /** By index: the terms of the entries that it has sent or received. */
  readonly entries = new Map<number, number>();

  /** A write has failed, and it has sent no rejection since. */
  hasFailedWrite = false;
  /** Until then its rejections are lost, because they would look like lost entries. */
  silentUntil = 0;

  constructor(name: string, number: number) {
    this.name = name;
    this.number = number;
  }

  /** A new incarnation begins. */
  begin(now: number): void {
    Object.assign(this, { runs: true, isUnplugged: false, hasCrashed: false, role: "follower" });
    [this.applied, this.heardAt, this.disk.writes] = [-1, now, 0];
    this.starts++;
  }

  get isAwaited(): boolean {
    return this.runs && this.awaitedSince !== undefined;
  }

  /** Whether a message can reach it. */
  get isReachable(): boolean {
    return this.runs && !this.hasCrashed && !this.isChanging;
  }
}
