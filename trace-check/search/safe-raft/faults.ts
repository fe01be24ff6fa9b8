/** The ways in which a line can fail. */
import type { Conjunct } from "../../../src/tla/engine/spec.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import type { LoggedMessage, OtherMessage } from "../../read/handlers/call.ts";
import type { Violation } from "../../violations/invariants/violation.ts";
import type { Message } from "./state.ts";

/**
 * A step of spec/traces/SafeSteps.tla. Its parameters are the server, the message, and the rest.
 */
export interface SpecStep {
  readonly action: string;
  readonly server: number;
  readonly message: Message | null;
  readonly args: readonly Value[];
  /** The rules that are false in this step, and that `--allow` waives: the step is taken anyway. */
  readonly waived?: readonly string[] | undefined;
}

/** The spec does not allow a step that the line shows. */
export interface NotEnabled {
  readonly kind: "notEnabled";
  readonly step: SpecStep;
  readonly guard: Conjunct;
  /** The rules before that guard that are false too, and allowed. */
  readonly waived?: readonly string[] | undefined;
  /** Whether that guard is allowed too, but the step cannot be evaluated without it. */
  readonly hasNoResult?: boolean;
}

/** The line has a different value than the steps produced. */
export interface Mismatch {
  readonly kind: "mismatch";
  /** The field of the state, or "sent" or "received". */
  readonly name: string;
  /** Which part of it, such as "entry 3" or "prevLogTerm". */
  readonly part: string;
  readonly expected: string | number | null;
  readonly actual: string | number | null;
  readonly message?: LoggedMessage | OtherMessage;
}

/** A safe difference from the paper, in a strict check. */
export interface StrictNote {
  readonly kind: "note";
  readonly name: string;
}

/** The invariant check finds that the line contradicts other lines. */
export interface InvariantFault {
  readonly kind: "violated";
  readonly violation: Violation;
}

export type Fault =
  NotEnabled | Mismatch | StrictNote | InvariantFault | { readonly kind: "notSent" };

/** Ends the check of a line. */
export class LineFails extends Error {
  readonly fault: Fault;

  constructor(fault: Fault) {
    super(fault.kind);
    this.fault = fault;
  }
}

export function mismatch(fault: Omit<Mismatch, "kind">): never {
  throw new LineFails({ kind: "mismatch", ...fault });
}
