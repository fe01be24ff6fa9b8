/** The kernel's verdict. Every check either holds or throws, and a throw means "not certified". */
import type { Excused } from "./assumptions/excuses.ts";

/** What a certificate takes for granted. */
export interface Assumed {
  /** The cluster before the first line of a trace that begins late. */
  readonly start?: {
    readonly committed: number;
    readonly voters: readonly string[];
    /** Whether they are those of a logged configuration, and not the header's. */
    readonly hasOtherVoters: boolean;
    /** Whether old entries that no line has have changed them. */
    readonly hasUnloggedChange: boolean;
    readonly leaders: readonly (readonly [server: string, term: number])[];
  };
  /** How many lines are lost at gaps in `seq`. */
  readonly lostLines: number;
  /** The servers that take steps within the trace, and before their own first lines. */
  readonly lateServers: readonly string[];
  /** Those that a commit within the trace counts, although no line receives them. */
  readonly acknowledgements?: readonly (readonly [server: string, index: number])[];
  /** Whether the first entry has index 0, although no line has a -1. */
  readonly countsFromZero?: true;
}

/** Values of a trace that the kernel did not compare. */
export interface Unread {
  readonly kind: string;
  readonly count: number;
}

/** A name in the trace that was read as a name of the format, such as `voted_for`. */
export interface ReadAs {
  /** Where the name occurs: in a line, a state, a message, an entry, or as a type or a role. */
  readonly place: string;
  readonly logged: string;
  readonly name: string;
}

/** A behavior of the specification explains every line. */
export interface Certified {
  readonly isCertified: true;
  /** How many steps the behavior has. */
  readonly steps: number;
  /** How many values the trace has, with the unread ones. */
  readonly values: number;
  readonly unread: readonly Unread[];
  readonly readAs: readonly ReadAs[];
  /** Which of votes, logs, commits, applied commands and members no line shows. */
  readonly unseen: readonly string[];
  /** How many entries of the behavior are not logged in any line. */
  readonly hiddenEntries: number;
  readonly assumed?: Assumed | undefined;
  /** Left out if the trace needs none. */
  readonly assumptions?: readonly Excused[];
}

/** For some rejections, a report knows what to do. This changes no verdict. */
export type RejectionCause =
  | "unloggedSend"
  | "aheadOfLeader"
  | "shortenedLog"
  | "skippedEntry"
  | "unmatchedCommand"
  | "earlySnapshot"
  | "repeatedAttempt"
  | "lostCharacters"
  | "exceedsLimit";

/** This certificate does not explain the trace. Another one may, so the trace may be correct. */
export interface NotCertified {
  readonly isCertified: false;
  readonly file: string;
  readonly line: number;
  /** The guard or the comparison that is false, as a sentence without a full stop. */
  readonly reason: string;
  readonly cause?: RejectionCause;
  /** Whether the behavior explains every line, but no line has anything to compare. */
  readonly showsNothing?: true;
  /**
   * Whether only what the certificate adds to the lines may be wrong.
   *
   * @internal
   */
  readonly lacksWitness?: true;
}

export type Verdict = Certified | NotCertified;

/** The kernel rejects the certificate. The message is the reason. */
export class Rejection extends Error {
  override name = "Rejection";
  override cause?: RejectionCause;
  isLasting = false;
  showsNothing = false;
  lacksWitness = false;
}

type Mark = Partial<Pick<Rejection, "cause" | "isLasting" | "showsNothing" | "lacksWitness">>;

/**
 * Marks a rejection that no forgotten message can have caused. It only saves the search another pass
 * over a long trace.
 */
export const LASTING = { isLasting: true } as const;

/** Rejects the certificate. */
export function reject(reason: string, mark?: Mark): never {
  throw Object.assign(new Rejection(reason), mark);
}

/** Rejects the certificate unless the condition holds. */
export function need(condition: boolean, reason: string, mark?: Mark): asserts condition {
  if (!condition) reject(reason, mark);
}

/** Rejects the certificate unless a logged value equals the spec's value. */
export function needSame(name: string, logged: unknown, expected: unknown): void {
  if (logged !== expected) reject(`${name} is ${logged} in the trace, and ${expected} in the spec`);
}
