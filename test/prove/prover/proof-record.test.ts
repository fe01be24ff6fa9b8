/** A record spares only the work that a change cannot have made wrong. */
import { appendFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { nightly } from "../../nightly.ts";
import { recordBeside } from "../../record.ts";
import { digestOfModule } from "../../spec/module-digest.ts";
import { digestsOfTools, type Inputs, type ProofRecord, proveWhatChanged } from "./proof-record.ts";
import { treeOf, writeModules } from "./tools.ts";

const isOnRecord = recordBeside(import.meta.filename);

const SPEC = String.raw`EXTENDS Naturals, FiniteSets
CONSTANTS Server, Nil
ASSUME IsFiniteSet(Server) /\ Nil \notin Server
VARIABLE n
Init == n = 0
Next == n < 3 /\ n' = n + 1
IsBounded == n <= 3`;

const PROOF = String.raw`EXTENDS Counter
ProofInit == Init
ProofNext == Next
Shapes == n \in Nat
Types == <<>>
Lemmas == <<IsBounded>>
Consequences == <<>>
Steps == <<>>`;

/** Gives a function that proves the counter with this spec. */
function counter(spec: string) {
  const folder = writeModules({ Counter: spec, CounterProof: PROOF });
  const inputs = { modules: digestOfModule("CounterProof", [folder]), prover: "1", solver: "1" };
  return (known?: ProofRecord, changed: Partial<Inputs> = {}) =>
    proveWhatChanged(known, { ...inputs, ...changed }, () =>
      treeOf(join(folder, "CounterProof.tla")),
    );
}

test("a broken module fails, although its proof is on record", async () => {
  if (isOnRecord(digestsOfTools())) return;
  const { record, work } = await counter(SPEC)();
  expect(work).toBe("proved");
  await expect(counter(SPEC.replace("n < 3", "n < 4"))(record)).rejects.toThrow(
    "CounterProof is not proved: IsBounded in Next.",
  );
});

test("a proof is read again only if its modules, the prover or the solver have changed", async () => {
  const inputs = { modules: "1", prover: "1", solver: "1" };
  const record = { ...inputs, obligations: "1" };
  const run = (changed: Partial<Inputs>) =>
    proveWhatChanged(record, { ...inputs, ...changed }, () => Promise.reject(new Error("read")));
  expect(await run({})).toEqual({ record, work: "nothing" });
  for (const name of Object.keys(inputs)) {
    await expect(run({ [name]: "2" })).rejects.toThrow("read");
  }
});

// `npm test` has the two tests above. Each run here starts z3.
nightly("z3 proves again only if the obligations or the solver have changed", async () => {
  const run = counter(SPEC);
  const { record } = await run();
  expect(await run(record, { prover: "2" })).toEqual({
    record: { ...record, prover: "2" },
    work: "translated",
  });
  const ofOlderProver = { ...record, prover: "0", obligations: "0" };
  expect(await run(ofOlderProver)).toEqual({ record, work: "proved" });
  expect((await run(record, { solver: "2" })).work).toBe("proved");
});

test("the digests notice a change of the prover, of its parser and of its solver", () => {
  const copy = writeModules({});
  for (const folder of ["prove/prover", "tla/compiler"]) {
    cpSync(join(packageFolder(), "src", folder), join(copy, folder), { recursive: true });
  }
  expect(digestsOfTools(copy)).toEqual(digestsOfTools());
  const changedBy = (file: string) => {
    const before = digestsOfTools(copy);
    appendFileSync(join(copy, file), "// changed\n");
    const after = digestsOfTools(copy);
    return (["prover", "solver"] as const).filter((name) => before[name] !== after[name]);
  };
  expect(changedBy("prove/prover/translator.ts")).toEqual(["prover"]);
  expect(changedBy("tla/compiler/xml.ts")).toEqual(["prover"]);
  expect(changedBy("prove/prover/solver.ts")).toEqual(["prover", "solver"]);
  expect(changedBy("tla/compiler/hoisting.ts")).toEqual([]);
});
