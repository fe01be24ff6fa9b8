/** Models of a few lines, in which the order and the time of evaluation decide the result. */
import { describe, expect, test } from "vitest";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { explore } from "../../../src/tla/engine/search.ts";
import { show } from "../../../src/tla/engine/show.ts";
import { ALTERNATIVE } from "../../../src/tla/engine/spec.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { exploreEachWay } from "./each-way.ts";
import { summary } from "./explored.ts";
import { CASES, INV, STILL, textOf } from "./small-models.setup.ts";
import { smallModel, smallSpec } from "./small-models.ts";

describe.each(CASES)("$name", (model) => {
  test("the engine has TLC's result, or reports the model as unsupported", async () => {
    const result = smallModel(model).then((spec) => textOf(summary(exploreEachWay(spec))));
    if (model.unsupported === undefined)
      return expect(await result).toBe(model.engine ?? model.tlc);
    await expect(result).rejects.toThrow(RefusedError);
    await expect(result).rejects.toThrow(model.unsupported);
  });
});

describe("a counterexample has the states that the search met", () => {
  async function traceOf(text: string, settings: string): Promise<string[] | undefined> {
    const { violation } = exploreEachWay(await smallModel({ text, settings }));
    return violation?.trace.map(({ action, state }) => `${action} ${show(state.x as Value)}`);
  }

  const VIEWED = "Init == x = <<0, 0>>\nView == x[1]\n";

  test("its last step violates the property, also if an earlier one has the same view", async () => {
    const text = String.raw`${VIEWED}Good == x' = <<1, 0>>
      Bad == x' = <<1, 1>>
      Next == Good \/ Bad
      Keeps == [][x'[2] = x[2]]_x`;
    expect(await traceOf(text, "VIEW View PROPERTY Keeps")).toEqual([
      "null <<0, 0>>",
      "Bad <<1, 1>>",
    ]);
  });

  test("its last step violates the property, also if an earlier one is symmetric", async () => {
    const text = String.raw`CONSTANT S
      Init == x \in S
      Stay == x' = x
      Move == x' \in S \ {x}
      Next == Stay \/ Move
      Keeps == [][FALSE]_x
      Symmetry == Permutations(S)`;
    const settings = "CONSTANT S = {s1, s2} SYMMETRY Symmetry PROPERTY Keeps";
    expect(await traceOf(text, settings)).toEqual(["null s1", "Move s2"]);
  });

  test.each(["CONSTRAINT Within", "ACTION_CONSTRAINT StaysWithin"])(
    "it does not pass through a state with the same view that %s excludes",
    async (constraint) => {
      const text = String.raw`${VIEWED}Next == \E i \in {0, 1} : x' = <<x[1] + 1, x[2] + i>>
        Within == x # <<1, 0>>
        StaysWithin == Within'
        Inv == x[1] < 2`;
      expect(await traceOf(text, `VIEW View ${INV} ${constraint}`)).toEqual([
        "null <<0, 0>>",
        "Next <<1, 1>>",
        "Next <<2, 1>>",
      ]);
    },
  );
});

test.each(["S", "{<<s>> : s \\in S}", "{{s} : s \\in S}"])(
  "a function on %s does not depend on the model values of an earlier model",
  async (domain) => {
    const text = `CONSTANT S\nInit == x = [k \\in ${domain} |-> 0]\nNext == x' = x`;
    for (const name of ["a_1", "b_1", "a_1"]) {
      const spec = await smallSpec({ text, settings: `CONSTANT S = {${name}}` });
      expect(explore(spec).violation).toBe(null);
    }
  },
);

describe("a definition with an alternative", () => {
  async function violated(definitions: string, replaced: string): Promise<string | undefined> {
    const model = { text: `${STILL}${definitions}`, settings: INV };
    const spec = await smallSpec(model, { alternatives: "Forgotten" }, [[ALTERNATIVE, replaced]]);
    return explore(spec).violation?.name;
  }

  const RULE = "Rule(a, b) == a = 0 \\/ b = 0\nForgottenRule(a, b) == FALSE\n";

  test.each([
    ["is called", `${RULE}Inv == Rule(x, 1)`],
    ["gets an operand that it skips", `${RULE}Inv == Rule(x, 1 \\div x)`],
    ["is a literal", "Rule == 0\nForgottenRule == 1\nInv == Rule = x"],
    ["is a constant", "Rule == {0}\nForgottenRule == {}\nInv == x \\in Rule"],
  ])("is replaced on request if it %s", async (_, definitions) => {
    expect(await violated(definitions, "")).toBe(undefined);
    expect(await violated(definitions, "Rule")).toBe("Inv");
  });
});
