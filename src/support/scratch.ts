import { mkdtempSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EnvironmentError } from "./environment-error.ts";
import { guardFolder } from "./processes/guard.ts";
import { reasonOf } from "./system-error.ts";

/** A temporary folder for one run. */
export interface ScratchFolder extends AsyncDisposable {
  readonly folder: string;
  remove(): Promise<void>;
}

/**
 * Creates a temporary folder. It is removed by `remove` or `await using`, or at the latest when the
 * process exits, so an interrupted run leaves nothing behind. The exit handler is registered for as
 * long as the folder exists.
 *
 * @param prefix what the folder's name begins with
 * @throws EnvironmentError if it cannot be created
 */
export function makeScratchFolder(prefix: string): ScratchFolder {
  const folder = createTemporaryFolder(prefix);
  const release = guardFolder(folder);
  const removeAtExit = (): void => {
    removeWithRetries(folder);
    release();
  };
  process.once("exit", removeAtExit);
  const remove = async (): Promise<void> => {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
    release();
    process.removeListener("exit", removeAtExit);
  };
  return { folder, remove, [Symbol.asyncDispose]: remove };
}

/** Does some work in a scratch folder, and then removes the folder. */
export async function withScratchFolder<Result>(
  prefix: string,
  work: (folder: string) => Promise<Result>,
): Promise<Result> {
  await using scratch = makeScratchFolder(prefix);
  return await work(scratch.folder);
}

/**
 * Removes the folder, and retries while files still appear in it. They may come from a program that
 * was just killed, or from this process's unfinished writes. After half a second it gives up,
 * because that must not make the exit fail.
 */
function removeWithRetries(folder: string): void {
  for (let attempt = 0; attempt < 50; attempt++) {
    try {
      rmSync(folder, { recursive: true, force: true });
      return;
    } catch {
      // Sleeps for 10 ms. An exit handler cannot wait for a timer.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
  }
}

function createTemporaryFolder(prefix: string): string {
  try {
    return mkdtempSync(join(tmpdir(), prefix));
  } catch (error) {
    throw new EnvironmentError(
      `No temporary folder can be made in ${tmpdir()} (${reasonOf(error)}): make room there, or set TMPDIR to a folder that can be written.`,
    );
  }
}
