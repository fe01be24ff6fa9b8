/** `prove --recheck`. `npm test` has a stand-in for cvc5, and the nightly run has the program. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scriptOfAxiom } from "../../../src/prove/prover/finite-sets.ts";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import { prove } from "../../../src/prove/prover/prove.ts";
import { confirmsAxiom } from "../../../src/prove/prover/second-solver.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { nightly } from "../../nightly.ts";
import { CVC5, treeOf, writeModules, Z3 } from "./tools.ts";

const PROOF = String.raw`EXTENDS Naturals, FiniteSets
CONSTANTS Server, Nil
ASSUME IsFiniteSet(Server) /\ Nil \notin Server
INSTANCE Counting
VARIABLE n
Init == n = 0
Next == n' = n + 1
IsNatural == n >= 0
ProofInit == Init
ProofNext == Next
Shapes == n \in Nat
Types == <<>>
Lemmas == <<IsNatural>>
IsNaturalBy == <<LargeSetsMeet>>
Consequences == <<>>
Steps == <<>>
TwoApartMeet ==
  \A A, B, U, W \in SUBSET Server :
    (/\ 2 * Cardinality(A \cap U) > Cardinality(U) /\ 2 * Cardinality(B \cap W) > Cardinality(W)
     /\ Cardinality((U \ W) \cup (W \ U)) <= 2) => \E s \in A : s \in B
HalvesMeet ==
  \A A, B \in SUBSET Server : Cardinality(A) + Cardinality(B) >= Cardinality(Server) => \E s \in A : s \in B`;

const counter = () => treeOf(join(writeModules({ Counter: PROOF }), "Counter.tla"));

test.skipIf(process.platform === "win32")("only the answer unsat confirms", async () => {
  const tree = await counter();
  const recheck = async (answer: string) => {
    const cvc5 = join(writeModules({}), "cvc5");
    writeFileSync(cvc5, `#!/bin/sh\necho '${answer}'\n`, { mode: 0o755 });
    return (await prove(tree, { ...Z3, cvc5, only: /Next|axiom/ })).recheck;
  };
  expect(await recheck("unknown")).toMatchObject({
    obligations: 0,
    notConfirmed: [{ lemma: "LargeSetsMeet" }, { lemma: "IsNatural", action: "Next" }],
  });
  await expect(recheck('(error "x")\nunsat')).rejects.toThrow("cvc5 gave no verdict");
});

nightly("cvc5 proves every axiom, and no false one", { timeout: 600_000 }, async () => {
  const syntax = new Syntax(await counter());
  const { axioms } = outlineOf(syntax);
  const proved: string[] = [];
  for (const name of [...axioms, "TwoApartMeet", "HalvesMeet"]) {
    if (await confirmsAxiom(CVC5, scriptOfAxiom(syntax, name))) proved.push(name);
  }
  expect(proved).toEqual(axioms);
  expect(axioms).toHaveLength(8);
});
