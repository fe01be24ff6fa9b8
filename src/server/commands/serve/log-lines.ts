/** The log of `lockstep serve`: one JSON object a line, on standard error. */
import { fstatSync, writeSync } from "node:fs";
import type { CommandIo } from "../../../cli/command.ts";
import { withoutLayout } from "../../../cli/io.ts";
import type { Log } from "../../monitoring/log.ts";
import type { LogLevelName } from "./arguments.ts";

const STANDARD_ERROR = 2;

const RANK: Readonly<Record<LogLevelName, number>> = { info: 0, warn: 1, error: 2 };

/**
 * The most log text that waits for the reader of a pipe. Further lines are left out and counted.
 * @limit connections
 */
const MAX_UNREAD_BYTES = 1024 * 1024;

/** How long a process whose server has stopped waits for the readers of its output. */
const LAST_LINES_MILLISECONDS = 2000;

/**
 * Logs the lines of level `minimum` and above. A full disk or pipe loses lines, but never stops the
 * server. The next line that finds room says how many were lost.
 */
export function logTo(io: CommandIo, id: string, minimum: LogLevelName = "info"): Log {
  const append = isToFile() ? fileAppender() : (text: string) => appendToPipe(io, text);
  let lost = 0;
  return (level, message, fields = {}) => {
    if (RANK[level] < RANK[minimum]) return;
    const warning =
      lost === 0 ? "" : lineOf(id, "warn", "log lines were lost: no room", { lines: lost });
    lost = append(warning + lineOf(id, level, message, fields)) ? 0 : lost + 1;
  };
}

/** Node keeps a process alive until its output is read. A stopped server must end all the same. */
export function giveUpUnreadOutput(): void {
  const exitIfUnread = (): void => {
    if (process.stderr.writableLength + process.stdout.writableLength > 0) process.exit();
  };
  setTimeout(exitIfUnread, LAST_LINES_MILLISECONDS).unref();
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

/** @returns whether the text found room */
function appendToPipe(io: CommandIo, text: string): boolean {
  if (process.stderr.writableLength > MAX_UNREAD_BYTES) return false;
  withoutLayout(io).stderr(text);
  return true;
}

/** For a standard error that is a file. The function returns whether all of a text was written. */
function fileAppender(): (text: string) => boolean {
  // Whether the file ends with a partial line.
  let isTorn = false;
  return (text) => {
    const bytes = Buffer.from(isTorn ? `\n${text}` : text);
    let done = 0;
    try {
      while (done < bytes.length) done += writeSync(STANDARD_ERROR, bytes, done);
      isTorn = false;
      return true;
    } catch {
      if (done > 0) isTorn = bytes[done - 1] !== 0x0a;
      return false;
    }
  };
}
