import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { formatLink, parseLink } from "../../../src/teach/explorer/model/link.ts";
import { RecordedPath } from "../../../src/teach/explorer/model/recorded.ts";
import { replayRecorded } from "../../../src/teach/explorer/model/replay.ts";
import { makeAll, movesTo, newSession } from "../../../src/teach/explorer/model/session.ts";
import { viewOf } from "../../../src/teach/explorer/model/view.ts";
import { parseTrace } from "../../../src/trace/reader.ts";

const SPEC = resolve(import.meta.dirname, "../../../spec");

function pathOf(file: string, change = (text: string): string => text): RecordedPath {
  const { header, events } = parseTrace(change(readFileSync(join(SPEC, file), "utf8")), file);
  return new RecordedPath({ name: file, header, events });
}

test.each(["replication", "members"])(
  "a valid trace goes to its end, all properties holding: %s",
  (name) => {
    const path = pathOf(`examples/${name}.ndjson`);
    expect(path.divergesAt).toBeNull();
    expect(path.violatedAt(path.length - 1).size).toBe(0);
    expect(path.stepAt(path.length - 1)).not.toBeNull();
  },
);

test("a diverging trace ends at its divergence", () => {
  const path = pathOf("examples/election.ndjson", (text) =>
    text.replace('"voteGranted":true', '"voteGranted":false'),
  );
  expect(path.divergesAt).toBe(path.length - 1);
  expect(path.stepAt(path.length - 1)?.divergence?.kind).toBe("mismatch");
  expect(path.eventsLeftOut).toBeGreaterThan(0);
});

test("a link carries a recorded trace to the same moment, and none that diverges", () => {
  const recorded = pathOf("examples/replication.ndjson");
  const step = recorded.length - 5;
  const session = replayRecorded(recorded, step);
  if (session === null) throw new Error("the page does not take its steps");
  const { path, position } = session;
  const moves = movesTo(path, path.length - 1);
  const link = parseLink(formatLink({ servers: 3, voters: null, moves, position, seed: null }));
  const opened = makeAll(newSession(3), link?.moves ?? []);
  if (typeof opened === "string") throw new Error(opened);
  const shown = [
    { spec: opened.spec, frame: opened.path.at(link?.position ?? 0) },
    { spec: recorded.spec, frame: recorded.at(step) },
  ].map(({ spec, frame }) => viewOf(frame.state, spec.servers, spec.names).servers);
  expect(shown[0]).toEqual(shown[1]);
  const wrong = pathOf("examples/election.ndjson", (text) =>
    text.replace('"voteGranted":true', '"voteGranted":false'),
  );
  expect(replayRecorded(wrong, 1)).toBeNull();
});

test("a message is not called lost where the trace ends right after it was sent", () => {
  const { trace } = pathOf("counterexamples/Figure8.ndjson");
  const fates = (events: number) =>
    new RecordedPath({ ...trace, events: trace.events.slice(0, events) })
      .at(1)
      .network.inFlight.map(({ isLost }) => isLost);
  expect(fates(1)).toEqual([false, false]);
  expect(fates(trace.events.length)).toContain(true);
});
