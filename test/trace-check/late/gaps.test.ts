import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { filesOf } from "../handlers/lines.ts";
import { EMPTY, entry } from "../wire/script.ts";
import { describeVerdict, numberLines } from "./cuts.ts";
import { withGap } from "./running.ts";

test("a gap in seq is no fault, and the pass names it", async () => {
  const report = await checkTraces({ name: "run", lines: withGap() });
  expect(report).toMatchObject({
    certified: true,
    assumed: ["safe steps that fit into 8 lost lines in run"],
  });
  expect(report.notes).toContain("run:18: a gap in seq: n1 has lost 4 lines before this one");
  expect(describeVerdict(await checkTraces(filesOf(withGap())))).toBe("PASSED");
});

test("harm across a gap fails", async () => {
  const lines = withGap((it) => it.append(3, 2, 2, EMPTY, [entry(2)]));
  expect((await checkTraces({ lines })).divergences[0]?.harm?.rule).toBe("OneEntryPerIndex");
});

test("a gap excuses no later commit", async () => {
  const lines = withGap((it) => it.append(1, 2, 1, [4, 1], [entry(1)], 5));
  expect(describeVerdict(await checkTraces({ lines }))).toMatch(/^FAILED IsCommitted/);
});

test("without seq, the report says that a lost line may explain the failure", async () => {
  const unnumbered = withGap().map(({ seq, ...line }) => line);
  const [open, sure] = await Promise.all(
    [unnumbered, numberLines(unnumbered)].map((lines) => checkTraces({ lines })),
  );
  expect(open?.divergences[0]?.hints.join()).toContain("A lost line would look the same");
  expect(sure?.divergences[0]?.hints.join()).not.toContain("A lost line");
});

test("missing first lines are a late start, and get its question", async () => {
  const lines = withGap().toSpliced(1, 8);
  expect((await checkTraces({ lines })).malformed[0]?.command).toContain("--late-start");
  expect(describeVerdict(await checkTraces({ lines }, { lateStart: true }))).toBe("PASSED");
});
