/** What the command puts into the page. The command has decoded it, so the page only parses JSON. */
import type { MalformedTrace, Recording, TraceToCheck } from "../../../../trace-check/browser.ts";
import type { TraceVariable } from "../../../trace/format.ts";

/** A step trace. */
export interface EmbeddedSteps extends Pick<TraceToCheck, "name" | "header" | "events"> {
  /** The entries of `TraceToCheck.loggedBy`, because JSON has no Map. */
  readonly loggedBy?: readonly (readonly [string, readonly TraceVariable[]])[];
  /** The errors at which files were cut. */
  readonly malformed?: readonly MalformedTrace[];
  /**
   * For a counterexample: the spec and the code replay its steps without this rule, or with all
   * rules if it is null. If it is absent, the trace is shown as it was recorded.
   */
  readonly forgotten?: string | null;
}

export type Embedded = EmbeddedSteps | Recording;

/** A trace in the form that can be written as JSON. */
export function embeddedSteps({ name, header, events, loggedBy }: TraceToCheck): EmbeddedSteps {
  return { name, header, events, ...(loggedBy && { loggedBy: [...loggedBy] }) };
}

/** The reverse of `embeddedSteps`. */
export function traceOfEmbedded({ name, header, events, loggedBy }: EmbeddedSteps): TraceToCheck {
  return { name, header, events, ...(loggedBy && { loggedBy: new Map(loggedBy) }) };
}
