/** What the picture and the table of a report say about each server. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { TraceHeader } from "../../../src/trace/format.ts";
import { timelineOf } from "../../../trace-check/report/formats/timeline.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { append, committed, HEADER, leading } from "../handlers/lines.ts";
import { check } from "./run-check.ts";

const folder = makeTemporaryFolder();

async function htmlOf(calls: readonly object[]): Promise<string> {
  const file = join(folder, "calls.ndjson");
  writeFileSync(file, [HEADER, ...calls].map((line) => `${JSON.stringify(line)}\n`).join(""));
  return (await check("--engine", "compiled", "--format", "html", file)).stdout;
}

test("a step that changes no term has that of the initial state", () => {
  const header: TraceHeader = {
    format: "lockstep-raft-trace",
    version: 1,
    servers: ["s1"],
    variables: ["currentTerm"],
    implementation: { name: "test", version: "1" },
    initial: { s1: { currentTerm: 7, log: [1, []] } },
  };
  const events = [{ server: "s1", seq: 1, action: "Restart" }] as const;
  expect(timelineOf({ name: "steps", header, events }, 0).dots).toMatchObject([{ term: 7 }]);
});

test("a call has the role that its server took before the calls that are kept", async () => {
  const idle = Array.from({ length: 500 }, () => ({ server: "n1", state: { role: "Leader" } }));
  const heartbeat = append("n2", 3, []);
  const html = await htmlOf([
    ...committed,
    ...idle,
    { server: "n1", sent: [heartbeat], state: { role: "Leader" } },
    { server: "n2", received: heartbeat, state: { log: [] } },
  ]);
  // A leader's dot is full. The legend has one too, so only the picture counts.
  const picture = html.slice(html.indexOf('<div class="picture"'));
  expect(picture.match(/class="dot full"/g)).toHaveLength(1);
});

test('the table of logs marks the commands 1 and "1" as different', async () => {
  const [number, string] = [[{ term: 1, command: 1 }], [{ term: 1, command: "1" }]];
  const request = append("n2", 0, number);
  const html = await htmlOf([
    ...leading.slice(0, 2),
    { ...leading[2], sent: [request], state: { role: "Leader", log: number } },
    { server: "n2", received: request, state: { log: string } },
  ]);
  expect(html.match(/<mark>.*?<\/mark>/g)).toEqual([
    "<mark>term 1 <code>1</code></mark>",
    "<mark>term 1 <code>&quot;1&quot;</code></mark>",
    "<mark>none</mark>",
  ]);
});
