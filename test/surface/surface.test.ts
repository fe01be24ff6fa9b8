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

test("an edit of a parameter, a model, an export or a command is a difference", () => {
  const edits = [
    ["spec/MCFirst.tla", "Budget(t, c, r, s) ==", "Budget(t, c, r, s, more) =="],
    ["spec/Raft.tla", "\nInit ==", "\nInit(s) =="],
    // The name of a parameter is no part of the surface.
    ["spec/Raft.tla", "\nPeers(s) ", "\nPeers(server) "],
    ["spec/models/manifest.json", '"name": "Reads"', '"name": "ReadIndex"'],
    ["spec/models/manifest.json", '"distinctStates": ', '"distinctStates": 1'],
    ["package.json", '"lockstep": "dist', '"raft": "dist'],
    ["package.json", '"renew":', '"refresh":'],
    ["package.json", '"./dist/src/check.js"', '"./dist/src/index.js"'],
    ["docs/commands.md", "markdown, sarif", "md, sarif"],
    ["docs/commands.md", "markdown, html", "md, html"],
    ["docs/commands.md", "--size smoke", "--size quick"],
    ["docs/commands.md", "lockstep lab grade FOLDER", "lockstep lab mark FOLDER"],
    ["docs/commands.md", "\ndemote ID", "\nlower ID"],
  ] as const;
  const edited = readSurface(".", (path, text) =>
    edits.reduce((it, [file, old, changed]) => {
      if (file !== path.replaceAll("\\", "/")) return it;
      expect(it).toContain(old);
      return it.replace(old, changed);
    }, text),
  );
  expect(
    compareSurfaces(now, edited)
      .map(({ subject }) => subject)
      .sort(),
  ).toEqual([
    "model First",
    "model Reads",
    "operator MCFirst Budget",
    "operator Raft Init",
    "options lockstep check",
    "options lockstep fuzz",
    "options lockstep model",
    "package bin",
    "package exports",
    "package scripts",
    "subcommands lockstep client",
    "subcommands lockstep lab",
  ]);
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
  ["operator Raft Extra", "takes (_)", 0],
  ["model Extra", "expected pass", 0],
  ["package scripts", "extra", 0],
  ["subcommands lockstep lab", "extra", 0],
])("in %s, adding %j gives %i differences, and removing it gives one", (subject, fact, count) => {
  const grown = { ...now, [subject]: [...(now[subject] ?? []), fact] };
  expect(compareSurfaces(now, grown)).toHaveLength(count);
  expect(compareSurfaces(grown, now)).toHaveLength(1);
});
