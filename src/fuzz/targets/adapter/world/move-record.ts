/** What the simulator records of each move of an adapter's cluster. */
import type { Call } from "../../../../../trace-check/index.ts";
import type { Move } from "../../../moves/move.ts";
import type { Envelope } from "../../../moves/network.ts";
import type { Fields, Summary } from "../protocol/answer.ts";
import type { AnyRequest, ClientAnswer } from "../protocol/protocol.ts";
import type { AdapterHost } from "./host.ts";
import type { ClientRequest } from "./requests.ts";

/**
 * A message on the simulated network.
 *
 * Its receiver gets `content`, as the adapter wrote it. The trace gets `logged`, a copy with the
 * sender and an id. So two equal heartbeats are still two messages for the checker.
 */
export interface Packet extends Envelope {
  readonly content: Fields;
  readonly logged: Fields;
  /** The sender's term if it was the leader, otherwise null. */
  readonly leaderTerm: number | null;
  /** The index of the move that sent it. */
  readonly sentIn: number;
}

/**
 * A move and its result. The first start of a server has no move, and a crash has no call.
 *
 * A move is one thing that happens to one server. The record is made when the move is queued, and
 * gets its result from the answer. For example, the delivery of a RequestVote to s2 has the call
 * `receive`, and that message as `received`. Afterwards it also has the `state` of s2, and the
 * reply in `sent`.
 */
export interface MoveRecord {
  move: Move | null;
  readonly host: AdapterHost;
  readonly call: AnyRequest | null;
  readonly received?: Packet | undefined;
  readonly asked?: ClientRequest | undefined;
  state?: Summary | undefined;
  sent?: readonly Packet[] | undefined;
  answered?: readonly ClientAnswer[] | undefined;
  /** What an extra checker has seen of the move, in words. */
  remarks?: readonly string[];
  /** Its lines of the trace, as the checker has read them. */
  lines?: readonly Call[] | undefined;
  log?: Call["state"]["log"];
  /** The writes that were pending after the move. In a crash, those that were lost. */
  pendingWrites?: number | undefined;
  /** The adapter's own names for what the move reached. */
  coverage?: readonly (number | string)[] | undefined;
  /** Whether the server stopped in this move, because its storage failed or it was told to. */
  hasStopped?: boolean;
  /** Whether it is one of several events during one write of its server. */
  isInSlowWrite?: boolean;
  /** What the adapter did wrong in it, if the checker may blame the Raft for that. */
  slip?: string;
  output?: string;
  /** The call in the library's own words. */
  note?: string;
}

/** A record without a result. It has all usual fields, because V8 reads objects of one shape faster. */
export function newRecord(
  move: Move | null,
  host: AdapterHost,
  call: AnyRequest | null,
  { received, asked }: Pick<MoveRecord, "received" | "asked"> = {},
): MoveRecord {
  return {
    move,
    host,
    call,
    received,
    asked,
    state: undefined,
    sent: undefined,
    answered: undefined,
    lines: undefined,
    log: undefined,
    pendingWrites: undefined,
    coverage: undefined,
  };
}

/** Whether a move has written this line of the trace. */
export function hasLine({ lines = [] }: MoveRecord, line: number | undefined): boolean {
  return lines.some((each) => each.line === line);
}
