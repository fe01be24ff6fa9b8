import { expect, test } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import { segmentOfName } from "../../../../src/server/storage/wal/segment.ts";
import { FOLDER, open, SEGMENT_BYTES } from "./history.ts";

/** The numbers of the segments that are there. */
function segmentsIn(files: MemoryFiles): readonly number[] {
  const names = [...files.contents().keys()].map((path) => path.slice(FOLDER.length + 1));
  return names.flatMap((name) => segmentOfName(name) ?? []).sort();
}

test("a segment is retired with its last entry, and not before; a log may be closed twice", async () => {
  const files = new MemoryFiles();
  const { log } = await open(files);
  const entries = [{ term: 1, command: "x".repeat(SEGMENT_BYTES / 4) }];
  const state = { currentTerm: 1, votedFor: null, base: null, trace: null };
  let last = 0;
  while (segmentsIn(files).length === 1) {
    last++;
    await log.append({ ...state, logChangedFrom: last, entries });
  }
  // The last entry is the first of the second segment.
  expect(last).toBeGreaterThan(2);
  await log.removeUpTo(last - 2);
  expect(segmentsIn(files)).toEqual([1, 2]);
  await log.removeUpTo(last - 1);
  expect(segmentsIn(files)).toEqual([2]);
  await log.close();
  await log.close();
  expect(files.contents().size).toBe(1);
});
