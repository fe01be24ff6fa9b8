/**
 * Decides which failures have the same cause. The name of the property is not enough: two bugs may
 * break one rule, and one bug may stall a cluster in several ways.
 */
import { maskValues } from "../causes/groups.ts";
import { isHarm } from "../causes/table.ts";
import { diagnoseReplication } from "./counterexample-loops.ts";
import { PROGRESS_PROPERTIES } from "./progress.ts";
import { replay } from "./replay.ts";
import { nameException } from "./skips.ts";
import type { AdapterWorld, MoveRecord, Subject } from "./world.ts";

/** If a follower gets no entries, chance decides which of these is missed first. */
const NEED_REPLICATION = ["CommandsCommit", "FollowersCatchUp", "ChangesComplete"];

const DESIGN = "the design ";

/** Whether the wrong step of this cause, taken alone, fits a safe design. */
export function fitsDesign(key: string): boolean {
  return key.startsWith(DESIGN);
}

/** A key that is equal for failures with the same cause. Null if the run has not failed. */
export async function identifyCause(subject: Subject, world: AdapterWorld): Promise<string | null> {
  const { violation, trace, records } = world;
  if (violation === null) return null;

  // A run that seeks harm has gone on after its cause.
  const property = trace.cause?.rule ?? violation.property;
  if (property === "NeverThrows") return nameException(violation.explanation);
  if (isHarm(property)) return property;
  if (PROGRESS_PROPERTIES.includes(property)) return identifyStall(world);

  if (trace.safeDesign !== undefined) return DESIGN + trace.safeDesign;

  const position = trace.cause
    ? records.findIndex(({ lines }) => lines?.some(({ line }) => line === trace.cause?.line))
    : records.length - 1;
  const moves = records.slice(0, position + 1);
  const last = moves.at(-1);
  if (property === "NeverExits" || property === "NeverHangs")
    return `${property} in ${last?.received?.type ?? last?.call?.do}`;

  // Which rule that breaks depends only on what the write had.
  if (await needsFailedWrite(subject, world, moves)) return "a failed write is ignored";
  return `${property} in ${nameHandler(moves)}`;
}

/** Whether a run fails by the cause that the subject must keep, if it has one. */
export async function keepsCause(subject: Subject, world: AdapterWorld): Promise<boolean> {
  return subject.cause === undefined || subject.cause === (await identifyCause(subject, world));
}

/**
 * The part of a Raft that has made the last move. Each request has code of its own. Replies, writes
 * and timers often end in shared code, such as that which advances the commit index.
 */
function nameHandler(moves: readonly MoveRecord[]): string {
  const last = moves.at(-1);
  const before = moves.findLast((each) => each !== last && each.host === last?.host && each.state);
  if (last?.state?.role === "Leader" && before?.state?.role !== "Leader") return "an election";

  const type = last?.lines?.[0]?.received?.type;
  return type?.endsWith("Request") ? type : "other code";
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

/** A stall is known by what repeats at its end, or else by what is missing. */
function identifyStall({ violation, records, healedAt }: AdapterWorld): string {
  const { property = "", explanation = "" } = violation ?? {};
  const ending = records.slice(Math.ceil(((healedAt ?? 0) + records.length) / 2));
  const needsReplication = NEED_REPLICATION.includes(property);
  // Any other demand can do without one follower, but not without all.
  const isCutOff = !ending.some(({ lines }) => lines?.[0]?.received?.success);
  const loop = needsReplication || isCutOff ? diagnoseReplication(ending) : null;
  if (loop !== null) return maskValues(loop);

  // The last clause says what is missing. The others say how long it took, and who was down.
  if (!needsReplication) return `${property}: ${maskValues(explanation.split(", ").at(-1) ?? "")}`;
  if (property === "FollowersCatchUp") return property;

  const leader = ending.findLast(({ state }) => state?.role === "Leader");
  const [first, last] = [ending.find(({ host }) => host === leader?.host)?.state, leader?.state];
  if (first?.commitIndex !== last?.commitIndex) return property;
  return first?.lastIndex === last?.lastIndex
    ? "the leader appends nothing"
    : "the leader commits nothing";
}
