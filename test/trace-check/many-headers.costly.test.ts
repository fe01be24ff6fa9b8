/** One file may hold many executions. It must not be read from the start for each. */
import { expect, test, vi } from "vitest";
import { LineSplitter } from "../../src/trace/lines.ts";
import { traceText } from "../../src/trace/writer.ts";
import { checkPaths, createFileEngine } from "../../trace-check/index.ts";
import { record } from "./record.ts";

const { header, events } = record({ seed: 8, events: 120, timeouts: 60 });
const COPIES = 120;

const ofServers = (execution: string) =>
  header.servers.map((server) =>
    traceText(
      { ...header, server, execution },
      events.filter((it) => it.server === server),
    ),
  );

test.each(
  Object.entries({
    "whole traces": () => traceText(header, events),
    "traces that are malformed early": () => traceText(header, events.slice(1)),
    "the files of servers": (_: unknown, position: number) => ofServers(`e${position}`).join(""),
  }),
)("%s in one file are read a few times, not once for each", async (_, textOf) => {
  const content = Buffer.from(Array.from({ length: COPIES }, textOf).join(""));
  const push = vi.spyOn(LineSplitter.prototype, "push");
  const options = { engine: createFileEngine(1), words: new Map() };
  const { valid, malformed } = await checkPaths([{ file: "all", content }], options);
  const bytes = push.mock.calls.reduce((sum, [chunk]) => sum + chunk.length, 0);
  push.mockRestore();
  expect(valid + malformed.length).toBe(COPIES);
  expect(bytes / content.length).toBeLessThan(7);
});

test("lines of text are left out in every section of a program's log", async () => {
  const text = traceText(header, events);
  const log = `${text.replace(/\n\{/g, "\nINFO {")}${text.replace("\n", "\nstarting\n")}`;
  const options = { engine: createFileEngine(1), words: new Map() };
  expect(await checkPaths([{ file: "log", content: Buffer.from(log) }], options)).toMatchObject({
    valid: 2,
  });
});
