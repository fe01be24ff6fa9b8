/** What small-input.costly.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { MAIN, runProgram } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { HEADER } from "./handlers/lines.ts";

const folder = makeTemporaryFolder();

export async function checkWithHeap(
  mebibytes: number,
  lines: readonly object[],
  ...more: string[]
) {
  const file = join(folder, "trace.ndjson");
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const args = [`--max-old-space-size=${mebibytes}`, MAIN, "check", "--json"];
  const { exitCode, stdout, stderr } = await runProgram(process.execPath, [...args, ...more, file]);
  expect(stdout, stderr).not.toBe("");
  return { exitCode, ...JSON.parse(stdout) };
}

export function appending(entriesALine: number): readonly object[] {
  const leader = { currentTerm: 1, votedFor: "n1", role: "Leader", lastLogTerm: 1 };
  const calls = Array.from({ length: 300 }, (_, position) => ({
    server: "n1",
    state: { ...leader, lastLogIndex: (position + 1) * entriesALine },
  }));
  return [{ ...HEADER, servers: ["n1"] }, ...calls];
}

/** A correct wire trace, in which one follower gets so many batches of entries. */
export function replicating(batches: number, entriesABatch: number): readonly object[] {
  const lines: object[] = [{ format: "lockstep-raft-wire", version: 1, servers: HEADER.servers }];
  const call = (request: object, reply: object) => {
    const same = { id: lines.length, term: 1 };
    lines.push(
      { server: "n1", sent: { ...request, ...same, to: "n2" } },
      { server: "n2", received: { ...request, ...same, from: "n1" } },
      { server: "n2", sent: { ...reply, ...same, to: "n1" } },
      { server: "n1", received: { ...reply, ...same, from: "n2" } },
    );
  };
  call(
    { type: "RequestVoteRequest", lastLogIndex: 0, lastLogTerm: 0 },
    { type: "RequestVoteResponse", voteGranted: true },
  );
  for (let last = 0; last < batches * entriesABatch; last += entriesABatch) {
    const entries = Array.from({ length: entriesABatch }, (_, at) => ({
      term: 1,
      command: `c${last + at}`,
    }));
    const place = { prevLogIndex: last, prevLogTerm: Math.min(last, 1), leaderCommit: last };
    call(
      { type: "AppendEntriesRequest", ...place, entries },
      { type: "AppendEntriesResponse", success: true, matchIndex: last + entriesABatch },
    );
  }
  return lines;
}
