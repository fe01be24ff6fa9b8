/** The advice of a red check has been tried, and its report blames no right value. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";

function readSample(name: string): Line[] {
  const text = readFileSync(join(import.meta.dirname, "samples", `${name}.ndjson`), "utf8");
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

test.for([
  ["empty-entry-has-origin", "entry.empty=!command"],
  ["late-without-lists", "line.applied=applied|[]"],
] as const)("%s is told to add %s, which does not pass its twin", async ([name, setting]) => {
  const [lines, twin] = [readSample(name), readSample(`${name}.twin`)];
  const [stop] = (await checkTraces({ lines })).uncertified;
  expect(stop?.next.match(/--read \S+'/g)).toEqual([`--read '${setting}'`]);
  expect((await checkTraces({ lines }, { read: [setting] })).certified).toBe(true);

  expect((await checkTraces({ lines: twin })).uncertified[0]?.setting).toBeUndefined();
  expect((await checkTraces({ lines: twin }, { read: [setting] })).accepted).toBe(false);
});

test("a wire trace that counts from 0 is told to say so", async () => {
  const [header = {}, ...rest] = readSample("sole-voter-from-zero");
  const { uncertified } = await checkTraces({ lines: [header, ...rest] });
  expect(uncertified).toMatchObject([{ setting: '"firstIndex":0' }]);
  const declared = await checkTraces({ lines: [{ ...header, firstIndex: 0 }, ...rest] });
  expect(declared.certified).toBe(true);
});

test("a placeholder at index 1 is named", async () => {
  const { uncertified } = await checkTraces({ lines: readSample("placeholder-at-one") });
  expect(uncertified[0]?.next).toContain("Leave the placeholder out");
});

test.for([
  ['{"op":"put","client":77,"seq":1}', true],
  ['{"do":"x","clientId":2,"sequenceNumber":1}', true],
  ['{"op":"put","k":"x","v":3}', true],
  ['{"op":"put","node":3,"seq":9}', false],
  ['{"id":3,"seq":9}', false],
] as const)(
  "the rejected command %s is no change of numbered servers: %s",
  async ([command, passes]) => {
    const withCommand = (line: Line) =>
      line.asked ? { ...line, asked: [{ id: "r1", command: JSON.parse(command) }] } : line;
    const lines = readSample("serial-like-server").map(withCommand);
    expect((await checkTraces({ lines })).certified).toBe(passes);
  },
);

test.for([
  [7, "missingLines"],
  [8, "unexplainedCommit"],
] as const)(
  "after a late start, a first heartbeat that commits %d is red by %s",
  async ([index, name]) => {
    const text = JSON.stringify(readSample("commit-before-late-start"));
    const lines = JSON.parse(text.replaceAll('"leaderCommit":7', `"leaderCommit":${index}`));
    const [cause] = (await checkTraces({ lines })).rows[0]?.causes ?? [];
    expect(cause?.cause ?? cause?.name).toBe(name);
  },
);

test("an old entry behind a snapshot is blamed, and not the commit index", async () => {
  const [failure] = (await checkTraces({ lines: readSample("old-entry-returns") })).divergences;
  expect(failure?.property).toBe("RecoveredLog");
  expect(failure?.because[0]?.facts).toContain("entry 3 of term 1");
});
