import { expect, test } from "vitest";
import { scriptOfAxiom } from "../../../src/prove/prover/finite-sets.ts";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import { confirmsAxiom } from "../../../src/prove/prover/second-solver.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { counter } from "./recheck.setup.ts";
import { CVC5 } from "./tools.ts";

test("cvc5 proves every axiom, and no false one", { timeout: 600_000 }, async () => {
  const syntax = new Syntax(await counter());
  const { axioms } = outlineOf(syntax);
  const proved: string[] = [];
  for (const name of [...axioms, "TwoApartMeet", "HalvesMeet"]) {
    if (await confirmsAxiom(CVC5, scriptOfAxiom(syntax, name))) proved.push(name);
  }
  expect(proved).toEqual(axioms);
  expect(axioms).toHaveLength(8);
});
