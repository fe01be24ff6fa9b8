/** The long cases of run.costly.test.ts. */
import { expect, test } from "vitest";
import type { StartNode } from "../../../src/fuzz/maelstrom/nodes.ts";
import { virtualRun } from "./virtual.ts";

// It parses 22 MB.
test("tiny entries count for a flood with their size in the trace", async () => {
  const entries = `[${"0,".repeat(1_000_000)}0]`;
  const line = `{"src":"n0","dest":"n1","body":{"type":"append_entries","term":1,"entries":${entries}}}`;
  const start: StartNode = (server, events) => {
    const lines = server === "n0" ? new Array<string>(11).fill(line) : [];
    queueMicrotask(() => lines.map((each) => events.onLine(each)));
    return { isFull: () => false, write() {}, pause() {}, resume() {}, kill: async () => {} };
  };
  const { nodeFault } = await virtualRun(1, {}, { start, log() {} });
  expect(nodeFault?.kind).toBe("NeverFloods");
});
