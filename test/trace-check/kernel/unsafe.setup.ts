import type { Move } from "../../../trace-check/kernel/certificate.ts";
import { findExecutions, verify } from "../../../trace-check/run/verify-files.ts";
import { toSource } from "./run.ts";
import type { Trace } from "./traces.ts";
import { type Outcome, outcomeOf, REAL } from "./whole-path.ts";

/** The moves for a trace with another number of lines. A line too many gets no steps. */
function fitted(moves: readonly Move[], length: number): readonly Move[] {
  const positionOf = ([name, line]: Move) => (/^(begin|skip)$/.test(name) ? Number(line) : -1);
  const end = moves.findIndex((move) => positionOf(move) >= length);
  const kept = end < 0 ? [...moves] : moves.slice(0, end);
  const taken = kept.reduce((most, move) => Math.max(most, positionOf(move)), -1);
  for (let line = taken + 1; line < length; line++) kept.push(["begin", line], ["end"]);
  return kept;
}

/** Many damaged copies have one twin. */
const outcomes = new WeakMap<Trace, Outcome>();

/** Whether the certificate of its twin certifies a trace. Undefined if there is no such certificate. */
export async function passesAsItsTwin({ files, twin }: Trace): Promise<boolean | undefined> {
  if (twin === undefined) return undefined;
  if (!outcomes.has(twin)) outcomes.set(twin, await outcomeOf(REAL, twin));
  const certificate = outcomes.get(twin)?.certifications[0]?.certificate;
  if (!certificate) return undefined;
  const [execution] = await findExecutions(files.map(toSource));
  const moves = fitted([...certificate.moves], execution?.ends.at(-1) ?? 0);
  return execution && (await verify(execution, { ...certificate, moves })).isCertified;
}
