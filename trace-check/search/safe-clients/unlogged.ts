/** Follows the entries that a leader appends before any line logs them, in the order of time. */
import { NONE } from "../../kernel/read/json.ts";
import { isEmptyCommand } from "../../read/handlers/entries.ts";
import type { Server } from "../safe-raft/cluster.ts";
import { commandAt, numberAt } from "./entries.ts";
import type { Request, Requests } from "./requests.ts";

/** A trace may log no entry at all. The kernel withholds the pass for older ones. */
const MAX_WAITING = 16;

export class UnloggedEntries {
  #waiting: readonly { server: Server; index: number; number: number; line: number }[] = NONE;

  add(server: Server, index: number, line: number): void {
    const entry = { server, index, number: numberAt(server, index), line };
    this.#waiting = [...this.#waiting.slice(1 - MAX_WAITING), entry];
  }

  /** The entries that are logged now, and whose command was rejected when they were appended. */
  findRejected(server: Server, requests: Requests): readonly (readonly [Request, number])[] {
    if (this.#waiting.length === 0 || server.role !== "Leader") return NONE;
    const logged = this.#waiting.filter(
      (it) => it.server === server && commandAt(server, it.index),
    );
    this.#waiting = this.#waiting.filter((it) => !logged.includes(it));
    return logged.flatMap(({ index, number, line }) => {
      const command = commandAt(server, index) as string;
      const isOwn = numberAt(server, index) === number && server.termAt(index) === server.term;
      const earlier = [...requests.withCommand(command)].filter((it) => it.lastEntry < number);
      const last = earlier.find(({ rejection }) => rejection?.line === line);
      const areRejected = earlier.every(({ rejection }) => rejection && rejection.line <= line);
      return last && areRejected && isOwn && !isEmptyCommand(command)
        ? [[last, index] as const]
        : [];
    });
  }
}
