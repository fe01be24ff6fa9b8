import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isLong, nightly, sampled } from "../nightly.ts";
import { Clone } from "./clone.ts";
import { compilerErrors } from "./compile.ts";
import type { Defect, Observer } from "./defect.ts";
import { CHAPTERS, DEFECTS, TESTED_CHAPTERS, TESTED_DEFECTS } from "./defects/index.ts";
import { observe, observeInTurn, UNPLANTED } from "./observe.ts";
import { reportOf, writeReport, writtenReport } from "./page.ts";
import { PlantingError, plant } from "./plant.ts";
import { type Observed, type Results, readResults, writeResults } from "./results.ts";
import { runTests, type TestResult } from "./run-tests.ts";
import type { TrialResult } from "./trial.ts";
import { readSource, Workshop } from "./workshop.ts";

/** Every safety defect falls to the trace check within so many events. */
const CHECKED_EVENTS = 100_000;
/** The other observers cost less. */
const SEEN_EVENTS = 300_000;
/** How long the implementation without a defect is looked at when all is measured. */
const UNPLANTED_EVENTS = 300_000;
/** How many defects are measured at once. */
const AT_ONCE = 2;
/** Of the defects that are seen within so many events, `npm test` plants a sample again. */
const EARLY = 1000;
const ONE_IN = 5;

/** For a few dozen trials, or the tests of a part, on a loaded machine. */
const PATIENCE_MS = 900_000;

/** Of the tested ones, those that are planted again. */
const RETESTED = ["GoesOnAfterAFailedFsync"];

/** Measures everything with 1; else those that it names, and all that has no result yet. */
const MEASURE = process.env.LOCKSTEP_MEASURE ?? "";

const OBSERVERS: readonly Observer[] = ["trace check", "invariants", "oracles"];

let workshop: Workshop;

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

// A tool, not a test: it runs only on request.
if (MEASURE !== "")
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

describe("the defects", () => {
  test("are thirty or more in safety, each with a source and a name of its own", () => {
    expect(DEFECTS.filter(({ kind }) => kind === "safety").length).toBeGreaterThanOrEqual(30);
    const all = [...DEFECTS, ...TESTED_DEFECTS];
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
    expect(all.filter(({ sources }) => sources.length === 0)).toEqual([]);
  });

  test("are explained where it is not the trace check that must see them", () => {
    const unexplained = DEFECTS.filter(
      ({ seenBy, because }) => seenBy !== "trace check" && because === undefined,
    );
    expect(unexplained).toEqual([]);
  });

  test("can be planted in the source as it is", () => {
    for (const defect of [...DEFECTS, ...TESTED_DEFECTS]) {
      expect(plant(defect, readSource).size, defect.name).toBeGreaterThan(0);
    }
  });

  nightly("compile when they are planted", () => {
    const broken = {
      file: "src/core/log.ts",
      find: "this.#entries.push(entry);",
      by: "push(entry);",
    };
    const wrong = { name: "Wrong", does: "", sources: [], planted: [broken], tests: [] };
    expect(compilerErrors([...DEFECTS, ...TESTED_DEFECTS, wrong])).toEqual([
      expect.stringMatching(/^Wrong: Cannot find name 'push'/),
    ]);
  });

  test("cannot be planted where their text is gone, or is there twice", () => {
    const planted = [{ file: "a.ts", find: "guard", by: "" }];
    const defect = { name: "Defect", planted };
    expect(plant(defect, () => "a guard b").get("a.ts")).toBe("a  b");
    expect(() => plant(defect, () => "a b")).toThrow(PlantingError);
    expect(() => plant(defect, () => "guard guard")).toThrow(PlantingError);
  });
});

describe("what came of them", () => {
  let results = readResults();
  // What was measured is written by now.
  beforeAll(() => {
    results = readResults();
  });
  const resultOf = (name: string) => results.defects.find((result) => result.name === name);

  test("is on the page and in defects.csv, which has a row for every defect", () => {
    expect(results.defects.map(({ name }) => name)).toEqual(DEFECTS.map(({ name }) => name));
    expect(results.tested.map(({ name }) => name)).toEqual(TESTED_DEFECTS.map(({ name }) => name));
    const report = reportOf(CHAPTERS, TESTED_CHAPTERS, results);
    if (process.env.UPDATE_README === "1") writeReport(report);
    expect(writtenReport()).toEqual(report);
  });

  test("is that whoever must see a defect sees it", () => {
    const escaped = DEFECTS.filter(({ name, seenBy }) => !isSeen(resultOf(name), seenBy));
    expect(escaped.map(({ name }) => name)).toEqual([]);
    const untested = results.tested.filter(({ failed }) => failed.length === 0);
    expect(untested.map(({ name }) => name)).toEqual([]);
  });

  test("is that nobody sees what nobody can see, and nobody accuses the implementation", () => {
    const { traceCheck, invariants, oracles } = results.unplanted;
    expect([traceCheck.seen, invariants.seen, oracles.seen]).toEqual([null, null, null]);
    for (const { name } of DEFECTS.filter(({ seenBy }) => seenBy === null)) {
      const result = resultOf(name);
      expect([result?.traceCheck.seen, result?.invariants.seen, result?.oracles.seen]).toEqual([
        null,
        null,
        null,
      ]);
    }
  });

  // The others pass: that the copy is otherwise right is seen from the same run.
  nightly.each(RETESTED)(
    "%s fails its tests again, and no others",
    { timeout: PATIENCE_MS },
    async (name) => {
      const defect = TESTED_DEFECTS.find((each) => each.name === name);
      if (defect === undefined) throw new Error(`there is no defect ${name}`);
      const { passed, failed } = await inClone((clone) => runTests(clone, defect));
      const expected = results.tested.find((each) => each.name === name)?.failed;
      expect({ isRun: passed > 5, failed }).toEqual({ isRun: true, failed: expected });
    },
  );
});

describe("a violation that shows early is seen again", () => {
  const unplanted = OBSERVERS.map((observer) => {
    return { defect: UNPLANTED, observer, events: isLong ? 50_000 : 2000 };
  });
  const known = readResults().defects;
  const trials = DEFECTS.flatMap((defect, position) => {
    const { name, seenBy } = defect;
    const result = known.find((each) => each.name === name);
    if (seenBy === null) return [];
    const isEarly = eventsUntilSeen(result, seenBy) <= EARLY;
    const isDaily = isEarly && (seenBy !== "trace check" || position % ONE_IN === 0);
    const events = seenBy === "trace check" ? CHECKED_EVENTS : SEEN_EVENTS;
    return [{ name, defect, observer: seenBy, events, isDaily }];
  });
  const chosen = trials.filter(({ isDaily }) => isLong || isDaily);
  let innocent: readonly TrialResult[] = [];
  let again: readonly TrialResult[] = [];
  beforeAll(async () => {
    const results = await observeInTurn(workshop, [...unplanted, ...chosen]);
    innocent = results.slice(0, unplanted.length);
    again = results.slice(unplanted.length);
  }, PATIENCE_MS);

  test("and without a defect nothing is", () => {
    expect(innocent.map(({ seen }) => seen)).toEqual([null, null, null]);
  });

  sampled(trials, ({ isDaily }) => isDaily)("$name by the $observer", ({ name }) => {
    const result = again[chosen.findIndex((each) => each.name === name)];
    expect(result, "this trial, or one before it, did not end").toBeDefined();
    expect(result?.seen).not.toBeNull();
  });
});

async function inClone<Result>(act: (clone: Clone) => Promise<Result>): Promise<Result> {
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

function resultBy(result: Observed | undefined, observer: Observer) {
  switch (observer) {
    case "trace check":
      return result?.traceCheck;
    case "invariants":
      return result?.invariants;
    case "oracles":
      return result?.oracles;
  }
}

function isSeen(result: Observed | undefined, seenBy: Observer | null): boolean {
  return seenBy === null || (resultBy(result, seenBy)?.seen ?? null) !== null;
}

function eventsUntilSeen(result: Observed | undefined, seenBy: Observer | null): number {
  return seenBy === null ? Infinity : (resultBy(result, seenBy)?.events ?? Infinity);
}
