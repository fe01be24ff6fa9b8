/** Converts the result of `spec/traces/TraceRaft.tla` for an event to the trace's own names. */
import type { TraceEvent } from "../../../src/trace/format.ts";
import type { Names } from "../../read/steps/names.ts";
import {
  type Divergence,
  type DivergenceKind,
  EngineError,
  type Finding,
  type Value,
} from "./engine.ts";
import { inTermsOfTrace } from "./plain-values.ts";

/**
 * Why the spec rejects an event. For the rows, see `Guards`, `Comparisons`, `Broken` and
 * `Decisions`.
 */
export interface Rejection {
  readonly kind: string;
  readonly findings: readonly (readonly Value[])[];
  readonly decisions: readonly (readonly Value[])[];
}

const KINDS: Readonly<Record<string, DivergenceKind>> = {
  NOT_ENABLED: "notEnabled",
  NOT_SENT: "notSent",
  MISMATCH: "mismatch",
  VIOLATED: "violated",
};

/**
 * Converts the spec's rejection of an event to a divergence. If no named guard is false, its one
 * finding is "enabled".
 *
 * @param position the position of the event, from 0
 * @throws EngineError if the kind of the rejection is unknown
 */
export function divergenceOf(
  rejection: Rejection,
  event: TraceEvent,
  position: number,
  names: Names,
): Divergence {
  const kind = KINDS[rejection.kind];
  if (kind === undefined) throw new EngineError(`TLC gave an unknown verdict, ${rejection.kind}`);
  const { server, seq, action, received = null } = event;
  const rows = {
    notSent: () => [{ name: "received", expected: null, actual: received }],
    notEnabled: () => falseGuards(rejection.findings, names),
    mismatch: () => rejection.findings.map((row) => findingOf(row, names)),
    violated: () => rejection.findings.map((row) => findingOf(row.slice(0, 1), names)),
  }[kind]();
  const findings = rows.length > 0 ? rows : [findingOf(["enabled"], names)];
  const decisions = rejection.decisions.map(([rule, holds]) => ({
    rule: `${rule}`,
    holds: holds === true,
  }));
  return { kind, event: position, server, seq, action, findings, decisions };
}

/**
 * The false guards among the rows of `Guards`. A row has a name, whether it holds, and both sides.
 */
export function falseGuards(rows: Rejection["findings"], names: Names): readonly Finding[] {
  return rows.flatMap(([name = null, holds, ...sides]) =>
    holds === false ? findingOf([name, ...sides], names) : [],
  );
}

/** Converts a row of `Differences`, which has a name and both sides. */
export function findingOf(
  [name, expected = null, actual = null]: readonly Value[],
  names: Names,
): Finding {
  return {
    name: `${name}`,
    expected: inTermsOfTrace(expected, names),
    actual: inTermsOfTrace(actual, names),
  };
}
