/** The line of `lockstep start` for the theorem Linearizability. */
import { join } from "node:path";
import { readProof } from "../../prove/prover/modules.ts";
import { type ProveOptions, prove } from "../../prove/prover/prove.ts";
import { CLIENT_PROOF, listUnrecorded } from "../../tla/edits/proved-text.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import type { ModelChecker } from "../../tla/model-check/check-model.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import type { ClientProof } from "./loop.ts";

/**
 * Runs the whole proof, unless it is recorded for this very text. A part of it would show nothing,
 * because each part assumes the others. An edit that the proof does not understand need not be
 * wrong. Then the result is null, and `onLeftOut` gets the reason.
 *
 * @param home a folder like `spec/`
 */
export async function proveClients(
  home: string,
  solvers: Pick<ProveOptions, "z3" | "workers">,
  sany: ModelChecker,
  onLeftOut: (why: string) => void,
): Promise<ClientProof | null> {
  const begin = performance.now();
  const measureSeconds = () => (performance.now() - begin) / 1000;
  try {
    const edited = listUnrecorded(home, readModules(CLIENT_PROOF, specFolders(home)));
    if (edited.length === 0)
      return { edited, obligations: 0, notProved: [], seconds: measureSeconds() };

    const tree = await readProof(join(home, "proofs", `${CLIENT_PROOF}.tla`), sany);
    const { obligations, notProved } = await prove(tree, { ...solvers, stopsEarly: true });
    return { edited, obligations, notProved, seconds: measureSeconds() };
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    onLeftOut(error.message);
    return null;
  }
}
