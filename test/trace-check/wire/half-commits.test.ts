/** A commit by two of four voters is unsafe when the voters change. Each report must say so. */
import { expect, test } from "vitest";
import { HALF_COMMITS } from "../../../trace-check/violations/wire/quorums.ts";
import type { Line } from "../damage/correct-runs.ts";
import { acknowledge, append, committed, HEADER, LOG } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";
import { saveFiles, toText } from "../suite/traces.ts";
import { change, EMPTY, entry, Script } from "./script.ts";

/** n4 joins three voters. Then these followers acknowledge entry 3, and n1 commits it. */
function commitsWith(followers: string, header: Line = {}): Script {
  return new Script("12345", { voters: ["n1", "n2", "n3"], ...header })
    .elect(1, "2", 1)
    .copy(1, "23", 1, EMPTY, [entry(1)])
    .copy(1, "234", 1, EMPTY, [entry(1), change(1, "1234")], 1)
    .copy(1, followers, 1, [2, 1], [entry(1)], 2)
    .commit(1, 1, [3, 1]);
}

const later = (script: Script, added: Line) => script.copy(1, "2", 1, [3, 1], [added], 3);
const CHANGING = { votersChange: true };

async function report(trace: { readonly lines: readonly object[] }) {
  const folder = saveFiles({ "a.ndjson": toText({ lines: [...trace.lines] }) });
  return await check(folder);
}

test.each([
  ["no other line explains it", commitsWith("2")],
  ["an unsent change would explain it", commitsWith("2").commit(1, 1, [4, 1], 3)],
  ["the header allows such a change", commitsWith("2", CHANGING).commit(1, 1, [4, 1], 3)],
  ["the next change adds a voter", later(commitsWith("2"), change(1, "12345"))],
])("it is red, and named, if %s", async (_, script) => {
  const { exitCode, stdout } = await report(script);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining(HALF_COMMITS)]);
  expect(stdout).not.toMatch(/"votersChange"|commitQuorum/);
});

test.each([
  ["three of four have the entry", commitsWith("23")],
  ["the next change removes a voter", later(commitsWith("2"), change(1, "123"))],
])("it is green, and not named, if %s", async (_, script) => {
  const { exitCode, stdout } = await report(script);
  expect([exitCode, stdout]).toEqual([0, expect.not.stringContaining(HALF_COMMITS)]);
});

test("a handler trace fails, and names it", async () => {
  const voters = [...HEADER.servers, "n4"];
  const log = [...LOG, change(1, "1234"), entry(1)];
  const request = append("n2", 0, log);
  const { exitCode, stdout } = await report({
    lines: [
      { ...HEADER, servers: voters, voters: HEADER.servers },
      ...committed,
      { server: "n1", sent: [request], state: { log } },
      { server: "n2", received: request, sent: [acknowledge("n2", 5)], state: { log } },
      { server: "n1", received: acknowledge("n2", 5), state: { commitIndex: 5 } },
    ],
  });
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining(HALF_COMMITS)]);
});
