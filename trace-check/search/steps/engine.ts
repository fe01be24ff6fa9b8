/** The interface of an engine that checks traces, and the types of its verdicts. */

import { EnvironmentError } from "../../../src/support/environment-error.ts";
import type { Value as SpecValue } from "../../../src/tla/engine/values.ts";
import type { TraceEvent } from "../../../src/trace/format.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";

/**
 * How an event diverges from the spec.
 *
 * - notEnabled: the spec does not allow the action
 * - mismatch: the spec allows the action, but gives it a different result
 * - violated: the step matches the spec, but violates a property
 * - notSent: no earlier event sent the received message
 */
export type DivergenceKind = "notEnabled" | "mismatch" | "violated" | "notSent";

/** A value of the spec in a trace's terms: servers and commands by their names. */
export type Value = Atom | readonly Value[] | { readonly [field: string]: Value };
/** A value that has no parts. */
export type Atom = string | number | boolean | null;

/** One way in which the event differs from the spec. */
export interface Finding {
  /** The false rule or guard, the variable (or "sent"), the property, or the message's id. */
  readonly name: string;
  /** The value in the spec, and the value in the trace. Null if there is none to show. */
  readonly expected: Value;
  readonly actual: Value;
}

/** The first event of a trace that the spec does not allow. */
export interface Divergence extends Pick<TraceEvent, "server" | "seq" | "action"> {
  readonly kind: DivergenceKind;
  /** The event's position in the trace, from 0. */
  readonly event: number;
  /** Never empty. */
  readonly findings: readonly Finding[];
  /** For a mismatch: the results of the action's rules before the event. */
  readonly decisions: readonly { readonly rule: string; readonly holds: boolean }[];
}

/** The result for one trace. Every trace gets exactly one. */
export interface Verdict {
  readonly trace: string;
  /** How many events were checked, including a diverging one. */
  readonly eventsChecked: number;
  /** Null if every event is a step of the spec and every property holds. */
  readonly divergence: Divergence | null;
}

/** The steps that the calls of an execution were mapped to: see spec/traces/TraceSafeRaft.tla. */
export interface SafeRun {
  readonly name: string;
  readonly servers: number;
  readonly header: SpecValue;
  /** The values of each step, in the order of STEP_FIELDS. */
  readonly steps: readonly (readonly SpecValue[])[];
  /** How many of them the compiled spec allowed: all, or all but the last. */
  readonly allowed: number;
  /** The rules that are false in some of them, and that the user has allowed. */
  readonly waived: readonly string[];
}

export const STEP_FIELDS = ["action", "server", "arguments", "uses", "isLast", "isKept", "waived"];

/** Checks traces against the spec. */
export interface Engine {
  readonly name: string;
  /**
   * Only the compiled engine has it. Files are then checked while they are read, in this many
   * threads.
   */
  readonly workers?: number;
  /**
   * Returns one verdict for each trace, in order. A trace never passes by default.
   *
   * @throws EngineError
   */
  check(traces: readonly TraceToCheck[]): Promise<readonly Verdict[]>;
  /** For each run: whether this engine allows exactly the steps that the compiled spec allowed. */
  confirm?(runs: readonly SafeRun[]): Promise<readonly boolean[]>;
}

/** An engine could not run. The message says what happened, and what to do. */
export class EngineError extends EnvironmentError {
  override name = "EngineError";
}

/** @throws EngineError for an empty trace, which would pass without any check */
export function requireEvents(trace: TraceToCheck): TraceToCheck {
  if (trace.events.length > 0) return trace;
  throw new EngineError(`${trace.name} has no events, so that there is nothing to check`);
}
