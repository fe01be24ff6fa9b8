/** What the report and the picture of a red chaos run say of the failing server. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { newFolder } from "../wire/folder.ts";

const HEADER = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b", "c"] };
const ERROR = { failed: "NoError", cause: "error_Boom", text: "Boom" };

/** A text is a step of the plan. */
function writeRun(items: readonly (object | string)[], folder = newFolder(), name = "seed-1") {
  let [trace, steps] = [`${JSON.stringify(HEADER)}\n`, "lockstep chaos steps\n"];
  for (const item of items)
    if (typeof item === "string") steps += `${trace.length} ${item}\n`;
    else trace += `${JSON.stringify({ ...item, time: 1_893_456_000_074 })}\n`;
  writeFileSync(join(folder, `${name}.ndjson`), trace);
  writeFileSync(join(folder, `${name}.steps`), steps);
  return folder;
}

async function check(...words: string[]): Promise<string> {
  return (await lockstepAgain(["check", ...words])).stdout.replace(/\s+/g, " ");
}

function carry(from: string, to: string, fields: object): object[] {
  const message = { from, to, term: 1, ...fields };
  return [
    { server: from, sent: message },
    { server: to, received: message },
  ];
}

const ELECTED = [
  ...carry("a", "b", { type: "RequestVoteRequest", lastLogIndex: 0, lastLogTerm: 0 }),
  ...carry("b", "a", { type: "RequestVoteResponse", voteGranted: true }),
];

test.for([true, false])(
  "a repeated error of an unknown type is one row (ids: %s)",
  async (hasIds) => {
    const request = { type: "Ping", prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    const exchanges = Array.from({ length: 1093 }, (_, id) => [
      ...(id === 500 ? ["heal the network"] : []),
      ...carry("a", "b", { ...request, ...(hasIds && { id }) }),
      ...carry("b", "a", { type: "Oops", error: "disk is closed", ...(hasIds && { id }) }),
    ]);
    const stall = { server: "b", chaos: { failed: "FollowerAnswers", text: "b was silent" } };
    const folder = writeRun([...ELECTED, ...exchanges.flat(), stall]);
    expect(
      await check(folder, "--read", "Ping=AppendEntriesRequest", "--read", "Oops=ignore"),
    ).toContain('1,093 times, last: got a heartbeat (term 1) from a, sent Oops "disk is closed"');
  },
);

const CRASH = [
  ...ELECTED,
  "stop c",
  "fail a write of b",
  { server: "b", restarted: true },
  { server: "b", note: "<b>reopening</b>" },
  { server: "b", stored: { term: 1, vote: "a" } },
];

test("the recap has the server's faults, notes and writes, and the time of the red line", async () => {
  const report = await check(writeRun([...CRASH, { server: "b", chaos: ERROR }]));
  expect(report).toContain("b up to the red line, at 2030-01-01T00:00:00.074Z");
  expect(report).toContain(
    "6: [chaos] fail a write of b 6: restarted 7: note: <b>reopening</b> 8: stored term 1 and a vote for a",
  );
  expect(report).not.toMatch(/stop c|unread/);
});

test("an error of an unknown server gets the recap of the one with the last line", async () => {
  const folder = writeRun([...CRASH, { server: "a", chaos: { ...ERROR, subject: "a server" } }]);
  expect(await check(folder)).toContain("cannot tell the server. b has the last line.");
});

test("the proposed line for --expect accepts that error", async () => {
  const folder = writeRun([...CRASH, { server: "b", chaos: ERROR }]);
  const file = join(newFolder(), "known.txt");
  writeFileSync(file, /\* error_Boom /.exec(await check(folder))?.[0].concat("# known") ?? "");
  expect(await check(folder, "--expect", file)).toContain("expected: 1 trace; not expected: 0");
});

test("a mistake of the test has no recap", async () => {
  const chaos = { failed: "InspectWorks", subject: "the test", text: "It has reported no state" };
  const report = await check(writeRun([...ELECTED, { server: "a", chaos }]));
  expect(report).toContain("by design If your Raft cannot do that by design");
  expect(report).not.toMatch(/led here|harm seen|seen:|tested:|did not see:|or logged/);
});

test("the reports begin with the short run, and the picture has its faults and notes", async () => {
  const run = [...CRASH, { server: "b", chaos: ERROR }];
  const folder = writeRun(run, writeRun(run), "seed-2-short");
  const page = join(newFolder(), "report.html");
  expect(await check(folder, "--report", `html=${page}`)).toMatch(/where \S+seed-2-short/);
  const html = readFileSync(page, "utf8");
  expect(/seed-[\w-]+/.exec(html)?.[0]).toBe("seed-2-short");
  expect(html).toMatch(/<tspan[^>]*>6: fail a write of b<.*<tspan[^>]*>7: b notes: &/s);
  expect(html).not.toContain("<b>reopening");
});
