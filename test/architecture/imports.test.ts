import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { filesUnder, importedFiles, ROOT, specifiersOf } from "./import-graph.ts";

/** What every folder may import but the core, which a test of types holds against the vocabulary. */
const SHARED = ["src/trace/protocol", "src/support"];

/**
 * What each part of a folder may import, besides itself and the shared ones. This narrows what the
 * picture of ARCHITECTURE.md allows, which rooms.test.ts checks.
 */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  "src/core": [],
  "src/support": [],
  "src/trace": [],
  "src/trace/protocol": [],
  "src/tla/setup": [],
  "src/tla/engine": [],
  "src/tla/edits": ["src/tla/engine", "src/tla/setup"],
  "src/tla/compiler": ["src/tla/edits", "src/tla/engine", "src/tla/setup"],
  "src/tla/declared": [
    "src/tla/edits",
    "src/tla/compiler",
    "src/tla/parser",
    "src/tla/engine",
    "src/tla/setup",
    "src/trace/protocol",
  ],
  "tools/spec-generator": [
    "src/tla/declared",
    "src/tla/compiler",
    "src/tla/edits",
    "src/tla/engine",
    "src/tla/setup",
  ],
  "src/tla/parser": ["src/tla/setup", "src/tla/compiler", "src/tla/engine"],
  "src/tla/model-check": [
    "src/tla/edits",
    "src/tla/setup",
    "src/tla/parser",
    "src/tla/compiler",
    "src/tla/engine",
  ],
  "src/prove/prover": [
    "src/tla/declared",
    "src/tla/edits",
    "src/tla/setup",
    "src/tla/compiler",
    "src/tla/engine",
  ],
  "src/prove/tlaps": ["src/tla/edits", "src/tla/setup", "src/tla/engine"],
  "src/prove/code-proof": [
    "src/prove/prover",
    "src/tla/declared",
    "src/tla/compiler",
    "src/tla/setup",
    "src/tla/engine",
  ],
  "src/prove/code-replay": [
    "src/prove/code-proof",
    "src/tla/declared",
    "src/prove/prover",
    "src/core",
  ],
  "src/store": ["src/core"],
  "src/server": ["src/core", "src/store", "src/trace"],
  "trace-check": ["src/trace", "src/tla/engine", "src/tla/setup"],
  "src/chaos": ["trace-check", "src/trace"],
  "src/fuzz/history": ["src/store"],
  "src/fuzz/moves": ["src/fuzz/engine", "src/core", "src/trace"],
  "src/fuzz/targets/core": [
    "src/fuzz/engine",
    "src/fuzz/moves",
    "src/core",
    "src/store",
    "src/trace",
    "src/fuzz/history",
  ],
  "src/server/simulator": [
    "src/fuzz/engine",
    "trace-check",
    "src/core",
    "src/prove/code-proof",
    "src/store",
    "src/server",
    "src/fuzz/moves",
    "src/fuzz/history",
  ],
  "src/server/cluster": [
    "src/core",
    "src/store",
    "src/server",
    "src/fuzz/moves",
    "src/fuzz/history",
  ],
  "src/server/commands": [
    "src/server",
    "src/server/cluster",
    "src/store",
    "src/trace",
    "trace-check",
  ],
  "src/fuzz/engine": ["trace-check"],
  "src/fuzz/targets/adapter": [
    "src/fuzz/engine",
    "src/fuzz/moves",
    "src/trace",
    "src/tla/engine",
    "trace-check",
  ],
  "src/fuzz/maelstrom": [
    "src/fuzz/engine",
    "src/fuzz/targets/adapter",
    "src/fuzz/moves",
    "src/fuzz/history",
    "trace-check",
  ],
  "src/fuzz/labrpc": [
    "src/fuzz/targets/core",
    "src/fuzz/maelstrom",
    "src/fuzz/moves",
    "trace-check",
  ],
  "src/fuzz/replay": ["src/core", "src/trace", "src/tla/engine"],
  "src/teach/lab": ["src/fuzz/targets/adapter", "src/fuzz/moves", "src/trace"],
  "src/teach/exercises": [
    "src/tla/model-check",
    "src/tla/parser",
    "src/tla/compiler",
    "src/tla/engine",
    "src/fuzz/replay",
    "src/fuzz/moves",
    "src/trace",
  ],
  "src/teach/explorer": [
    "src/fuzz/engine",
    "src/fuzz/targets/core",
    "src/teach/exercises",
    "src/tla/model-check",
    "src/core",
    "src/trace",
    "src/fuzz/moves",
    "src/tla/engine",
    "src/fuzz/replay",
    "src/store",
    "trace-check",
  ],
};

const INNERMOST_FIRST = Object.keys(MAY_IMPORT).sort((one, other) => other.length - one.length);

/** The innermost folder of the table that holds a file; the file itself if none does. */
function folderOf(file: string): string {
  return INNERMOST_FIRST.find((folder) => file.startsWith(`${folder}/`)) ?? file;
}

/** The folders that a file imports, outside of its own. */
function importedFolders(file: string, own: string): string[] {
  return importedFiles(file)
    .map(folderOf)
    .filter((folder) => folder !== own);
}

/** The files that a file loads with itself, and not by `import()` when it needs them. */
function importedAtOnce(file: string): string[] {
  const later = readFileSync(join(ROOT, file), "utf8").matchAll(/import\("([^"]+)"\)/g);
  const names = [...later].map(([, specifier = ""]) => join(dirname(file), specifier));
  return importedFiles(file).filter((target) => !names.includes(target));
}

/** The server's commands parse and print as all others do. */
function isHelperOfCommands(folder: string, target: string): boolean {
  return folder === "src/server/commands" && target.startsWith("src/cli/");
}

function existingFolders(): string[] {
  return Object.keys(MAY_IMPORT).filter((folder) => {
    try {
      return readdirSync(join(ROOT, folder)).length > 0;
    } catch {
      return false;
    }
  });
}

describe("data flows one way", () => {
  test.each(existingFolders())("%s imports only what it may", (folder) => {
    const allowed = [...(MAY_IMPORT[folder] ?? []), ...(folder === "src/core" ? [] : SHARED)];
    const files = filesUnder(folder).filter((file) => folderOf(file) === folder);
    const faults = files.flatMap((file) =>
      importedFolders(file, folder)
        .filter((target) => !allowed.includes(target) && !isHelperOfCommands(folder, target))
        .map((target) => `${file} imports ${target}`),
    );
    expect(faults).toEqual([]);
  });

  test("every file is in a folder of the table, but for the program and the package's entries", () => {
    const outside = filesUnder("src").filter((file) => folderOf(file) === file);
    expect(outside.filter((file) => !file.startsWith("src/cli/")).sort()).toEqual([
      "src/check.ts",
      "src/core-types.ts",
      "src/index.ts",
    ]);
  });

  test("the engine runs in a browser as well: it imports nothing of Node, and no package", () => {
    const faults = filesUnder("src/tla/engine").flatMap((file) =>
      specifiersOf(file)
        .filter((specifier) => !specifier.startsWith("./") && !specifier.startsWith("../"))
        .map((specifier) => `${file} imports ${specifier}`),
    );
    expect(faults).toEqual([]);
  });

  test.each(["src/core", "src/trace/protocol"])(
    "%s imports nothing but itself: no package, nothing of Node",
    (folder) => {
      const faults = filesUnder(folder).flatMap((file) =>
        specifiersOf(file)
          .filter((specifier) => !specifier.startsWith("./"))
          .map((specifier) => `${file} imports ${specifier}`),
      );
      expect(faults).toEqual([]);
    },
  );

  test("others use the trace checker by its entries alone: index.ts, and two more in a page", () => {
    const entries = ["trace-check/index.ts", "trace-check/browser.ts", "trace-check/viewer.ts"];
    const faults = ["src", "tools"].flatMap(filesUnder).flatMap((file) =>
      importedFiles(file)
        .filter((target) => target.startsWith("trace-check/") && !entries.includes(target))
        .map((target) => `${file} imports ${target}`),
    );
    expect(faults).toEqual([]);
  });

  test("the program loads a command when it is asked for, and nothing of the others", () => {
    const light =
      /^src\/(support\/|tla\/setup\/|tla\/engine\/unproved|cli\/(command|commands|help|dispatch|io|next-command|option-table|program|spec-users|spellings)\.ts)/;
    const faults = ["main", "program", "commands", "help", "dispatch", "io"].flatMap((name) =>
      importedAtOnce(`src/cli/${name}.ts`).filter((target) => !light.test(target)),
    );
    expect(faults).toEqual([]);
  });

  test("nothing imports the explorer: it is a page, built into one file", () => {
    const faults = existingFolders()
      .filter((folder) => folder !== "src/teach/explorer")
      .flatMap((folder) => filesUnder(folder).map((file) => ({ file, folder })))
      .filter(({ file, folder }) => importedFolders(file, folder).includes("src/teach/explorer"));
    expect(faults).toEqual([]);
  });

  test("the explorer reads the page in src/teach/explorer/page only", () => {
    const ofAPage = /\b(document|window|localStorage|navigator)\b/;
    const faults = filesUnder("src/teach/explorer")
      .filter((file) => !file.startsWith("src/teach/explorer/page"))
      .filter((file) => ofAPage.test(withoutComments(readFileSync(join(ROOT, file), "utf8"))));
    expect(faults).toEqual([]);
  });

  test("the core and the simulator read no clock, no randomness and no I/O", () => {
    const forbidden =
      /\b(Date\.now|new Date|Math\.random|performance\.now|setTimeout|setInterval|process\.|node:fs|node:net|crypto)\b/;
    const faults = [
      "src/core",
      "src/fuzz/moves",
      "src/fuzz/targets/core",
      "src/store",
      "src/fuzz/history",
    ]
      .filter((folder) => existingFolders().includes(folder))
      .flatMap(filesUnder)
      .concat("src/support/random.ts")
      .filter((file) => forbidden.test(withoutComments(readFileSync(join(ROOT, file), "utf8"))));
    expect(faults).toEqual([]);
  });
});

function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, "").replaceAll(/\/\/.*$/gm, "");
}
