/** One server of a run, as the plan knows it. Times are counted in waits. */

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
  /** When the test has asked for its address, in seconds, until its process has joined. */
  awaitedSince: number | undefined;
  /** By the plan's latest request, which the Raft may have rejected. */
  isRemoved = false;
  wasRemoved = false;

  /** The highest term that it has sent. */
  term = 0;
  /** Whether that term has risen since the last wait. */
  hasNewTerm = false;
  /** As its last message shows it. */
  role: "follower" | "candidate" | "leader" = "follower";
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

  get isAwaited(): boolean {
    return this.runs && this.awaitedSince !== undefined;
  }

  /** Whether a message can reach it. */
  get isReachable(): boolean {
    return this.runs && !this.hasCrashed && !this.isChanging;
  }
}
