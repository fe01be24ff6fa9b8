/** SafeRaft is proved safe. So the trace of one of its behaviors must accuse nobody. */
import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { isLong, listSeeds } from "../../sample.ts";
import { writeHandlerTrace, writeWireTrace } from "./behaviors/lines.ts";
import { PROPOSALS } from "./behaviors/proposals.ts";
import { isUnusual, walk } from "./behaviors/walk.ts";
import { findVerdict, type Outcome, VERDICTS } from "./verdict.ts";

const EVENTS_PER_SERVER = 100;

/** These need a conflict or an unusual seed, which a few behaviors may lack. */
const RARE_ACTIONS = ["ReleaseBySnapshot", ...(isLong ? [] : ["Release", "AskForVoteWith"])];

const results: { seed: number; handlers: Outcome; wire: Outcome }[] = [];
const actions = new Set<string>();

beforeAll(async () => {
  for (const seed of listSeeds({ daily: 16, long: 80, soak: 300 })) {
    const size = seed % 2 === 1 ? 3 : 5;
    const events = walk(seed, size, size * EVENTS_PER_SERVER);
    for (const action of events.flatMap((it) => it.actions)) actions.add(action);

    const handlers = await findVerdict([{ lines: writeHandlerTrace(events, size) }]);
    const wire = await findVerdict([{ lines: writeWireTrace(events, size) }]);
    results.push({ seed, handlers, wire });
  }
  if (isLong) console.table({ handlers: countVerdicts("handlers"), wire: countVerdicts("wire") });
});

function countVerdicts(format: "handlers" | "wire") {
  const count = (verdict: string) => results.filter((it) => it[format].verdict === verdict).length;
  return Object.fromEntries(VERDICTS.map((verdict) => [verdict, count(verdict)]));
}

test("each handler trace is certified", () => {
  expect(results.filter(({ handlers }) => handlers.verdict !== "PASSED")).toEqual([]);
});

test("a wire trace fails only after an unusual step, by a rule that the manual lists as stricter", () => {
  const manual = readFileSync("docs/safe-designs.md", "utf8");
  const stricter = [...manual.matchAll(/^\| `(\w+)` \| wire \|/gm)].map(([, rule]) => rule);
  const accused = results.filter(
    ({ wire }) => wire.verdict === "FAILED" || wire.verdict === "NO VERDICT",
  );
  expect(
    accused.filter(({ seed, wire }) => !isUnusual(seed) || !stricter.includes(wire.why)),
  ).toEqual([]);
});

test("most wire traces without such steps are certified", () => {
  const usual = results.filter(({ seed }) => !isUnusual(seed));
  const certified = usual.filter(({ wire }) => wire.verdict === "PASSED");
  expect(certified.length / usual.length).toBeGreaterThanOrEqual(0.75);
});

test("the behaviors take each action, also those of a restart", () => {
  const all = [...PROPOSALS.map(({ action }) => action), "TakeBack", "RecoverLog"];
  expect(all.filter((it) => !actions.has(it) && !RARE_ACTIONS.includes(it))).toEqual([]);
});
