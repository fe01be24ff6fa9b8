import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { isLong, sampled } from "../../sample.ts";
import { HOLDS, model, probe } from "./probes.setup.ts";

const VIOLATED = /^1 .*(Inv|Prop) is violated/s;
const NO_STATE = /^2 .*There is no initial state/s;

test.each([
  ["LocalNaturals", VIOLATED],
  ["LocalNaturalsAlarm", HOLDS],
  ["LetArgument", VIOLATED],
  ["CommentAfterValue", VIOLATED],
  ["NestedComment", VIOLATED],
  ["LineComment", VIOLATED],
  ["EmptyDomain", HOLDS],
  ["FilteredNat", HOLDS],
  ["ConstantH", HOLDS],
  ["FairForAll", HOLDS],
  ["Deep", /^2 .*recursion of the model does not end.*Inv, module Deep/s],
  ["NoInitial", NO_STATE],
  ["ValueInInstance", VIOLATED],
  ["SymmetryLiveness", /^2 .*SYMMETRY is unsupported/s],
])("the compiled engine on %s", async (name, expected) => {
  expect(await model(probe(`${name}.cfg`), "--engine", "compiled")).toMatch(expected);
});

/** Each starts a JVM, so `.ci/run` takes only the first. */
const BY_TLC = [
  ["SymmetryLiveness", /^1 .*\? SymmetryLiveness: .* in doubt.*--allow LivenessWithSymmetry/s],
  ["Prints", /^0 .*\n"hello"\n.*Checked: Inv/s],
  ["Alias", /^2 .*lacks the keyword ALIAS.*TLA2TOOLS_JAR/s],
  ["Post", /^2 .*lacks the keyword POSTCONDITION/s],
  ["ConstraintLiveness", /Warning: .*constraints/s],
  ["ValueInInstance", VIOLATED],
  ["NestedComment", VIOLATED],
  ["LineComment", VIOLATED],
  ["NoInitial", NO_STATE],
  ["NeedsProofs", /^2 .*no TLAPS\.tla.*--library/s],
] as const;

sampled(BY_TLC, (_, position) => position === 0)("TLC on %s", async (name, expected) => {
  expect(await model(probe(`${name}.cfg`))).toMatch(expected);
});

test("--library names a folder with modules", async () => {
  const args = [probe("NeedsProofs.cfg"), "--engine", "both", "--library"];
  expect(await model(...args, probe("library"))).toMatch(HOLDS);
  expect(await model(...args, probe("none"))).toMatch(/^2 .*neither a folder nor a jar/);
});

test.each([
  ["NEXT Next;\nINVARIANT Small", /line 2, column 10: TLC cannot read the character ;/],
  ["NEXT Next\u00a0\nINVARIANT Small", /line 2, column 10: .*no-break space/],
  ["NEXT Next (* INVARIANT Small", /comment does not end/],
  ["NEXT Next Small", /does not take Small/],
  ["NEXT Next NEXT Init", /NEXT appears twice/],
  ["NEXT Next CONSTANT N = 2", /N has two values/],
  ["NEXT Next CONSTANT Smal = TRUE", /No module has Smal/],
  ["SPECIFICATION Next", /Keep one of the two forms/],
])("text that would be ignored is an error: %j", (text, expected) =>
  withScratchFolder("lockstep-cfg-", async (folder) => {
    writeFileSync(join(folder, "M.cfg"), `CONSTANT N = 5 INIT Init\n${text}`);
    const output = await model(probe("M.tla"), join(folder, "M.cfg"));
    expect(output).toMatch(/^2 /);
    expect(output).toMatch(expected);
  }),
);

test("ITF has an interval as a set, and a string without escapes", async () => {
  const output = await model(
    probe("Range.cfg"),
    "--format",
    "itf",
    "--engine",
    isLong ? "tlc" : "compiled",
  );
  expect(JSON.parse(output.slice(output.indexOf("\n{"))).states[0]).toMatchObject({
    set: { "#set": [{ "#bigint": "1" }, { "#bigint": "2" }] },
    text: 'a"b',
  });
});
