/**
 * Decides which failures have the same cause. The name of the property is not enough: two bugs may
 * break one rule, and one bug may stall a cluster in several ways. So the cause of a broken rule
 * also names the handler, as in `VoteIsFree@RequestVoteRequest`. That of an exception names its
 * place, and that of a stall what repeats at its end.
 */
import { isAllowable, nameCase } from "../../../../../trace-check/index.ts";
import { isHarm } from "../../../engine/table.ts";
import { replay } from "../faults/replay.ts";
import { identifyStall } from "../progress/stalls.ts";
import { nameException } from "../protocol/exceptions.ts";
import { PRE_VOTE_NAMES } from "../world/checks/pre-vote-rules.ts";
import { IGNORES_FAILED_WRITE } from "../world/checks/skips.ts";
import { nameNarrowDemand } from "../world/checks/stall-causes.ts";
import type { AdapterWorld, MoveRecord, Subject } from "../world/world.ts";

/**
 * A key that is equal for failures with the same cause. That of a broken rule is a name that
 * `--allow` takes. Null if the run has not failed.
 */
export async function identifyCause(subject: Subject, world: AdapterWorld): Promise<string | null> {
  const { violation, trace } = world;
  if (violation === null) return null;

  // A run that seeks harm has gone on after its cause.
  const property = trace.cause?.rule ?? violation.property;
  if (property === "NeverThrows") return nameException(violation.explanation);
  if (isHarm(property)) return property;
  if (trace.cause === null && violation.cause)
    return identifyStall(world, property, violation.cause);

  if (trace.cause === null && PRE_VOTE_NAMES.includes(property))
    return violation.narrowName ?? property;

  if (trace.safeDesign !== undefined) return trace.safeDesign;

  const moves = listMovesToCause(world);
  const last = moves.at(-1);
  if (property === "NeverExits" || property === "NeverHangs")
    return `${property} in ${last?.received?.type ?? last?.call?.do}`;

  // Which rule that breaks depends only on what the write had.
  if (await needsFailedWrite(subject, world, moves)) return IGNORES_FAILED_WRITE;
  return nameRuleInHandler(world, property);
}

/** A name for `--allow` that takes this failure, and not all of its property; undefined if none does. */
export function findNarrowName(world: AdapterWorld, property: string): string | undefined {
  if (isAllowable(property)) return nameRuleInHandler(world, property);
  const { cause: stall, narrowName } = world.violation ?? {};
  return stall ? nameNarrowDemand(property, stall) : narrowName;
}

function nameRuleInHandler(world: AdapterWorld, property: string): string {
  const moves = listMovesToCause(world);
  const last = moves.at(-1);
  const before = moves.findLast((each) => each !== last && each.host === last?.host && each.state);
  const call = last?.lines?.at(-1);
  return call === undefined ? property : nameCase(property, call, before?.state?.role);
}

function listMovesToCause({ trace: { cause }, records }: AdapterWorld): readonly MoveRecord[] {
  if (cause === null) return records;
  const position = records.findIndex(({ lines }) => lines?.some(({ line }) => line === cause.line));
  return records.slice(0, position + 1);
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
