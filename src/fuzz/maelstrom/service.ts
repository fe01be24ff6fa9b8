/** How a Raft that does not speak Maelstrom's protocol takes part in a run. */
import type { Random } from "../../support/random.ts";
import type { Fault, Packet } from "./network.ts";
import type { Envelope, NodeFault, StartNode } from "./nodes.ts";
import type { Clock, Timers } from "./timers.ts";

/** Stands between the processes of one run and the network, and makes nodes of them. */
export interface Service {
  readonly start: StartNode;
  /** The faults that may happen. They are read when the cluster has served its first write. */
  readonly faults: ReadonlySet<Fault>;
  /** Whether a server takes a snapshot after at most ten commands. */
  readonly takesSnapshots: boolean;
  /** When the latest message left, by its sender's clock. A busy machine delivers lines in bursts. */
  readonly senderTime: number;
  /** The run is over. Resolves when all processes have ended. */
  stop(): Promise<void>;
  /** A server has sent this message to another one. */
  onSent(packet: Packet): void;
  /** The network has lost this message. */
  onLost(envelope: Envelope): void;
  /** A wait for progress begins. */
  watchProgress(): ProgressWatch;
}

/** What a service has seen since a wait for progress began. */
export interface ProgressWatch {
  /** What progress still lacks besides a served write, as the start of a sentence; or null. */
  lacks(): string | null;
  /** Why the Raft may not be at fault, as a sentence; or null. */
  excuse(): string | null;
  /** Sentences that help to find the cause. */
  details(): readonly string[];
}

/** What a run gives to its service. */
export interface ServiceTools {
  /** Starts the bare process of a server. */
  readonly start: StartNode;
  readonly faults: ReadonlySet<Fault>;
  readonly timers: Timers;
  readonly random: Random;
  /** Ends the run. */
  fail(fault: NodeFault): void;
}

/** A clock that the processes of one run obey. */
export interface Simulation extends Clock {
  /** Puts each process that is started under this clock. */
  control(start: StartNode): StartNode;
  /** Lets time pass, until all processes are killed. @param onStall a process does not come to rest */
  run(onStall: () => void): Promise<void>;
}
