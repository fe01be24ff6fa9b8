/** Traces as the explorer loads them: up to their first error. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { MAX_LINE_BYTES } from "../../src/trace/format.ts";
import { checkPaths, createCompiledEngine, loadReadableSteps } from "../../trace-check/index.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";

const EXAMPLES = resolve(import.meta.dirname, "../../spec/examples");
const ELECTION = readFileSync(join(EXAMPLES, "election.ndjson"), "utf8");
const [HEADER, ...EVENTS] = ELECTION.trimEnd().split("\n");

const sourceOf = (file: string, text: string) => ({ file, content: Buffer.from(text, "latin1") });
const after3 = (line: string) =>
  [HEADER, ...EVENTS.slice(0, 3), line, ...EVENTS.slice(4), ""].join("\n");

test.each([
  ["an unknown server", after3('{"server":"s9"}'), 5, 3],
  ["a line that is not JSON", after3("{]"), 5, 3],
  ["bytes that are not UTF-8", after3("\xe4"), 5, 3],
  ["a key twice", after3('{"note":"a","note":"b"}'), 5, 3],
  ["a line that is too long", after3("e".repeat(MAX_LINE_BYTES + 1)), 5, 3],
  ["a malformed first event", `${HEADER}\n{}\n`, 2, undefined],
  ["only a header", `${HEADER}\n`, 1, undefined],
  ["nothing", "", 1, undefined],
])(
  "a file with %s has the check's error, and the events before it",
  async (_, text, line, events) => {
    const source = sourceOf("t", text);
    const { trace, malformed } = await loadReadableSteps([source]);
    const checked = await checkPaths([source], { engine: createCompiledEngine() });
    expect(checked.malformed).toMatchObject(malformed);
    expect(malformed).toMatchObject([{ line }]);
    expect(trace?.events.length).toBe(events);
  },
);

test("of several traces, the first that diverges is chosen", async () => {
  const wrong = ELECTION.replace('"voteGranted":true', '"voteGranted":false');
  const sources = [sourceOf("a", ELECTION), sourceOf("b", wrong), sourceOf("c", wrong)];
  expect(await loadReadableSteps(sources)).toMatchObject({ trace: { name: "b" }, traces: 3 });
});

describe("the files of one execution", () => {
  const linesOf = (id: string) =>
    readFileSync(join(EXAMPLES, "a-file-a-server", `${id}.ndjson`), "utf8").split("\n");
  const whole = (id: string) => sourceOf(id, linesOf(id).join("\n"));
  const cut = (id: string, lines: number) =>
    sourceOf(id, `${linesOf(id).slice(0, lines).join("\n")}\n{"server":"s9"}\n`);
  const SERVERS = ["s1", "s2", "s3"];

  test("a server may have taken no step", async () => {
    const silent = sourceOf("s3", `${linesOf("s3")[0]}\n`);
    const { malformed } = await loadReadableSteps([cut("s1", 3), whole("s2"), silent]);
    expect(malformed.map(({ file }) => file)).toEqual(["s1"]);
  });

  test.each(SERVERS)("an error in the file of %s causes no false divergence", async (id) => {
    const all = (await loadReadableSteps(SERVERS.map(whole))).trace?.events.length ?? 0;
    for (let lines = 2; lines < 8; lines++) {
      const sources = SERVERS.map((each) => (each === id ? cut(id, lines) : whole(each)));
      const { trace, malformed } = await loadReadableSteps(sources);
      expect(malformed).toMatchObject([{ file: id, line: lines + 1, field: "server" }]);
      if (trace === null) throw new Error("nothing was read");
      expect(trace.events.length).toBeLessThan(all);
      expect(checkLoadedTrace(trace).divergence).toBeNull();
    }
  });
});
