/** The evidence of the obligations, without a Raft. */
import { expect, test } from "vitest";
import { describeError } from "../../src/chaos/obligations/errors.ts";
import { OF_TEST } from "../../src/chaos/obligations/of-test.ts";
import { findWrongPace } from "../../src/chaos/obligations/pace.ts";
import { review } from "../../src/chaos/obligations/standing.ts";
import { Totals } from "../../src/chaos/obligations/totals.ts";
import { listCommands } from "../../src/chaos/plan/command-names.ts";
import { readSettings } from "../../src/chaos/settings.ts";

test.for([
  ["c7", "c7"],
  [{ op: "put c7" }, "c7"],
  [btoa("c7"), "c7"],
  [[10, 2, 99, 55], "c7"],
  ["abc7", undefined],
  ["c71", undefined],
  [{ client: "c8", text: "c7" }, "c8 c7"],
  [null, undefined],
] as const)("the applied value %j has the command %s", ([value, id]) => {
  expect(listCommands(value, (it) => it === "c7" || it === "c8").join(" ")).toBe(id ?? "");
});

test.for([
  ["RangeError: no entry 7\n    at #commit (raft.mjs:3:1)", "error_RangeError_no_entry_in_commit"],
  [
    'KeyError: 3\n  File "a", line 1, in serve\n  File "a", line 9, in apply',
    "error_KeyError_in_apply",
  ],
  ["panic: log not found\n\nraft.(*Raft).run(0x1)", "error_panic_log_not_found_in_run"],
])("an error's name has its words and its function: %j", ([details = "", cause]) => {
  expect(describeError(details, "n1").cause).toBe(cause);
});

test.for([
  [[9, 12, 150], "seeded", false],
  [[12, 140, 150], "real", true],
  [[1, 1, 2], "seeded", true],
  [[1, 1, 2], "real", false],
  [[0, 0, 0, 9], "seeded", false],
] as const)("timeouts of %j waits on a %s clock are wrong: %s", ([timeouts, clock, isWrong]) => {
  expect(findWrongPace(timeouts, clock, 3) !== undefined).toBe(isWrong);
});

/** What a test lacks whose runs have shown nothing but progress. */
function listLacks(decided: number, allowed: readonly string[] = []): readonly string[] {
  const totals = new Totals(readSettings({ ordered: false, offers: ["members"] }));
  Object.assign(totals, { decided, earlyEnd: undefined });
  const { lacks } = review(OF_TEST, { totals, mishaps: [], isClosed: true }, allowed);
  return lacks.map(({ name }) => name);
}

test("from six seeds on, a test owes evidence that no run has brought", () => {
  expect(listLacks(5)).toEqual([]);
  expect(listLacks(6)).toEqual(["LinksAreRight", "WaitsFitPace", "AddWorks", "RemoveWorks"]);
  expect(listLacks(6, ["AddWorks"])).toEqual(["LinksAreRight", "WaitsFitPace", "RemoveWorks"]);
});
