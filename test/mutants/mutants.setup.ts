/** What mutants.costly.test.ts and its long cases share. */
import { afterAll, beforeAll, test } from "vitest";
import { Clone } from "./clone.ts";
import type { Defect } from "./defect.ts";
import { CHAPTERS, DEFECTS, TESTED_CHAPTERS, TESTED_DEFECTS } from "./defects/index.ts";
import { observe, UNPLANTED } from "./observe.ts";
import { reportOf, writeReport } from "./page.ts";
import { type Observed, type Results, readResults, writeResults } from "./results.ts";
import { runTests, type TestResult } from "./run-tests.ts";
import { Workshop } from "./workshop.ts";

/** Every safety defect falls to the trace check within so many events. */
export const CHECKED_EVENTS = 100_000;
/** The other observers cost less. */
export const SEEN_EVENTS = 300_000;
/** How long the implementation without a defect is looked at when all is measured. */
const UNPLANTED_EVENTS = 300_000;
/** How many defects are measured at once. */
const AT_ONCE = 2;

/** For a few dozen trials, or the tests of a part, on a loaded machine. */
export const PATIENCE_MS = 900_000;

/** Measures everything with 1; else those that it names, and all that has no result yet. */
const MEASURE = process.env.LOCKSTEP_MEASURE ?? "";

export let workshop: Workshop;

beforeAll(() => {
  workshop = new Workshop();
});

afterAll(() => {
  workshop.remove();
});

async function observeAll(
  defect: Pick<Defect, "name" | "planted">,
  checked: number,
  seen: number,
): Promise<Observed> {
  return {
    name: defect.name,
    traceCheck: await observe(workshop, { defect, observer: "trace check", events: checked }),
    invariants: await observe(workshop, { defect, observer: "invariants", events: seen }),
    oracles: await observe(workshop, { defect, observer: "oracles", events: seen }),
  };
}

/** A tool, not a test: it runs only on request. */
export function defineMeasurement(): void {
  if (MEASURE === "") return;
  test("measures what is to be measured", { timeout: 3_600_000 }, async () => {
    const known = readResults();
    const isWanted = (name: string) => MEASURE === "1" || MEASURE.split(",").includes(name);
    const measureUnplanted = async () => {
      if (!isWanted(UNPLANTED.name)) return known.unplanted;
      return await observeAll(UNPLANTED, UNPLANTED_EVENTS, UNPLANTED_EVENTS);
    };
    const measureDefect = async (defect: Defect) => {
      const before = known.defects.find(({ name }) => name === defect.name);
      if (before !== undefined && !isWanted(defect.name)) return before;
      return await observeAll(defect, CHECKED_EVENTS, SEEN_EVENTS);
    };
    const [unplanted, defects] = await Promise.all([
      measureUnplanted(),
      inTurns(DEFECTS, AT_ONCE, measureDefect),
    ]);
    const tested = await inClone(async (clone) => {
      const tested: TestResult[] = [];
      for (const defect of TESTED_DEFECTS) {
        const before = known.tested.find(({ name }) => name === defect.name);
        if (before !== undefined && !isWanted(defect.name)) tested.push(before);
        else tested.push(await runTests(clone, defect));
      }
      return tested;
    });
    const results: Results = { unplanted, defects, tested };
    writeResults(results);
    writeReport(reportOf(CHAPTERS, TESTED_CHAPTERS, results));
  });
}

export async function inClone<Result>(act: (clone: Clone) => Promise<Result>): Promise<Result> {
  const clone = new Clone();
  try {
    return await act(clone);
  } finally {
    clone.remove();
  }
}

/** Does something with each, with some of them at once; the results are in their order. */
async function inTurns<Item, Result>(
  items: readonly Item[],
  atOnce: number,
  act: (item: Item) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  let next = 0;
  const work = async () => {
    while (next < items.length) {
      const place = next++;
      const item = items[place];
      if (item !== undefined) results[place] = await act(item);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return results;
}
