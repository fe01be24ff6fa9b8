/** Runs tlapm, the program of TLAPS, on one module. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { EnvironmentError } from "../../support/environment-error.ts";
import { onLines } from "../../support/lines.ts";
import { killChild, runChild, startChild } from "../../support/processes/children.ts";
import { waitForSolver } from "../../support/processes/patience.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import type { ProofModule } from "./proof.ts";
import { type FailedStep, TlapmOutput } from "./tlapm-output.ts";

const INSTALL =
  "Install TLAPS 1.6 or its pre-release from https://github.com/tlaplus/tlapm/releases, and put its folder bin on PATH.";

/** Multiplies tlapm's limit of five seconds for a step, which a busy machine exceeds. */
const STRETCH = "12";

/** tlapm ends its back ends itself, after the time that the proof gives them. */
const PATIENCE = { program: "tlapm", factor: 10, countsOnlySleep: true };

/** The version of the tlapm on PATH. @throws EnvironmentError if there is none that will do */
export async function askVersion(env: NodeJS.ProcessEnv): Promise<string> {
  try {
    // Without --strict, tlapm passes a theorem that has no proof.
    const { stdout } = await runChild("tlapm", ["--strict", "--version"], {
      env,
      watch: (child, output) => waitForSolver(child, output, { program: "tlapm", factor: 1 }),
    });
    return stdout.trim();
  } catch (error) {
    if (error instanceof EnvironmentError) throw error;
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const what = isMissing ? "There is no tlapm on PATH." : "`tlapm --strict --version` fails.";
    throw new EnvironmentError(`${what} ${INSTALL}`);
  }
}

export interface TlapmRun {
  readonly env: NodeJS.ProcessEnv;
  /** The first and the last line to check. By default, all. */
  readonly lines?: readonly [number, number] | undefined;
  /** Tries no other default back end after z3, so it can stop at the first step that fails. */
  readonly isOnlySmt: boolean;
  readonly flags?: readonly string[];
  readonly onProgress?: (proved: number, all: number) => void;
  /** Called once for a line at which a back end has failed. A later one may still prove the step. */
  readonly onFailure?: (step: FailedStep) => void;
}

/**
 * Checks a module in a new folder, so tlapm has no cache, and reads exactly the given texts.
 *
 * @throws RefusedError if tlapm cannot read a module
 * @throws EnvironmentError if it ends without a verdict on each obligation
 */
export function checkModule(
  name: string,
  modules: readonly ProofModule[],
  run: TlapmRun,
): Promise<{ obligations: number; failed: readonly FailedStep[] }> {
  return withScratchFolder("lockstep-tlaps-", async (cwd) => {
    for (const each of modules) writeFileSync(join(cwd, `${each.name}.tla`), each.text);
    const method = run.isOnlySmt ? ["--method", "smt"] : [];
    const range = ["--toolbox", ...(run.lines ?? [0, 0]).map(String)];
    const args = [
      "--strict",
      "--nofp",
      "--threads",
      "1",
      "--stretch",
      STRETCH,
      ...method,
      ...range,
    ];
    // Rarer garbage collection saves much time.
    const env = { OCAMLRUNPARAM: "s=8M,o=400", ...run.env };
    const child = startChild("tlapm", [...args, ...(run.flags ?? []), `${name}.tla`], { cwd, env });
    child.stdin.end();
    child.stdout.resume();
    const output = new TlapmOutput();
    const reported = new Set<number>();
    onLines(child.stderr, (line) => {
      if (!output.read(line)) return;
      run.onProgress?.(output.proved, output.obligations ?? 0);
      for (const step of output.failed) {
        if (!reported.has(step.line)) run.onFailure?.(step);
        reported.add(step.line);
      }
      if (run.isOnlySmt && output.failed.length > 0) void killChild(child);
    });
    const [code, signal] = await waitForSolver(child, once(child, "close"), PATIENCE);
    const { obligations, failed, missingProgram, complaint } = output;
    if (missingProgram !== undefined)
      throw new EnvironmentError(`tlapm lacks its back end ${missingProgram}. ${INSTALL}`);
    if (failed.length > 0 || (code === 0 && output.proved === obligations))
      return { obligations: obligations ?? 0, failed };
    if (obligations === undefined && signal === null && /File "|Unknown module/.test(complaint))
      throw new RefusedError(`tlapm cannot read ${name}:\n${complaint}`);
    throw new EnvironmentError(
      `tlapm ended with ${signal ?? `exit code ${code}`}, and without a verdict on ${name}. If memory ran out, give --workers 1.\n${complaint}`,
    );
  });
}
