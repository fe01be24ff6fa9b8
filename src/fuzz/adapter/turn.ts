/** What the simulator records of each move of an adapter's cluster. */
import type { Call } from "../../../trace-check/index.ts";
import type { Move } from "../sim/moves.ts";
import type { Envelope } from "../sim/network.ts";
import type { Fields, Summary } from "./answer.ts";
import type { AdapterHost } from "./host.ts";
import type { AdapterRequest, ClientAnswer } from "./protocol.ts";
import type { ClientRequest } from "./requests.ts";

/** A message on the simulated network. */
export interface Packet extends Envelope {
  readonly content: Fields;
  readonly logged: Fields;
  /** The sender's term if it was the leader, otherwise null. */
  readonly leaderTerm: number | null;
  /** The index of the turn that sent it. */
  readonly sentIn: number;
}

/** A move and its result. The first start of a server has no move, and a crash has no request. */
export interface Turn {
  move: Move | null;
  readonly host: AdapterHost;
  readonly request: AdapterRequest | null;
  readonly received?: Packet;
  readonly asked?: ClientRequest;
  state?: Summary;
  sent?: readonly Packet[];
  answered?: readonly ClientAnswer[];
  /** What an extra judge has seen of the move, in words. */
  remarks?: readonly string[];
  /** The adapter's answers, as the checker has read them. */
  calls?: readonly Call[];
  log?: Call["state"]["log"];
  /** The writes that were pending after the move. In a crash, those that were lost. */
  pendingWrites?: number;
  /** The adapter's own names for what the move reached. */
  coverage?: readonly (number | string)[];
  output?: string;
}
