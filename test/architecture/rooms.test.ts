/** The pictures in ARCHITECTURE.md and in a README say which folder may import which. */
import { describe, expect, test } from "vitest";
import { readDocument } from "../docs/documents.ts";
import { filesUnder, importedFiles, reachedFrom } from "./import-graph.ts";
import { arrowsIn } from "./picture.ts";

function readPictures(page: string): string[] {
  const found = readDocument(page).matchAll(/^```imports\n([\s\S]*?)^```$/gm);
  return [...found].map(([, picture = ""]) => picture);
}

const ADAPTER_FOLDER = "src/fuzz/targets/adapter/";
const [OTHERS = "", SERVER = "", CHECKER = ""] = readPictures("ARCHITECTURE.md");
const PROJECT = [OTHERS, SERVER];
const [ADAPTER = ""] = readPictures(`${ADAPTER_FOLDER}README.md`);

/** The program loads the server's commands, and `bench` and `compile` load their tool. */
const AGAINST_ARROWS = [
  "src/cli/commands.ts imports src/server/commands/client/client.ts",
  "src/cli/commands.ts imports src/server/commands/cluster/cluster.ts",
  "src/cli/commands.ts imports src/server/commands/recover/recover.ts",
  "src/cli/commands.ts imports src/server/commands/serve/restore.ts",
  "src/cli/commands.ts imports src/server/commands/serve/serve.ts",
  "src/cli/commands.ts imports tools/bench/command.ts",
  "src/cli/compile.ts imports tools/spec-generator/targets.ts",
];

/** A folder that is in several pictures has the arrows of all. */
function joinArrows(pictures: readonly string[]): Map<string, string[]> {
  const arrows = new Map<string, string[]>();
  for (const [folder, ends] of pictures.flatMap((picture) => [...arrowsIn(picture)]))
    arrows.getOrInsert(folder, []).push(...ends);
  return arrows;
}

/** The imports between the folders of some pictures that no path of arrows allows. */
function forbiddenImports(pictures: readonly string[], parent: string): string[] {
  const arrows = joinArrows(pictures);
  const innermostFirst = [...arrows.keys()].sort((one, other) => other.length - one.length);
  const findFolder = (file: string) => innermostFirst.find((it) => file.startsWith(parent + it));
  return innermostFirst.flatMap((folder) => {
    const allowed = new Set<string | undefined>([folder, ...reachedFrom(folder, arrows)]);
    const isForbidden = (target: string) =>
      target.startsWith(parent) && !allowed.has(findFolder(target));
    const files = filesUnder(parent + folder).filter((file) => findFolder(file) === folder);
    return files.flatMap((file) =>
      importedFiles(file)
        .filter(isForbidden)
        .map((target) => `${file} imports ${target}`),
    );
  });
}

describe.each([
  { name: "the project", pictures: PROJECT, parent: "", roots: ["src/", "trace-check/"] },
  { name: "the checker", pictures: [CHECKER], parent: "trace-check/", roots: ["trace-check/"] },
  { name: "the adapter", pictures: [ADAPTER], parent: ADAPTER_FOLDER, roots: [ADAPTER_FOLDER] },
])("the picture of $name", ({ pictures, parent, roots }) => {
  const arrows = joinArrows(pictures);

  test("allows each import", () => {
    expect(forbiddenImports(pictures, parent).toSorted()).toEqual(
      pictures === PROJECT ? AGAINST_ARROWS : [],
    );
  });

  test("has no circle", () => {
    const inCircle = (folder: string) => reachedFrom(folder, arrows).has(folder);
    expect([...arrows.keys()].filter(inCircle)).toEqual([]);
  });

  test("has each folder", () => {
    const isDrawn = (file: string) => [...arrows.keys()].some((it) => file.startsWith(parent + it));
    const inFolders = roots.flatMap(filesUnder).filter((file) => file.split("/").length > 2);
    expect(inFolders.filter((file) => !isDrawn(file))).toEqual([]);
  });
});

test("no arrow leads from the checker to the core, and none leaves the core", () => {
  const arrows = joinArrows(PROJECT);
  expect(reachedFrom("trace-check/", arrows)).toEqual(
    new Set(["src/tla/", "src/trace/", "src/support/"]),
  );
  expect(arrows.get("src/core/")).toEqual([]);
});

test("an import against an arrow is found", () => {
  const reversed = "kernel/ ─▶ read/ ─▶ violations/ ─▶ search/ ─▶ report/";
  expect(forbiddenImports([reversed], "trace-check/")).toContain(
    "trace-check/search/feed.ts imports trace-check/kernel/verify.ts",
  );
});

test("a line may branch and turn, and an arrow must end at a folder", () => {
  const picture = ["a/ ─┬─▶ b/ ─▶ c/", "    │         ▲", "    └─────────┘"].join("\n");
  expect(Object.fromEntries(arrowsIn(picture))).toEqual({
    "a/": ["b/", "c/"],
    "b/": ["c/"],
    "c/": [],
  });
  expect(() => arrowsIn("a/ ─▶")).toThrow("points at no folder");
  expect(() => arrowsIn("a/ ◀─ b/")).toThrow("unknown character");
  expect(() => arrowsIn("a/ ─▶ b/ ─▶ a/")).toThrow("a folder twice");
});
