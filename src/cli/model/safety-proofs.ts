/** The proofs that an edit of the spec needs. `model First` and `model --accept` both run them. */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { describeProof } from "../../prove/prover/describe-proof.ts";
import { readProof } from "../../prove/prover/modules.ts";
import { type ProveOptions, prove } from "../../prove/prover/prove.ts";
import type { Unit } from "../../tla/edits/outline.ts";
import { listEvaluated } from "../../tla/edits/unchecked.ts";
import { locateModelChecker } from "../../tla/model-check/check-model.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import type { CommandIo } from "../command.ts";
import { chooseZ3 } from "../z3.ts";

/** The quickest comes first. */
const SAFETY_PROOFS = ["RaftProof", "RaftCompleteProof", "SafeRaftProof"];

/** These run only for an edit of a module that none of those has. */
const FURTHER_PROOFS = [
  "ReplicatedLogProof",
  "LinearizabilityProof",
  "LeasesProof",
  "PreVoteProof",
  "RefinementProof",
  "ReplacementsProof",
  "RoundTripProof",
  "AvailabilityProof",
  "ServerAvailabilityProof",
];

/** Each proof of `spec/proofs`. */
export const PROOFS = [...SAFETY_PROOFS, ...FURTHER_PROOFS];

type Named = Pick<Unit, "name" | "module">;

/** Such as `Timeout of Raft.tla`. */
export function nameUnit({ name, module }: Named): string {
  return `${name} of ${module}.tla`;
}

/** The proofs that read an edit or have lost a part, and the edits that they read. */
export function chooseProofs(
  home: string,
  { edited, removed }: Readonly<Record<"edited" | "removed", readonly Named[]>>,
) {
  const proofs: string[] = [];
  const read = new Set<string>();
  const covered = new Set<string>();
  for (const proof of PROOFS) {
    const modules = readModules(proof, specFolders(home));
    const counts = ({ module }: Named) =>
      modules.has(module) && (SAFETY_PROOFS.includes(proof) || !covered.has(module));
    const evaluated = listEvaluated(describeProof(proof, modules)).map(nameUnit);
    const names = edited.filter(counts).map(nameUnit);
    const ofProof = names.filter((name) => evaluated.includes(name));
    if (ofProof.length > 0 || removed.some(counts)) proofs.push(proof);
    for (const name of ofProof) read.add(name);
    if (SAFETY_PROOFS.includes(proof)) for (const module of modules.keys()) covered.add(module);
  }
  return { proofs, read };
}

/**
 * Runs a proof of a folder like `spec/`, up to the first obligation that is not proved.
 *
 * @throws EnvironmentError without Java or z3
 * @throws RefusedError, ParseError for a text that the prover cannot translate
 */
export async function runProof(
  home: string,
  module: string,
  io: CommandIo,
  options: Partial<ProveOptions> = {},
) {
  io.stderr(`${module}: proving\n`);
  const file = join(home, "proofs", `${module}.tla`);
  const tree = await readProof(file, await locateModelChecker(io.env));
  const z3 = await chooseZ3(io.env, (line) => io.stderr(`${line}\n`));
  const workers = availableParallelism();
  const result = await prove(tree, { z3, workers, stopsEarly: true, ...options });
  return { file, tree, z3, result };
}
