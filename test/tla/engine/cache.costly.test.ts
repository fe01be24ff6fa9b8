/** The cached code must give what the plain code gives. The models aim at what a cache could forget. */
import { describe, expect, test } from "vitest";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { UnreadError } from "../../../src/tla/parser/mistake.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";
import { listSeeds, sampled } from "../../sample.ts";
import { randomModel } from "../compiler/random-models.ts";
import { exploreEachWay, unanswered } from "./each-way.ts";
import { smallModel } from "./small-models.ts";

/** x is a function, y counts, and z changes by itself. So each step is met again with another z. */
function around(step: string, more = ""): string {
  return String.raw`VARIABLES y, z
    Init == x = [i \in 1..2 |-> [a |-> 0, b |-> 0]] /\ y = 0 /\ z = 0
    ${more}
    Step == ${step}
    Next == (Step /\ UNCHANGED z) \/ (z' = (z + 1) % 3 /\ UNCHANGED <<x, y>>)`;
}

interface CacheCase {
  readonly name: string;
  /** The action. It must assign x and y. */
  readonly step: string;
  readonly more?: string;
  readonly settings?: string;
  /** What is violated. By default nothing. */
  readonly kind?: string;
  /** Whether the cached code has no answer for some states. */
  readonly needsPlain?: boolean;
}

const Y = "y' = (y + 1) % 3";
const RAISE = String.raw`\E i \in 1..2 : x' = [x EXCEPT ![i].a = (@ + 1) % 3] /\ ${Y}`;

const CASES: readonly CacheCase[] = [
  {
    name: "a guard is true in several ways, whose number depends on the state",
    step: String.raw`Ready(y) /\ (\A i \in 1..2 : \E k \in 0..2 : k >= x[i].a) /\ ${RAISE}`,
    more: String.raw`Ready(n) == (n > 0 \/ z > 0 \/ n = z) /\ \E k \in 0..n : k <= z`,
  },
  {
    name: "a guard with alternatives has an ENABLED",
    step: String.raw`(y = 0 \/ ENABLED Try) /\ ${RAISE}`,
    more: String.raw`Try == (z = 1 \/ y = z) /\ y' = z`,
  },
  {
    name: "what follows a call depends on a bound name and on the state",
    step: String.raw`\E n \in 0..1 : Raise /\ y' = (y + n + z) % 3`,
    more: String.raw`Raise == \E i \in 1..2 : x' = [x EXCEPT ![i].a = (@ + 1) % 3]`,
  },
  {
    name: "one action is followed by two different ones",
    step: String.raw`((Raise /\ ${Y}) \/ (Raise /\ z = 1 /\ y' = 0))`,
    more: String.raw`Raise == \E i \in 1..2 : x' = [x EXCEPT ![i].a = (@ + 1) % 3]`,
  },
  {
    name: "a whole variable determines only a part of a later test",
    step: String.raw`(\A i \in DOMAIN x : x[i].a < 2 \/ x[i].b + z # 1) /\ ${RAISE}`,
  },
  {
    name: "two clauses of an EXCEPT change one element",
    step: String.raw`\E i, j \in 1..2 : x' = [x EXCEPT ![i].a = (@ + 1) % 4, ![j].a = (2 * @ + z) % 4] /\ ${Y}`,
  },
  {
    name: "a clause changes a part of what the one before it has set",
    step: String.raw`\E i, j \in 1..2 : x' = [x EXCEPT ![i] = [a |-> y, b |-> z], ![j].a = (@ + 1) % 3] /\ ${Y}`,
  },
  {
    name: "a clause reads all of what the one before it has changed",
    step: String.raw`\E i, j \in 1..2 : x' = [x EXCEPT ![i].a = y, ![j] = [@ EXCEPT !.b = x[j].a]] /\ ${Y}`,
  },
  {
    name: "a key of an EXCEPT is outside the domain",
    step: String.raw`x' = [x EXCEPT ![y].a = z] /\ ${Y}`,
    needsPlain: true,
  },
  {
    name: "a variable is assigned twice",
    step: String.raw`x' = [x EXCEPT ![1].a = y] /\ x' = [x EXCEPT ![1].a = z] /\ ${Y} /\ UNCHANGED <<x>>`,
  },
  {
    name: "an assignment reads a next value, and so does a later guard",
    step: String.raw`y' \in 0..2 /\ x' = [i \in 1..2 |-> [a |-> (y' + z) % 3, b |-> x[3 - i].a]] /\ x'[1].a # x[2].b`,
  },
  {
    name: "the disjuncts after an assignment assign in another order",
    step: String.raw`${Y} /\ \E i \in 1..2 : (x' = [x EXCEPT ![i].a = y'] /\ z # i) \/ (y' > z /\ x' = x)`,
  },
  {
    name: "a LET is evaluated at its first use, inside a quantifier",
    step: RAISE,
    more: String.raw`Inv == LET sum == x[1].a + x[2].a + z
             IN y = 0 \/ ((\A i \in 1..2 : sum + x[i].a < 9) /\ (\E i \in 1..2 : sum + i # 7 \/ y = 1))`,
    settings: "INVARIANT Inv",
  },
  {
    name: "a lazy function reads the state when it is applied",
    step: String.raw`LET f[n \in Nat] == IF n = 0 THEN z ELSE (f[n - 1] + x[1].a) % 3
          IN \E i \in 1..2 : f[y] # i /\ x' = [x EXCEPT ![i].a = f[i]] /\ ${Y}`,
  },
  {
    name: "a lazy set reads the state when it is an operand",
    step: String.raw`\E i \in 1..2 : Has(Above, i) /\ x' = [x EXCEPT ![i].a = y] /\ ${Y}`,
    more: String.raw`Above == {n \in Nat : n > z}
           Has(S, n) == \E k \in 0..1 : \A j \in {k, 1} : n + j - 1 \in S`,
  },
  {
    name: "an operator that is passed reads the state",
    step: String.raw`\E i \in 1..2 : x' = [x EXCEPT ![i].a = Fold(LAMBDA n : n + z, 2) % 3] /\ ${Y}`,
    more: `RECURSIVE Fold(_, _)
           Fold(F(_), n) == IF n = 0 THEN y ELSE F(Fold(F, n - 1))`,
  },
  {
    name: "an interval and its listed form are one value",
    step: String.raw`\E S \in {0, 1} : x' = [x EXCEPT ![1].a = IF S = 0 THEN 0..z ELSE {n \in 0..2 : n <= z}] /\ ${Y}`,
    more: "Same == [][x[2] = x'[2] /\\ (y' = y => x' = x)]_<<x, y>>",
    settings: "PROPERTY Same",
  },
  {
    name: "a state has a lazy set",
    step: String.raw`x' = [x EXCEPT ![1].a = SUBSET (0..y)] /\ ${Y}`,
  },
  {
    name: "a lazy set repeats its elements until its state is complete",
    step: String.raw`x' = UNION {0..z, 1..2} /\ \E n \in x' : y' = n`,
  },
  {
    name: "a state has a lazy function",
    step: String.raw`x' = [x EXCEPT ![1].a = Sums] /\ ${Y}`,
    more: `Sums == LET f[n \\in Nat] == n + z IN <<f>>
           Seen == <<y, z>>`,
    settings: "VIEW Seen",
    needsPlain: true,
  },
  {
    name: "a second equation gives the same set in another form",
    step: String.raw`x' = {1, 2} /\ x' = 1..2 /\ y' \in UNION {x', {1}}`,
    needsPlain: true,
  },
  {
    name: "a LET has definitions that read the state and are not used",
    step: String.raw`x' = x /\ y' = Following(y)`,
    more: String.raw`Following(n) == LET f == [k \in 1..3 |-> k + z]
                               g == [k \in 1..3 |-> f[k]]
                           IN IF \A k \in 1..2 : LET h == {j \in Nat : j > z} IN k > n THEN 1 ELSE (n + 1) % 3`,
  },
  {
    name: "an assignment fails in a late state, before a guard that is false",
    step: String.raw`x' = [x EXCEPT ![1].a = 6 \div (4 - y - z)] /\ y < 2 /\ ${Y}`,
    kind: "error",
    needsPlain: true,
  },
  {
    name: "a next value is read before it is assigned, in a late state",
    step: String.raw`x' = [x EXCEPT ![1].a = IF y + z = 4 THEN y' ELSE 1] /\ ${Y}`,
    kind: "error",
    needsPlain: true,
  },
  {
    name: "an invariant is false in a late state",
    step: RAISE,
    more: String.raw`Inv == \A i \in 1..2 : x[i].a + x[3 - i].a + z < 6`,
    settings: "INVARIANT Inv",
    kind: "invariant",
  },
  {
    name: "a type invariant is false after many members",
    step: String.raw`\E i \in 1..2, n \in 0..1 : x' = [x EXCEPT ![i].a = @ + n, ![i].b = y] /\ ${Y}`,
    more: String.raw`Inv == x \in [1..2 -> [a : 0..8, b : Nat]]`,
    settings: "INVARIANT Inv",
    kind: "invariant",
  },
  {
    name: "a property is false of a step to a known state",
    step: RAISE,
    more: String.raw`Grows == [][x' = x \/ z < 2 \/ x[1].a + x[2].a < 4]_x`,
    settings: "PROPERTY Grows",
    kind: "property",
  },
  {
    name: "constraints and a view",
    step: RAISE,
    more: `Low == x[1].a + z < 4
           Slow == x'[2].a + y # 3
           Seen == <<x, y>>`,
    settings: "CONSTRAINT Low\nACTION_CONSTRAINT Slow\nVIEW Seen",
  },
];

describe("the cached code agrees with the plain code", () => {
  // A step is cached in parts only if nothing follows it in its action. So each is tried in both ways.
  const forms = CASES.flatMap((each) => [
    { ...each, form: "followed by a conjunct", text: around(each.step, each.more) },
    { ...each, form: "as a whole action", text: asWholeAction(each) },
  ]);

  // The two forms take turns.
  sampled(forms, (_, position) => position % 4 === 0 || position % 4 === 3)(
    "$name, $form",
    async ({ text, settings = "", kind, needsPlain = false }) => {
      const model = await smallModel({ text, settings });
      const { violation, distinctStates } = exploreEachWay(model);
      expect(violation?.kind).toBe(kind);
      expect(distinctStates).toBeGreaterThan(2);
      expect(unanswered(model).plain > 0).toBe(needsPlain);
    },
  );

  test("on random models", { timeout: 3_600_000 }, async () => {
    const parser = await parserInNode();
    const all = { plain: 0, explored: 0 };
    for (const seed of listSeeds({ daily: 20, long: 100, soak: 1000 })) {
      const files = randomModel(seed);
      try {
        const spec = resolveSpec(parser, "Root", (name) => files[`${name}.tla`]);
        const configuration = parseConfiguration(files["Root.cfg"] ?? "");
        const model = compileModel({ spec, configuration, namesInnerActions: true });
        exploreEachWay(model);
        const { plain, explored } = unanswered(model);
        all.plain += plain;
        all.explored += explored;
      } catch (error) {
        if (error instanceof RefusedError || error instanceof UnreadError) continue;
        const replay = `LOCKSTEP_RANDOM_MODELS=${seed} npx vitest run random-models`;
        throw new Error(replay, { cause: error });
      }
    }
    // A cache that never answers would agree too.
    expect(all.plain).toBeLessThan(all.explored / 4);
  });
});

test("an ENABLED fails at an assignment that has no value, although nothing reads it", async () => {
  const text = String.raw`---- MODULE E ----
EXTENDS Naturals
VARIABLES n, s
Init == n = 0 /\ s = {}
Next == n < 2000 /\ n' = n + 1 /\ s' = IF n = 1500 THEN 7 ELSE s
Inv == ENABLED (s' = s \cup {1} /\ n' = n)
====`;
  const spec = resolveSpec(await parserInNode(), "E", (name) => (name === "E" ? text : undefined));
  const configuration = parseConfiguration(
    "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE",
  );

  const model = compileModel({ spec, configuration, namesInnerActions: true });

  expect(() => exploreEachWay(model)).toThrow(/^A set was expected, but found 7/);
});

function asWholeAction({ step, more }: CacheCase): string {
  return around(`z' = z /\\ ${step}`, more)
    .replace("z' = z /\\ \\E i \\in 1..2 :", "\\E i \\in 1..2 : z' = z /\\")
    .replace("(Step /\\ UNCHANGED z)", "Step");
}
