/** The level of a line of the log. */

export type LogLevel = "info" | "warn" | "error";

/** The other fields of a line of the log. */
export type LogFields = Readonly<Record<string, string | number | boolean | null>>;

/** Gets each line of the log. It must not throw. */
export type Log = (level: LogLevel, message: string, fields?: LogFields) => void;

/** Discards all lines. */
export const silentLog: Log = () => {};

/** A line of one kind about one subject is logged once in this time. Repetitions are counted. */
const QUIET_MILLISECONDS = 10_000;

/** The most lines of one kind in that time, for all subjects together. */
const MAX_SUBJECTS = 100;

interface LastLine {
  readonly at: number;
  leftOut: number;
}

/**
 * The logged lines of one kind by subject, and the number of omitted lines about other subjects.
 */
interface Kind {
  readonly lastLines: Map<string, LastLine>;
  leftOut: number;
}

/** Logs a line. `kind` identifies repetitions; by default it is the message without its numbers. */
export type QuietLog = (
  level: LogLevel,
  message: string,
  subject: string,
  fields?: LogFields,
  kind?: string,
) => void;

/**
 * A rate-limited log. A line of the same kind about the same `subject` is logged once in ten
 * seconds, with the number of lines that were left out. So remote peers cannot fill the disk,
 * provided that they do not choose the kind. A message that quotes their input needs an explicit
 * `kind`.
 */
export function quietLog(log: Log, now: () => number = () => performance.now()): QuietLog {
  const kinds = new Map<string, Kind>();
  return (level, message, subject, fields = {}, kind = message.replaceAll(/\d+/g, "#")) => {
    const ofKind = kinds.getOrInsertComputed(kind, () => ({ lastLines: new Map(), leftOut: 0 }));
    const time = now();
    const last = ofKind.lastLines.get(subject);
    if (last !== undefined && time - last.at < QUIET_MILLISECONDS) {
      last.leftOut++;
      return;
    }
    if (last === undefined && !hasRoom(ofKind, time)) {
      ofKind.leftOut++;
      return;
    }
    ofKind.lastLines.set(subject, { at: time, leftOut: 0 });
    const leftOut = (last?.leftOut ?? 0) + ofKind.leftOut;
    ofKind.leftOut = 0;
    log(level, message, { ...fields, ...(leftOut > 0 ? { leftOut } : {}) });
  };
}

/** Whether another subject can be tracked. Drops expired subjects if the limit is reached. */
function hasRoom(kind: Kind, time: number): boolean {
  if (kind.lastLines.size < MAX_SUBJECTS) return true;
  for (const [subject, { at, leftOut }] of kind.lastLines) {
    if (time - at < QUIET_MILLISECONDS) continue;
    kind.lastLines.delete(subject);
    kind.leftOut += leftOut;
  }
  return kind.lastLines.size < MAX_SUBJECTS;
}

/** Truncates text from a remote peer for a line of the log. */
export function shorten(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}...` : text;
}
