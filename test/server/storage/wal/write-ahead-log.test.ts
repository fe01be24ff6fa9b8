import { describe, expect, test } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import { LogDamage } from "../../../../src/server/storage/storage.ts";
import { Random } from "../../../../src/support/random.ts";
import { listSeeds } from "../../../sample.ts";
import {
  EMPTY,
  FOLDER,
  open,
  randomBatch,
  SEGMENT_BYTES,
  stateAfter,
  writeLog,
} from "./history.ts";

const RUNS = 100;

describe("a log that was closed", () => {
  test("gives the state after its last batch, over any number of segments", async () => {
    for (let seed = 1; seed <= RUNS; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      const { log, states } = await writeLog(files, random, random.below(80));
      await log.close();
      const reopened = await open(files);
      expect({ seed, state: reopened.state }).toEqual({ seed, state: states.at(-1) });
      expect(reopened.cut).toBeNull();
    }
  });

  test("continues where it ended", async () => {
    const random = new Random(1);
    const files = new MemoryFiles();
    let expected = EMPTY;
    for (let incarnation = 0; incarnation < 50; incarnation++) {
      const { log, state } = await open(files);
      expect(state).toEqual(expected);
      for (let i = 0; i < 5; i++) {
        const batch = randomBatch(random, expected);
        await log.append(batch);
        expected = stateAfter(expected, batch);
      }
      await log.close();
    }
  });
});

/** Counts the files that are made. */
class CountingFiles extends MemoryFiles {
  made = 0;

  override async open(path: string, mode: "existing" | "new") {
    if (mode === "new") this.made++;
    return await super.open(path, mode);
  }
}

test("a folder without a log gets a new one, which the next start finds", async () => {
  const files = new MemoryFiles();
  for (const isNew of [true, false]) {
    const opened = await open(files);
    expect(opened.isNew).toBe(isNew);
    await opened.log.close();
  }
});

describe("the file of a segment that is not needed any more", () => {
  test("is reused, without its old contents", async () => {
    const files = new CountingFiles();
    const { log, states } = await writeLog(files, new Random(1), 2000);
    const segments = segmentsOf(files.contents());
    expect(Number(/\d{12}/.exec(segments.at(-1) ?? "")?.[0])).toBeGreaterThan(100);
    expect(files.made).toBeLessThan(50);
    // Besides the segments there is the next one, and what is kept to be used again.
    expect(log.diskBytes).toBeGreaterThan(segments.length * SEGMENT_BYTES);
    expect(log.diskBytes).toBeLessThanOrEqual((segments.length + 5) * SEGMENT_BYTES);
    await log.close();
    expect(files.opened).toBe(0);
    expect([...files.contents().keys()].sort()).toEqual(segments);
    const reopened = await open(files);
    expect(reopened.state).toEqual(states.at(-1));
    expect(reopened.cut).toBeNull();
  });
});

/** Simulates a crash at some call of the file system. */
class Blackout extends Error {}

/** Lets other promises take `count` steps. */
async function steps(count: number): Promise<void> {
  for (let step = 0; step < count; step++) await null;
}

/** Writes until the power fails. @returns the states that may be found afterwards */
async function writeUntilPowerFails(files: MemoryFiles, random: Random) {
  let callsLeft = random.between(1, 400);
  files.beforeCall = () => {
    if (callsLeft-- <= 0) throw new Blackout();
  };
  let acknowledged = EMPTY;
  let inFlight = EMPTY;
  const removals: Promise<void>[] = [];
  try {
    const { log } = await open(files);
    for (;;) {
      const batch = randomBatch(random, acknowledged);
      inFlight = stateAfter(acknowledged, batch);
      await log.append(batch);
      acknowledged = inFlight;
      if (batch.base === null) continue;
      // A server keeps running meanwhile, and gets to this at some later time.
      const { index } = batch.base;
      const removal = steps(random.below(20)).then(() => log.removeUpTo(index));
      removals.push(removal);
      if (random.happens(300)) await removal;
    }
  } catch (error) {
    if (!(error instanceof Blackout)) throw error;
  }
  await Promise.allSettled(removals);
  return { acknowledged, inFlight };
}

describe("a loss of power", () => {
  test("erases nothing that was acknowledged, and leaves nothing that was not written", async () => {
    let inFull = 0;
    let torn = 0;
    for (const seed of listSeeds({ daily: 200, long: 400, soak: 2000 })) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      const { acknowledged, inFlight } = await writeUntilPowerFails(files, random);
      const { state, cut } = await open(files.afterPowerLoss(random));
      const wasWritten = JSON.stringify(state) === JSON.stringify(inFlight);
      if (!wasWritten) expect({ seed, state }).toEqual({ seed, state: acknowledged });
      inFull += wasWritten ? 1 : 0;
      torn += cut === null ? 0 : 1;
    }
    expect({ inFull: inFull > 0, torn: torn > 0 }).toEqual({ inFull: true, torn: true });
  });

  test("erases nothing that a start has read, even what a killed process left unflushed", async () => {
    let beyondAcknowledged = 0;
    for (let seed = 1; seed <= RUNS * 2; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      const { acknowledged } = await writeUntilPowerFails(files, random);
      files.beforeCall = () => {};
      const read = await open(files);
      if (JSON.stringify(read.state) !== JSON.stringify(acknowledged)) beyondAcknowledged++;
      const { state } = await open(files.afterPowerLoss(random));
      expect({ seed, state }).toEqual({ seed, state: read.state });
    }
    expect(beyondAcknowledged).toBeGreaterThan(0);
  });

  test("erases no segment that a start relied on, although it was read from the cache", async () => {
    for (let seed = 1; seed <= RUNS * 2; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      await writeUntilPowerFails(files, random);
      files.beforeCall = () => {};
      const { log, state: before } = await open(files);
      const batch = randomBatch(random, before);
      await log.append(batch);
      const { state } = await open(files.afterPowerLoss(random));
      expect({ seed, state }).toEqual({ seed, state: stateAfter(before, batch) });
    }
  });

  test("loses acknowledged data if the fsync is omitted: the test can fail", async () => {
    let lost = 0;
    for (let seed = 1; seed <= 50; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      files.faults.syncsNothing = true;
      const { acknowledged, inFlight } = await writeUntilPowerFails(files, random);
      const found = await open(files.afterPowerLoss(random)).then(
        ({ state }) => JSON.stringify(state),
        () => "rejected",
      );
      const isKept = [acknowledged, inFlight].some((state) => JSON.stringify(state) === found);
      lost += isKept ? 0 : 1;
    }
    expect(lost).toBeGreaterThan(40);
  });
});

function segmentsOf(contents: ReadonlyMap<string, Buffer>): readonly string[] {
  return [...contents.keys()].filter((path) => path.endsWith(".wal")).sort();
}

describe("a disk that fails", () => {
  test("an fsync that failed is final: nothing is written any more, and nothing tried again", async () => {
    const files = new MemoryFiles();
    const { log, states } = await writeLog(files, new Random(1), 5);
    const state = states.at(-1) ?? EMPTY;
    const batch = randomBatch(new Random(2), state);
    files.faults.sync = "EIO";
    await expect(log.append(batch)).rejects.toThrow("EIO");
    delete files.faults.sync;
    const before = files.contents();
    await expect(log.append(batch)).rejects.toThrow("EIO");
    expect(files.contents()).toEqual(before);
  });

  test("what an fsync did not write is not lost once a start has read it", async () => {
    let read = 0;
    for (let seed = 1; seed <= RUNS * 2; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      const { log, states } = await writeLog(files, random, random.below(30));
      files.faults.sync = "EIO";
      const batch = randomBatch(random, states.at(-1) ?? EMPTY);
      await expect(log.append(batch)).rejects.toThrow("EIO");
      delete files.faults.sync;
      const second = await open(files);
      if (JSON.stringify(second.state) !== JSON.stringify(states.at(-1))) read++;
      let expected = second.state;
      if (random.happens(500)) {
        const next = randomBatch(random, expected);
        await second.log.append(next);
        expected = stateAfter(expected, next);
      }
      const { state } = await open(files.afterPowerLoss(random));
      expect({ seed, state }).toEqual({ seed, state: expected });
    }
    expect(read).toBeGreaterThan(RUNS / 2);
  });

  test("a full one: the record that did not fit is erased, and earlier ones are kept", async () => {
    const files = new MemoryFiles();
    const { log, states } = await writeLog(files, new Random(1), 5);
    const state = states.at(-1) ?? EMPTY;
    const before = files.contents();
    files.faults.write = "ENOSPC";
    const failed = log.append({ ...randomBatch(new Random(2), state), base: null });
    await expect(failed).rejects.toThrow("ENOSPC");
    delete files.faults.write;
    // What is left of it is at the end, and is cut off at the next start.
    expect((await open(files)).state).toEqual(state);
    expect(segmentsOf(files.contents())).toEqual(segmentsOf(before));
  });
});

describe("damage that no crash explains", () => {
  async function damaged(
    damage: (bytes: Buffer, path: string) => Buffer | null,
  ): Promise<LogDamage | null> {
    const files = new MemoryFiles();
    const { log } = await writeLog(files, new Random(3), 60, false);
    await log.close();
    const contents = new Map<string, Buffer>();
    for (const [path, bytes] of files.contents()) {
      const after = damage(bytes, path);
      if (after !== null) contents.set(path, after);
    }
    return await open(MemoryFiles.of(contents)).then(
      () => null,
      (error) => (error instanceof LogDamage ? error : Promise.reject(error)),
    );
  }

  const FIRST = `${FOLDER}/000000000001.wal`;

  test("before a valid record: rejected, with file and offset", async () => {
    const damage = await damaged((bytes, path) => {
      if (path === FIRST) bytes[200] = (bytes[200] ?? 0) ^ 1;
      return bytes;
    });
    expect(damage).toMatchObject({ name: "LogDamage", file: FIRST });
    expect(damage?.offset).toBeLessThanOrEqual(200);
    expect(damage?.message).toContain("do not delete");
  });

  test("a segment is missing in the middle: rejected", async () => {
    const damage = await damaged((bytes, path) => (path.endsWith("2.wal") ? null : bytes));
    expect(damage?.message).toContain("is missing");
  });

  test("a segment was cut off, and others follow: rejected", async () => {
    const damage = await damaged((bytes, path) =>
      path === FIRST ? bytes.subarray(0, 900) : bytes,
    );
    expect(damage).toBeInstanceOf(LogDamage);
  });

  test("the last segment ends within a record, wherever: rejected, at the record", async () => {
    const files = new MemoryFiles();
    const { log } = await writeLog(files, new Random(3), 60, false);
    await log.close();
    const whole = (await open(MemoryFiles.of(files.contents()))).state;
    const [path, bytes] = [...files.contents()]
      .filter(([name]) => name.endsWith(".wal"))
      .at(-1) ?? ["", Buffer.alloc(0)];
    const size = bytes.length;
    const used = bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1).length;
    const ends = { rejected: 0, taken: 0 };
    for (let end = used - 400; end <= size; end += end < used + 50 ? 1 : 64) {
      const contents = new Map(files.contents()).set(path, bytes.subarray(0, end));
      const outcome = await open(MemoryFiles.of(contents)).catch((error: unknown) => error);
      if (outcome instanceof LogDamage) {
        expect(outcome).toMatchObject({ file: path });
        expect(outcome.message).toContain("the file ends within this record");
        expect(outcome.offset).toBeLessThan(end);
        ends.rejected++;
      } else {
        // Between two records, or in the zeros after the last.
        expect(outcome).toHaveProperty("cut", null);
        if (end >= used) expect(outcome).toHaveProperty("state", whole);
        ends.taken++;
      }
    }
    expect(ends.rejected).toBeGreaterThan(300);
    expect(ends.taken).toBeGreaterThan(50);
  });

  test("another kind of file instead of a segment: rejected", async () => {
    const damage = await damaged((bytes, path) => (path === FIRST ? Buffer.from("notes") : bytes));
    expect(damage).toMatchObject({ file: FIRST, offset: 0 });
  });
});

/** The disk is full from the second file on: that is the spare segment, which nobody waits for. */
class SoonFullFiles extends CountingFiles {
  override async open(path: string, mode: "existing" | "new") {
    const file = await super.open(path, mode);
    if (this.made === 2) this.faults.write = "ENOSPC";
    return file;
  }
}

test("a disk that was full while the next segment was prepared causes no later failure", async () => {
  const files = new SoonFullFiles();
  const { log } = await open(files);
  await steps(50);
  expect({ made: files.made, drafts: draftsOf(files) }).toEqual({ made: 2, drafts: [] });
  delete files.faults.write;
  const random = new Random(1);
  let state = EMPTY;
  while (segmentsOf(files.contents()).length < 3) {
    const batch = randomBatch(random, state);
    await log.append(batch);
    state = stateAfter(state, batch);
  }
  await log.close();
  expect((await open(files)).state).toEqual(state);
});

test("a log that was opened again prepares its next segment at its first batch", async () => {
  const files = new MemoryFiles();
  const { log } = await open(files);
  await log.close();
  const again = (await open(files)).log;
  expect(draftsOf(files)).toEqual([]);
  await again.append(randomBatch(new Random(1), EMPTY));
  expect({ drafts: draftsOf(files).length, segments: segmentsOf(files.contents()).length }).toEqual(
    {
      drafts: 1,
      segments: 1,
    },
  );
  await again.close();
});

function draftsOf(files: MemoryFiles): readonly string[] {
  return [...files.contents().keys()].filter((path) => path.endsWith(".draft"));
}
