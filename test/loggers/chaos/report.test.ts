/** What the report of `check` adds for a chaos test. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { SITUATIONS } from "../../../trace-check/index.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { readDocument } from "../../docs/documents.ts";
import { newFolder } from "../wire/folder.ts";

const VOTES_TWICE = readDocument("docs/examples/wire-votes-twice.ndjson");

async function checkWithSteps(firstLine: string, ...options: string[]): Promise<string> {
  const folder = newFolder();
  const size = VOTES_TWICE.indexOf('{"server":"n2","restarted"');
  const steps = [`${size} stop n2`, `${size} propose c1 at n1`, `${size} start n2`, "9999 stop n1"];
  writeFileSync(join(folder, "seed-1.ndjson"), VOTES_TWICE);
  writeFileSync(join(folder, "seed-1.steps"), [firstLine, ...steps].join("\n"));
  return (await lockstepAgain(["check", folder, ...options])).stdout;
}

test("the steps stand between the messages", async () => {
  const report = await checkWithSteps("lockstep chaos steps");
  expect(report).toMatch(
    /4: sent a vote \(term 1\) to n1\n +5: \[chaos\] stop n2\n +5: restarted\n/,
  );
  expect(report).not.toContain("hard situations");
});

test("--verbose counts the hard situations of a failure", async () => {
  const report = await checkWithSteps("lockstep chaos steps", "--verbose");
  expect(report).toContain("        1  a server votes, restarts, and is asked by a rival\n");
  expect(report).toContain("    never  a leader replaces entries\n");
});

test("no line for --expect is proposed that would accept two leaders in every run", async () => {
  const folder = newFolder();
  const twoLeaders = [...ELECTED, ask("c", "b", 1), vote("b", "c", 1), append("c", "b", 1, [])];
  const header = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b", "c"] };
  for (const [seed, lines] of [twoLeaders, twoLeaders.slice(0, -1)].entries()) {
    const text = [header, ...lines.flat()].map((it) => `${JSON.stringify(it)}\n`).join("");
    writeFileSync(join(folder, `seed-${seed}.ndjson`), text);
    writeFileSync(join(folder, `seed-${seed}.steps`), "lockstep chaos steps");
  }
  const { stdout } = await lockstepAgain(["check", folder]);
  expect(stdout).toContain("OneLeaderPerTerm");
  expect(stdout.match(/^ {2}\* {2}\S+/gm)).toEqual(["  *  VoteIsFree"]);
});

test("another file with that name changes nothing", async () => {
  expect(await checkWithSteps("my own notes", "--verbose")).not.toMatch(
    /\[chaos\]|hard situations/,
  );
});

test.for(["docs/chaos.md", "src/chaos/README.md"])("%s has each situation", (page) => {
  for (const name of Object.keys(SITUATIONS)) expect(readDocument(page)).toContain(`\`${name}\``);
});

function carry(from: string, to: string, fields: object): object[] {
  const message = { from, to, ...fields };
  return [
    { server: from, sent: message },
    { server: to, received: message },
  ];
}

const ask = (from: string, to: string, term: number, lastLogIndex = 0, lastLogTerm = 0) =>
  carry(from, to, { type: "RequestVoteRequest", term, lastLogIndex, lastLogTerm });
const vote = (from: string, to: string, term: number) =>
  carry(from, to, { type: "RequestVoteResponse", term, voteGranted: true });
const acknowledge = (from: string, to: string, term: number, matchIndex: number) =>
  carry(from, to, { type: "AppendEntriesResponse", term, success: true, matchIndex });

/** The request has the leader's whole log, given by its terms. */
function append(from: string, to: string, term: number, log: number[], leaderCommit = 0) {
  const entries = log.map((each, at) => ({ term: each, command: `c${each}-${at}` }));
  const start = { prevLogIndex: 0, prevLogTerm: 0 };
  return carry(from, to, { type: "AppendEntriesRequest", term, ...start, entries, leaderCommit });
}

const ELECTED = [ask("a", "b", 1), vote("b", "a", 1), append("a", "b", 1, [1])];
const ACKNOWLEDGED = [...ELECTED, acknowledge("b", "a", 1, 1)];
const COMMITTED = [...ACKNOWLEDGED, append("a", "b", 1, [1], 1)];
const SECOND_TERM = [ask("b", "c", 2, 1, 1), vote("c", "b", 2)];
const OLD_ENTRY = [...SECOND_TERM, append("b", "c", 2, [1]), acknowledge("c", "b", 2, 1)];
const SNAPSHOT = { type: "InstallSnapshotRequest", lastIncludedIndex: 1, lastIncludedTerm: 1 };

test.for([
  ["", [...COMMITTED, ...OLD_ENTRY]],
  ["rivalCandidates", [...ELECTED, ask("c", "b", 1)]],
  ["candidateLacksCommitted", [...COMMITTED, ask("c", "b", 2)]],
  ["staleRequest", [...ELECTED, ...SECOND_TERM, append("a", "c", 1, [1])]],
  ["staleReply", [...ELECTED, ask("a", "c", 2, 1, 1), acknowledge("b", "a", 1, 1)]],
  ["overtakenRequest", [...ACKNOWLEDGED, append("a", "b", 1, [])]],
  ["oldEntryAcknowledged", [...ELECTED, ...OLD_ENTRY]],
  ["snapshotReceived", [...COMMITTED, carry("a", "c", { ...SNAPSHOT, term: 1 })]],
  [
    "replacedEntries",
    [
      ...ELECTED.slice(0, 2),
      append("a", "b", 1, [1]).slice(0, 1),
      ask("c", "b", 2),
      vote("b", "c", 2),
      append("c", "a", 2, [2]),
    ],
  ],
] as const)("a trace shows only the situation '%s'", async ([name, lines]) => {
  const header = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b", "c"] };
  const file = join(newFolder(), "trace.ndjson");
  writeFileSync(file, [header, ...lines.flat()].map((it) => `${JSON.stringify(it)}\n`).join(""));
  const { passed, basis } = await checkTraces(file);
  const seen = Object.entries(basis.situations ?? {}).filter(([, count]) => count > 0);
  expect([passed, seen]).toEqual([true, name === "" ? [] : [[name, 1]]]);
});
