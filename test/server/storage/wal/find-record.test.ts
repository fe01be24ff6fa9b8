import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ByteWriter } from "../../../../src/server/codec/index.ts";
import { RangeChecksums } from "../../../../src/server/storage/wal/range-checksums.ts";
import { beginRecord, endRecord, findRecord } from "../../../../src/server/storage/wal/record.ts";

test("the checksum of any range is the one that zlib computes", async () => {
  const bytes = fc.uint8Array({ minLength: 1, maxLength: 3000 });
  await fc.assert(
    fc.property(bytes, fc.nat(), fc.nat(), fc.nat(), fc.nat(2 ** 32 - 1), (all, a, b, c, salt) => {
      const [from = 0, begin = 0, end = 0] = [a, b, c]
        .map((at) => at % (all.length + 1))
        .sort((one, other) => one - other);
      const checksums = new RangeChecksums(Buffer.from(all), from);
      expect(checksums.of(begin, end, salt)).toBe(crc32(all.subarray(begin, end), salt));
    }),
    { numRuns: 500 },
  );
});

describe("a record after damage", () => {
  const SALT = 12345;

  /** What a client may write: headers of records that would be `length` bytes long. */
  function lookalikes(count: number, length: number): Buffer {
    const header = Buffer.alloc(20);
    header.write("rEc\xb7", "latin1");
    header.writeUInt32LE(length, 4);
    return Buffer.concat(new Array(count).fill(header));
  }

  test("is found after anything that looks like a record", () => {
    const writer = new ByteWriter();
    const fakes = lookalikes(100, 500);
    writer.bytes(fakes);
    const at = beginRecord(writer);
    writer.bytes(Buffer.from("payload"));
    endRecord(writer, at, 7, SALT);
    const bytes = Buffer.concat([writer.written(), Buffer.alloc(1000)]);
    expect(findRecord(bytes, 0, SALT)).toBe(fakes.length);
    expect(findRecord(bytes, fakes.length + 1, SALT)).toBe(-1);
    expect(findRecord(bytes, 0, SALT + 1)).toBe(-1);
    bytes[fakes.length + 25] = 0;
    expect(findRecord(bytes, 0, SALT)).toBe(-1);
  });

  test("is searched without rereading the bytes that each lookalike would cover", () => {
    const length = 1024 * 1024;
    const bytes = Buffer.concat([lookalikes(2000, length), Buffer.alloc(length)]);
    let given = 0;
    // All bytes for zlib pass through here.
    bytes.subarray = (from = 0, to = bytes.length) => {
      given += to - from;
      return Buffer.from(bytes.buffer, bytes.byteOffset + from, to - from);
    };
    expect(findRecord(bytes, 0, SALT)).toBe(-1);
    expect(given).toBeGreaterThan(0);
    expect(given).toBeLessThan(bytes.length);
  });
});
