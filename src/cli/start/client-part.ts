/** The part of `lockstep prove Linearizability` that `lockstep start` has time for. */
import { readProof } from "../../prove/prover/modules.ts";
import { type ProveOptions, proofFile, prove } from "../../prove/prover/prove.ts";
import { bodyOf, Syntax } from "../../prove/prover/syntax.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import type { ModelChecker } from "../../tla/model-check/check-model.ts";
import type { TimedProof } from "./loop.ts";

/**
 * Proves the claims of the list ClientPart. An edit that the proof does not understand need not be
 * wrong. Then the result is null, and `onLeftOut` gets the reason.
 */
export async function proveClientPart(
  solvers: Pick<ProveOptions, "z3" | "workers">,
  sany: ModelChecker,
  onLeftOut: (why: string) => void,
): Promise<TimedProof | null> {
  const begin = performance.now();
  try {
    const tree = await readProof(proofFile("Linearizability"), sany);
    const syntax = new Syntax(tree);
    const claims = syntax.flattened("$Tuple", bodyOf(syntax.definition("ClientPart")));
    const only = new RegExp(`^(${claims.map((each) => syntax.named(each)?.name).join("|")}):`);
    const result = await prove(tree, { ...solvers, only, stopsEarly: true });
    return { ...result, seconds: (performance.now() - begin) / 1000 };
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    onLeftOut(error.message);
    return null;
  }
}
