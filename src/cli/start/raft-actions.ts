/** The part of `lockstep prove Code` that `lockstep start` has time for. */
import { keepWhole } from "../../support/keep-whole.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import type { ModelChecker } from "../../tla/model-check/check-model.ts";
import { RAFT_ACTIONS } from "../../trace/format.ts";
import { type CommandIo, EXIT } from "../command.ts";
import {
  type CodeProof,
  type CodeRun,
  canProveCode,
  exitCodeOfCode,
  runCodeProof,
} from "../prove-code.ts";

/** The first state and the lemmas about `Represents` go with the actions. */
const ONLY = new RegExp(`^(${[...RAFT_ACTIONS, "Init", "Represents"].join("|")})$`);

/**
 * Proves the functions that take the actions of Raft.tla, without the record. Code that the proof
 * does not understand need not be wrong. Then the result is null, and `onLeftOut` gets the reason.
 */
export async function proveRaftActions(
  run: Pick<CodeRun, "z3" | "workers" | "core">,
  sany: ModelChecker,
  io: CommandIo,
  onLeftOut: (why: string) => void,
): Promise<CodeProof | null> {
  if (!canProveCode()) {
    onLeftOut("it needs a clone of Lockstep");
    return null;
  }
  try {
    const proof = await runCodeProof(
      { ...run, only: ONLY, skipsQueries: true, stopsEarly: true, hidesProgress: true },
      sany,
      io,
    );
    if (exitCodeOfCode(proof) !== EXIT.badInput) return proof;
    onLeftOut(
      `it does not understand a part of src/core. To see which: ${keepWhole("lockstep prove Code")}`,
    );
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    onLeftOut(error.message);
  }
  return null;
}
