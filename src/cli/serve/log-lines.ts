/** The log of `lockstep serve`: one JSON object a line, on standard error. */
import { fstatSync, writeSync } from "node:fs";
import type { Log } from "../../server/monitoring/log.ts";
import type { CommandIo } from "../command.ts";
import type { LogLevelName } from "./arguments.ts";

const STANDARD_ERROR = 2;

const RANK: Readonly<Record<LogLevelName, number>> = { info: 0, warn: 1, error: 2 };

/**
 * Logs the lines of level `minimum` and above. A full disk loses lines, but never stops the server.
 */
export function logTo(io: CommandIo, id: string, minimum: LogLevelName = "info"): Log {
  const write = isToFile() ? new FileLineWriter(id).write : io.stderr;
  return (level, message, fields = {}) => {
    if (RANK[level] >= RANK[minimum]) write(lineOf(id, level, message, fields));
  };
}

function lineOf(id: string, ...[level, message, fields]: Parameters<Log>): string {
  const time = new Date().toISOString();
  return `${JSON.stringify({ time, level, server: id, message, ...fields })}\n`;
}

/** Whether a write can fail on a full disk. That is not so for a pipe, a socket or a terminal. */
function isToFile(): boolean {
  const stats = fstatSync(STANDARD_ERROR);
  return !stats.isFIFO() && !stats.isSocket() && process.stderr.isTTY !== true;
}

/**
 * Writes to standard error if that is a file. It counts the lines that find no room, and reports
 * them later.
 */
class FileLineWriter {
  readonly #id: string;
  #lost = 0;
  /** Whether the file ends with a partial line. */
  #isTorn = false;

  constructor(id: string) {
    this.#id = id;
  }

  readonly write = (line: string): void => {
    const lost = this.#lost;
    const warning =
      lost === 0 ? "" : lineOf(this.#id, "warn", "log lines were lost: no room", { lines: lost });
    if (this.#append(`${this.#isTorn ? "\n" : ""}${warning}${line}`)) this.#lost = 0;
    else this.#lost++;
  };

  /** @returns whether all of the text was written */
  #append(text: string): boolean {
    const bytes = Buffer.from(text);
    let done = 0;
    try {
      while (done < bytes.length) done += writeSync(STANDARD_ERROR, bytes, done);
      this.#isTorn = false;
      return true;
    } catch {
      if (done > 0) this.#isTorn = bytes[done - 1] !== 0x0a;
      return false;
    }
  }
}
