/** Each kind of damage by its own message. fuzz.costly.test.ts damages logs at random. */
import { describe, expect, test } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import type { TraceLines } from "../../../../src/server/storage/storage.ts";
import { decodeRecord } from "../../../../src/server/storage/wal/batch.ts";
import { readRecord } from "../../../../src/server/storage/wal/record.ts";
import { recoverLog } from "../../../../src/server/storage/wal/recover.ts";
import { segmentName } from "../../../../src/server/storage/wal/segment.ts";
import { EventText } from "../../../../src/server/trace/event-text.ts";
import { appended, batch, checkpoint, record, SALT, segment } from "./forged.ts";

const FIRST = record(1, checkpoint());
const TORN = Buffer.alloc(20, 1);

/** @param segments by their numbers from 1; null for one that is not there */
function recover(segments: readonly (Buffer | null)[], onTrace = (_: TraceLines) => {}) {
  const named = segments.flatMap((bytes, at) =>
    bytes === null ? [] : [[`wal/${segmentName(at + 1)}`, bytes] as const],
  );
  return recoverLog(MemoryFiles.of(new Map(named)), "wal", onTrace);
}

/** A log of these payloads after its checkpoint. */
function logOf(...payloads: readonly Buffer[]): readonly Buffer[] {
  return [segment(1, FIRST, ...payloads.map((payload, at) => record(at + 2, payload)))];
}

test.each([
  ["the file is not a segment", [Buffer.alloc(100)]],
  ["header does not have its checksum", [segment(1, FIRST).fill(9, 12, 13)]],
  ["the segment is number 2, by its header", [segment(2, FIRST)]],
  ["the segment before it, 2, is missing", [...logOf(), null, segment(3, FIRST)]],
  ["record 2 is missing before 3", [segment(1, FIRST, record(3, batch()))]],
  ["or is there twice", logOf(checkpoint())],
  ["the term goes back", logOf(batch({ currentTerm: 0 }))],
  ["a valid one follows at 56", [segment(1, FIRST, Buffer.of(0), record(2, batch()))]],
  ["the file ends within this record", [segment(1, FIRST, TORN.subarray(1))]],
  ["the state at the beginning of the segment is missing", [...logOf(), segment(2)]],
  ["another segment follows", [segment(1, FIRST, TORN), segment(2, record(2, checkpoint()))]],
  ["the entries from index 1 to 1 are missing", [segment(1, record(1, checkpoint(1)))]],
  ["the right checksum, but it ends too early", logOf(Buffer.of())],
  ["1 bytes are too many", logOf(Buffer.of(1, 0, 1, 0, 0))],
  ["a flag is not known", logOf(Buffer.of(1, 16, 1, 0))],
  ["index 0 is not in a log", logOf(Buffer.of(1, 2, 1, 0, 0, 0))],
  ["no trace that could be abbreviated", logOf(Buffer.of(1, 8, 1, 0))],
])("a log is rejected: %s", async (what, segments) => {
  await expect(recover(segments)).rejects.toMatchObject({
    name: "LogDamage",
    message: expect.stringContaining(what),
  });
});

describe("recovery finds", () => {
  test("nothing in an empty folder", async () => {
    expect(await recover([])).toMatchObject({ lastNumber: 0, lastBytes: Buffer.of() });
  });

  test("the torn end of the last segment", async () => {
    const { segments } = await recover([segment(1, FIRST, TORN)]);
    expect(segments).toMatchObject([{ end: 55, usedEnd: 75, highestIndex: 0 }]);
  });

  test("the highest index that a segment ever had", async () => {
    const { segments } = await recover(
      logOf(batch(appended(1, ..."abc")), batch(appended(2, "d"))),
    );
    expect(segments[0]?.highestIndex).toBe(3);
  });

  test("no entries that the snapshot includes", async () => {
    const log = logOf(batch({ base: { index: 1, term: 1 } }), batch(appended(1, "a", "b")));
    expect((await recover(log)).state.entries).toEqual([{ term: 1, command: "b" }]);
  });

  test("the traced lines, with their references expanded", async () => {
    const { entries } = appended(1, "a".repeat(100));
    const text = new EventText({ from: 1, entries });
    text.add({ server: "s1", seq: 1, action: "Restart", changed: { log: [1, entries] } });
    const seqs = { firstSeq: 1, lastSeq: 1 };
    const short = { ...seqs, lines: Buffer.from(text.abbreviated), areAbbreviated: true };
    const whole = { ...seqs, lines: Buffer.from(text.whole) };
    expect(short.lines.length).toBeLessThan(whole.lines.length);
    const found: TraceLines[] = [];
    const log = logOf(
      batch({ logChangedFrom: 1, entries, trace: short }),
      batch(),
      batch({ trace: whole }),
    );
    await recover(log, (lines) => found.push({ ...lines }));
    expect(found).toEqual([whole, whole]);
  });
});

describe("the format that users have on their disks", () => {
  test("of a segment and its checkpoint", () => {
    const number = 2 ** 32 + 5;
    const bytes = segment(1, record(number, checkpoint(3)));
    expect(bytes.toString("hex")).toBe(
      "6c6f636b7374657001000000070000000100000000000000b4f89177724563b7070000000500000001000000629473be02010000000301",
    );
    expect(readRecord(bytes, 28, SALT)?.number).toBe(number);
  });

  test("of a batch with all its parts", () => {
    const trace = { firstSeq: 8, lastSeq: 9, lines: Buffer.of(10), areAbbreviated: true };
    const all = { ...appended(6, "a"), base: { index: 5, term: 1 }, trace };
    expect([...batch(all)]).toEqual([1, 15, 1, 0, 5, 1, 6, 1, 3, 2, 97, 8, 9, 1, 10]);
    expect(decodeRecord(batch(all))).toEqual({ kind: "batch", batch: all });
  });
});
