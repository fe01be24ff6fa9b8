/** Starts TLC, in a warm JVM if possible and otherwise in a new one. No other file starts it. */

import { once } from "node:events";
import { delimiter, join } from "node:path";
import { killChild, startChild } from "../../support/processes/children.ts";
import { waitFor } from "../../support/processes/waiting.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { makeJavaEnvironment } from "./java.ts";
import type { Listener } from "./jvm-pool.ts";
import { prepareJvmFolder, readTlcBuild } from "./tlc-build.ts";
import type { TlcInvocation, TlcPool } from "./tlc-pool.ts";

export interface TlcJob extends TlcInvocation {
  readonly java: string;
  /** TLC's jar, and folders with further classes. */
  readonly classPath: readonly string[];
  /** Java's flags, if a new JVM is started. */
  readonly flags: readonly string[];
  /** The class to run, if it is not the usual one. */
  readonly main?: string;
  /**
   * TLC's arguments that say where it keeps its states. By default they are deleted after the run.
   */
  readonly states?: readonly string[] | undefined;
  /** A new JVM is killed after this time. */
  readonly timeoutMilliseconds?: number | undefined;
  /** This pool is tried first. */
  readonly pool?: TlcPool | undefined;
}

/** Reads the output of one attempt. */
export interface Reader<Result> extends Listener {
  /** @param code null if TLC was killed */
  report(code: number | null): Result;
}

/**
 * Runs TLC to its end, and leaves no file behind. It is killed if this process exits.
 *
 * @param isFailure if it is true for the result of a warm JVM, TLC runs again in a new one, because
 * an earlier run may have caused the failure
 * @throws the system's error if Java cannot be started
 */
export async function startTlc<Result>(
  job: TlcJob,
  newReader: () => Reader<Result>,
  isFailure: (result: Result) => boolean,
): Promise<Result> {
  const build = readTlcBuild(job.classPath.join(delimiter));
  // `TlcLoop.java` resets the static fields of the pinned TLC. Another one could keep old values.
  if (job.pool !== undefined && build.isPinned) {
    const reader = newReader();
    const done = await waitFor("TLC", job.pool.run(job, reader));
    // Null means that the pool cannot run at all.
    const result = done && reader.report(done.code);
    if (result !== null && !isFailure(result)) return result;
  }
  return await withScratchFolder("lockstep-tlc-", async (scratch) => {
    const { main = "tlc2.TLC", states = ["-metadir", join(scratch, "states")] } = job;
    const args = [
      ...job.flags,
      ...prepareJvmFolder(scratch),
      `-DTLA-Library=${job.library}`,
      "-cp",
      job.classPath.join(delimiter),
      main,
      ...states,
      ...(build.writesTraceSpec && job.main === undefined ? ["-noGenerateSpecTE"] : []),
      ...job.arguments,
    ];
    const reader = newReader();
    const child = startChild(job.java, args, {
      cwd: job.folder,
      env: makeJavaEnvironment(),
      stdio: ["ignore", "pipe", "pipe"],
    });
    const kill = () => killChild(child);
    const timer = job.timeoutMilliseconds && setTimeout(kill, job.timeoutMilliseconds);
    child.stdout?.setEncoding("utf8").on("data", (text: string) => reader.onText(text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => reader.onError(text));
    await waitFor("TLC", once(child, "close")).finally(() => clearTimeout(timer));
    return reader.report(child.exitCode);
  });
}
