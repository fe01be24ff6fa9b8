import type { Log } from "../monitoring/log.ts";

/** Warns that a stub of a snapshot may change the data. By default a server logs nothing, so Node warns too. */
export function warnOfStub(log: Log, { code, warning, remedy }: typeof LOG_IS_REPLACED): void {
  log("warn", warning, { remedy });
  process.emitWarning(`${warning}: ${remedy}.`, { code });
}

export const LOG_IS_REPLACED = {
  code: "LOCKSTEP_EMPTY_SNAPSHOT",
  warning: "a snapshot that shows nothing of the commands replaces them in the log",
  remedy:
    "if the state machine has a state, a restart loses it. Let snapshot return the state, or raise limits.snapshotBytes",
};

export const BACKUP_IS_EMPTY = {
  code: LOG_IS_REPLACED.code,
  warning: "a backup shows nothing of the commands",
  remedy: "if the state machine has a state, the backup lacks it. Let snapshot return the state",
};

export const OBJECT_IS_USED = {
  code: "LOCKSTEP_USED_MACHINE",
  warning:
    "this state machine object was used before, and its snapshot cannot show that it is cleared",
  remedy: "clear it before each start, or give startServer a new one",
};
