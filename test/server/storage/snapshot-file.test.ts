/** The bytes of a snapshot's file, and the blocks in which they are written and read. */
import { crc32 } from "node:zlib";
import { expect, test, vi } from "vitest";
import { DecodeError, wholeText } from "../../../src/server/codec/index.ts";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import {
  isHeaderWithMembers,
  readSnapshotFile,
  SnapshotWriter,
  trailerOf,
} from "../../../src/server/storage/snapshot-file.ts";
import { BLOCK_BYTES } from "../../../src/server/storage/verified-blocks.ts";

const INFO = { lastIncludedIndex: 7, lastIncludedTerm: 2 };
const KIB = 1024;

function fileOf(version: number, ...body: readonly number[]): Buffer {
  const bytes = Buffer.of(...Buffer.from("locksnap"), version, 0, 0, 0, 0, ...body);
  bytes.writeUInt32LE(crc32(Buffer.from(body)), 9);
  return bytes;
}

async function textIn(files: MemoryFiles): Promise<string> {
  return await wholeText((await readSnapshotFile(files, "file")).text);
}

const holding = (bytes: Buffer) => MemoryFiles.of(new Map([["file", bytes]]));

test.each([
  ["the file ends too early", fileOf(1).subarray(0, 12)],
  ["it ends too early", fileOf(1)],
  ["of version 0", fileOf(0, 7, 2, 0)],
  ["it has another length", fileOf(1, 7, 2, 4, 97)],
  ["the snapshot ends too early", fileOf(3, 7, 2, 4, 0xc3, ...trailerOf("utf8", 2))],
])("a file is rejected: %s", async (what, bytes) => {
  const files = holding(bytes);
  await expect(textIn(files)).rejects.toThrow(what);
  expect(files.opened).toBe(0);
});

const MEMBERS = { voters: ["s1"], newVoters: [], learners: [] };

async function written(parts: readonly string[], hasMembers: boolean): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const file = await files.open("file", "new");
  const writer = new SnapshotWriter(file, hasMembers ? { ...INFO, configuration: MEMBERS } : INFO);
  for (const part of parts) writer.next.text(part);
  if (parts.length > 1) writer.next.bytes(trailerOf("utf8", Buffer.byteLength(parts.join(""))));
  await writer.end(parts.length > 1);
  await file.close();
  return files;
}

async function flip(files: MemoryFiles, bit: number): Promise<void> {
  const file = await files.open("file", "existing");
  const [byte = 0] = await file.read(bit >> 3, 1);
  await file.write(Buffer.of(byte ^ (1 << (bit % 8))), bit >> 3);
  await file.close();
}

test.each([
  [1, ["balance 4000"], false],
  [2, ["balance 4000"], true],
  [3, ["balance ", "4000"], false],
  [4, ["balance ", "4000"], true],
])(
  "every flipped bit of version %i is found, at the start and later",
  async (_, parts, hasMembers) => {
    const files = await written(parts, hasMembers);
    const { text, bytes } = await readSnapshotFile(files, "file");
    for (let bit = 0; bit < 8 * bytes; bit++) {
      await flip(files, bit);
      await expect(readSnapshotFile(files, "file"), `bit ${bit}`).rejects.toThrow(DecodeError);
      await expect(wholeText(text), `bit ${bit}`).rejects.toThrow(DecodeError);
      await flip(files, bit);
    }
    expect(await wholeText(text)).toBe("balance 4000");
  },
);

test("no byte of a block is handed on that was damaged during the read", async () => {
  const files = await written(["€".repeat(BLOCK_BYTES)], false);
  const { text } = await readSnapshotFile(files, "file");
  let received = "";
  const reading = async () => {
    for await (const piece of text.pieces()) {
      if (received === "") await flip(files, 8 * (2 * BLOCK_BYTES + 100));
      received += piece.toString();
    }
  };
  await expect(reading()).rejects.toThrow(DecodeError);
  expect(new Set(received)).toEqual(new Set("€"));
  expect(Buffer.byteLength(received)).toBeLessThanOrEqual(2 * BLOCK_BYTES);
});

test("versions 2 and 4 store the members", () => {
  expect([0, 1, 2, 3, 4].filter((version) => isHeaderWithMembers(fileOf(version)))).toEqual([2, 4]);
  expect(isHeaderWithMembers(fileOf(2).subarray(0, 12))).toBe(false);
});

test("a text in parts ends with its encoding and its length", () => {
  expect(trailerOf("utf16le", 2).toString("hex")).toBe("010000000000000040");
});

test.each([0, 1, 2])(
  "a part whose length begins %i bytes before the end of a block is read",
  async (before) => {
    const files = new MemoryFiles();
    const configuration = { voters: ["s1"], newVoters: [], learners: [] };
    const writer = new SnapshotWriter(await files.open("file", "new"), { ...INFO, configuration });
    const parts = ["a".repeat(BLOCK_BYTES - writer.next.length - 3 - before), "b".repeat(100)];
    for (const part of parts) writer.next.text(part);
    writer.next.bytes(trailerOf("utf8", parts.join("").length));
    await writer.end(true);
    expect((await textIn(files)) === parts.join("")).toBe(true);
  },
);

test("a long text is written by 512 KiB, and flushed by 4 MiB", async () => {
  const file = await new MemoryFiles().open("file", "new");
  const written: number[] = [];
  const flushedAfter: number[] = [];
  vi.spyOn(file, "write").mockImplementation(async ({ length }) => void written.push(length));
  vi.spyOn(file, "sync").mockImplementation(async () => void flushedAfter.push(written.length));
  const writer = new SnapshotWriter(file, INFO);
  for (let half = 0; half < 34; half++) {
    // The index and the term take two bytes.
    writer.next.bytes(Buffer.alloc(256 * KIB - (half === 0 ? 2 : 0)));
    await writer.flush();
  }
  expect(written).toEqual(Array(17).fill(512 * KIB));
  expect(flushedAfter).toEqual([8, 16]);
});
