/** What the plan reads of a message. The names are the format's, after the user's mapping. */

/** The voter sets of a configuration, and all its members. */
export interface Members {
  readonly sets: readonly (readonly string[])[];
  readonly all: readonly string[];
}

export interface Entry {
  readonly term: number;
  readonly members: Members | undefined;
  readonly command?: unknown;
}

export interface Message {
  /** `vote` is the reply to a campaign. Nobody is in the term of a pre-vote, and some Rafts give its reply the same type. */
  readonly kind:
    | "campaign"
    | "vote"
    | "preVote"
    | "preVoteReply"
    | "entries"
    | "snapshot"
    | "reply"
    | "other";
  /** The name of its other end. */
  readonly peer: string;
  readonly term: number;
  /** The index and the term before the entries, or those of a snapshot's last entry. */
  readonly index: number;
  readonly indexTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly isRejection: boolean;
  /** Of a snapshot: its configuration, and whether no further chunk follows. */
  readonly members?: Members | undefined;
  readonly isLastChunk?: boolean;
}

/** Whether only a leader sends it. */
export function isLeaders({ kind }: Message): boolean {
  return kind === "entries" || kind === "snapshot";
}
