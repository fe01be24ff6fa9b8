/** Moves that are chosen while a run is replayed. */
import type { Move } from "../move.ts";
import type { Envelope, SentMessages } from "../network.ts";
import type { SimulationParameters } from "../parameters.ts";
import type { MadeMove } from "../scheduler/cluster.ts";

/** A move with the messages that it took and sent. */
export type Made = Pick<MadeMove<Envelope>, "move" | "received" | "sent">;

/** A cluster while a script runs on it. */
export interface Stage {
  readonly parameters: SimulationParameters;
  /** The moves so far. */
  readonly records: readonly Made[];
  readonly messages: Pick<SentMessages<Envelope>, "deliveryOf">;
  /** The move that ends a pending write or apply of a server; null if it has none. */
  workOf(server: number): Move | null;
}

/** Gives moves one by one. Each is made, if it is possible, before the next is asked for. */
export type Script = (stage: Stage) => Iterable<Move>;
