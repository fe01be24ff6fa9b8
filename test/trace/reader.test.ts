import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect } from "vitest";
import {
  eventLine,
  headerLine,
  lineOfEvent,
  MAX_LINE_BYTES,
  openTrace,
  parseTrace,
  readHeader,
  readTrace,
  TraceFormatError,
  TraceParser,
  traceText,
} from "../../src/trace/index.ts";
import { test } from "../temporary.ts";
import { bytesOf, header, malformed, timeout } from "./malformed.ts";
import { recordRandomExecution } from "./recorded-cluster.ts";

const small = `${JSON.stringify(header)}\n${JSON.stringify(timeout)}\n`;

function errorOf(read: () => unknown): TraceFormatError {
  try {
    read();
  } catch (error) {
    if (error instanceof TraceFormatError) return error;
    throw error;
  }
  throw new Error("reading did not throw");
}

async function* chunksOf(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += size)
    yield bytes.subarray(start, start + size);
}

describe("a trace that was written is read as it was", () => {
  test("whatever the execution and however the bytes are cut into chunks", async () => {
    const property = fc.property(
      fc.integer(),
      fc.integer({ min: 1, max: 3000 }),
      async (seed, size) => {
        const { header: fields, events } = recordRandomExecution(seed, 60);
        const bytes = Buffer.from(traceText(fields, events));
        const trace = await readTrace(chunksOf(bytes, size), "random");
        expect(trace.events).toEqual(events);
        expect(trace.header).toMatchObject(fields);
      },
    );
    await fc.assert(property, { numRuns: 40 });
  });

  test("with commands of any text", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme", maxLength: 200 }), (command) => {
        const event = { server: "a", seq: 1, action: "ClientRequest", command } as const;
        const bytes = `${JSON.stringify(header)}\n${eventLine(event)}`;
        expect(parseTrace(bytes, "text").events).toEqual([event]);
      }),
    );
  });

  test("in batches whose lines are known", async () => {
    const { header: fields, events } = recordRandomExecution(1, 300);
    const bytes = Buffer.from(traceText(fields, events));
    const { batches } = await openTrace(chunksOf(bytes, 1000), "batches");
    let next = 0;
    for await (const batch of batches) {
      expect(batch.firstLine).toBe(lineOfEvent(next));
      expect(batch.events).toEqual(events.slice(next, next + batch.events.length));
      next += batch.events.length;
    }
    expect(next).toBe(events.length);
  });

  test("from a file, with or without a newline at its end, and with Windows' line ends", async ({
    folder,
  }) => {
    const path = join(folder, "trace.ndjson");
    for (const content of [small, small.trimEnd(), small.replaceAll("\n", "\r\n")]) {
      writeFileSync(path, content);
      expect((await readTrace(path)).events).toEqual([timeout]);
      expect((await readHeader(path)).servers).toEqual(["a", "b", "c"]);
    }
  });

  test("a server's own file may have no events yet", () => {
    const own = JSON.stringify({ ...header, server: "a", execution: "e" });
    expect(parseTrace(own, "own").events).toEqual([]);
  });

  test("server names may look like addresses, and message ids still distinguish them", () => {
    const servers = ["10.0.0.1:2380", "10.0.0.2:2380"];
    const { header: fields, events } = recordRandomExecution(4, 100, servers);
    expect(parseTrace(traceText(fields, events), "addresses").events).toEqual(events);
  });
});

describe("the error for a malformed trace names the line and the field", () => {
  test.each(malformed)("$name", (example) => {
    const error = errorOf(() => parseTrace(bytesOf(example), "bad.ndjson"));
    expect({ line: error.line, field: error.field }).toEqual({
      line: example.line,
      field: example.field,
    });
    expect(error.problem).toMatch(example.problem);
    expect(error.message).toContain(`bad.ndjson:${example.line}: `);
    expect(error.remedy).not.toBe("");
    expect(error.message.split("\n")).toHaveLength(1);
  });

  test("the same, however the bytes are cut into chunks", async () => {
    for (const example of malformed) {
      const whole = errorOf(() => parseTrace(bytesOf(example), "bad"));
      const cut = readTrace(chunksOf(bytesOf(example), 7), "bad");
      await expect(cut).rejects.toThrow(whole.message);
    }
  });

  test("with a different message for each fault", () => {
    const problems = malformed.map((example) => errorOf(() => parseTrace(bytesOf(example), "x")));
    expect(new Set(problems.map(({ problem }) => problem)).size).toBeGreaterThan(60);
  });

  test("an event of another server in a server's own file", () => {
    const own = JSON.stringify({ ...header, server: "b", execution: "e" });
    const error = errorOf(() => parseTrace(`${own}\n${JSON.stringify(timeout)}\n`, "own"));
    expect(error.message).toMatch(/own:2: server: "a" is not the server of this file, "b"/);
  });

  test("the first fault, though later lines are worse", () => {
    const lines = [header, { ...timeout, seq: 5 }].map((line) => JSON.stringify(line));
    const bytes = Buffer.concat([Buffer.from(`${lines.join("\n")}\n`), Buffer.from([0xff, 0x0a])]);
    expect(errorOf(() => parseTrace(bytes, "x")).message).toMatch(
      /^x:2: seq: expected seq \d+ for server \w+, found 5/,
    );
  });

  test.each([
    ["a path without a file", "/nowhere/trace.ndjson", /no such file/],
    ["a folder", tmpdir(), /folder/],
  ])("%s", async (_name, path, problem) => {
    await expect(readTrace(path)).rejects.toThrow(problem);
    await expect(readTrace(path)).rejects.toBeInstanceOf(TraceFormatError);
  });
});

describe("a line has a stated maximum length", () => {
  const long = (length: number): string => {
    const event = { server: "a", seq: 1, action: "ClientRequest", command: "" };
    return JSON.stringify({ ...event, command: "x".repeat(length - JSON.stringify(event).length) });
  };

  test("a line of just that length is read, one byte more is an error", () => {
    const fits = `${JSON.stringify(header)}\n${long(MAX_LINE_BYTES)}\n`;
    expect(parseTrace(fits, "long").events).toHaveLength(1);
    const exceeds = `${JSON.stringify(header)}\n${long(MAX_LINE_BYTES + 1)}\n`;
    expect(errorOf(() => parseTrace(exceeds, "long")).message).toMatch(
      /^long:2: the line is longer than 16777216 bytes/,
    );
  });

  test("multi-byte characters count by their bytes", () => {
    const event = { server: "a", seq: 1, action: "ClientRequest", command: "ä".repeat(2 ** 23) };
    const bytes = `${JSON.stringify(header)}\n${JSON.stringify(event)}\n`;
    expect(errorOf(() => parseTrace(bytes, "long")).problem).toMatch(/longer than/);
  });

  test("a line of a gigabyte is an error, and is not held in memory", () => {
    const parser = new TraceParser("huge");
    const chunk = Buffer.alloc(2 ** 20, "x");
    let taken = 0;
    const error = errorOf(() => {
      parser.push(Buffer.from(headerLine({ ...header, variables: [] })));
      for (; taken < 1024; taken++) parser.push(chunk);
    });
    expect(error.message).toMatch(/^huge:2: the line is longer than/);
    expect(taken * chunk.length).toBe(MAX_LINE_BYTES);
  });
});

test.each([
  [["a", "b"], true],
  [["b", "c"], false],
  [["a", "b", "c", "d", "e"], false],
])("the voters %j fit the servers a, b and c: %s", (voters, fit) => {
  const lines = [{ ...header, version: 2, servers: ["a", "b", "c"], voters }, timeout];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const read = () => parseTrace(text, "voters");
  if (fit) expect(read().header.voters).toEqual(voters);
  else expect(errorOf(read).message).toContain("these are not the first of servers");
});
