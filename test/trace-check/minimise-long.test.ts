/** `check --minimise` on a trace in which every earlier entry seems to be needed. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Effort, removeKinds, removeRuns } from "../../trace-check/report/explain/shrink.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { acknowledge, append, committed, HEADER } from "./handlers/lines.ts";
import { check } from "./reports/run-check.ts";

const folder = makeTemporaryFolder();

const LAST = 110;

/** n1 commits entry after entry with n2, and then one alone. */
function commitsAloneAtLast(): readonly object[] {
  const lines: object[] = [HEADER, ...committed];
  for (let index = 4; index <= LAST; index++) {
    const entries = [{ term: 1, command: `put ${index}` }];
    const [request, reply] = [append("n2", index - 1, entries), acknowledge("n2", index)];
    const log = [index, entries];
    const commits = { server: "n1", state: { role: "Leader", commitIndex: index } };
    lines.push(
      { server: "n1", sent: [request], state: { role: "Leader", log } },
      { server: "n2", received: request, sent: [reply], state: { log } },
      index < LAST ? { ...commits, received: reply } : commits,
    );
  }
  return lines;
}

test("a long handler trace begins later, and fails for the same reason", async () => {
  const file = join(folder, "long.ndjson");
  writeFileSync(
    file,
    `${commitsAloneAtLast()
      .map((line) => JSON.stringify(line))
      .join("\n")}\n`,
  );
  const first = await check("--json", "--minimise", "--out", join(folder, "minimal"), file);
  const [{ minimal, because }] = JSON.parse(first.stdout).divergences;
  expect(minimal.gaveUp).toBe(false);
  expect(minimal.events).toBeLessThan(10);
  const again = await check("--json", minimal.file);
  expect(JSON.parse(again.stdout).divergences).toMatchObject([{ because }]);
});

const NUMBERS = Array.from({ length: 3000 }, (_, number) => number);

test("a kind of lines goes together with the kinds that need it", async () => {
  // The lines of kind 1 and 2 need each other. Those of kind 0 are needed for the failure.
  const kindOf = (line: number) => String(line % 3);
  const attempt = async (lines: readonly number[]) => {
    const [zeros, ones, twos] = ["0", "1", "2"].map((kind) =>
      lines.filter((it) => kindOf(it) === kind),
    );
    if (ones?.length !== twos?.length) return { left: null, obstacle: ones?.[0] ?? twos?.[0] };
    return zeros?.length === 1000 ? { left: lines } : { left: null, obstacle: undefined };
  };
  expect(await removeKinds(NUMBERS, { effort: new Effort(), attempt, kindOf })).toHaveLength(1000);
});

test("a search that cannot end says that it gave up, and lets the process see a signal", async () => {
  const effort = new Effort();
  let [attempts, attemptsBeforeTurn] = [0, 0];
  setImmediate(() => {
    attemptsBeforeTurn = attempts;
  });
  const attempt = async ({ length }: readonly number[]) => {
    attempts++;
    await effort.spend(length);
    return { left: null, obstacle: undefined };
  };
  expect(await removeRuns(NUMBERS, { effort, attempt, kindOf: String })).toEqual(NUMBERS);
  expect(effort.gaveUp).toBe(true);
  expect(attemptsBeforeTurn).toBeGreaterThan(0);
  expect(attemptsBeforeTurn).toBeLessThan(5);
});
