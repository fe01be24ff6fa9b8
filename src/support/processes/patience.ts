/**
 * Ends a solver that does not answer. Only its own time counts: that in which it works or sleeps.
 * A wait for a core or for the disk does not count, so a busy machine loses no proof.
 */
import type { ChildProcess } from "node:child_process";
import { EnvironmentError } from "../environment-error.ts";
import { type Activity, readActivity } from "./activity.ts";
import { killChild, listFamily } from "./children.ts";
import { waitFor } from "./waiting.ts";

/** The time for a small question, which usually takes less than a second. */
const DEFAULT_SECONDS = 120;

/** Most answers come before the first look at the process, and so cost nothing. */
const LOOK_SECONDS = 5;

/** If the system does not show what a process does, we assume that it gets this share of a core. */
const ASSUMED_SHARE = 0.1;

export interface Patience {
  /** The solver's name, for the user. */
  readonly program: string;
  /** Multiplies the time for a small question. */
  readonly factor: number;
  /** For a program that limits its own work. Only an unbroken, silent sleep then counts. */
  readonly countsOnlySleep?: boolean;
}

/** Waits for a child's answer, and shows that. @throws EnvironmentError if the child had to be ended */
export async function waitForSolver<Answer>(
  child: ChildProcess,
  answer: Promise<Answer>,
  { program, factor, countsOnlySleep = false }: Patience,
): Promise<Answer> {
  const given = Number(process.env.LOCKSTEP_SOLVER_SECONDS);
  const base = given > 0 ? given : DEFAULT_SECONDS;
  const interval = Math.min(LOOK_SECONDS, base / 4);
  let spent = 0;
  let before: Activity | null = null;
  const forgive = (): void => {
    if (countsOnlySleep) spent = 0;
  };

  let timer: NodeJS.Timeout | undefined;
  const givenUp = new Promise<never>((_, reject) => {
    // Looks are counted, and no clock is read: this process may have been busy or suspended too.
    const look = (): void => {
      const now = readActivity(listFamily(child));
      spent += countOwnSeconds(before, now, interval);
      before = now;
      if (now === null || now.isAwake) forgive();
      if (spent < base * factor) return;

      reject(
        new EnvironmentError(
          `${program} gave no answer in ${Math.ceil(base * factor)} s, and was ended. The proof has no verdict. ` +
            `Check that ${child.spawnfile} works. If it is only slow, set LOCKSTEP_SOLVER_SECONDS above ${base}.`,
        ),
      );
      void killChild(child);
    };
    timer = setInterval(look, interval * 1000);
  });

  child.stderr?.on("data", forgive);
  try {
    return await waitFor(program, Promise.race([answer, givenUp]));
  } finally {
    clearInterval(timer);
    child.stderr?.off("data", forgive);
  }
}

/** How many of the seconds between two looks were the process's own. */
export function countOwnSeconds(
  before: Activity | null,
  now: Activity | null,
  seconds: number,
): number {
  if (before === null || now === null) return seconds * ASSUMED_SHARE;
  if (!before.isAwake && !now.isAwake) return seconds;
  return Math.min(seconds, Math.max(0, now.cpuSeconds - before.cpuSeconds));
}
