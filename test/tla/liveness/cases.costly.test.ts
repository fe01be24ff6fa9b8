/** Liveness, ENABLED and TLCGet on models of a few lines. The long run also asks TLC. */
import { describe, expect, test } from "vitest";
import { holdsOnLasso } from "../../../src/tla/engine/liveness/evaluate.ts";
import { explore } from "../../../src/tla/engine/search.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { HelperThreads } from "../../../src/tla/model-check/compiled/helper-threads.ts";
import { outcomeOf } from "../engine/each-way.ts";
import { compileTexts } from "./both-engines.ts";
import { AS_IN_TLC, check, INV, makeModel, makeTwins, type Twins, tla } from "./cases.setup.ts";

/** The pinned TLC rejects these, or would multiply out 2 ^ 40 cases. In `Can`, it substitutes inside ENABLED. */
const BEYOND_TLC: readonly Twins[] = [
  // No behavior of these two is fair, but safety does not depend on that.
  [tla`Spec == Safe /\ <>FALSE ; P == \A m, n \in 0 .. $ : [][x = m => x' + n < 3]_x`, "0", "1"],
  [tla`Spec == Safe /\ <>FALSE ; P == \A n \in 0 .. 4 : n > $ => [](x # n) /\ <>(x = n)`, "2", "1"],
  ["Leads(A, B) == A ~> B ; P == LET n == $ IN Leads(x = 0, x = n)", "1", "2"],
  [
    tla`Fair(A) == SF_x(A) ; Spec == Safe /\ Fair(Flip) /\ Fair($) ; P == <>[](x = 2)`,
    "Leave",
    "Flip",
  ],
  ["I == INSTANCE Inner WITH a <- x, b <- x ; P == I!CanGoUp = (x = $)", "0", "3", INV],
  ["P == (<>(x = 2)) <=> <>[](x = $)", "2", "1"],
  ["P == IF x = $ THEN <><<Flip>>_x ELSE <><<Leave>>_x", "0", "1"],
  [tla`Each(F(_)) == \A n \in 0 .. $ : F(n) ; P == Each(LAMBDA n : <>(x = n))`, "1", "2"],
  [tla`P == \E n \in $ .. 40 : []<>(x = n) /\ <>[](x <= n)`, "1", "2"],
  [tla`P == (\A n \in 1 .. 40 : $_x(Leave /\ x' = n)) => <>(x = 2)`, "SF", "WF"],
  ['P == TLCGet("config").mode = "$"', "bfs", "simulate", INV],
];

test.for([...AS_IN_TLC, ...BEYOND_TLC])("%s holds with %s, and not with %s", (twins) => {
  expect(makeTwins(twins).map(check)).toEqual([expect.stringMatching(/^[1-9]/), "fail"]);
});

test.each([
  [
    "CONSTANT S ; Y == Permutations(S) ; P == <>(x = 1)",
    "CONSTANT S = {s1, s2} SYMMETRY Y",
    /SYMMETRY is unsupported.*merges states/,
  ],
  [tla`P == \EE y : <>(x = y)`, "", /\\EE .*line 8/],
  [tla`P == \A n \in {x} : <>(x = n)`, "", /set is not constant.*line 8/],
  ["P == [][(ENABLED Flip)']_x", "", /ENABLED under a prime/],
  ['P == <>(TLCGet("level") = 2)', "", /in liveness/],
  ['P == TLCGet("distinct") = 2', "", /TLCGet\("distinct"\).*line 8/],
  ["P == <>(x = 1)", INV, /Name it after PROPERTY/],
  [tla`Spec == Safe /\ WF_x(x = 0) ; P == <>(x = 1)`, "", /met in the fairness/],
  [tla`Spec == Safe /\ \A n \in {1} : x = n /\ WF_x(Flip) ; P == x = 1`, "", /of this form/],
  ["P == TLCSet(1, x)", "", /TLCSet outside an ASSUME/],
  ["I == INSTANCE Inner WITH a <- 0, b <- x ; P == I!Fair", "", /by a constant/],
  [
    tla`Spec == Safe /\ \A n \in {2} : [](x # n) ; P == [](x # 2)`,
    "",
    /specification with a temporal formula/,
  ],
])("%s is unsupported", (text, more, message) => {
  expect(() => check(makeModel(text, `PROPERTY P ${more}`))).toThrow(message);
});

describe("a counterexample", () => {
  const find = (text: string) => {
    const { violation } = explore(compileTexts(makeModel(text)));
    return { ...violation, trace: violation?.trace.map(({ state }) => state.x) };
  };

  test("is a short prefix, and a loop or stuttering", () => {
    expect(find("P == <>(x = 2)")).toMatchObject({
      name: "P",
      trace: [0, 1],
      loop: { start: 0, action: "Flip" },
    });
    expect(find("P == []<>(x = 0)")).toMatchObject({
      trace: [0, 1, 2],
      loop: { start: 2, action: null },
    });
  });

  test("of an error leads to the state that has it", () => {
    expect(find("P == <>(<<FALSE>>[x + 1])")).toMatchObject({ kind: "error", trace: [0, 1] });
  });

  test("is not reported if the plain code does not confirm it", () => {
    const { cached } = compileTexts(makeModel("P == <>(x = 2)"));
    const model = { ...compileTexts(makeModel("P == <>(x = 1)")), ...(cached && { cached }) };
    expect(() => explore(model, { tuning: { plainStates: 0 } })).toThrow("does not violate P");
  });

  test.each([
    ["WF", true],
    ["SF", false],
  ])("is checked for %s by its definition", (kind, isFair) => {
    const liveness = compileTexts(
      makeModel(tla`Spec == Safe /\ ${kind}_x(Leave) ; P == <>FALSE`),
    ).liveness?.();
    expect(liveness && holdsOnLasso(liveness.fairness, [{ x: 0 }, { x: 1 }, { x: 0 }], 0)).toBe(
      isFair,
    );
  });

  test("is found among infinitely many states", () => {
    expect(find(tla`Spec == x = 0 /\ [][x' = x + 1]_x ; P == <>(x = 5)`).trace).toEqual([0]);
  });
});

describe("a larger graph", () => {
  const makeRing = (property: string) =>
    compileTexts(
      makeModel(
        tla`Up == x' = (x + 1) % 20000 ; Spec == x \in 0 .. 9999 /\ [][Up]_x /\ WF_x(Up) ; P == ${property}`,
      ),
    );

  test.each(["[]<>(x = 7)", "x = 3 ~> [](x > 0)"])(
    "gives the same result with helpers: %s",
    (property) => {
      const model = makeRing(property);
      const helpers = new HelperThreads(model.code, 2, { aloneSeconds: 0, patience: Infinity });
      try {
        expect(outcomeOf(model, { helpers })).toEqual(outcomeOf(model, {}));
        expect(helpers.taken).toBeGreaterThan(0);
      } finally {
        helpers.close();
      }
    },
  );

  test("has no verdict if the memory runs out in the search for loops", () => {
    const onProgress = ({ queue }: { queue: number }) => {
      if (queue === 0 && ++atEnd > 1) throw new RangeError("Array buffer allocation failed");
    };
    let atEnd = 0;
    const model = compileTexts(
      makeModel(tla`Spec == x \in 1 .. 20000 /\ [][FALSE]_x ; P == []<>(x > 0)`),
    );
    expect(() => exploreCompiled(model, { onProgress })).toThrow(
      /no verdict.*memory ran out.*liveness/i,
    );
  });
});

test.each([
  [tla`Spec == Safe /\ WF_x(x' = 7) ; P == <>(x = 9)`, "PROPERTY P", /No behavior .* is fair/],
  ["C == x < 2 ; P == <>(x = 1)", "PROPERTY P CONSTRAINT C", /within the constraints/],
  [
    tla`P == (CHOOSE s \in {"b", "a"} : TRUE) = (CHOOSE s \in {"a", "b"} : TRUE)`,
    INV,
    /several witnesses/,
  ],
])("the pass of %s has a warning", (text, settings, warning) => {
  const { result, warnings } = exploreCompiled(compileTexts(makeModel(text, settings)));
  expect([result, warnings?.[0]]).toEqual(["pass", expect.stringMatching(warning)]);
});

test("a violation without fairness comes with advice", () => {
  const { warnings } = exploreCompiled(compileTexts(makeModel("Spec == Safe ; P == <>(x = 1)")));
  expect(warnings).toEqual([expect.stringContaining("has no fairness")]);
});

test("a model with only assumptions has their verdict", () => {
  const results = ["1", "2"].map((n) => check({ root: `ASSUME 1 = ${n}`, settings: "" }));
  expect(results).toEqual(["0", "error"]);
});

test("a replacement reaches the original through an INSTANCE in a LET", () => {
  const inner = "VARIABLE x\nTurn == x' = x + 1\nSpec == x = 0 /\\ [][Turn]_x";
  const root = ", Inner\nShort == LET I == INSTANCE Inner IN x < 3 /\\ I!Turn";
  expect(check({ root, inner, settings: "SPECIFICATION Spec CONSTANT Turn <- Short" })).toBe("4");
});
