/** How the lab adds its own checks and clients to the runs of an adapter. */
import type { Violation } from "../../../../moves/violation.ts";
import type { Fields, Summary } from "../../protocol/answer.ts";
import type { MoveRecord } from "../move-record.ts";
import type { Stall } from "./stall-causes.ts";

export interface AdvisedViolation extends Violation {
  /** How to correct it. */
  readonly advice?: string;
  /** A name for `--allow` that takes fewer failures than the property. A stall has it in its cause. */
  readonly narrowName?: string;
  /** Present if a demand of progress is missed. */
  readonly cause?: Stall;
}

/** Why a rule of the specification was broken, as only the meaning of the lab's messages shows it. */
export interface LikelyCause {
  /** Replaces the checker's explanation, where that would blame another mistake. */
  readonly explanation?: string;
  readonly diagnosis?: string;
  /** Replaces the general advice of the rule. */
  readonly instead: string;
}

/** Clients that choose their own commands. The checker sets the `answer` of their requests. */
export interface ExtraClients {
  /** The command that a client sends now, and the client that a schedule must name for it. */
  commandOf(client: number): { readonly client: number; readonly command: string };
}

/**
 * It belongs to one run, and gets each answer that the specification allows.
 *
 * It checks what the specification does not know. For example, the lab's checker reads
 * `sentBeforeSave`, and fails a vote that left before it was saved.
 */
export interface ExtraChecker {
  readonly clients: ExtraClients | undefined;
  /**
   * @param before the server's state before the call
   * @param noted the safe differences from the paper that the run has had so far
   * @throws AdapterError
   */
  check(
    record: MoveRecord,
    before: Summary,
    answer: Fields,
    noted: readonly { readonly kind: string }[],
  ): AdvisedViolation | null;
  /** With late verdicts, `check` has not seen the notes of the last moves. These are all of the run. */
  checkNotes(noted: readonly { readonly kind: string }[]): AdvisedViolation | null;
  /** Null if it knows no more than the specification. @param moves those of a run that has failed */
  causeOf(property: string, moves: readonly MoveRecord[]): LikelyCause | null;
}
