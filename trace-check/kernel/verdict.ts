/** What the kernel answers. Every check either holds or throws, and a throw means "not certified". */

/** Values of a trace that the kernel did not compare. */
export interface Unread {
  readonly kind: string;
  readonly count: number;
}

/** A name of the trace that was read as one of the format's own. */
export interface ReadAs {
  /** Where the name stands: in a line, a state, a message, an entry, or as a type or a role. */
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
  /** How many entries of the behavior no line shows. */
  readonly hiddenEntries: number;
}

/** This certificate does not explain the trace. Another one may, so it accuses nobody. */
export interface NotCertified {
  readonly isCertified: false;
  readonly file: string;
  readonly line: number;
  /** The guard or the comparison that is false, as a sentence without a full stop. */
  readonly reason: string;
}

export type Verdict = Certified | NotCertified;

/** Why the kernel stops. */
export class Rejection extends Error {
  override name = "Rejection";
}

/** Stops the kernel. */
export function reject(reason: string): never {
  throw new Rejection(reason);
}

/** Stops the kernel unless the condition holds. */
export function need(condition: boolean, reason: string): asserts condition {
  if (!condition) reject(reason);
}

/** Stops the kernel unless a logged value is the spec's. */
export function needSame(name: string, logged: unknown, expected: unknown): void {
  if (logged !== expected) reject(`${name} is ${logged} in the trace, and ${expected} in the spec`);
}
