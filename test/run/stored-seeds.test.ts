import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { StoredSeeds } from "../stored-seeds.ts";

const STORED = { a: 3, b: 7, removed: 1 };

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function search(findingSeed: number, { updates }: { updates: boolean }) {
  vi.stubEnv("UPDATE_SEEDS", updates ? "1" : "");
  const warn = vi.spyOn(console, "warn").mockReturnValue();

  return withScratchFolder("lockstep-seeds-", async (folder) => {
    const file = join(folder, "seeds.json");
    writeFileSync(file, JSON.stringify(STORED));

    const tried: number[] = [];
    await new StoredSeeds(file, ["a", "b"]).find("a", 5, async (seed) => {
      tried.push(seed);
      return seed === findingSeed ? "found" : null;
    });
    return {
      tried,
      stored: JSON.parse(readFileSync(file, "utf8")),
      warning: warn.mock.calls.join(),
    };
  });
}

test("a stored seed that finds its defect is the only one that is tried", async () => {
  expect(await search(3, { updates: false })).toEqual({ tried: [3], stored: STORED, warning: "" });
});

test("a stored seed that misses starts a search, and a warning says how to store the new one", async () => {
  const warning = expect.stringContaining("UPDATE_SEEDS=1");
  expect(await search(4, { updates: false })).toEqual({
    tried: [3, 1, 2, 4],
    stored: STORED,
    warning,
  });
});

test("an update stores the new seed, and drops those of removed defects", async () => {
  expect((await search(4, { updates: true })).stored).toEqual({ a: 4, b: 7 });
});

test("a defect that no seed finds is an error", async () => {
  await expect(search(6, { updates: true })).rejects.toThrow("No seed from 1 to 5");
});
