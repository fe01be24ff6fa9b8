import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { filesUnder, importedFiles, ROOT, specifiersOf } from "./import-graph.ts";

/** What every folder may import but the core, which a test of types holds against it. */
const VOCABULARY = "src/protocol";

/** Data flows one way: what each folder may import, besides itself and the vocabulary. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  "src/protocol": [],
  "src/core": [],
  "src/state-machine": ["src/core"],
  "src/trace": [],
  "src/setup": [],
  "src/compiler": ["src/engine", "src/setup"],
  "src/engine": [],
  "src/history": ["src/state-machine"],
  "src/sim": ["src/core", "src/state-machine", "src/trace", "src/history"],
  "src/node": ["src/core", "src/state-machine", "src/trace"],
  "src/whole-servers": ["src/state-machine", "src/node", "src/sim", "src/history"],
  "src/cluster": ["src/core", "src/state-machine", "src/node", "src/sim", "src/history"],
  "trace-check": ["src/trace", "src/engine", "src/setup"],
  "src/adapter": ["src/sim", "src/trace", "src/setup", "trace-check"],
  "src/lab": ["src/adapter", "src/sim", "src/trace"],
  "src/model-check": ["src/setup", "src/compiler", "src/engine"],
  "src/prover": ["src/setup", "src/compiler", "src/engine"],
  "src/replay": ["src/core", "src/trace", "src/engine"],
  "src/explorer": [
    "src/core",
    "src/trace",
    "src/sim",
    "src/engine",
    "src/replay",
    "src/state-machine",
    "trace-check",
  ],
};

/** The folders of the flow that a file imports, outside of its own. */
function importedFolders(file: string, own: string): string[] {
  return importedFiles(file)
    .filter((target) => !target.startsWith(`${own}/`))
    .map((target) =>
      target.startsWith("src/")
        ? target.split("/").slice(0, 2).join("/")
        : (target.split("/")[0] ?? ""),
    );
}

/** The files that a file loads with itself, and not by `import()` when it needs them. */
function importedAtOnce(file: string): string[] {
  const later = readFileSync(join(ROOT, file), "utf8").matchAll(/import\("([^"]+)"\)/g);
  const names = [...later].map(([, specifier = ""]) => join(dirname(file), specifier));
  return importedFiles(file).filter((target) => !names.includes(target));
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
    const vocabulary = folder === "src/core" ? [] : [VOCABULARY];
    const allowed = [...(MAY_IMPORT[folder] ?? []), ...vocabulary];
    const faults = filesUnder(folder).flatMap((file) =>
      importedFolders(file, folder)
        .filter((target) => !allowed.includes(target))
        .map((target) => `${file} imports ${target}`),
    );
    expect(faults).toEqual([]);
  });

  test("the engine runs in a browser as well: it imports nothing of Node, and no package", () => {
    const faults = filesUnder("src/engine").flatMap((file) =>
      specifiersOf(file)
        .filter((specifier) => !specifier.startsWith("./") && !specifier.startsWith("../"))
        .map((specifier) => `${file} imports ${specifier}`),
    );
    expect(faults).toEqual([]);
  });

  test.each(["src/core", "src/protocol"])(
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

  test("others use the trace checker by its doors alone: index.ts, and browser.ts in a page", () => {
    const doors = ["trace-check/index.ts", "trace-check/browser.ts"];
    const faults = filesUnder("src").flatMap((file) =>
      importedFiles(file)
        .filter((target) => target.startsWith("trace-check/") && !doors.includes(target))
        .map((target) => `${file} imports ${target}`),
    );
    expect(faults).toEqual([]);
  });

  test("the program loads a command when it is asked for, and nothing of the others", () => {
    const light = /^src\/(setup\/|trace\/suggest\.ts|cli\/(command|commands|dispatch|io)\.ts)/;
    const faults = ["main", "commands", "dispatch", "io"].flatMap((name) =>
      importedAtOnce(`src/cli/${name}.ts`).filter((target) => !light.test(target)),
    );
    expect(faults).toEqual([]);
  });

  test("nothing imports the explorer: it is a page, built into one file", () => {
    const faults = existingFolders()
      .filter((folder) => folder !== "src/explorer")
      .flatMap((folder) => filesUnder(folder).map((file) => ({ file, folder })))
      .filter(({ file, folder }) => importedFolders(file, folder).includes("src/explorer"));
    expect(faults).toEqual([]);
  });

  test("the explorer reads the page in src/explorer/page only", () => {
    const ofAPage = /\b(document|window|localStorage|navigator)\b/;
    const faults = filesUnder("src/explorer")
      .filter((file) => !file.startsWith("src/explorer/page"))
      .filter((file) => ofAPage.test(withoutComments(readFileSync(join(ROOT, file), "utf8"))));
    expect(faults).toEqual([]);
  });

  test("the core and the simulator read no clock, no randomness and no I/O", () => {
    const forbidden =
      /\b(Date\.now|new Date|Math\.random|performance\.now|setTimeout|setInterval|process\.|node:fs|node:net|crypto)\b/;
    const faults = ["src/core", "src/sim", "src/state-machine", "src/history"]
      .filter((folder) => existingFolders().includes(folder))
      .flatMap(filesUnder)
      .filter((file) => forbidden.test(withoutComments(readFileSync(join(ROOT, file), "utf8"))));
    expect(faults).toEqual([]);
  });
});

function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, "").replaceAll(/\/\/.*$/gm, "");
}
