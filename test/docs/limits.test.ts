/** Figures in the manual, and docs/server.md, held against the constants in the code. */
import { describe, expect, test } from "vitest";
import { ByteReader, ByteWriter } from "../../src/server/codec/bytes.ts";
import {
  FRAME,
  PROTOCOL_VERSION,
  type RequestKind,
  readRequest,
  readResponse,
  writeHello,
  writeRequest,
  writeResponse,
} from "../../src/server/codec/index.ts";
import { decodeCommand, decodeQuery } from "../../src/store/commands.ts";
import { readDocument } from "./documents.ts";

describe("a figure within a sentence is that of the code", () => {
  test.each([
    ["README.md", "Java (25 or newer)", "src/tla/setup/java.ts", "OLDEST_JAVA = 25;"],
    ["docs/server.md", "1 to 1,024 characters", "src/store/commands.ts", "MAX_KEY_LENGTH = 1024;"],
    [
      "docs/embedding.md",
      "The handover and the commands get one second",
      "src/server/node-server.ts",
      "STOP_TIMEOUT_MS = 1000;",
    ],
    [
      "docs/server.md",
      "once in ten seconds",
      "src/server/monitoring/log.ts",
      "QUIET_MILLISECONDS = 10_000;",
    ],
    [
      "docs/server.md",
      "tries again every ten seconds",
      "src/server/host/compaction.ts",
      "RETRY_MILLISECONDS = 10_000;",
    ],
    [
      "docs/server.md",
      "from two weeks before",
      "src/server/monitoring/expiry-watch.ts",
      "WARN_BEFORE = 14 * DAY;",
    ],
    [
      "docs/server.md",
      "within a minute",
      "src/server/commands/serve/certificate-files.ts",
      "POLL_MILLISECONDS = 30_000;",
    ],
    [
      "spec/TRACE.md",
      "`1`; `2` if the [members may change]",
      "src/trace/format.ts",
      "TRACE_VERSION_OF_CHANGES = 2;",
    ],
    [
      "spec/TRACE.md",
      "from 0 to 2,147,483,647",
      "src/trace/format.ts",
      "MAX_INTEGER = 2 ** 31 - 1;",
    ],
    [
      "docs/reference/trace-fields.md",
      '`"lockstep-raft-handlers"`',
      "trace-check/kernel/read/decode-header.ts",
      'HANDLER_FORMAT = "lockstep-raft-handlers";',
    ],
  ])("%s: %s", (page, sentence, file, definition) => {
    expect(readDocument(page)).toContain(sentence);
    expect(readDocument(file)).toContain(definition);
  });
});

describe("docs/server.md", () => {
  const page = readDocument("docs/server.md");

  test("has the version that the code speaks, and every kind of frame", () => {
    expect(page).toContain(`The protocol has version ${PROTOCOL_VERSION}.`);
    const kinds = [...page.matchAll(/^\| ([\d, ]+) \| .* \| .* \|$/gm)]
      .slice(0, -4)
      .flatMap(([, numbers = ""]) => numbers.split(", ").map(Number));
    expect(kinds).toEqual(Object.values(FRAME));
  });

  test("has the fields of the hello, of requests and of responses in their order", () => {
    const hello = new ByteWriter();
    const from = { clusterId: "demo", from: "s1", to: "s2", servers: "digest" };
    writeHello(hello, { version: PROTOCOL_VERSION, role: "server", ...from });
    const asDocumented = new ByteWriter();
    asDocumented.byte(FRAME.hello);
    asDocumented.text("lockstep");
    asDocumented.integer(PROTOCOL_VERSION);
    asDocumented.boolean(true);
    for (const text of ["demo", "s1", "s2", "digest"]) asDocumented.text(text);
    expect(hello.written()).toEqual(asDocumented.written());
    const request = new ByteWriter();
    request.byte(FRAME.request);
    request.integer(300);
    request.byte(1);
    request.text("é");
    const written = new ByteWriter();
    writeRequest(written, { number: 300, kind: "propose", text: "é" });
    expect(request.written()).toEqual(written.written());
    expect(readRequest(new ByteReader(written.written(), 1)).text).toBe("é");
    for (const [place, name] of ["query", "status", "backup", "members", "handover"].entries()) {
      expect(page).toContain(`, ${place + 2} ${name}`);
      const kind = name === "query" ? "read" : (name as RequestKind);
      const other = new ByteWriter();
      writeRequest(other, { number: 1, kind, text: "" });
      expect([...other.written()].slice(0, 3)).toEqual([FRAME.request, 1, place + 2]);
    }
    const response = new ByteWriter();
    writeResponse(response, { number: 1, outcome: { status: "executed", index: 5, answer: "a" } });
    expect([...response.written()]).toEqual([FRAME.response, 1, 1, 5, 2, "a".charCodeAt(0)]);
    expect(readResponse(new ByteReader(response.written(), 1)).number).toBe(1);
  });

  test("shows commands and a query that the store takes", () => {
    const [, commands = ""] = /^```ndjson\n([\s\S]*?)^```$/m.exec(page) ?? [];
    const lines = commands.trim().split("\n");
    expect(lines).toHaveLength(5);
    for (const line of lines) expect(decodeCommand(line), line).toBeTypeOf("object");
    const [, query = ""] = /The only query is `(.+)`/.exec(page) ?? [];
    expect(decodeQuery(query)).toBeTypeOf("object");
  });
});
