/** See "The public surface" in docs/contributing.md. */
import { expect, test } from "vitest";
import { RELEASES } from "../docs/released/release.ts";
import { compareSurfaces, describeDifference } from "./compare.ts";
import { listUnkept, readStored } from "./releases.ts";
import { USES } from "./stored-uses.ts";
import { readSurface } from "./surface.ts";

const released = readStored();
const now = readSurface(".");

test("the stored surface is that of the last release", () => {
  expect(released.version, "Run: npm run surface -- store").toBe(RELEASES.at(-1)?.[0]);
});

test("a module with a new name keeps its released text", () => {
  expect(listUnkept(released, now), "Run: npm run surface -- keep").toEqual([]);
});

test("each other difference that old input can meet has a stored use", () => {
  const { version, surface } = released;
  const covered = USES.flatMap(({ covers }) => covers).filter((it) => it.version === version);
  const open = compareSurfaces(surface, now)
    .filter(({ subject, removed }) => !subject.startsWith("module ") || removed.length > 0)
    .filter(({ subject }) => !covered.some((it) => it.subject === subject))
    .map((it) => `// Covers ${version}: ${describeDifference(it)}`);
  const advice = `Undo each change, or add a file with its comment to test/surface/uses. It must work with ${version} too. See "The public surface" in docs/contributing.md`;
  expect(open, advice).toEqual([]);
});

test.each([
  ["type lockstep-raft NodeServerOptions", "readonly extra: number;", 1],
  ["type lockstep-raft NodeServerOptions", "readonly extra?: number;", 0],
  ["type lockstep-raft NodeServer", "extra(): void;", 0],
  ["type lockstep-raft extra", "function extra(): void;", 0],
  ["schema handler-trace #/header/extra", "exists", 1],
  ["schema report #/extra", "exists", 0],
  ["options lockstep check", "--extra", 0],
  ["module Raft", "Extra", 1],
  ["module Extra", "Extra", 0],
])("in %s, adding %j gives %i differences, and removing it gives one", (subject, fact, count) => {
  const grown = { ...now, [subject]: [...(now[subject] ?? []), fact] };
  expect(compareSurfaces(now, grown)).toHaveLength(count);
  expect(compareSurfaces(grown, now)).toHaveLength(1);
});
