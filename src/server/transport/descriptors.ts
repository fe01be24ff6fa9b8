import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { askSystem } from "../../support/processes/children.ts";

/** Clients get none of the last quarter of the descriptors, within these bounds. */
const MIN_RESERVED_DESCRIPTORS = 96;
const MAX_RESERVED_DESCRIPTORS = 1024;

/** An operator may change the limit of a running process. */
const REREAD_MILLISECONDS = 1000;

/**
 * Keeps descriptors for files and peers. The system gives each new connection the lowest free
 * number, so a high number shows that few are left. That holds for the whole process, whatever else
 * runs in it: other servers, other threads, or the program that embeds them.
 *
 * | the numbers | may be kept by |
 * |---|---|
 * | below the reserve | anyone |
 * | the first third of the reserve | handshakes and health probes, for seconds |
 * | the rest | files and peers |
 */
export class Descriptors {
  #limit = limitInProc() ?? limitOfShell() ?? Number.POSITIVE_INFINITY;
  #readAt = performance.now();

  /** The most descriptors that this process may have open; infinite if that is unknown. */
  get limit(): number {
    const now = performance.now();
    if (now - this.#readAt > REREAD_MILLISECONDS) {
      this.#readAt = now;
      this.#limit = limitInProc() ?? this.#limit;
    }
    return this.#limit;
  }

  /** Whether a client may not keep this connection. */
  isReserved(socket: Socket): boolean {
    const { limit } = this;
    return numberOf(socket) >= limit - reserveOf(limit);
  }

  /** Whether this connection has a descriptor that is meant for files and peers. */
  isScarce(socket: Socket): boolean {
    const { limit } = this;
    return numberOf(socket) >= limit - (2 / 3) * reserveOf(limit);
  }

  /** For the log: why a client is rejected, and what helps. */
  get shortage(): string {
    return `the process may open ${this.limit} files, and keeps the last ${reserveOf(this.limit)} for its disk and peers: raise that limit (ulimit -n)`;
  }
}

function reserveOf(limit: number): number {
  const wanted = Math.max(MIN_RESERVED_DESCRIPTORS, limit / 4);
  return Math.floor(Math.min(wanted, MAX_RESERVED_DESCRIPTORS, limit / 2));
}

/** Negative on Windows, which has no such limit. Node has no public way to ask for the number. */
function numberOf(socket: Socket): number {
  return (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
}

function limitInProc(): number | null {
  try {
    const [, limit] =
      /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return limit === undefined ? null : Number(limit);
  } catch {
    return null;
  }
}

/** For systems without `/proc`. A child has the limit of its parent. */
function limitOfShell(): number | null {
  try {
    const { stdout } = askSystem("/bin/sh", ["-c", "ulimit -n"]);
    return Number(stdout) > 0 ? Number(stdout) : null;
  } catch {
    return null;
  }
}
