import { join } from "node:path";
import { expect, test } from "vitest";
import { argumentsOf, inputsOf } from "../../../src/cli/action/inputs.ts";
import { assertCertified, checkTraces } from "../../../trace-check/index.ts";
import { check } from "../reports/run-check.ts";
import { entry, Script } from "../wire/script.ts";
import { commitEarly, good, saveFiles, sendAsReplaced, voteTwice } from "./traces.ts";

/** n1 commits alone. A wrapper has logged a request of its successor, which a partition has dropped. */
function commitBehindPartition(): Script {
  const script = good().elect(2, "3", 2, [1, 1]);
  script.receive(script.append(2, 1, 2, [1, 1], [entry(2)]));
  return script.commit(1, 1, [2, 1]);
}

/** n1 leads term 4 in the first line. */
const beginLate = () => new Script("123").commit(1, 4, [2, 4]);

test.for([
  ["TestA IsCommitted", commitEarly(), true],
  ["traces/T?st*.ndjson VoteIsFree, IsCommitted", voteTwice(commitEarly()), true],
  ["TestA FAILED", voteTwice(commitEarly()), true],
  ["* replacedLeaderSends", sendAsReplaced(), true],
  ["TestA NO_VERDICT", { lines: ["{"] }, true],
  ["TestA invalidInput", { lines: ["{"] }, true],
  ["TestA lateStart", beginLate(), true],
  ["TestA NO_VERDICT", beginLate(), true],
  ["TestA invalidInput,missingState,missingLines", beginLate(), false],
  ["TestA lateStart", { lines: ["{"] }, false],
  ["Test IsCommitted", commitEarly(), false],
  ["estA IsCommitted", commitEarly(), false],
  ["TestA IsCommitted", voteTwice(commitEarly()), false],
  ["TestA UNCERTIFIED,NO_VERDICT", commitEarly(), false],
  ["TestA FAILED", { lines: ["{"] }, false],
  ["* replacedLeaderSends", commitEarly(), false],
  ["* replacedLeaderSends", commitBehindPartition(), false],
  ["* replacedLeaderSends", sendAsReplaced().commit(2, 2, [3, 2]), false],
] as const)("%#: %s changes at most the exit code", async ([entry, { lines }, accepted]) => {
  const traces = [good(), { name: "/tmp/traces/TestA.ndjson", lines }];
  const { rows, eventsPerSecond: _, firstRed: _red, ...without } = await checkTraces(traces);
  const report = await checkTraces(traces, { expect: `${entry} # why` });
  expect(report).toMatchObject({ ...without, passed: false, accepted });
  expect(report.rows).toMatchObject(rows.map(({ verdict, causes }) => ({ verdict, causes })));
});

test("the printed entries turn a red run green, in each report", async () => {
  const folder = saveFiles({
    "a [1] #2.ndjson": voteTwice(commitEarly()),
    "b.ndjson": sendAsReplaced(),
    "c.ndjson": new Script("123", { allow: ["VoteIsFree"] }).elect(1, "3", 1).elect(2, "3", 1),
    "d.ndjson": "{",
  });
  const printed = (await check(folder)).stdout.match(/.*# TODO.*/g) ?? [];
  // A question gets no proposal, and an allowed rule needs none.
  expect(printed).toHaveLength(2);
  const entries = [...printed, "d.ndjson invalidInput # why"];
  const run = (lines: readonly string[], format = "text") => {
    const file = join(saveFiles({ e: Buffer.from(`\ufeff${lines.join("\r\n")}`, "utf16le") }), "e");
    return check(`--expect=${file}`, `--format=${format}`, folder);
  };

  const green = await run([...entries, "", "# a comment", "gone WasSent # removed"]);
  expect(green.exitCode).toBe(0);
  expect(green.stdout).toMatch(
    /expected: 3 traces.*\nmatched nothing: gone WasSent \(line 6.*\n( .*\(expected: .*\n)+FAILED, as expected/,
  );
  for (const format of ["junit", "github"])
    expect((await run(entries, format)).stdout).not.toMatch(/<failure|::error/);
  expect(JSON.parse((await run(entries, "sarif")).stdout).runs[0].results).toMatchObject([
    { ruleId: "allowed", level: "warning" },
    { ruleId: "uncertified", level: "warning" },
  ]);
  for (const [position, exitCode] of [1, 1, 2].entries())
    expect(await run(entries.toSpliced(position, 1))).toMatchObject({ exitCode });
});

test("no entry accepts a missing path, or a run without any verdict", async () => {
  const options = { expect: "a NO_VERDICT,ERROR,FAILED # why" };
  await expect(assertCertified([good(), "a"], options)).rejects.toThrow("no such file");
  await expect(assertCertified({ name: "a", lines: ["{"] }, options)).rejects.toThrow("NO VERDICT");
});

test.for([
  ["\na IsCommitted", "line 2: the line has no reason"],
  ["a # why", "does not say what"],
  ["a b IsCommitted # why", "a blank in double quotes"],
  ["*.ndjson FAILED # why", "anything in any trace"],
  ["* invalidInput # why", "anything in any trace"],
  ["expected.txt", "the text of the file"],
] as const)("%j is invalid", async ([text, message]) => {
  await expect(checkTraces(good(), { expect: text })).rejects.toThrow(message);
});

test("the action passes its input on", () => {
  expect(argumentsOf(inputsOf({ LOCKSTEP_EXPECT: "a b" }), "sarif")).toContain("--expect=a b");
});

test.for([
  ["test_* FAILED", "is not used"],
  ["test_a VoteIsFre", 'did you mean "VoteIsFree"'],
] as const)("%s stays red, and gets a note", async ([entry, note]) => {
  const folder = saveFiles({ "test_a.ndjson": voteTwice(), "test_b.ndjson": good() });
  await expect(assertCertified(folder, { expect: `${entry} # why` })).rejects.toThrow(note);
});

test("each proposed entry accepts only its own row", async () => {
  const names = ["a.ndjson", "in/a.ndjson", "b c.ndjson", "b_c.ndjson", "#d.ndjson", "e.ndjson"];
  const folder = saveFiles(Object.fromEntries(names.map((name) => [name, commitEarly()])));
  const { rows } = await checkTraces(folder);
  expect(rows.map(({ entry }) => entry?.split("  ")[0])).toEqual([
    '"#d.ndjson"',
    '"a.ndjson"',
    '"b c.ndjson"',
    "b_c.ndjson",
    "e.ndjson",
    "in/a.ndjson",
  ]);
  for (const { name, entry = "" } of rows) {
    const report = await checkTraces(folder, { expect: entry });
    expect(report.rows.flatMap((row) => (row.accepted ? row.name : []))).toEqual([name]);
  }
});
