import { join } from "node:path";
import { expect, test } from "vitest";
import { virtualRun } from "../../fuzz/maelstrom/virtual.ts";
import { sampled } from "../../sample.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";
import { oneFile, STYLES } from "./wire-styles.ts";
import { searchFiles, searchLines } from "./wire-verdicts.ts";

const recorded = (name: string) =>
  join(import.meta.dirname, "../../peers/recorded", `${name}.ndjson.gz`);
const sample = (name: string) => join(import.meta.dirname, "../wire/samples", `${name}.ndjson.gz`);

test.each([
  ...["conflict-kept", "heartbeat", "joint-phase", "late-append", "late-snapshot"].map((name) => [
    `ratis-${name}`,
    recorded,
  ]),
  ["ratis-members-forgotten", recorded],
  ["hashicorp-wire-old-term", recorded],
  ["hashicorp-replaced-leader", sample],
  ["maelstrom-demo-truncates", sample],
  ["planted-figure-8", sample],
  ["ratis-commit-without-quorum", sample],
] as [string, typeof sample][])("%s has no certificate", async (name, pathOf) => {
  const { verdict } = await searchLines(linesOf(pathOf(name)));
  expect(verdict).toMatch(/^\d+: the spec does not enable \w+: \w+ is false$/);
});

function runOfOurCore(seed: number, events: number): Line[] {
  const faults = { compactions: 40, changes: 40, timeouts: 15, crashes: 10 };
  const trace = record({ seed, servers: 5, events, longestLog: 200, ...faults });
  return asWire(callsOfSteps([trace.header, ...trace.events]), randomFrom(seed));
}

test.each(Object.entries(STYLES))("a run of our core is certified %s", async (_, style) => {
  const [found] = await searchFiles(style(runOfOurCore(14, 1000)));
  expect(found?.verdict).toBe("certified");
  const hard = ["ChangeConfiguration", "InstallSnapshot", "Drop"];
  expect([...(found?.actions ?? [])]).toEqual(expect.arrayContaining(hard));
});

test("each group of a file gets its own certificate", async () => {
  const [[header = {}, ...first], [, ...second]] = [runOfOurCore(1, 300), runOfOurCore(2, 300)];
  const inGroup = (lines: readonly Line[], group: string) =>
    lines.map((line, time) => ({ ...line, group, time }));
  const lines = [...inGroup(first, "a"), ...inGroup(second, "b")].sort((a, b) => a.time - b.time);
  const found = await searchFiles(oneFile([{ ...header, votersChange: true }, ...lines]));
  expect(found.map(({ verdict }) => verdict)).toEqual(["certified", "certified"]);
});

sampled([1, 2, 3, 4, 5, 6], (seed) => seed === 1)(
  "Maelstrom's run %i is certified",
  async (seed) => {
    const { trace } = await virtualRun(seed, {}, { servers: seed % 2 === 1 ? 3 : 5 });
    expect((await searchLines(trace)).verdict).toBe("certified");
  },
);
