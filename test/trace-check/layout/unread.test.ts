/** What the check does not read, or cannot know at the start of a trace. */
import { createHash } from "node:crypto";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { constants, gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { bytesOf } from "../../../trace-check/read/files/bytes.ts";
import { Notices } from "../../../trace-check/read/files/notices.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { written } from "../clients/cases.ts";
import { HEADER, standingOf } from "../handlers/lines.ts";

const folder = makeTemporaryFolder();

const textOf = (lines: readonly object[]) => lines.map((it) => `${JSON.stringify(it)}\n`).join("");

const digestOf = (number: number) => createHash("sha256").update(`${number}`).digest("hex");

async function passOf(traces: Parameters<typeof checkTraces>[0]): Promise<string> {
  const report = await checkTraces(traces, { engine: "compiled", strict: true });
  expect(report.passed).toBe(true);
  return JSON.stringify([report.notes, standingOf(report)]);
}

test.each([0, 8])("two members of gzip with %i zeros between them", async (zeros) => {
  const { lines } = written();
  const file = join(folder, `${zeros}.ndjson.gz`);
  const [first, second] = [gzipSync(textOf(lines.slice(0, 3))), gzipSync(textOf(lines.slice(3)))];
  writeFileSync(file, Buffer.concat([first, Buffer.alloc(zeros), second]));
  expect(await checkTraces(file)).toMatchObject({ passed: zeros === 0 });
});

describe("a file of gzip with many pieces", () => {
  const text = Array.from({ length: 20_000 }, (_, at) => `${digestOf(at)}\n`).join("");
  const packed = gzipSync(text);
  const read = async (content: Uint8Array) => {
    const notices = new Notices();
    const chunks: Uint8Array[] = [];
    for await (const chunk of bytesOf({ file: "a.gz", content }, notices)) chunks.push(chunk);
    return { text: `${Buffer.concat(chunks)}`, notices: JSON.stringify([...notices]) };
  };

  test("gives all that it has if it is cut, with a notice", async () => {
    const cut = packed.subarray(0, -1000);
    expect(await read(packed)).toEqual({ text, notices: "[]" });
    expect(await read(cut)).toEqual({
      text: `${gunzipSync(cut, { finishFlush: constants.Z_SYNC_FLUSH })}`,
      notices: expect.stringContaining("is incomplete"),
    });
  });

  test("is an error if it is damaged", async () => {
    const damaged = Buffer.from(packed).fill(0xff, 100_000, 100_100);
    await expect(read(damaged)).rejects.toThrow("cannot be decompressed");
  });

  test("is an error if more follows zeros, and whole if only they follow", async () => {
    const padded = Buffer.concat([packed, Buffer.alloc(8)]);
    await expect(read(Buffer.concat([padded, packed]))).rejects.toThrow(
      `the last ${8 + packed.length} bytes cannot be read`,
    );
    expect(await read(padded)).toEqual({ text, notices: "[]" });
  });
});

test("a trace that is compressed twice does not pass, and the report says why", async () => {
  const file = join(folder, "twice.ndjson.gz");
  writeFileSync(file, gzipSync(gzipSync(textOf(written().lines))));
  const report = await checkTraces(file);
  expect([report.passed, JSON.stringify(report)]).toEqual([
    false,
    expect.stringContaining("compressed twice"),
  ]);
});

test("a link to a folder, and a rotated part", async () => {
  const traces = join(folder, "traces");
  mkdirSync(traces);
  writeFileSync(join(traces, "a.ndjson"), textOf(written().lines));
  symlinkSync(folder, join(traces, "more"), "junction");
  writeFileSync(join(traces, "a.ndjson.1"), textOf(written().lines));
  expect(await passOf(traces)).toContain("it is a link to a folder");
  expect((await checkTraces(traces)).traces).toBe(2);
});

const initial = (server: string, state: object) => ({
  server,
  initial: true,
  state: { currentTerm: 1, commitIndex: 1, ...state },
});
const LOG = [{ term: 1, command: "x" }];
const ask = { type: "RequestVote", from: "n1", to: "n2", term: 2, lastLogIndex: 1, lastLogTerm: 1 };
const vote = { type: "VoteReply", from: "n2", to: "n1", term: 2, voteGranted: true };
const ELECTION = [
  { server: "n1", sent: [ask], state: { currentTerm: 2, role: "Candidate" } },
  { server: "n2", received: ask, sent: [vote], state: { currentTerm: 2, role: "Follower" } },
  { server: "n1", received: vote, state: { currentTerm: 2, role: "Leader" } },
];

test("an idle line is not an election, also with --strict", async () => {
  const start = [HEADER, initial("n1", { log: LOG }), initial("n2", { log: LOG })];
  const idle = { server: "n2", state: {} };
  expect(await passOf({ lines: [...start, idle, ...ELECTION] })).toBe(
    await passOf({ lines: [...start, ...ELECTION] }),
  );
});

test.each([
  [{ snapshotIndex: 1, snapshotTerm: 1, log: [] }, true],
  [{ log: LOG }, false],
])("an entry that is sent from the initial state %j", async (state, isUnread) => {
  const position = { prevLogIndex: 0, prevLogTerm: 0 };
  const sent = [{ type: "AppendEntriesRequest", to: "n3", term: 2, ...position, entries: LOG }];
  const start = [HEADER, initial("n1", state), initial("n2", state)];
  const lines = [...start, ...ELECTION, { server: "n1", sent, state: { currentTerm: 2 } }];
  // No other line shows what the snapshot holds, so a safe run may send any command.
  const { certified, basis } = await checkTraces({ lines });
  expect(certified).toBe(true);
  expect(basis.notCompared.includes("commands that are logged once")).toBe(isUnread);
});

test.each([
  [2, 1],
  [1, 0],
])("a snapshot of term 1 behind an initial entry of term %i", async (term, errors) => {
  const snapshot = { snapshotIndex: 2, snapshotTerm: 1, log: [], commitIndex: 2 };
  const log = { currentTerm: 2, log: [{ term, command: "x" }] };
  const lines = [HEADER, initial("n1", snapshot), initial("n2", log), { server: "n1", state: {} }];
  expect((await checkTraces({ lines }, { engine: "compiled" })).malformed).toHaveLength(errors);
});
