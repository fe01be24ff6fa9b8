/** A header needs only the first voters, and any address is a name. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { check } from "../reports/run-check.ts";
import { good, saveFiles, toText, voteTwice } from "./traces.ts";

const rename = (text: string, name: string) =>
  text.replaceAll('"n3"', () => JSON.stringify(name)).replaceAll('"n2"', '"[::1]:8180"');

async function findVerdict(text: string) {
  return (await checkTraces(saveFiles({ "a.ndjson": text }))).rows[0]?.verdict;
}

test.each(["::1:8180", "/tmp/raft.sock", "('127.0.0.1', 80)", "fe80::1%eth0", "узел", "_a"])(
  "%s is a name",
  async (name) => {
    expect(await findVerdict(rename(toText(good().elect(2, "3", 2, [1, 1])), name))).toBe("PASSED");
    expect(await findVerdict(rename(toText(voteTwice()), name))).toBe("FAILED");
  },
);

test.each(["", "*", "-1", "a\nb", "a\u001b[0m", "__proto__"])("%j is none", async (name) =>
  expect(await findVerdict(rename(toText(good()), name))).toBe("NO VERDICT"),
);

test("a name stays text in each report", async () => {
  const name = '<b id="x">$& {1}</b>';
  const folder = saveFiles({ "a.ndjson": rename(toText(voteTwice()), name) });
  const formats = ["html", "junit", "markdown", "sarif", "json", "itf", "shiviz"];
  const options = formats.flatMap((it) => ["--report", `${it}=${join(folder, it)}`]);
  const { stdout } = await check(...options, join(folder, "a.ndjson"));
  const read = (format: string) => readFileSync(join(folder, format), "utf8");

  expect(stdout).toContain(`${name} votes for`);
  for (const format of ["html", "junit"]) {
    expect(read(format)).not.toContain("<b id");
    expect(read(format)).toContain("&lt;b id");
  }
  expect(read("markdown").replace(/^(`{3,}).*?^\1/gms, "")).not.toMatch(/(?<!\\)<b id/);
  // SARIF has braces for its placeholders.
  expect(read("sarif")).toContain("$& {{1}}</b>");
  for (const format of ["json", "itf"])
    expect(JSON.stringify(JSON.parse(read(format)))).toContain(JSON.stringify(name).slice(1, -1));
  expect(read("shiviz")).toMatch(/^<b%20id="x">\$&%20%7B1%7D<\/b> \{/m);
});

/** n1 adds n2, which then campaigns. */
function joinAndCampaign(lastVote: string): string {
  const noOp = { term: 1, command: null };
  const log = [noOp, { ...noOp, configuration: { voters: ["n1", "n2"] } }];
  const previous = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
  const append = { type: "AppendEntriesRequest", term: 1, ...previous, entries: log };
  const ask = { type: "RequestVoteRequest", term: 2, lastLogIndex: 2, lastLogTerm: 1 };
  const call = (server: string, currentTerm: number, role: string, votedFor: string | null) => ({
    server,
    state: { currentTerm, role, votedFor, log },
  });
  const lines = [
    { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] },
    { server: "n1", state: { currentTerm: 1, role: "Candidate", votedFor: "n1", log: [] } },
    { server: "n1", state: { role: "Leader", log: [noOp], commitIndex: 1 } },
    { ...call("n1", 1, "Leader", "n1"), sent: [{ ...append, to: "n2" }] },
    { ...call("n2", 1, "Follower", null), received: { ...append, from: "n1" } },
    { ...call("n2", 2, "Candidate", "n2"), sent: [{ ...ask, to: "n1" }] },
    { ...call("n1", 2, "Follower", lastVote), received: { ...ask, from: "n2" } },
  ];
  return toText({ lines });
}

test("a vote may name a server that has joined, but not one that no line has shown", async () => {
  expect(await findVerdict(joinAndCampaign("n2"))).toBe("PASSED");
  expect(await findVerdict(joinAndCampaign("None"))).toBe("NO VERDICT");
});

test.each([1, 5])("1,500 unlisted servers with %i lines each exceed the limit", async (each) => {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n0"] };
  const calls = Array.from({ length: 1500 * each }, (_, at) => ({
    server: `n${Math.floor(at / each)}`,
    state: { currentTerm: 0, role: "Follower", log: [] },
  }));
  const { malformed } = await checkTraces({ lines: [header, ...calls] });
  expect(malformed).toMatchObject([
    { line: 1000 * each + 2, problem: "there are more than 1000 servers" },
  ]);
});
