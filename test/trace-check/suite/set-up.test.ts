import { expect, test } from "vitest";
import { check } from "../reports/run-check.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { good, quiet, saveFiles, toText } from "./traces.ts";

const appointed = () => new Script().copy(1, "2", 1, EMPTY, [entry(1)]);

/** Its leader has asked for votes, and got none. */
function withoutVotes(script: Script, term: number): string {
  const isVote = (it: unknown) =>
    JSON.stringify(it).includes("voteGranted") && JSON.stringify(it).includes(`"term":${term}`);
  return toText({ lines: script.lines.filter((line) => !isVote(line)) });
}
const promoted = () => withoutVotes(good(), 1);
const laterLeader = () =>
  withoutVotes(
    good()
      .elect(2, "3", 2, [1, 1])
      .copy(2, "3", 2, [1, 1], [entry(2)]),
    2,
  );

async function checkFolder(...traces: readonly (Script | string)[]) {
  const files = Object.fromEntries(traces.map((it, at) => [`${at}.ndjson`, it]));
  return (await check(saveFiles(files))).stdout.replace(/\s+/g, " ");
}

test("a folder's report names endSetUp if most traces stop at their first leader", async () => {
  expect(await checkFolder(appointed(), promoted(), good(), quiet())).toMatch(
    /2 of 3 traces stop at their start or at their first leader.*endSetUp/,
  );
  expect(await checkFolder(appointed(), promoted(), good(), good())).not.toContain("traces stop");
});

test("it does not for a later leader without a majority", async () => {
  const report = await checkFolder(laterLeader(), laterLeader());
  expect(report).toContain("2 failed IsMajority");
  expect(report).not.toContain("endSetUp");
});
