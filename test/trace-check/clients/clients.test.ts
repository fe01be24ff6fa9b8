/** Reads and answers in handler traces. */

import { describe, expect, test } from "vitest";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { checkTraces } from "../assuming.ts";
import { committed, filesOf, HEADER, standingOf, verdictOf } from "../handlers/lines.ts";
import { oldReply, SAFE, UNSAFE, written } from "./cases.ts";
import { withoutIds } from "./scripted-run.ts";

const check = (lines: readonly object[]) => checkTraces({ name: "calls", lines });

describe.each(SAFE)("%s", (_, run) => {
  test("passes, with or without ids, in one file or in one for each server", async () => {
    const { lines } = run();
    for (const each of [lines, withoutIds(lines)]) {
      expect(verdictOf(await check(each))).toBe("passes");
      expect(verdictOf(await checkTraces(filesOf(each)))).toBe("passes");
    }
  });
});

// @claim AnyReadIsFresh AnswersAreTrue
test.each(UNSAFE)("%s is false in the last line: %s", async (rule, _, run) => {
  const { lines } = run();
  const report = await check(lines);
  expect(report.divergences).toMatchObject([{ property: rule, line: lines.length }]);
  expect(verdictOf(await checkTraces(filesOf(lines)))).toBe(rule);
});

test("without ids, a reply counts as the latest one that looks the same, and the pass says so", async () => {
  const report = await check(withoutIds(oldReply().lines));
  expect(standingOf(report)).toBe("certified 1+0");
});

test("without ids, a read that nothing can have confirmed still fails, also in several files", async () => {
  const lines = withoutIds(written().read("n1", "r").answer("n1", "r", 1).lines);
  expect(verdictOf(await check(lines))).toBe("LeaderIsConfirmed");
  expect(verdictOf(await checkTraces(filesOf(lines)))).toBe("LeaderIsConfirmed");
});

test("replies that only their receiver has logged confirm a read", async () => {
  const { lines } = written().read("n1", "r").round("n1", "n2").answer("n1", "r", 1);
  const quiet = lines.map((line) => {
    const isReply = fieldsOf(fieldsOf(line).received).type === "AppendEntriesRequest";
    return isReply ? { ...line, sent: undefined } : line;
  });
  expect(verdictOf(await check(quiet))).toBe("passes");
});

test("under a lease, a read needs no evidence, and is not certified", async () => {
  const report = await check(
    written({ reads: "lease" }).read("n1", "r").answer("n1", "r", 1).lines,
  );
  expect(standingOf(report)).toBe("uncertified");
  expect(report).toMatchObject({ accepted: true, uncertified: [{ cause: "allowedRule" }] });
});

test("a lease does not cover a line without a certificate before its first read", async () => {
  const run = written({ reads: "lease" }).call("n3", { asked: [{ id: "c2", command: "noop" }] });
  run.reject("n3", "c2").append("n1", "noop").commit("n1", "n2");
  const { lines } = run.read("n1", "r").answer("n1", "r", 2);
  const report = await check(lines);
  expect([standingOf(report), report.accepted]).toEqual(["uncertified", false]);
});

test.each([
  ["asked[0]", { asked: [{ id: "c" }] }],
  ["asked[0].id", { asked: [{ read: true }] }],
  ["answered[0].index", { answered: [{ id: "c1" }] }],
  [
    "asked",
    {
      asked: [
        { id: "x", read: true },
        { id: "x", command: 1 },
      ],
    },
  ],
])("a wrong %s is invalid", async (field, fields) => {
  const { malformed } = await check(written().call("n1", fields).lines);
  expect(malformed).toMatchObject([{ field }]);
});

test("under a lease, separate files cannot show a stale read, and the report counts it", async () => {
  const read = { asked: [{ id: "r", read: true }], answered: [{ id: "r", index: 0 }] };
  const lines = [{ ...HEADER, reads: "lease" }, ...committed, { server: "n3", ...read }];
  expect(standingOf(await checkTraces(filesOf(lines)))).toBe("uncertified 1+0");
  expect(standingOf(await checkTraces({ lines }))).toBe("uncertified");
});

test("under a lease, a read is still served from committed entries only", async () => {
  const run = written({ reads: "lease" }).write("n1", "c2").read("n1", "r").answer("n1", "r", 2);
  expect(verdictOf(await check(run.lines))).toBe("AnswerIsCommitted");
});
