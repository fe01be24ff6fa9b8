import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { checkTexts } from "../../../src/tla/model-check/texts/check-texts.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { moduleText } from "./hard-cases.ts";

const parser = await parserInNode();

function checkWith(guard: string) {
  const text = `---- MODULE M ----
EXTENDS Naturals
VARIABLE copy
Init == copy = [s \\in 1..2 |-> 0]
Step(t) ==
  /\\ ${guard}

Next == \\E s \\in 1..2 : Step(s) /\\ UNCHANGED copy
====`;
  return checkTexts(parser, {
    root: "M",
    modules: { M: text },
    configuration: "INIT Init NEXT Next",
  });
}

test.each([
  ["copy[t] == 0", "Compare with =."],
  ["t == copy[1]", "Compare with =."],
  ["copy[t] != 0", "Write #"],
  ["\\A u in 1..2 : TRUE", "Write \\in."],
  ["copy(t) = 0", "Write copy[t]"],
  ["IF t = 1 THEN TRUE", "IF needs ELSE."],
  ["copy[t]' = 1", "Write copy' = [copy EXCEPT ![t] = …]."],
  ["copy'[t] = 1", "Write copy' = [copy EXCEPT ![t] = …]."],
  ["t = 1 and t = 2", "Write /\\"],
  ["t = 1 && t = 2", "Write /\\"],
  ["t = 1 /\\ t = 2 \\/ t = 3", "Add parentheses"],
  ["true", "Write TRUE."],
  ["Len(copy) = 2", "Add Sequences to EXTENDS"],
  ["cpoy[t] = 0", "Did you mean copy?"],
  ["copy[u] = 0", "bind it with \\E u"],
  ["copy[t] = 'none'", "double quotes"],
  ["(t = 1", "Close it with )."],
  ["t =", "Complete the expression"],
  ["copy'' = copy", "Remove one prime."],
  ["\\E t \\in 1..2 : TRUE", "Choose another name."],
  ["LET F(F) == 1 IN TRUE", "Choose another name."],
  ["LET f[p \\in {}] == 1 IN f[t, t] = 1", "For a tuple, write f[<<…>>]."],
  ["LET f[a, b \\in {}] == 1 IN f[t, t, t] = 1", "Give it 2 arguments."],
  ["t = 1 -> t = 2", "Write => for implies"],
  ["|{t}| >= 1", "Write Cardinality(S)"],
  ["t + |{t}| >= 1", "Write Cardinality(S)"],
  ["{t} / {1} = {}", "a \\ b for the difference"],
  ["t * -1 = 0", "Write a * (-b)."],
  ['t = "漢"', "Use ASCII"],
  ['t = "`"', "Use ASCII"],
  ["LET RECURSIVE R(_) R(P(_)) == 1 IN TRUE", "Put the recursion into a LET"],
])("%s shows its line, and says what to write", (guard, advice) => {
  expect(checkWith(guard)).toMatchObject({
    result: "error",
    place: { module: "M", line: 6, text: `  /\\ ${guard}` },
    advice: expect.stringContaining(advice),
  });
});

test.each([
  ["copy[t \\in {}] = 0", "as the argument of a function"],
  ["{u + 1 \\in {} : u \\in {}} = {}", "before the colon"],
  ["CASE TRUE -> /\\ CASE TRUE -> TRUE\n       [] FALSE -> TRUE", "this layout"],
  ["CASE TRUE -> /\\ TRUE [] OTHER -> TRUE", "[] to the right"],
  ["copy.STATE = 0", "the keyword STATE"],
  ["[STATE |-> 0] = copy", "the keyword STATE"],
])("%s is left to SANY", (guard, what) => {
  expect(checkWith(guard)).toMatchObject({
    kind: "refused",
    message: expect.stringContaining(what),
  });
});

test.each(["Sequences", "Naturals"])("a user's own %s.tla is left to SANY", (name) => {
  const modules = { M: moduleText("M", "EXTENDS Sequences"), [name]: moduleText(name, "") };
  const result = checkTexts(parser, { root: "M", modules, configuration: "INIT Init NEXT Next" });
  expect(result).toMatchObject({ kind: "refused", message: expect.stringContaining(name) });
});

function checkUnits(units: string, constants = "") {
  const head = "EXTENDS Naturals, TLC\nVARIABLE x\nInit == x = 0\nNext == x' = x\n";
  const modules = { M: moduleText("M", head + units), K: moduleText("K", "CONSTANT F(_)") };
  const configuration = `INIT Init NEXT Next ${constants}`;
  return checkTexts(parser, { root: "M", modules, configuration });
}

test.each([
  ["G(a) == LET u == a' IN 1\nINSTANCE K WITH F <- G", "", "with a prime or the like"],
  ["G(a) == PrintT(a')\nINSTANCE K WITH F <- G", "", "with a prime or the like"],
  ["CONSTANT N\nV == x", "CONSTANT N <- V", "which uses a variable"],
  ["V == 1", "CONSTANT x <- V", "replaces the variable x"],
  ["CONSTANT N\nV(a) == 1", "CONSTANT N <- V", "another number of operands"],
  ["CONSTANT N\nV == x\nD == 1\nW == D", "CONSTANT N <- W D <- V", "which uses a variable"],
  ["V == x\nD == 1\nASSUME D = 1", "CONSTANT D <- V", "an ASSUME uses a variable"],
])("%j is reported as unsupported: %j", (units, constants, what) => {
  expect(checkUnits(units, constants)).toMatchObject({
    kind: "refused",
    message: expect.stringContaining(what),
  });
});

test.each(["1 \\div 0", "N"])("an unused constant that is replaced by %s is an error", (value) => {
  expect(checkUnits(`CONSTANT N\nV == ${value}`, "CONSTANT N <- V").result).toBe("error");
});

test("an ASSUME is evaluated and an AXIOM is not, as in TLC", () => {
  expect(checkUnits("AXIOM FALSE").result).toBe("holds");
  expect(checkUnits("AXIOM TRUE\nASSUME FALSE").result).not.toBe("holds");
});

function checkModel(definitions: string, configuration: string) {
  const text = `---- MODULE M ----
VARIABLE x
${definitions}
Init == x = 0
Next == x' = x
Spec == Init /\\ [][Next]_x
====`;
  return checkTexts(parser, { root: "M", modules: { M: text }, configuration });
}

test.each(["Zero = x", "Zero = 0", "Zero = x = 0", "Zero(y) = y"])("%s needs ==", (definition) => {
  expect(checkModel(definition, "SPECIFICATION Spec")).toMatchObject({
    place: { line: 3 },
    advice: "Define with ==.",
  });
});

test.each([
  ["A == x = 0\n  x[1] >= 0", "x"],
  ["A == x = 0\nx[1] >= 0", "x"],
  ["A == x = 0\n  UNCHANGED <<x>>", "UNCHANGED"],
  ["A == /\\ x = 0\n     UNCHANGED x", "UNCHANGED"],
  ["A == x = 0\n  ~(x = 1)", "~"],
])("%j lacks a /\\ in its second line", (definition, token) => {
  expect(checkModel(definition, "SPECIFICATION Spec")).toMatchObject({
    message: `${token} is not expected here.`,
    place: { line: 4 },
    advice: expect.stringContaining("put /\\ or \\/ before it"),
  });
});

test.each([
  ["SPECIFICATION Spec INIT Init NEXT Next", "Keep one of the two forms"],
  ["NEXT Next INVARIANT Init", "Init would be ignored"],
  ["SPECIFICATION Spec CONSTANT Size = 3", "No module has Size"],
])("no part of %s is ignored", (configuration, says) => {
  const message = expect.stringContaining(says);
  expect(checkModel("", configuration)).toMatchObject({ kind: "configuration", message });
});

test("a result says which properties hold, also if there are none", () => {
  expect(checkModel("", "SPECIFICATION Spec")).toMatchObject({ result: "holds", checked: [] });
  expect(checkModel("", "SPECIFICATION Spec INVARIANT Init")).toMatchObject({ checked: ["Init"] });
});

test("a correct guard holds", () => {
  expect(checkWith("copy[t] = 0")).toMatchObject({ result: "holds", distinctStates: 1 });
});

test("a counterexample has its states as values, and can be posted", () => {
  const read = (name: string) =>
    readFileSync(join(packageFolder(), "docs/book/specs", name), "utf8");
  const found = checkTexts(parser, {
    root: "Copies",
    modules: { Copies: read("Copies.tla") },
    configuration: read("Copies.cfg"),
  });
  if (found.result !== "violated") throw new Error(`It is not violated: ${found.result}`);
  expect(structuredClone(found).trace.at(-1)?.state.get("copy")?.kind).toBe("function");
});
