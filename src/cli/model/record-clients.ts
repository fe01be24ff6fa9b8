/** Keeps proved.json true. `lockstep start` claims linearizability by that record. */
import { claimOf } from "../../prove/prover/kinds.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { locateTable } from "../../tla/edits/accepted.ts";
import {
  CLIENT_PROOF,
  listUnrecorded,
  PROVED_FILE,
  recordProof,
} from "../../tla/edits/proved-text.ts";
import type { Modules } from "../../tla/edits/uses.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import type { CommandIo } from "../command.ts";
import { writeOut } from "../out-folder.ts";
import { runProof } from "./safety-proofs.ts";

/**
 * Proves Linearizability again after an edit of any module that it reads. A safe edit of Raft may
 * need a new lemma there. So a failure only leaves the old record, which no longer fits.
 *
 * @param proved the modules, if the whole proof has just held for them
 * @returns the lines for the report
 */
export async function recordClientProof(
  home: string,
  proved: Modules | undefined,
  io: CommandIo,
): Promise<string[]> {
  if (listUnrecorded(home, readModules(CLIENT_PROOF, specFolders(home))).length === 0) return [];

  const modules = proved ?? (await proveAgain(home, io));
  if (typeof modules === "string") {
    const command = keepWhole("lockstep prove Linearizability");
    return [`WITHDRAWN: Linearizability is not proved for this text. ${modules} Run: ${command}`];
  }
  writeOut(locateTable(home, PROVED_FILE), recordProof(modules), "edit a copy of the folder");
  return [`Linearizability is proved for this text. Commit spec/data/${PROVED_FILE}.`];
}

/** @returns the modules that are proved, or why they are not */
async function proveAgain(home: string, io: CommandIo) {
  try {
    const { tree, result } = await runProof(home, CLIENT_PROOF, io);
    const [lost] = result.notProved;
    return lost === undefined ? tree.modules : `This is lost: ${claimOf(lost)}.`;
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    return error.message;
  }
}
