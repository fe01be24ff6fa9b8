/**
 * Some lines have two explanations: a safe but unusual design, and an ordinary bug. The kernel lets
 * them pass, and records here which assumption that needs. A record never rejects a certificate.
 */

/** `../../verdict/assumptions.ts` describes each one. */
export type Excuse =
  | "uncheckedHeartbeat"
  | "fallenTerm"
  | "staleRequestAccepted"
  | "rejectedAfterAck"
  | "voteForRival"
  | "zeroPrevLogTerm"
  | "zeroLogEnd"
  | "unlistedServer"
  | "unmarkedChange"
  | "hiddenChange"
  | "lostLines"
  | "cutOffSend"
  | "cutOffCall"
  | "cutOffApplied"
  | "unseenEmptyEntry"
  | "forwardedTwice"
  /** Only the search can tell that another copy of a reply would fit too. */
  | "freshReply"
  /** Only the survey of names can tell what an unread field looks like. */
  | "unreadDigest"
  /** Only the rules for disks find these. */
  | "VoteWasAsked"
  | "CampaignIsStored"
  | "TermCoversLog"
  | "LogHasNoGap"
  | "LogHasNoOldTail";

/** A line of the trace. */
export interface Origin {
  readonly file: string;
  readonly line: number;
}

/** An assumption, with the first line that needs it. */
export interface Excused extends Origin {
  readonly name: Excuse;
}

export class Excuses {
  readonly #first = new Map<Excuse, Excused>();
  readonly #place: Origin;

  /** @param place it moves with the kernel */
  constructor(place: Origin) {
    this.#place = place;
  }

  /** The present line, for an assumption that only the end of the trace can show to be needed. */
  mark(): Origin {
    return { ...this.#place };
  }

  /** The present line needs this assumption. */
  add(name: Excuse): void {
    this.addAt(name, this.#place);
  }

  /** A marked line needs it, if there is one. */
  addAt(name: Excuse, origin: Origin | undefined): void {
    if (origin === undefined) return;
    const { file, line } = origin;
    const known = this.#first.get(name);
    // A certificate need not take the lines of a file in their order.
    if (known === undefined || (known.file === file && line < known.line))
      this.#first.set(name, { name, file, line });
  }

  list(): readonly Excused[] {
    return [...this.#first.values()].sort((a, b) => a.line - b.line);
  }
}
