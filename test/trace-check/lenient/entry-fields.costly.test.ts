/** In a step trace too, the other fields of an entry are part of its command. */

import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../src/trace/format.ts";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { checkTraces } from "../assuming.ts";
import { record } from "../record.ts";

const { header, events } = record({ seed: 5, events: 400, timeouts: 60, crashes: 10 });

/** A follower writes entries that it was sent. */
const storing = events.findLast(
  ({ action, changed }) => action === "HandleAppendEntriesRequest" && changed?.log?.[1].length,
) as TraceEvent;

/** Each entry gets a payload that follows from its command. */
function lineOf(event: TraceEvent, wrong: TraceEvent | null, payload?: string): string {
  return JSON.stringify(event, (key, value) => {
    if (key === "" || fieldsOf(value).command === undefined) return value;
    return { ...value, payload: event === wrong ? payload : `of ${value.command}` };
  });
}

describe.each(["one file", "a file for each server"])("in %s", (kind) => {
  function check(wrong: TraceEvent | null, payload?: string) {
    const linesOf = (some: readonly TraceEvent[]) =>
      some.map((event) => lineOf(event, wrong, payload));
    if (kind === "one file") return checkTraces({ lines: [header, ...linesOf(events)] });
    return checkTraces(
      header.servers.map((server) => {
        const own = events.filter((event) => event.server === server);
        return { lines: [{ ...header, server, execution: "e" }, ...linesOf(own)] };
      }),
    );
  }

  test("fields that agree pass", async () => {
    const { passed, notes } = await check(null);
    expect(passed).toBe(true);
    expect(notes.join()).toContain("entry.payload (compared like the command)");
  });

  test.each([
    ["another", 'is "another", not "of '],
    [undefined, 'is empty, not "of '],
  ])("a follower that stores the payload %s fails there", async (payload, output) => {
    const { divergences } = await check(storing, payload);
    const { server, seq } = storing;
    expect(divergences).toMatchObject([{ server, seq, kind: "mismatch", property: "log" }]);
    expect(divergences[0]?.because[0]?.facts).toContain(`(payload ${output}`);
  });
});

test("requests may leave out a field that every log has", async () => {
  const lines = events.map(({ sent, ...event }) => ({ ...JSON.parse(lineOf(event, null)), sent }));
  expect(await checkTraces({ lines: [header, ...lines] })).toMatchObject({ passed: true });
});

test("a number as a string, and an empty value of another kind, are the same field", async () => {
  const lines = events.map(({ sent, ...event }) => {
    const withFields = (value: unknown, fields: object) =>
      JSON.parse(
        JSON.stringify(value ?? null, (key, it) =>
          key !== "" && it?.command !== undefined ? { ...it, ...fields } : it,
        ),
      );
    return {
      ...withFields(event, { client: 7, tag: null }),
      sent: withFields(sent, { client: "7", tag: "" }),
    };
  });
  expect(await checkTraces({ lines: [header, ...lines] })).toMatchObject({ passed: true });
});

test.each([
  ["007", "07"],
  [undefined, "only here"],
  [null, "only here"],
  [0, ""],
])("the payload %j is not the follower's %j", async (usual, own) => {
  const lines = events.map((event) =>
    JSON.stringify(event, (key, value) => {
      if (key === "" || fieldsOf(value).command === undefined) return value;
      return { ...value, payload: event === storing ? own : usual };
    }),
  );
  const { divergences } = await checkTraces({ lines: [header, ...lines] });
  expect(divergences).toMatchObject([{ server: storing.server, seq: storing.seq }]);
});
