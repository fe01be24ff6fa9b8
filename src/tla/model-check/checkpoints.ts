/** Checkpoints let a long run of TLC be stopped and resumed. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { statsOf } from "../../support/folders.ts";

/** Where TLC keeps the states it has found. */
export interface Checkpoints {
  /** Each run creates a subfolder here, named after its start time. */
  readonly folder: string;
  /** The time between two checkpoints. */
  readonly minutes: number;
  /** The folder of the run to resume. Null starts a new run. */
  readonly resume: string | null;
}

/**
 * The number of workers that saved a checkpoint. Each has its own file of states. TLC resumes
 * correctly only with the same number (https://github.com/tlaplus/tlaplus/issues/1444).
 *
 * @param run a folder that `latestCheckpoint` found
 */
export function workersOfCheckpoint(run: string): number {
  return readdirSync(run).filter((name) => /-\d+\.chkpt$/.test(name)).length;
}

/** Whether the checkpoint belongs to this module. */
export function isCheckpointOf(run: string, module: string): boolean {
  return existsSync(join(run, `${module}.st.chkpt`));
}

/**
 * The folder of the latest checkpoint. TLC saves its queue as `queue.chkpt`, and then the states.
 *
 * @returns null if nothing was saved
 */
export function latestCheckpoint(folder: string): string | null {
  if (statsOf(folder)?.isDirectory() !== true) return null;
  const runs = [folder, ...readdirSync(folder).map((name) => join(folder, name))];
  const saved = runs.flatMap((run) => {
    const file = join(run, "queue.chkpt");
    return existsSync(file) ? [{ run, at: statSync(file).mtimeMs }] : [];
  });
  saved.sort((one, other) => other.at - one.at);
  return saved[0]?.run ?? null;
}
