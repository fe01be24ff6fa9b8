/** Each thing that the contract allows a host has an unsafe twin, which is not proved. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { executeHostWrites } from "../../../src/prove/code-proof/host-freedoms.ts";
import { load } from "../../../src/prove/code-proof/program.ts";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { Spec } from "../../../src/prove/code-proof/spec.ts";
import { prove } from "../../../src/prove/prover/prove.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, writeModules, Z3 } from "../prover/tools.ts";
import {
  CHANGE_IS_COMMITTED,
  CHANGE_IS_DURABLE,
  GUARDS_OF_ADDRESSES,
} from "./host-freedoms.edits.ts";

const core = readSources(join(packageFolder(), "src", "core"));
const SPEC = join(packageFolder(), "spec");
const tree = () => treeOf(join(SPEC, "proofs", "CodeLemmas.tla"));
const LONG = { timeout: 1_200_000 };

/** A proof in a copy of the spec, from which a text is removed. */
function treeWithout(proof: string, file: string, text: string) {
  const folder = writeModules({});
  cpSync(SPEC, folder, { recursive: true });
  const module = readFileSync(join(folder, file), "utf8");
  expect(module.split(text)).toHaveLength(2);
  writeFileSync(join(folder, file), module.replace(text, ""));
  return treeOf(join(folder, "proofs", proof));
}

test.each(GUARDS_OF_ADDRESSES)(
  "an entry for addresses %s is not proved safe",
  LONG,
  async (_, guard, lemma) => {
    const twin = await treeWithout("RaftCompleteProof.tla", "extensions/RaftAddresses.tla", guard);
    const only = new RegExp(`^${lemma}:ClientRequest`);
    const { notProved } = await prove(twin, { ...Z3, only, attempts: 1 });
    expect(notProved).toMatchObject([{ lemma }]);
  },
);

test("clientRequest is not proved for addresses during a change", LONG, async () => {
  const twin = await treeWithout("CodeLemmas.tla", "proofs/Code.tla", CHANGE_IS_COMMITTED);
  const { functions } = await proveCode(core, twin, { ...Z3, only: /^clientRequest/, attempts: 1 });
  expect(functions[0]?.lost.map(({ name }) => name)).toContain("CompleteNext has these arguments");
});

test("a commit by members that a crash takes back is not proved to stay", LONG, async () => {
  const twin = await treeWithout("CodeLemmas.tla", "proofs/Code.tla", CHANGE_IS_DURABLE);
  const { functions } = await proveCode(core, twin, { ...Z3, only: /^LostSteps/, attempts: 1 });
  expect(functions[0]?.lost.map(({ name }) => name)).toContain("the same LatestChange");
});

test("a host may not write the vote, or that it has changed", LONG, async () => {
  const subject = { program: load(core), spec: new Spec(await tree()) };
  const open = (field: string) =>
    executeHostWrites(subject, [field]).obligations.map(({ name }) => name);
  expect(open("knownLeader")).not.toContain("SameVote");
  expect(open("votedFor")).toContain("SameVote");
  expect(open("output.voteChanged")).toContain("VoteIsSaved");
});
