/**
 * Decides which failures have the same cause. The name of the property is not enough: two bugs may
 * break one rule, and one bug may stall a cluster in several ways.
 */
import { nameCase } from "../../../../trace-check/index.ts";
import { isHarm } from "../../engine/table.ts";
import { nameException } from "./exceptions.ts";
import { replay } from "./replay.ts";
import { IGNORES_FAILED_WRITE } from "./skips.ts";
import { identifyStall } from "./stalls.ts";
import type { AdapterWorld, MoveRecord, Subject } from "./world.ts";

/**
 * A key that is equal for failures with the same cause. That of a broken rule is a name that
 * `--allow` takes. Null if the run has not failed.
 */
export async function identifyCause(subject: Subject, world: AdapterWorld): Promise<string | null> {
  const { violation, trace, records } = world;
  if (violation === null) return null;

  // A run that seeks harm has gone on after its cause.
  const property = trace.cause?.rule ?? violation.property;
  if (property === "NeverThrows") return nameException(violation.explanation);
  if (isHarm(property)) return property;
  if (trace.cause === null && violation.cause)
    return identifyStall(world, property, violation.cause);

  if (trace.safeDesign !== undefined) return trace.safeDesign;

  const position = trace.cause
    ? records.findIndex(({ lines }) => lines?.some(({ line }) => line === trace.cause?.line))
    : records.length - 1;
  const moves = records.slice(0, position + 1);
  const last = moves.at(-1);
  if (property === "NeverExits" || property === "NeverHangs")
    return `${property} in ${last?.received?.type ?? last?.call?.do}`;

  // Which rule that breaks depends only on what the write had.
  if (await needsFailedWrite(subject, world, moves)) return IGNORES_FAILED_WRITE;

  const before = moves.findLast((each) => each !== last && each.host === last?.host && each.state);
  const call = last?.lines?.at(-1);
  return call === undefined ? property : nameCase(property, call, before?.state?.role);
}

/** Whether a run fails by the cause that the subject must keep, if it has one. */
export async function keepsCause(subject: Subject, world: AdapterWorld): Promise<boolean> {
  return subject.cause === undefined || subject.cause === (await identifyCause(subject, world));
}

/** Whether a restart loses something only because the server went on after a fault of its storage. */
async function needsFailedWrite(
  subject: Subject,
  { parameters, seed }: AdapterWorld,
  records: readonly MoveRecord[],
): Promise<boolean> {
  const last = records.at(-1);
  if (last?.move?.type !== "restart") return false;

  const own = records.slice(0, -1).filter(({ host }) => host === last.host);
  const incarnation = own.slice(own.findLastIndex(({ call }) => call?.do === "start") + 1);
  const faults = incarnation.filter(({ move }) => move?.type === "failStorage");
  if (faults.length === 0 || incarnation.some(({ hasStopped }) => hasStopped)) return false;

  const moves = records.flatMap((record) => (faults.includes(record) ? [] : (record.move ?? [])));
  const schedule = { parameters, moves, forgotten: null, adapter: { seed, heals: false } };
  return (await replay({ ...subject, seeksHarm: false }, schedule)).violation === null;
}
