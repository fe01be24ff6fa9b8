/** What the checks of one execution find. `decide.ts` turns it into the verdict. */
import type { TraceFormatError } from "../../src/trace/error.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Call } from "../read/handlers/call.ts";
import { type Doubt, findQuestion, type Reader } from "./doubt.ts";
import { Guessed, type Question } from "./question.ts";

/** Logged values that contradict a guarantee of Raft, such as two leaders of one term. */
export interface SeenHarm extends FileLocation {
  /** The name of the guarantee. */
  readonly rule: string;
  /** What the lines show, in whole sentences. */
  readonly text: string;
  /** Whether a later leader of a handler trace lacks a committed entry. An expectation of the broken rule accepts that too. */
  readonly isConsequence?: true;
}

/** Harm, or a broken rule. Its location is the line that completes it. */
export interface Accusation extends SeenHarm, Reader {
  readonly kind: "harm" | "rule";
  /** The other logged lines that it rests on. */
  listEvidence(): readonly FileLocation[];
  /** Null if it rests only on logged or implied values. Otherwise the user must answer this. */
  readonly doubt: Question | null;
  /** Whether its check has left out each value that the logger may have got wrong. */
  readonly isAmongKnown?: true;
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
export type Unknown = Doubt<Accusation, Question>;

/** Whether a finding is harm or a broken rule. */
export function isAccusation<Found extends Accusation>(finding: Finding<Found>): finding is Found {
  return finding.kind === "harm" || finding.kind === "rule";
}

/** The same unknown, for a value that the check for harm leaves out. */
export function exceptAmongKnown(unknown: Unknown): Unknown {
  return {
    doubts: unknown.doubts,
    askAbout: (it) => (it.isAmongKnown ? null : unknown.askAbout(it)),
  };
}

/**
 * Gives each accusation the question of the first unknown that it rests on. A stop of the search that
 * rests only on its own guesses is sure all the same, if another check fails the same line.
 */
export function weigh<Found extends Accusation>(
  findings: readonly Finding<Found>[],
  unknowns: readonly Unknown[],
): readonly Finding<Found>[] {
  const ask = (it: Found) => findQuestion<Accusation, Question>(it, unknowns);
  const sure = findings.filter(isAccusation<Found>).filter((it) => (ask(it) ?? it.doubt) === null);

  return findings.map((it) => {
    if (!isAccusation(it)) return it;
    const isConfirmed =
      it.doubt instanceof Guessed &&
      sure.some(({ file, line }) => file === it.file && line === it.line);
    return { ...it, doubt: ask(it) ?? (isConfirmed ? null : it.doubt) };
  });
}

/** A setting of the mapping or a field of the header, with which the check gets further. */
export interface HelpingSetting {
  /** As the user writes it, such as `entry.ignore=committed`. */
  readonly text: string;
  /** When it is right, and where it goes. It is a sentence without a full stop. */
  readonly advice: string;
}
