/** See "The public surface" in CONTRIBUTING.md. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { compareSurfaces, describeDifference, isNamed } from "./compare.ts";
import { readStored } from "./stored.ts";
import { readSurface } from "./surface.ts";

const released = readStored();
const now = readSurface(".");
const [newerNotes = "", olderNotes] = readFileSync("CHANGELOG.md", "utf8").split(
  `\n## [${released.version}]`,
);

test("the stored surface is that of the last release", () => {
  const advice = "Run: npm run surface -- VERSION COMMIT";
  expect(olderNotes, advice).toBeDefined();
  // The notes of a release get their number before its commit exists.
  expect(newerNotes.match(/^## \[\d/gm)?.length ?? 0, advice).toBeLessThan(2);
});

test("the release notes name each break of what the last manual shows", () => {
  const unnamed = compareSurfaces(released.surface, now).filter((it) => !isNamed(it, newerNotes));
  const advice = "Undo each change, or name it in backticks in CHANGELOG.md, with its upgrade step";
  expect(unnamed.map(describeDifference), advice).toEqual([]);
});

test("the last manual shows a rule, and not each helper of a model", () => {
  expect(released.surface).toHaveProperty(["operator Raft VoteIsFree"]);
  const count = (surface: object) =>
    Object.keys(surface).filter((it) => /^operator/.test(it)).length;
  expect(count(released.surface)).toBeLessThan(count(now) / 2);
});

test("an edit of a parameter, a model, an export or a command is a difference", () => {
  const edits = [
    ["spec/Raft.tla", "\nInit ==", "\nInit(s) =="],
    // The name of a parameter is no part of the surface, and neither is a count of states.
    ["spec/Raft.tla", "\nPeers(s) ", "\nPeers(server) "],
    ["spec/models/manifest.json", '"distinctStates": ', '"distinctStates": 1'],
    ["spec/models/manifest.json", '"name": "Reads"', '"name": "ReadIndex"'],
    ["package.json", '"lockstep": "bin', '"raft": "bin'],
    ["package.json", '"./check":', '"./checker":'],
    ["docs/reference/commands.md", "--size smoke", "--size quick"],
    ["docs/reference/commands.md", "lockstep lab grade FOLDER", "lockstep lab mark FOLDER"],
    ["docs/reference/commands.md", "\ndemote ID", "\nlower ID"],
  ] as const;
  const edited = readSurface(".", (path, text) =>
    edits.reduce((it, [file, old, changed]) => {
      if (file !== path.replaceAll("\\", "/")) return it;
      expect(it).toContain(old);
      return it.replace(old, changed);
    }, text),
  );
  const subjects = compareSurfaces(now, edited).map(({ subject }) => subject);
  expect(subjects.sort()).toEqual([
    "command lockstep client demote",
    "command lockstep lab grade",
    "export lockstep-raft/check",
    "model Reads",
    "operator Raft Init",
    "option lockstep model --size",
    "program lockstep",
  ]);
});

test.each([
  ["type lockstep-raft NodeServerOptions", "readonly extra: number;", 1],
  ["type lockstep-raft NodeServerOptions", "readonly extra?: number;", 0],
  ["type lockstep-raft NodeServer", "extra(): void;", 0],
  ["type lockstep-raft extra", "function extra(): void;", 0],
  ["schema report #/extra", "exists", 0],
  ["option lockstep check --extra", "exists", 0],
  ["operator Raft Extra", "takes (_)", 0],
])("in %s, adding %j gives %i differences, and removing it gives one", (subject, fact, count) => {
  const grown = { ...now, [subject]: [...(now[subject] ?? []), fact] };
  expect(compareSurfaces(now, grown)).toHaveLength(count);
  expect(compareSurfaces(grown, now)).toHaveLength(1);
});

test.each([
  ["option lockstep explore --json", [], "`explore --json` is gone.", true],
  ["option lockstep explore --json", [], "`explore --json-file` is gone.", false],
  ["type lockstep-raft Run", [], "The Run and `RunMove` are gone.", false],
  ["schema report #/verdict/cause", [], "Read `verdict.cause`.", true],
  ["type lockstep-raft Transport", ["ask?(): void;"], "`ask` is gone.", true],
  ["type lockstep-raft Transport", ["ask?(): void;", "send(): void;"], "`ask` is gone.", false],
])("%s without %j is named by %j: %s", (subject, removed, notes, expected) => {
  expect(isNamed({ subject, removed, added: [] }, notes)).toBe(expected);
});
