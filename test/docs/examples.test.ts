/** What the pages about traces say of small cases. readme.test.ts compares their printed outputs. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { readDocument } from "./documents.ts";

const folder = makeTemporaryFolder();

const readExample = (name: string) => readDocument(`docs/examples/${name}.ndjson`);
const writeLines = (lines: readonly object[]) =>
  lines.map((it) => `${JSON.stringify(it)}\n`).join("");

async function check(trace: string, ...entries: string[]): Promise<string> {
  const file = join(folder, "trace.ndjson");
  writeFileSync(file, trace);
  const options = entries.flatMap((entry) => ["--read", entry]);
  return (await lockstepAgain(["check", file, ...options])).stdout;
}

/** A single server that commits these entries in one call. */
function commitAlone(log: readonly object[], call: object): string {
  const [header, elected] = readExample("one-client").split("\n");
  const state = { log, commitIndex: log.length, lastApplied: log.length };
  return `${header}\n${elected}\n${writeLines([{ server: "n1", state, ...call }])}`;
}

test.each(["traces", "mapping"])("%s.md quotes the traces that it links to", (page) => {
  const quotation = /\(examples\/([\w-]+)\.ndjson\).*\n\n```ndjson\n([^`]+)/g;
  const found = [...readDocument(`docs/${page}.md`).matchAll(quotation)];
  expect(found).not.toEqual([]);
  for (const [, name = "", lines] of found) expect(readExample(name)).toContain(lines);
});

const EMPTY_STATES = writeLines(
  ["n1", "n2", "n3"].map((server) => ({ server, state: { currentTerm: 0, log: [] } })),
);

test.each([
  ["one-election", /"received":\{"type":"RequestVoteResponse".*?\},/, "", /^FAILED.*IsMajority/s],
  ["one-client", /"r1","index":1/, '"r1","index":0', /^FAILED.*ReadSeesCommitIndex/],
  ["begins-late", /\n/, `\n${EMPTY_STATES}`, /^FAILED.*IsMajority/s],
  ["one-write", /commitIndex/g, "commit", /^PASSED.*guessed/s],
  ["own-names", /decided/g, "upto", /^UNCERTIFIED.*leaderCommit=upto/s],
  ["one-election", /"Leader"/, "2", /^NO VERDICT/],
  ["votes-twice", /"log"/g, '"commit":0,"log"', /^FAILED.*VoteIsFree/s],
])("%s with a change of %s", async (name, find, replacement, report) => {
  expect(await check(readExample(name).replace(find, replacement))).toMatch(report);
});

test.each([
  ["a", [], /^PASSED/],
  [{ at: 17, op: "a" }, [], /^UNCERTIFIED/],
  [{ at: 17, op: "a" }, ["entry.command=command.op"], /^PASSED/],
  ["YQ==", [], /^FAILED/],
])("the request a and the entry %j, with the mapping %j", async (command, entries, report) => {
  const call = { asked: [{ id: 1, command: "a" }], answered: [{ id: 1, index: 1 }] };
  expect(await check(commitAlone([{ term: 1, command }], call), ...entries)).toMatch(report);
});

test("a state machine may skip the entries that the table calls empty", async () => {
  const reports: Record<string, RegExp> = {
    Yes: /^PASSED/,
    No: /^FAILED/,
    Probably: /^UNCERTIFIED/,
    Perhaps: /^PASSED.*assumed/s,
  };
  const page = readDocument("docs/traces.md");
  const rows = [...page.matchAll(/^\| `(.+?)` \| (Yes|No|Probably|Perhaps)\b/gm)];
  expect(rows).toHaveLength(5);

  for (const [, entry = "", answer = ""] of rows) {
    const log = [
      { ...JSON.parse(entry), term: 1 },
      { term: 1, command: "a" },
    ];
    const report = await check(commitAlone(log, { applied: ["a"] }));
    expect.soft(report, entry).toMatch(reports[answer] as RegExp);
  }
});
