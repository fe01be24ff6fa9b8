/** `npm start` says "linearizable" only if the whole theorem is proved for the present text. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { recordClientProof } from "../../src/cli/model/record-clients.ts";
import { proveClients } from "../../src/cli/start/client-proof.ts";
import { CLIENT_PROOF, listUnrecorded } from "../../src/tla/edits/proved-text.ts";
import { locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";
import { Z3 } from "../prove/prover/tools.ts";
import { isLong } from "../sample.ts";
import { test } from "../temporary.ts";

const SLOW = { timeout: 1_200_000 };
const io = { stdout: () => {}, stderr: () => {}, env: process.env, color: false };

const UNSAFE_EDITS = [
  ["RaftWithClients", "LeadersAppendRequests /\\ FollowLog", "FollowLog"],
  ["RaftReads", "confirmedRound[s][p] >= read.round", "confirmedRound[s][p] >= 0"],
  ["Raft", "vote \\in {Nil, m.from}", "TRUE"],
] as const;

function editCopy(folder: string, module: string, from: string, to: string): string {
  const home = join(folder, "spec");
  cpSync("spec", home, { recursive: true });
  const file = specFile(`${module}.tla`, specFolders(home));
  writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
  return home;
}

const readProofModules = (home: string) => readModules(CLIENT_PROOF, specFolders(home));
const listEdited = (home: string) => listUnrecorded(home, readProofModules(home));

async function proveForStart(home: string) {
  const sany = await locateModelChecker(process.env);
  return await proveClients(home, { ...Z3, workers: 1 }, sany, expect.unreachable);
}

test("the record is current, so no solver runs", async () => {
  expect(listEdited("spec"), "run: npx lockstep model --accept spec").toEqual([]);
  expect(await proveForStart("spec")).toMatchObject({ obligations: 0, notProved: [] });
});

test.for([...UNSAFE_EDITS, ["RaftLemmas", "EXTENDS", "EXTENDS Naturals,"] as const])(
  "the record does not fit after an edit of %s",
  ([module, from, to], { folder }) => {
    expect(listEdited(editCopy(folder, module, from, to))).toEqual([module]);
  },
);

test("a text that is proved gets a record", async ({ folder }) => {
  const home = editCopy(folder, "RaftLemmas", "EXTENDS", "EXTENDS Naturals,");

  await recordClientProof(home, readProofModules(home), io);

  expect(listEdited(home)).toEqual([]);
});

test.runIf(isLong).for(UNSAFE_EDITS)(
  "an unsafe edit of %s loses an obligation",
  SLOW,
  async ([module, from, to], { folder }) => {
    const proof = await proveForStart(editCopy(folder, module, from, to));

    expect(proof).toMatchObject({ edited: [module], notProved: [expect.anything()] });
  },
);

test.runIf(isLong)("a text that is not proved gets no record", SLOW, async ({ folder }) => {
  const home = editCopy(folder, ...UNSAFE_EDITS[0]);

  expect(await recordClientProof(home, undefined, io)).toEqual([
    expect.stringMatching(/^WITHDRAWN/),
  ]);
  expect(listEdited(home)).toEqual(["RaftWithClients"]);
});
