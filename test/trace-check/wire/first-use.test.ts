/**
 * Traces that new users have brought. None may end without a next step, or accuse a safe design.
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { withoutMarks } from "../../../src/support/keep-whole.ts";
import { checkPaths, createCompiledEngine, textReport } from "../../../trace-check/index.ts";

const fileOf = (name: string) => join(import.meta.dirname, "first-use", `${name}.ndjson`);
const textOf = async (name: string) =>
  withoutMarks(textReport(await checkPaths([fileOf(name)], { engine: createCompiledEngine() })));
/** The values that a report gives an option. */
const optionsIn = (text: string, option: string) =>
  [...text.matchAll(new RegExp(`--${option}\\s+(\\S+)`, "g"))].map(([, value = ""]) => value);

test("applied commands may be numbered without the empty entries", async () => {
  expect(await textOf("unlogged-empty-entry")).toMatch(/^PASSED.*without the empty entries/s);
});

test("all missing fields are named at once, with a command that certifies the trace", async () => {
  const text = await textOf("other-field-names");
  expect(text).toMatch(/voteGranted=agreed.*leaderCommit=decidedUpTo.*success=outcome/s);
  expect(text).toMatch(/NO VERDICT: 1 input cannot be checked\n$/);
  const read = optionsIn(text, "read");
  expect((await checkTraces(fileOf("other-field-names"), { read })).certified).toBe(true);
});

test.each([
  ["votes-without-log-end", "nor lastLogTerm", ["KeepsPromise", "LogIsUpToDate"]],
  ["appointed-leader", "n2 leads term 1, but did not collect the votes itself", ["IsMajority"]],
])("%s names the rules to allow, and then gets a verdict", async (name, reason, allow) => {
  const text = await textOf(name);
  expect(text).toContain(reason);
  expect(optionsIn(text, "allow")).toEqual(allow);
  expect(await checkTraces(fileOf(name), { allow })).toMatchObject({
    passed: true,
    certified: false,
  });
});

test.each(["wrong-term-after-snapshot", "called-empty"])(
  "%s fails, with its snapshot",
  async (name) => {
    const [failure] = (await checkTraces(fileOf(name))).divergences;
    expect(failure?.did).toContain("claims a log that ends with entry 1 of term 0");
    expect(failure?.before.at(-1)?.text).toContain("received a snapshot up to index 1");
  },
);

test("a pass comes first, and says which rules were tested", async () => {
  const text = await textOf("quiet-pass");
  expect(text).toMatch(/^PASSED/);
  expect(text).toMatch(/^tested: 9 of 25 rules: WasSent, VoteIsFree and 7 more$/m);
});

test("a server that acknowledges the end of its own log fails", async () => {
  expect(await textOf("acknowledges-own-end")).toMatch(/^FAILED .*AcknowledgedIndex.*\n.*:13\n/);
});
