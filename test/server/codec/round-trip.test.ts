import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  commandOf,
  type Entry,
  type InstallSnapshotRequest,
  type Message,
} from "../../../src/core/index.ts";
import { entries } from "../../../src/server/codec/field.ts";
import {
  ByteReader,
  ByteWriter,
  beginFrame,
  DecodeError,
  endFrame,
  FRAME,
  FrameReader,
  FrameTooLong,
  longSnapshot,
  readMessage,
  readSnapshotHead,
  textOf,
  writeMessage,
} from "../../../src/server/codec/index.ts";
import { anyMessage } from "./messages.ts";

/** Writes a value and reads it back. */
function throughBytes(write: (writer: ByteWriter) => void): ByteReader {
  const writer = new ByteWriter(1);
  write(writer);
  return new ByteReader(Buffer.from(writer.written()));
}

describe("a value survives encoding and decoding", () => {
  test("an integer up to 2^53 - 1, in as few bytes as it takes", async () => {
    await fc.assert(
      fc.property(fc.maxSafeNat(), (value) => {
        const reader = throughBytes((writer) => writer.integer(value));
        expect(reader.remaining).toBe(Math.max(1, Math.ceil(value.toString(2).length / 7)));
        expect(reader.integer()).toBe(value);
        reader.end();
      }),
    );
    expect(() => throughBytes((writer) => writer.integer(-1))).toThrow(RangeError);
    expect(() => throughBytes((writer) => writer.integer(2 ** 53))).toThrow(RangeError);
  });

  test.each(["", "plain", "ä€😀", "plainä", "a😀", "\ud800 half", "\udc00\ud800", "\ufffd", "\0"])(
    "the text %j",
    (value) => {
      expect(throughBytes((writer) => writer.text(value)).text()).toBe(value);
    },
  );

  test("what is written after a writer was cleared, however much it held", () => {
    const writer = new ByteWriter();
    for (const length of [3, 2_000_000, 5]) {
      writer.clear();
      writer.bytes(new Uint8Array(length));
      expect(writer.written().length).toBe(length);
    }
    expect(writer.buffer.length).toBeLessThan(2_000_000);
  });

  test("entries, also those that are written again after others", () => {
    const entry = (command: string): Entry => ({ term: 1, command });
    const [a, b, c] = [entry("a"), entry("b"), entry("c")];
    for (const written of [[a, b], [a, b], [a, c], [a, b], [a], [], [a], [b, a, b], [a, b]]) {
      const reader = throughBytes((writer) => entries.write(writer, written));
      expect(entries.read(reader)).toEqual(written);
      reader.end();
    }
  });

  test("every message", async () => {
    await fc.assert(
      fc.property(anyMessage, (message) => {
        const reader = throughBytes((writer) => writeMessage(writer, message));
        expect(readMessage(reader, "s1", "s2")).toEqual(message);
      }),
    );
  });
});

describe("messages have the bytes that they had in release 0.1.0", () => {
  const entries = [
    { term: 2, command: "x" },
    { term: 3, command: null },
  ];
  test.each([
    [{ type: "RequestVoteRequest", lastLogIndex: 300, lastLogTerm: 2 }, "010c73313a373a3103ac0202"],
    [{ type: "RequestVoteResponse", voteGranted: true }, "020c73313a373a310301"],
    [
      { type: "AppendEntriesRequest", prevLogIndex: 4, prevLogTerm: 2, entries, leaderCommit: 3 },
      "030c73313a373a31030402020502780603",
    ],
    [{ type: "AppendEntriesResponse", success: true, matchIndex: 6 }, "040c73313a373a31030106"],
    [
      { type: "AppendEntriesResponse", success: false, prevLogIndex: 4, lastLogIndex: 1 },
      "040c73313a373a3103000401",
    ],
    [
      { type: "InstallSnapshotRequest", lastIncludedIndex: 9, lastIncludedTerm: 2, data: "{}" },
      "050c73313a373a31030902047b7d",
    ],
    [{ type: "ConfirmLeadershipRequest", round: 5 }, "060c73313a373a310305"],
    [{ type: "ConfirmLeadershipResponse", round: 0 }, "070c73313a373a310300"],
  ])("%j", (content, bytes) => {
    const header = { id: "s1:7:1", from: "s1", to: "s2", term: 3 };
    const writer = new ByteWriter(64);
    writeMessage(writer, { ...header, ...content } as Message);
    expect(Buffer.from(writer.written()).toString("hex")).toBe(bytes);
  });
});

describe("a message with a configuration", () => {
  const header = { id: "s1:7:1", from: "s1", to: "s2", term: 3 };
  const configuration = { voters: ["s1"], newVoters: [], learners: ["s2"], left: ["s3"] };
  const entries = [{ term: 3, command: commandOf(configuration) }];
  const snapshot = { lastIncludedIndex: 9, lastIncludedTerm: 2, data: "{}", configuration };
  const messages: readonly Message[] = [
    {
      ...header,
      type: "AppendEntriesRequest",
      entries,
      prevLogIndex: 4,
      prevLogTerm: 2,
      leaderCommit: 3,
    },
    { ...header, type: "InstallSnapshotRequest", ...snapshot },
  ];
  test.each(messages)(
    "$type has a tag that releases without membership changes do not know",
    (message) => {
      const reader = throughBytes((writer) => writeMessage(writer, message));
      expect(readMessage(reader, "s1", "s2")).toEqual(message);
      const writer = new ByteWriter(64);
      writeMessage(writer, message);
      expect(writer.written()[0]).toBeGreaterThan(7);
    },
  );
});

describe("a long snapshot in pieces", () => {
  const around = "x".repeat(65_535);
  test.each([
    "",
    "plain",
    `${around}😀`,
    `${around}\ud800`,
    "ä€😀".repeat(100_000),
    "\ud800".repeat(200_000),
  ])("has the bytes of its message, and is read from them (%#)", async (data) => {
    const message: InstallSnapshotRequest = {
      type: "InstallSnapshotRequest",
      id: "s1:1:1",
      from: "s1",
      to: "s2",
      term: 3,
      lastIncludedIndex: 300,
      lastIncludedTerm: 2,
      data,
    };
    const writer = new ByteWriter();
    writer.byte(FRAME.message);
    writeMessage(writer, message);
    const { length, pieces } = longSnapshot({ ...message, data: "" }, textOf(data));
    const made: Buffer[] = [];
    for await (const piece of pieces) made.push(piece);
    expect(length).toBe(writer.length);
    expect(Buffer.concat(made).equals(writer.written())).toBe(true);
    expect(Math.max(...made.map((piece) => piece.length))).toBeLessThan(200_000);
    const reader = new ByteReader(Buffer.concat(made), 1);
    const head = readSnapshotHead(reader, "s1", "s2");
    expect(head).toMatchObject({ message: { ...message, data: "" }, bytes: reader.remaining });
    expect(reader.rest().toString(head.encoding)).toBe(data);
  });
});

describe("invalid bytes are rejected", () => {
  const rejected: readonly (readonly [
    string,
    readonly number[],
    (reader: ByteReader) => unknown,
  ])[] = [
    ["an integer that ends too early", [0x80], (reader) => reader.integer()],
    ["an integer in more bytes than it takes", [0x80, 0x00], (reader) => reader.integer()],
    ["an integer of 2^53", [128, 128, 128, 128, 128, 128, 128, 16], (reader) => reader.integer()],
    ["an integer of nine bytes", new Array<number>(9).fill(0xff), (reader) => reader.integer()],
    ["a boolean of 2", [2], (reader) => reader.boolean()],
    ["a text that ends too early", [4, 65], (reader) => reader.text()],
    ["a text that is not UTF-8", [2, 0xff], (reader) => reader.text()],
    ["half a character of UTF-16", [3, 65], (reader) => reader.text()],
    ["a message of no type", [0], (reader) => readMessage(reader, "s1", "s2")],
    ["a byte too many", [2, 0, 1, 1, 7], (reader) => readMessage(reader, "s1", "s2")],
    [
      "more entries than there are bytes",
      [3, 0, 1, 0, 0, 255, 255, 255, 255, 127],
      (reader) => readMessage(reader, "s1", "s2"),
    ],
  ];

  test.each(rejected)("%s", (_, bytes, read) => {
    expect(() => read(new ByteReader(Buffer.from(bytes)))).toThrow(DecodeError);
  });
});

describe("frames", () => {
  const bodies = fc.array(fc.uint8Array({ minLength: 1, maxLength: 300 }), { maxLength: 20 });

  function framed(all: readonly Uint8Array[]): Buffer {
    const writer = new ByteWriter(1);
    for (const body of all) {
      const start = beginFrame(writer);
      writer.bytes(body);
      endFrame(writer, start);
    }
    return writer.written();
  }

  test("come out as they went in, in whatever pieces they arrive", async () => {
    await fc.assert(
      fc.property(bodies, fc.array(fc.integer({ min: 1, max: 50 })), (all, sizes) => {
        const bytes = framed(all);
        const reader = new FrameReader(300);
        const read: Buffer[] = [];
        for (let at = 0, piece = 0; at < bytes.length; piece++) {
          const size = sizes[piece % sizes.length] ?? 1;
          reader.push(bytes.subarray(at, at + size));
          at += size;
          for (let body = reader.next(); body !== null; body = reader.next()) read.push(body);
        }
        expect(read.map((body) => [...body])).toEqual(all.map((body) => [...body]));
      }),
    );
  });

  test("that are too long are skipped, and the following ones are read", async () => {
    await fc.assert(
      fc.property(bodies, fc.array(fc.integer({ min: 1, max: 50 })), (all, sizes) => {
        const bytes = framed(all);
        const reader = new FrameReader(100);
        reader.maxSkippedBytes = 300;
        const read: (readonly number[])[] = [];
        for (let at = 0, piece = 0; at < bytes.length; piece++) {
          const size = sizes[piece % sizes.length] ?? 1;
          reader.push(bytes.subarray(at, at + size));
          at += size;
          for (let one = nextOrError(reader); one !== null; one = nextOrError(reader)) {
            const found = one instanceof FrameTooLong ? one.beginning : one;
            read.push(found instanceof Buffer ? [...found] : [-1]);
          }
        }
        const expected = all.map((body) => (body.length > 100 ? body.subarray(0, 32) : body));
        expect(read).toEqual(expected.map((body) => [...body]));
      }),
    );
  });

  test("that are too long and damaged are rejected", () => {
    const bytes = framed([new Uint8Array(200)]);
    bytes[150] = 1;
    const reader = new FrameReader(100);
    reader.maxSkippedBytes = 300;
    reader.push(bytes);
    const error = nextOrError(reader);
    expect(error).toBeInstanceOf(DecodeError);
    expect(error).not.toBeInstanceOf(FrameTooLong);
  });

  test("with a flipped bit are rejected, or never complete", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.nat(), (body, bit) => {
        const bytes = framed([body]);
        const at = bit % (8 * bytes.length);
        bytes[at >> 3] = (bytes[at >> 3] ?? 0) ^ (1 << (at & 7));
        const reader = new FrameReader(2 ** 32);
        reader.push(bytes);
        expect(nextOrError(reader)).not.toBeInstanceOf(Buffer);
      }),
    );
  });

  test.each([
    ["empty", Buffer.alloc(8)],
    ["too long", Buffer.from([0, 0, 0, 1, 0, 0, 0, 0])],
  ])("that are %s are rejected as soon as their length is known", (_, bytes) => {
    const reader = new FrameReader(1000);
    reader.push(bytes);
    expect(nextOrError(reader)).toBeInstanceOf(DecodeError);
  });

  function nextOrError(reader: FrameReader): unknown {
    try {
      return reader.next();
    } catch (error) {
      return error;
    }
  }
});
