/** What a rejection shows of a log, and what a proposed mapping asks about it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { check } from "../reports/run-check.ts";
import { saveFiles, toText } from "../suite/traces.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { begin, TWO } from "./cases/rejections.ts";
import { reject, toCalls } from "./cases/twins.ts";

test("an accepted heartbeat shows no entry, so its expectation still suffices", async () => {
  const run = new Script().elect(1, "2", 1).copy(1, "3", 1, EMPTY, TWO);
  run.copy(1, "2", 1, [2, 1], []);
  reject(run, run.append(1, 2, 1, [2, 1], [entry(1, "c")]));
  expect(await checkTraces(run)).toMatchObject({ assumptions: [{ name: "uncheckedHeartbeat" }] });
});

test("a handler trace without logs needs the assumption too", async () => {
  const run = begin().restart(2);
  const { lines } = toCalls(reject(run, run.append(1, 2, 1, [2, 1])));
  expect(await checkTraces({ lines })).toMatchObject({
    assumptions: [{ name: "rejectedAfterAck" }],
  });
});

test.for([
  { answer: "topIndex", verdict: "FAILED" },
  { answer: "lastLogIndex", verdict: "PASSED" },
])("a proposal asks for the end of the log, and $answer gives $verdict", async (row) => {
  const run = begin().restart(2);
  reject(run, run.append(1, 2, 1, [2, 1], [], 2), { topIndex: 1, conflictTerm: 1 });
  const folder = saveFiles({ "a.ndjson": toText(run) });
  const file = join(saveFiles({}), "raft.mapping");
  await check("--write-mapping", file, folder);
  const proposed = readFileSync(file, "utf8");
  expect(proposed).toMatch(/^AppendEntriesResponse:lastLogIndex=\? .* Write topIndex if /m);

  const mapping = proposed.replace("lastLogIndex=?", `lastLogIndex=${row.answer}`);
  expect(await checkTraces(folder, { mapping, allow: ["rejectedAfterAck"] })).toMatchObject({
    rows: [{ verdict: row.verdict }],
  });
});

/** n2 has acknowledged two entries. After a restart, it rejects a request behind one that it never got. */
function showsEnd(type: string, fields: Line): Script {
  const run = begin().restart(2);
  run.append(1, 2, 1, [2, 1], [entry(1, "c")], 2);
  reject(run, run.append(1, 2, 1, [3, 1], [], 2), fields);
  for (const { sent, received } of run.lines)
    for (const it of [sent, received]) if (it?.type === "AppendEntriesResponse") it.type = type;
  return run;
}

async function propose(run: Script): Promise<string> {
  const file = join(saveFiles({}), "raft.mapping");
  await check("--write-mapping", file, saveFiles({ "a.ndjson": toText(run) }));
  return readFileSync(file, "utf8");
}

const findVerdict = async (run: Script, mapping: string) =>
  (await checkTraces(run, { mapping })).rows[0]?.verdict;

test.for([
  ["FAILED", "AppendEntriesReply", { have: 0 }, "AppendEntriesReply:lastLogIndex=have"],
  ["PASSED", "AppendEntriesReply", { have: 2 }, "AppendEntriesReply:lastLogIndex=have"],
  ["FAILED", "Done", { have: 0 }, "Done=AppendEntriesResponse\nDone:lastLogIndex=have"],
  ["PASSED", "AppendEntriesReply", { lastLogIndex: 0 }, "RequestVoteRequest:lastLogIndex=last"],
] as const)("%s: a rejection of the type %s with %j, and %j", async (row) => {
  const [verdict, type, fields, mapping] = row;
  expect(await findVerdict(showsEnd(type, fields), mapping)).toBe(verdict);
});

test("a proposal asks about a 0 in all rejections, unless an acknowledgement has it", async () => {
  const run = showsEnd("AppendEntriesReply", { have: 0 });
  expect(await propose(run)).toMatch(/^AppendEntriesReply:lastLogIndex=\? .* Write have if /m);
  for (const { sent, received } of run.lines)
    for (const it of [sent, received]) if (it?.success) it.have = 0;
  expect(await propose(run)).not.toContain("=?");
});

test.for(["XLen", "conflictIndex"])("a proposal offers %s, and works without it", async (name) => {
  const run = showsEnd("AppendEntriesReply", { [name]: 2 });
  const proposed = await propose(run);
  const choose = (source: string) => {
    const entry = `AppendEntriesReply:lastLogIndex=${source} `;
    expect(proposed).toContain(`\n# ${entry}`);
    return proposed.replace(`# ${entry}`, entry);
  };
  expect(proposed).not.toContain(`ignore=${name}`);
  expect(await findVerdict(run, proposed)).toBe("PASSED");
  expect(await findVerdict(run, choose(name))).toBe("PASSED");
  expect(await findVerdict(run, choose(`${name}-1`))).toBe("FAILED");
});
