/** Traces of clusters whose members change, taken through the core. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { raftRules } from "../../../src/core/index.ts";
import { TraceReplay } from "../../../src/fuzz/replay/replay-trace.ts";
import type { Replayed } from "../../../src/fuzz/replay/report.ts";
import { defaultParameters } from "../../../src/fuzz/targets/core/campaign.ts";
import { executionHeader } from "../../../src/fuzz/targets/core/execution-header.ts";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import type { TraceEvent, TraceHeader } from "../../../src/trace/format.ts";
import { parseTrace } from "../../../src/trace/reader.ts";
import { traceText } from "../../../src/trace/writer.ts";

function replay(header: TraceHeader, events: readonly TraceEvent[]): Replayed {
  const replay = new TraceReplay(header, { rules: raftRules });
  for (const [position, event] of events.entries())
    replay.take(event, { file: "t", line: position + 2 });
  return replay.result();
}

test("the core replays its own trace, with all faults, snapshots and new servers", () => {
  const parametersOf = defaultParameters({ sizes: [3, 5], forgotten: null });
  const seen = { changes: 0, joined: 0 };
  for (let seed = 0; seed < 40; seed++) {
    const parameters = { ...parametersOf(seed), changeEvery: 30, compactEvery: 5 };
    if (parameters.firstVoters === 0) continue;
    const header = executionHeader(parameters, { seed, forgotten: null });
    const events: TraceEvent[] = [];
    runExecution({ parameters, seed, trace: (event) => events.push(event) });
    expect(parseTrace(traceText(header, events), "t").events).toHaveLength(events.length);
    expect(replay(header, events).divergence).toBeNull();
    seen.changes += events.filter(({ action }) => action === "ChangeConfiguration").length;
    // A server that was sent a snapshot, and leads later, has learned of the members from that alone.
    const installed = new Set<string>();
    for (const { action, server, changed } of events) {
      if (action === "HandleInstallSnapshotRequest" && changed?.snapshotIndex)
        installed.add(server);
      if (action === "BecomeLeader" && installed.has(server)) seen.joined++;
    }
  }
  expect(seen.changes).toBeGreaterThan(20);
  expect(seen.joined).toBeGreaterThan(0);
});

test("a trace may have any command for a configuration", () => {
  const file = resolve(import.meta.dirname, "../../../spec/examples/members.ndjson");
  const named = readFileSync(file, "utf8").replaceAll(
    /"§members (?:[^"\\]|\\.)*"/g,
    (command) => `"members-${command.length}"`,
  );
  expect(named).not.toContain("§");
  const { header, events } = parseTrace(named, join("members.ndjson"));
  expect(replay(header, events).divergence).toBeNull();
  const other = named.replace('"newVoters":["s2","s3","s4"]', '"newVoters":["s2","s4"]');
  const changed = parseTrace(other, "members.ndjson");
  expect(replay(changed.header, changed.events).divergence).not.toBeNull();
});
