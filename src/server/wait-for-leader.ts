import type { ServerId } from "../core/index.ts";
import type { ServerStatus } from "./running-server.ts";
import { checkSettings, MILLISECONDS, type SettingsOf } from "./settings/settings.ts";

/** No leader was found in time, or the server has stopped. */
export class NoLeader extends Error {
  constructor(message: string) {
    super(message);
    this.name = "NoLeader";
  }
}

/** How long to wait for a leader. */
export interface WaitOptions {
  /** The time limit; by default ten seconds. */
  readonly timeoutMilliseconds?: number;
}

const SETTINGS: SettingsOf<WaitOptions> = { timeoutMilliseconds: MILLISECONDS };

/** Much shorter than an election. Polling avoids the need to notify each waiter. */
const POLL_MILLISECONDS = 5;

/** Why a server no longer runs. */
export interface Stop {
  /** The fatal error, or null after `stop()`. */
  readonly error: Error | null;
}

/** What `waitForLeader` needs from a server. */
export interface PolledServer {
  status(): ServerStatus;
  /** Null while the server runs. */
  stop(): Stop | null;
}

/**
 * Resolves to the leader as soon as the server knows one.
 *
 * @throws SettingError for an invalid time limit; NoLeader
 */
export async function waitForLeader(server: PolledServer, options: WaitOptions): Promise<ServerId> {
  checkSettings(SETTINGS, options);
  const { timeoutMilliseconds = 10_000 } = options;
  const deadline = performance.now() + timeoutMilliseconds;
  for (;;) {
    const { id, knownLeader, currentTerm } = server.status();
    const stop = server.stop();
    if (stop !== null) throw new NoLeader(endedText(id, stop.error));
    if (knownLeader !== null) return knownLeader;
    const left = deadline - performance.now();
    if (left <= 0) {
      throw new NoLeader(
        `server ${id} found no leader within ${timeoutMilliseconds} ms (term ${currentTerm}): more than half of the servers must run and reach one another.`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(left, POLL_MILLISECONDS)));
  }
}

function endedText(id: ServerId, ending: Error | null): string {
  return `server ${id} ${ending === null ? "was stopped" : `has ended: ${ending.message}`}`;
}
