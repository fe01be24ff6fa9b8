/** The lines between Lockstep and host.go. Bytes are in base64. */
import type { Body } from "../maelstrom/reading/body.ts";

/** The start of a line of the host. Any other text is what the Raft has printed. */
export const MARK = "\x1e";
/** The time between two events "tick" of a process that is not held up. */
export const TICK_MILLISECONDS = 100;

/** The commands for the host. */
export type Order =
  | {
      readonly order: "make";
      readonly me: number;
      readonly servers: number;
      /** After so many commands it calls `Snapshot`; 0 for never. */
      readonly snapshotEvery: number;
      readonly asksToInstall: boolean;
      /** Whether `Make` may send on the channel of applied commands. */
      readonly readsDuringMake: boolean;
    }
  | { readonly order: "crash" }
  /** Only in simulated time. The host answers "settle" when all its goroutines wait. */
  | { readonly order: "sleep"; readonly nanoseconds: number }
  | { readonly order: "settle" }
  | { readonly order: "start"; readonly command: number }
  | { readonly order: "handle"; readonly id: number; readonly method: string; readonly gob: string }
  /** Ends a call. Without `gob`, the call fails. */
  | { readonly order: "return"; readonly id: number; readonly gob?: string };

interface Message {
  readonly id: number;
  readonly gob: string;
  readonly fields: Body;
}

/** What the host reports. `commands` are those of a snapshot. */
export type HostEvent = {
  readonly hasSaved: boolean;
  /** The milliseconds since the process began. */
  readonly at: number;
} & (
  | { readonly event: "ready"; readonly commands: readonly number[] }
  | ({ readonly event: "called"; readonly peer: number; readonly method: string } & Message)
  | ({ readonly event: "replied" } & Message)
  | {
      readonly event: "started";
      readonly command: number;
      readonly index: number;
      readonly term: number;
      readonly isLeader: boolean;
    }
  | { readonly event: "applied"; readonly index: number; readonly command: number }
  | { readonly event: "installed"; readonly index: number; readonly commands: readonly number[] }
  | { readonly event: "leads"; readonly term: number }
  | { readonly event: "tick"; readonly isStuck: boolean }
);
