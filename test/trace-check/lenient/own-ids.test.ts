/** A logger may number its messages in its own way. */
import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../src/trace/format.ts";
import { checkTraces } from "../../../trace-check/index.ts";
import { record } from "../record.ts";

const { header, events } = record({ seed: 6, events: 1500, timeouts: 60, crashes: 10 });
const ids = events.flatMap(({ sent = [] }) => sent.map(({ id }) => id));

/** The events with other ids. */
function renamed(idOf: (id: string) => string): readonly TraceEvent[] {
  return events.map(({ sent, received, ...event }) => ({
    ...event,
    ...(received && { received: idOf(received) }),
    ...(sent && { sent: sent.map((message) => ({ ...message, id: idOf(message.id) })) }),
  }));
}

describe.each(["one file", "a file for each server"])("in %s", (kind) => {
  function check(all: readonly TraceEvent[]) {
    if (kind === "one file") return checkTraces({ lines: [header, ...all] });
    const linesOf = (server: string) => all.filter((event) => event.server === server);
    return checkTraces(
      header.servers.map((server) => ({
        lines: [{ ...header, server, execution: "e" }, ...linesOf(server)],
      })),
    );
  }

  test.each([
    ["up", (id: string) => ids.indexOf(id) + 1],
    ["down", (id: string) => ids.length - ids.indexOf(id)],
  ])("ids that count %s pass", async (_, numberOf) => {
    const report = await check(renamed((id) => `${id.split(":")[0]}:${numberOf(id)}:1`));
    expect(report).toMatchObject({ passed: true, events: events.length });
  });

  test("an id that is used again is invalid, however much later", async () => {
    const [first = ""] = ids;
    const last = ids.findLast((id) => id.startsWith(first.slice(0, 3)));
    const { malformed } = await check(renamed((id) => (id === last ? first : id)));
    expect(malformed).toMatchObject([
      { message: expect.stringContaining(`two messages have the id "${first}"`) },
    ]);
  });
});
