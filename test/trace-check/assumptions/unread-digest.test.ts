/** A fault of the state machine can make its digest look like another kind of field. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { check } from "../reports/run-check.ts";
import { saveFiles } from "../suite/traces.ts";

const SAMPLE = join(import.meta.dirname, "samples", "unreadDigest.ndjson");

async function listAssumed(text: string) {
  const folder = saveFiles({ "a.ndjson": text });
  const { assumptions = [], rows } = await checkTraces(folder, { allow: ["unreadDigest"] });
  expect(rows).toMatchObject([{ verdict: "PASSED" }]);
  return assumptions.map(({ name }) => name);
}

test.for([
  { answer: "checksum", verdict: "FAILED" },
  { answer: "stateDigest", verdict: "PASSED" },
])("a proposal asks about it, and the answer $answer gives $verdict", async (row) => {
  const file = join(saveFiles({}), "raft.mapping");
  await check("--write-mapping", file, SAMPLE);
  const proposed = readFileSync(file, "utf8");
  expect(proposed).toMatch(/^applied\.stateDigest=\? /m);

  const mapping = proposed.replace("stateDigest=?", `stateDigest=${row.answer}`);
  const { rows } = await checkTraces(SAMPLE, { mapping });
  expect(rows).toMatchObject([{ verdict: row.verdict }]);
});

test("a hash in which the servers never agree is named too", async () => {
  const servers = ["n1", "n2"];
  const header = { format: "lockstep-raft-wire", version: 1, servers, voters: ["n1"] };
  const entries = [..."xyz"].map((command) => ({ term: 1, command }));
  const request = { type: "AppendEntriesRequest", from: "n1", to: "n2", term: 1, entries };
  const message = { ...request, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 3 };
  const apply = (server: string) =>
    entries.map(({ command }, at) => ({
      server,
      applied: { index: at + 1, command, hash: `${server}-${command}` },
    }));
  const lines = [
    header,
    ...apply("n1"),
    { server: "n1", sent: message },
    { server: "n2", received: message },
    ...apply("n2"),
  ];
  const text = lines.map((it) => JSON.stringify(it)).join("\n");
  expect(await listAssumed(text)).toEqual(["unreadDigest"]);
});

test("a field with another name, or beside a digest that is read, needs no assumption", async () => {
  const text = readFileSync(SAMPLE, "utf8");
  expect(await listAssumed(text.replaceAll("checksum", "requestId"))).toEqual([]);
  for (const name of ["stateDigest", "stateHash"]) {
    const both = text.replace(/"command":("\w")/g, `$&,"${name}":$1`);
    expect(await listAssumed(both), name).toEqual([]);
  }
});
