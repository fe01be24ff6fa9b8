/** The simulator's view of the trace checker, which it does not import. */
import type { TraceEvent } from "../../../trace/format.ts";

/** The first event that a checker found not to be a step of the spec. */
export interface CheckedDivergence {
  readonly kind: string;
  /** Its position in the trace, from 0. */
  readonly event: number;
  readonly server: string;
  readonly action: string;
  /** The guards, variables or properties that differ from the spec. */
  readonly findings: readonly { readonly name: string }[];
}

/** Checks the steps of one execution against the spec while they are taken. */
export interface Watch<Divergence extends CheckedDivergence = CheckedDivergence> {
  take(event: TraceEvent): void;
  /** The first event that is not a step of the spec. The execution ends there. */
  readonly divergence: Divergence | null;
}
