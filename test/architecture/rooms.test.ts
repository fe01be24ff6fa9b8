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
const [PROJECT = "", CHECKER = ""] = readPictures("ARCHITECTURE.md");
const [ADAPTER = ""] = readPictures(`${ADAPTER_FOLDER}README.md`);

/** `lockstep bench` and `lockstep compile` load their tool. Nothing else of the product needs one. */
const TO_TOOLS = [
  "src/cli/commands.ts imports tools/bench/command.ts",
  "src/cli/compile.ts imports tools/spec-generator/targets.ts",
];

/** The imports between the folders of a picture that no path of arrows allows. */
function forbiddenImports(picture: string, parent: string): string[] {
  const arrows = arrowsIn(picture);
  return [...arrows.keys()].flatMap((folder) => {
    const allowed = [folder, ...reachedFrom(folder, arrows)];
    const isForbidden = (target: string) =>
      target.startsWith(parent) && !allowed.some((other) => target.startsWith(parent + other));
    return filesUnder(parent + folder).flatMap((file) =>
      importedFiles(file)
        .filter(isForbidden)
        .map((target) => `${file} imports ${target}`),
    );
  });
}

describe.each([
  { name: "the project", picture: PROJECT, parent: "", roots: ["src/", "trace-check/"] },
  { name: "the checker", picture: CHECKER, parent: "trace-check/", roots: ["trace-check/"] },
  { name: "the adapter", picture: ADAPTER, parent: ADAPTER_FOLDER, roots: [ADAPTER_FOLDER] },
])("the picture of $name", ({ picture, parent, roots }) => {
  const arrows = arrowsIn(picture);

  test("allows each import", () => {
    expect(forbiddenImports(picture, parent)).toEqual(picture === PROJECT ? TO_TOOLS : []);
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
  const arrows = arrowsIn(PROJECT);
  expect(reachedFrom("trace-check/", arrows)).toEqual(
    new Set(["src/tla/", "src/trace/", "src/support/"]),
  );
  expect(arrows.get("src/core/")).toEqual([]);
});

test("an import against an arrow is found", () => {
  const reversed = "kernel/ ─▶ read/ ─▶ violations/ ─▶ search/ ─▶ report/";
  expect(forbiddenImports(reversed, "trace-check/")).toContain(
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
