/** What the checks of one execution find. `decide.ts` turns it into the verdict. */
import type { TraceFormatError } from "../../src/trace/error.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Call } from "../read/handlers/call.ts";
import { type Doubt, findQuestion, type Reader } from "./doubt.ts";

/** Logged values that contradict a guarantee of Raft, such as two leaders of one term. */
export interface SeenHarm extends FileLocation {
  /** The name of the guarantee. */
  readonly rule: string;
  /** What the lines show, in whole sentences. */
  readonly text: string;
}

/** Harm, or a broken rule. Its location is the line that completes it. */
export interface Accusation extends SeenHarm, Reader {
  readonly kind: "harm" | "rule";
  /** The other logged lines that it rests on. */
  listEvidence(): readonly FileLocation[];
  /** Null if it rests only on logged or implied values. Otherwise the user must answer this. */
  readonly doubt: TraceFormatError | null;
  /** Its line, if that is a call. */
  readonly call?: Call;
}

/** A line, a header or a file that cannot be checked. */
export interface InvalidInput {
  readonly kind: "invalid";
  readonly question: TraceFormatError;
}

/** The kernel has accepted a certificate. */
export interface Certified {
  readonly kind: "certificate";
}

export type Finding<Found extends Accusation = Accusation> = Found | InvalidInput | Certified;

/** Something that a trace does not say, or that the survey has only guessed. */
export type Unknown = Doubt<Accusation, TraceFormatError>;

/** Whether a finding is harm or a broken rule. */
export function isAccusation<Found extends Accusation>(finding: Finding<Found>): finding is Found {
  return finding.kind === "harm" || finding.kind === "rule";
}

/** Gives an accusation the question of the first unknown that it rests on. */
export function weigh<Found extends Accusation>(
  finding: Finding<Found>,
  unknowns: readonly Unknown[],
): Finding<Found> {
  if (!isAccusation(finding)) return finding;

  const doubt = findQuestion<Accusation, TraceFormatError>(finding, unknowns);
  return doubt === null ? finding : { ...finding, doubt };
}
