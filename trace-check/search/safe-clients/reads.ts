/** The answer to a read: the mapping proposes evidence, and the spec checks it. */
import { setOf } from "../../../src/tla/engine/runtime.ts";
import { hasNoContent, mayHideCommand } from "../../read/handlers/entries.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { numberAt } from "./entries.ts";
import {
  configurationIn,
  listSureStatuses,
  type Read,
  type Status,
  statusesOf,
} from "./evidence.ts";
import type { ClientSpec, ClientStep, Clock } from "./spec.ts";

/** A read, and the status of the leader that its answer rests on. */
export interface ReadBasis {
  readonly read: Read;
  readonly leader: Status;
  readonly statuses: readonly Status[];
}

/**
 * Builds a step, or a query of a rule, about a read.
 *
 * @param rest the parameters after the leader
 */
export function readStep(
  action: string,
  server: Server,
  basis: ReadBasis,
  ...rest: number[]
): ClientStep {
  const { read, leader, statuses } = basis;
  return {
    action,
    server: server.id,
    operands: [read.value, leader.value, ...rest],
    args: [read.start.server, read.start.time, leader.server, leader.time, ...rest],
    evidence: statuses.map((status) => [status.server, status.time]),
    members: { statuses: setOf(statuses.map(({ value }) => value)) },
  };
}

/** Each status of a leader that has heard of one of these reads. With `sure`, only certain ones. */
function basesOf(reads: readonly Read[], sure?: Clock): readonly ReadBasis[] {
  return reads.flatMap((read) => {
    const statuses = sure === undefined ? statusesOf(read) : listSureStatuses(read, sure);
    return statuses.filter(({ leads }) => leads).map((leader) => ({ read, leader, statuses }));
  });
}

/** The step that has answered a read. */
interface ServedRead {
  /** It may be higher than the line's by empty entries. */
  readonly index: number;
  /** Whether its evidence rests on a guess which of several equal messages a server has received. */
  readonly isGuessed: boolean;
}

/**
 * Takes the step that answers a read, if any evidence allows it. Certain evidence comes first.
 *
 * @claim AnyReadIsFresh
 * @param sure the part of the server's clock that rests on no guess
 */
export function tryAnswer(
  spec: ClientSpec,
  server: Server,
  reads: readonly Read[],
  { index, sure }: { readonly index: number; readonly sure: Clock },
): ServedRead | null {
  const certain = tryBases(spec, server, basesOf(reads, sure), index);
  const served = certain ?? tryBases(spec, server, basesOf(reads), index);
  return served === null ? null : { index: served, isGuessed: certain === null };
}

function tryBases(spec: ClientSpec, server: Server, bases: readonly ReadBasis[], index: number) {
  const tryAction = (action: string, at: number) =>
    bases.some((basis) => spec.tryStep(readStep(action, server, basis, at)));
  const tryAt = (at: number) => tryAction("AnswerRead", at) || tryAction("AnswerReadByEntry", at);
  if (tryAt(index)) return index;
  const same = lastOfSameState(server, index);
  return same > index && tryAt(same) ? same : null;
}

/**
 * A cache: by server, the last run of committed entries that were found to have no command, and the
 * last of them for which that is a guess.
 */
const emptyRuns = new WeakMap<Server, EmptyRun>();

/** The entries in (after, last] have no command. `doubtful` is 0 if that is certain for all. */
interface EmptyRun {
  readonly after: number;
  readonly last: number;
  readonly doubtful: number;
}

const NO_RUN: EmptyRun = { after: 0, last: 0, doubtful: 0 };

/**
 * Whether `lastOfSameState` passes an entry that may be a command.
 *
 * @param asked the numbers of entries that clients have asked for
 */
export function lacksDoubtfulEntry(
  server: Server,
  index: number,
  asked: ReadonlySet<number>,
): boolean {
  const last = lastOfSameState(server, index);
  if ((emptyRuns.get(server) ?? NO_RUN).doubtful > index) return true;
  for (let at = last; asked.size > 0 && at > index; at--)
    if (asked.has(numberAt(server, at))) return true;
  return false;
}

/**
 * The last committed index at which a state machine has the same state as at `index`. Entries
 * without a command leave it as it is, and many never reach it.
 */
export function lastOfSameState(server: Server, index: number): number {
  const { commands } = server.cluster;
  const run = emptyRuns.get(server) ?? NO_RUN;
  // A restart may have lowered the commit index below the end of the cached run.
  const isInRun = run.after <= index && index <= run.last && run.last <= server.commitIndex;
  let last = isInRun ? run.last : index;
  let doubtful = isInRun ? run.doubtful : 0;
  for (; last < server.commitIndex; last++) {
    const entry = server.entryAt(last + 1);
    // `maySkip` also accepts an entry that is not logged. That may be a command, so the sequence
    // of empty entries ends.
    const isLogged = !hasNoContent(commands.logged(entry));
    if (!isLogged || !commands.maySkip(entry)) break;
    if (mayHideCommand(commands.logged(entry))) doubtful = last + 1;
  }
  // This is more than a cache: `lacksDoubtfulEntry` reads `doubtful` from it after this call.
  emptyRuns.set(server, { after: isInRun ? run.after : index, last, doubtful });
  return last;
}

/**
 * Whether these servers are a quorum of the latest or of the previous configuration in a status.
 */
export function hasQuorum(
  spec: ClientSpec,
  server: Server,
  leader: Status,
  servers: readonly number[],
) {
  const size = server.cluster.header.commitQuorum ?? 0;
  return (["latest", "previous"] as const).some((which) =>
    spec.isQuorum(setOf([...servers]), configurationIn(leader, which), size),
  );
}

/**
 * If no evidence is enough, chooses the best of it, so that the report can name what is missing.
 */
export function nearestBasis(spec: ClientSpec, server: Server, reads: readonly Read[]): ReadBasis {
  const holds = (rule: string) => (basis: ReadBasis) => spec.holds(readStep(rule, server, basis));
  const heard = basesOf(reads).filter(holds("ReadHasLeader"));
  const latestTerm = Math.max(...heard.map(({ leader }) => leader.term));
  const read = reads.find(({ start }) => start.server === server.id) ?? (reads[0] as Read);
  return (
    heard.find(holds("LeaderIsConfirmed")) ??
    heard.find(({ leader }) => leader.term === latestTerm) ?? {
      read,
      leader: read.start,
      statuses: statusesOf(read),
    }
  );
}
