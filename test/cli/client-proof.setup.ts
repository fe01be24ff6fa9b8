/** Edited copies of the specification, for the tests of the record of linearizability. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { proveClients } from "../../src/cli/start/client-proof.ts";
import { CLIENT_PROOF, listUnrecorded } from "../../src/tla/edits/proved-text.ts";
import { locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";
import { Z3 } from "../prove/prover/tools.ts";

export const io = { stdout: () => {}, stderr: () => {}, env: process.env, color: false };

export const UNSAFE_EDITS = [
  ["RaftWithClients", "LeadersAppendRequests /\\ FollowLog", "FollowLog"],
  ["RaftReads", "confirmedRound[s][p] >= read.round", "confirmedRound[s][p] >= 0"],
  ["Raft", "vote \\in {Nil, m.from}", "TRUE"],
] as const;

export function editCopy(folder: string, module: string, from: string, to: string): string {
  const home = join(folder, "spec");
  cpSync("spec", home, { recursive: true });
  const file = specFile(`${module}.tla`, specFolders(home));
  writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
  return home;
}

export const readProofModules = (home: string) => readModules(CLIENT_PROOF, specFolders(home));
export const listEdited = (home: string) => listUnrecorded(home, readProofModules(home));

export async function proveForStart(home: string) {
  const sany = await locateModelChecker(process.env);
  return await proveClients(home, { ...Z3, workers: 1 }, sany, expect.unreachable);
}
