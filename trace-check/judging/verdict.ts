/** What `spec/traces/TraceRaft.tla` says of an event, in the trace's own terms. */
import type { TraceEvent } from "../../src/trace/format.ts";
import {
  type Divergence,
  type DivergenceKind,
  EngineError,
  type Finding,
  type Value,
} from "./engine.ts";
import type { Names } from "./names.ts";
import { inTermsOfTrace } from "./plain-values.ts";

/** Why a trace ends at an event. For the rows see `Guards`, `Comparisons`, `Broken` and `Decisions`. */
export interface Refusal {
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

/** @param place of the event, from 0 @throws EngineError where the refusal makes no sense */
export function divergenceOf(
  refusal: Refusal,
  event: TraceEvent,
  place: number,
  names: Names,
): Divergence {
  const kind = KINDS[refusal.kind];
  if (kind === undefined) throw new EngineError(`TLC gave an unknown verdict, ${refusal.kind}`);
  const { server, seq, action, received = null } = event;
  const rows = {
    notSent: () => [{ name: "received", expected: null, actual: received }],
    notEnabled: () => falseGuards(refusal.findings, names),
    mismatch: () => refusal.findings.map((row) => findingOf(row, names)),
    violated: () => refusal.findings.map((row) => findingOf(row.slice(0, 1), names)),
  }[kind]();
  const findings = rows.length > 0 ? rows : [findingOf(["enabled"], names)];
  const decisions = refusal.decisions.map(([rule, holds]) => ({
    rule: `${rule}`,
    holds: holds === true,
  }));
  return { kind, event: place, server, seq, action, findings, decisions };
}

/** Of the rows of `Guards`: each has a name, whether it holds, and both sides. */
export function falseGuards(rows: Refusal["findings"], names: Names): readonly Finding[] {
  return rows.flatMap((row) => (row[1] === false ? findingOf(row.toSpliced(1, 1), names) : []));
}

/** Of a row of `Differences`: a name and both sides. */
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
