/**
 * `lockstep model --accept FOLDER`. Once an edit is accepted, checks that have a copy of the old text
 * pass again. So the proofs, which read the text itself, must first show that the edit is safe.
 */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { describeProof } from "../../prove/prover/describe-proof.ts";
import { claimOf } from "../../prove/prover/kinds.ts";
import { readProof } from "../../prove/prover/modules.ts";
import { prove } from "../../prove/prover/prove.ts";
import { ParseError } from "../../tla/compiler/sany.ts";
import { ACCEPTED_FILE, acceptEdits, findHome } from "../../tla/edits/accepted.ts";
import { findUneditedCopies } from "../../tla/edits/find-edits.ts";
import type { Unit } from "../../tla/edits/outline.ts";
import { listEvaluated } from "../../tla/edits/unchecked.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { locateModelChecker } from "../../tla/model-check/check-model.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { writeOut } from "../out-folder.ts";
import { quoted } from "../quoted.ts";
import { chooseZ3 } from "../z3.ts";

/** The quickest comes first. */
const SAFETY_PROOFS = ["RaftProof", "RaftCompleteProof", "SafeRaftProof"];

/** @throws CommandError if the folder is not a spec, or an edit cannot be read */
export async function acceptSpec(folder: string, io: CommandIo): Promise<ExitCode> {
  const home = findHome(join(folder, "Raft.tla"));
  if (home === undefined)
    throw badInput(`--accept ${folder}: name Lockstep's folder spec, or a whole copy of it.`);
  try {
    return await proveAndAccept(home, io);
  } catch (error) {
    const isOfModule = error instanceof RefusedError || error instanceof ParseError;
    throw isOfModule ? badInput(error.message) : error;
  }
}

async function proveAndAccept(home: string, io: CommandIo): Promise<ExitCode> {
  const { text, edited } = acceptEdits(home);
  const nameUnit = ({ name, module }: Unit) => `${name} of ${module}.tla`;
  const names = edited.map(nameUnit);
  const proved = new Set<string>();
  for (const proof of SAFETY_PROOFS) {
    const evaluated = listEvaluated(describeProof(proof, readModules(proof, specFolders(home))));
    const read = evaluated.map(nameUnit).filter((name) => names.includes(name));
    if (read.length === 0) continue;
    io.stderr(`${proof}: proving\n`);
    if (!(await runProof(join(home, "proofs", `${proof}.tla`), io))) return EXIT.violated;
    for (const name of read) proved.add(name);
  }
  writeOut(join(home, ACCEPTED_FILE), text, "edit a copy of the folder");
  for (const name of names) {
    const basis = proved.has(name)
      ? "Safety is proved with it."
      : "NOT CHECKED: no proof of safety reads it. Run the models that do.";
    io.stdout(`Accepted: ${name}. ${basis}\n`);
  }
  for (const line of describeUneditedCopies(home, edited)) io.stdout(`${line}\n`);
  if (names.length === 0) io.stdout("No definition is new or has changed.\n");
  return EXIT.holds;
}

/** A line for each copy that may lack an edit. Once that is accepted, no check names the copy. */
export function describeUneditedCopies(home: string, edited: readonly Unit[]): string[] {
  return findUneditedCopies(readModules("Raft", specFolders(home)), edited).map(
    ({ module, name, originals }) =>
      `NOT CHECKED: ${name} of ${module}.tla is unchanged, but stands for ${originals.join(", ")}. Repeat the edit there, or its checks may ignore it.`,
  );
}

/** @returns whether the proof holds. If not, it prints the first obligation that fails. */
async function runProof(file: string, io: CommandIo): Promise<boolean> {
  const tree = await readProof(file, await locateModelChecker(io.env));
  const z3 = await chooseZ3(io.env, (line) => io.stderr(`${line}\n`));
  const { notProved } = await prove(tree, {
    z3,
    workers: availableParallelism(),
    stopsEarly: true,
  });
  const [first] = notProved;
  if (first === undefined) return true;
  io.stdout(
    `NOT PROVED  ${claimOf(first)}\n` +
      "  Nothing is accepted. The edit is unsafe, or the proof needs a new lemma (docs/own-proofs.md).\n" +
      `  To repeat: lockstep prove ${quoted(file)} --only ${first.lemma}:${first.action}\n`,
  );
  return false;
}
