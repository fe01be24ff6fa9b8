/** Chooses the z3 of a command: a native one, or else the one in WebAssembly. */

import { locateZ3, type Z3Command } from "../prove/prover/solver.ts";
import type { Environment } from "../support/environment.ts";
import { EnvironmentError } from "../support/environment-error.ts";
import { markedMessageOf } from "../support/keep-whole.ts";
import { locateNativeZ3 } from "../tla/setup/z3.ts";

/**
 * How to start z3. It fetches a native one if it can.
 * @param report gets lines about the download, without a newline
 * @throws EnvironmentError if there is no z3 at all
 */
export async function chooseZ3(
  env: Environment,
  report: (line: string) => void,
): Promise<Z3Command> {
  const fallback = webAssemblyZ3();
  const insists = fallback instanceof EnvironmentError;
  const native = await locateNativeZ3({ env, onProgress: report, insists });
  if (native.program !== undefined) return locateZ3(native.program);
  if (insists) throw new EnvironmentError(`${markedMessageOf(fallback)}\n${native.why}`);
  if (native.canBeFetched) report(`${native.why}\nz3 runs as WebAssembly, which is slower.`);
  return fallback;
}

/** How to start the package z3-solver, or the error that says how to install it. */
export function webAssemblyZ3(): Z3Command | EnvironmentError {
  try {
    return locateZ3();
  } catch (error) {
    if (error instanceof EnvironmentError) return error;
    throw error;
  }
}
