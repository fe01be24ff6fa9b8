import { describe, expect, test } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import { LogDamage } from "../../../../src/server/storage/storage.ts";
import { recoverLog } from "../../../../src/server/storage/wal/recover.ts";
import { Random } from "../../../../src/support/random.ts";
import { chooseCount, SEED_OFFSET } from "../../../sample.ts";
import { EMPTY, FOLDER, open, randomBatch, stateAfter, writeLog } from "./history.ts";
import { type Contents, mutate, recordsOf, type Written } from "./mutate.ts";

/** How many damaged logs. */
const RUNS = Number(
  process.env.LOCKSTEP_WAL_FUZZ ?? chooseCount({ daily: 3000, long: 6000, soak: 100_000 }),
);

/** How many damaged copies are made of each log. */
const RUNS_PER_LOG = 50;

interface Original {
  readonly contents: Contents;
  readonly records: readonly Written[];
  /** All states that the log went through, as JSON. */
  readonly states: ReadonlySet<string>;
}

async function original(random: Random): Promise<Original> {
  const files = new MemoryFiles();
  const { log, states } = await writeLog(files, random, random.between(1, 60));
  await log.close();
  const contents = files.contents();
  return {
    contents,
    records: recordsOf(contents),
    states: new Set([EMPTY, ...states].map((state) => JSON.stringify(state))),
  };
}

/** The first intact record after the recovered ones. */
function intactAfter(
  contents: Contents,
  records: readonly Written[],
  lastNumber: number,
): Written | null {
  const intact = records.find(({ path, at, bytes, number }) => {
    const found = contents.get(path)?.subarray(at, at + bytes.length);
    return number > lastNumber && found?.equals(bytes) === true;
  });
  return intact ?? null;
}

/**
 * Recovers a damaged log, and checks that nothing is invented or silently lost. Returns the
 * outcome.
 */
async function recoverDamaged(
  { contents, records, states }: Original,
  random: Random,
): Promise<"whole" | "prefix" | "rejected" | "forged"> {
  const damaged: Contents = new Map(
    [...contents].map(([path, bytes]) => [path, Buffer.from(bytes)]),
  );
  const isForged = mutate(damaged, random);
  const files = MemoryFiles.of(damaged);
  try {
    const { state, lastNumber } = await recoverLog(files, FOLDER, () => {});
    if (isForged) return "forged";
    expect(states).toContain(JSON.stringify(state));
    expect(intactAfter(damaged, records, lastNumber)).toBeNull();
    if (random.happens(100)) await expectUsable(files, random);
    return lastNumber === records.at(-1)?.number ? "whole" : "prefix";
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    expect(error.file).toContain(FOLDER);
    expect(error.offset).toBeGreaterThanOrEqual(0);
    return "rejected";
  }
}

/** The recovered log is usable: new records are not rejected at the next start. */
async function expectUsable(files: MemoryFiles, random: Random): Promise<void> {
  const { log, state } = await open(files);
  const batch = randomBatch(random, state);
  await log.append(batch);
  await log.close();
  const reopened = await open(files).catch((error: unknown) => String(error));
  expect(reopened).toMatchObject({ state: stateAfter(state, batch) });
}

describe("a log whose files were damaged at random", () => {
  test("is recovered up to the damage, or rejected with its location", async () => {
    const counts = { whole: 0, prefix: 0, rejected: 0, forged: 0 };
    for (let seed = SEED_OFFSET + 1; seed <= SEED_OFFSET + Math.ceil(RUNS / RUNS_PER_LOG); seed++) {
      const random = new Random(seed);
      const written = await original(random);
      for (let run = 0; run < RUNS_PER_LOG; run++) {
        try {
          counts[await recoverDamaged(written, random)]++;
        } catch (error) {
          throw new Error(`seed ${seed}, run ${run}`, { cause: error });
        }
      }
    }
    process.stderr.write(`${JSON.stringify(counts)}\n`);
    for (const [outcome, count] of Object.entries(counts)) {
      expect({ outcome, isSeen: count > RUNS / 200 }).toEqual({ outcome, isSeen: true });
    }
  }, 900_000);

  test("of random bytes is never accepted", async () => {
    const random = new Random(7);
    for (let run = 0; run < RUNS / 10; run++) {
      const bytes = Buffer.alloc(random.below(3000));
      for (let at = 0; at < bytes.length; at++) bytes[at] = random.below(256);
      const files = MemoryFiles.of(new Map([[`${FOLDER}/000000000001.wal`, bytes]]));
      await expect(recoverLog(files, FOLDER, () => {})).rejects.toBeInstanceOf(LogDamage);
    }
  });
});
