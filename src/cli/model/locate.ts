/** Finds Java and TLC for `lockstep model`. */

import { EnvironmentError } from "../../support/environment-error.ts";
import { keepWhole, markedMessageOf } from "../../support/keep-whole.ts";
import { locateModelChecker, type ModelChecker } from "../../tla/model-check/check-model.ts";
import type { CommandIo } from "../command.ts";

/**
 * Finds TLC. If it cannot run, the error says `why` it is needed, or else names the alternative.
 */
export async function locateChecker(io: CommandIo, why?: string): Promise<ModelChecker> {
  try {
    return await locateModelChecker(io.env, (line) => io.stderr(`${line}\n`));
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    if (why !== undefined) throw new EnvironmentError(`${why} ${markedMessageOf(error)}`);
    throw new EnvironmentError(
      `${markedMessageOf(error)} Without Java, use ${keepWhole("lockstep model --engine compiled")}.`,
    );
  }
}

/** Why the compiled engine needs Java, from what our own parser threw. */
export function whySany({ message }: Error): string {
  return `Without Java: ${message} So SANY, the parser of TLC, has to read the spec.`;
}
