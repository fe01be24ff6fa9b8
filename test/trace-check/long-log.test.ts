/**
 * A divergence with a long log. Its cost does not grow with each rule tried, and the report shows
 * what differs.
 */
import { expect, test, vi } from "vitest";
import { withoutMarks } from "../../src/support/keep-whole.ts";
import { lineOfEvent, parseTrace, traceText, VARIABLES } from "../../src/trace/index.ts";
import { explain, Names } from "../../trace-check/browser.ts";
import { readWords, type TraceToCheck } from "../../trace-check/index.ts";
import { explanationText } from "../../trace-check/report/formats/failure-text.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";
import { RecordedCluster } from "../trace/recorded-cluster.ts";

const words = readWords();

const ENTRIES = 300;

/** A follower appends many entries except the last, and becomes a candidate in the same step. */
function damagedTrace(): TraceToCheck {
  const ids = ["s1", "s2", "s3"];
  const cluster = new RecordedCluster(ids, { maxEntriesPerRequest: ENTRIES });
  cluster.timeout("s1");
  cluster.deliverAll(["s3"]);
  cluster.loseTo("s3");
  const commands = Array.from({ length: ENTRIES }, (_, position) => `put key ${position}`);
  cluster.propose("s1", ...commands);
  cluster.deliverAll(["s3"]);
  const fields = {
    servers: ids,
    variables: VARIABLES,
    implementation: { name: "test", version: "1" },
  };
  const { header, events } = parseTrace(traceText(fields, cluster.events), "long");
  const position = events.findIndex(({ changed }) => changed?.log?.[1].length === ENTRIES);
  const event = events[position];
  if (event === undefined) throw new Error("no request has all entries");
  const [from, entries] = event.changed?.log ?? [1, []];
  const changed = {
    ...event.changed,
    log: [from, entries.slice(0, -1)] as const,
    role: "Candidate" as const,
  };
  return { name: "long", header, events: [...events.slice(0, position), { ...event, changed }] };
}

test("two logs with a common prefix are shown from their first difference", () => {
  const trace = damagedTrace();
  const { divergence } = checkLoadedTrace(trace);
  if (divergence === null) throw new Error("the trace does not diverge");
  const locationOf = (event: number) => ({ file: "long.ndjson", line: lineOfEvent(event) });
  const text = withoutMarks(explanationText(explain({ trace, locationOf }, divergence, words)));
  expect(text).toContain(`
  differs    log
             expected by the spec   the first 300 are the same, then [{"term":1,"command":"put key 299"}]
             actual in the trace    the first 300 are the same, then []
`);
});

test("its entries are described once, and not for each set of rules", () => {
  const trace = damagedTrace();
  const { divergence } = checkLoadedTrace(trace);
  if (divergence === null) throw new Error("the trace does not diverge");
  const reported = vi.spyOn(Names.prototype, "commandNumbered");
  const numbered = vi.spyOn(Names.prototype, "command");
  const locationOf = (event: number) => ({ file: "long.ndjson", line: lineOfEvent(event) });
  const { because } = explain({ trace, locationOf }, divergence, words);
  expect(because.map(({ name }) => name)).toEqual(["log", "role"]);
  expect(reported.mock.calls.length).toBeLessThan(10 * ENTRIES);
  expect(numbered.mock.calls.length).toBeLessThan(30 * ENTRIES);
});
