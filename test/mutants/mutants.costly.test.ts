import { beforeAll, describe, expect, test } from "vitest";
import { isLong, thin } from "../sample.ts";
import type { Observer } from "./defect.ts";
import { CHAPTERS, DEFECTS, TESTED_CHAPTERS, TESTED_DEFECTS } from "./defects/index.ts";
import {
  CHECKED_EVENTS,
  defineMeasurement,
  PATIENCE_MS,
  SEEN_EVENTS,
  workshop,
} from "./mutants.setup.ts";
import { observeInTurn, UNPLANTED } from "./observe.ts";
import { reportOf, writeReport, writtenReport } from "./page.ts";
import { PlantingError, plant } from "./plant.ts";
import { type Observed, readResults } from "./results.ts";
import type { TrialResult } from "./trial.ts";
import { readSource } from "./workshop.ts";

defineMeasurement();

/** Of the defects that are seen within so many events, `.ci/run` plants a sample again. */
const EARLY = 1000;
const ONE_IN = 5;

const OBSERVERS: readonly Observer[] = ["trace check", "invariants", "oracles"];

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
  const more = isLong ? thin(trials, 20) : [];
  const chosen = trials.filter((each) => each.isDaily || more.includes(each));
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

  test.each(chosen)("$name by the $observer", ({ name }) => {
    const result = again[chosen.findIndex((each) => each.name === name)];
    expect(result, "this trial, or one before it, did not end").toBeDefined();
    expect(result?.seen).not.toBeNull();
  });
});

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
