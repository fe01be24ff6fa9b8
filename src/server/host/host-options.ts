import type { Server, ServerId } from "../../core/index.ts";
import type { MachineGuard } from "../guard/machine-guard.ts";
import type { StoredHistory } from "../history/keeper.ts";
import type { AskServer } from "../members/ask-server.ts";
import type { Traceable } from "../members/gate.ts";
import type { Log } from "../monitoring/log.ts";
import type { ServerEvent } from "../running-server.ts";
import type { HostLimits, Timing } from "../settings/options.ts";
import type { ServedMachine, SessionLimits } from "../state-machine.ts";
import type { DiskClock } from "../storage/disk-clock.ts";
import type { Snapshots } from "../storage/snapshots.ts";
import type { Storage } from "../storage/storage.ts";
import type { TraceLog } from "../trace/trace-log.ts";

/** The core that a host runs, and everything that the host needs for it. */
export interface HostOptions {
  readonly clusterId: string;
  readonly core: Server;
  readonly storage: Storage;
  readonly snapshots: Snapshots;
  readonly machine: ServedMachine;
  readonly guard: MachineGuard;
  readonly trace: TraceLog | null;
  readonly timing: Timing;
  readonly limits: HostLimits;
  /** True unless the user has set `snapshotBytes`. */
  readonly snapshotsEarly?: boolean;
  readonly diskClock?: DiskClock;
  readonly slowDiskHandover?: boolean;
  /** The cluster's `maxSessions` for openings without a record, as far as this server knows it. */
  readonly knownLimits?: SessionLimits;
  readonly log: Log;
  /** The configured addresses of the other servers, by id. */
  readonly addresses: Readonly<Record<ServerId, string>>;
  /** The option `listen`; null if the server listens on its entry in `addresses`. */
  readonly listen: string | null;
  readonly traceable: Traceable | null;
  /** Both are absent with a transport of the user's, which carries only Raft's messages. */
  readonly history?: StoredHistory;
  readonly askServer?: AskServer;
  /**
   * When the current check of the folder began, and the oldest unfinished write; null for none. On
   * an idle server, only these show a stall.
   */
  diskWaits?(): readonly (number | null)[];
  /** The server cannot continue: its disk or its state machine has failed. Called once. */
  onFailure(error: Error): void;
  /** Notifies the program that embeds the server. */
  onEvent(event: ServerEvent): void;
}
