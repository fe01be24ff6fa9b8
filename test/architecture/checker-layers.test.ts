import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { filesUnder, importedFiles, ROOT, specifiersOf } from "./import-graph.ts";

/** rooms.test.ts has the order of the folders. This is the order inside each. */
const LAYERS = [
  "kernel/",
  "read/files/",
  "read/lenient/",
  "read/handlers/",
  "read/etcd-raft/",
  "read/steps/",
  "read/scanner/",
  "read/wire/",
  "read/mapping/",
  "read/folders/",
  "read/",
  "verdict/",
  "violations/invariants/",
  "violations/wire/",
  "violations/",
  "survey/",
  "search/steps/",
  "search/safe-raft/",
  "search/safe-clients/",
  "search/calls/",
  "search/tlc/",
  "search/",
  "diagnosis/",
  "report/explain/",
  "report/formats/",
  "checks/",
  "stages/",
  "steps/",
  "live/",
  "run/",
  "",
];

function layerOf(file: string): number {
  return LAYERS.findIndex((folder) => file.startsWith(`trace-check/${folder}`));
}

test("no import runs upward between the folders of the trace checker", () => {
  const upward = filesUnder("trace-check").flatMap((file) =>
    importedFiles(file)
      .filter((target) => target.startsWith("trace-check/") && layerOf(target) > layerOf(file))
      .map((target) => `${file} imports ${target}`),
  );
  expect(upward).toEqual([]);
});

test.each(["read", "violations", "search", "report"])(
  "the README of %s names its folders",
  (room) => {
    const files = filesUnder(`trace-check/${room}`);
    const folders = new Set(files.flatMap((file) => file.split("/").slice(2, -1)[0] ?? []));
    const readme = readFileSync(join(ROOT, "trace-check", room, "README.md"), "utf8");
    const rows = [...readme.matchAll(/^\| \[?`([\w-]+)\/`/gm)].map(([, folder]) => folder);
    expect(new Set(rows)).toEqual(folders);
  },
);

test("only takeSteps runs the phases of a call, and no phase runs another", () => {
  const importers = filesUnder("trace-check").filter((file) =>
    importedFiles(file).some((target) => target.startsWith("trace-check/search/safe-raft/phases/")),
  );
  expect(importers).toEqual(["trace-check/search/safe-raft/call-steps.ts"]);
});

test("the invariant check imports nothing of the spec or of the mapping to it", () => {
  const imported = filesUnder("trace-check/violations/invariants").flatMap((file) =>
    importedFiles(file),
  );
  expect(imported).toContain("trace-check/read/handlers/call.ts");
  const isReader = (file: string) =>
    /^trace-check\/(violations\/invariants|read\/handlers|read\/files)\//.test(file);
  const shortensText = (file: string) => file === "src/support/contrast.ts";
  expect(imported.filter((file) => !isReader(file) && !shortensText(file))).toEqual([]);
});

test("the kernel imports only itself, the compiled spec and a class of errors, and nothing of Node", () => {
  const kernel = filesUnder("trace-check/kernel");
  const imported = new Set(kernel.flatMap(importedFiles));
  const outside = [...imported].filter((file) => !kernel.includes(file));
  expect(outside.sort()).toEqual([
    "src/tla/engine/generated/safe-clients.ts",
    "src/tla/engine/generated/safe-steps.ts",
    "src/tla/engine/runtime.ts",
    "src/trace/error.ts",
  ]);
  // A set also visits the members that are added during the loop.
  const reached = new Set(kernel);
  for (const file of reached) for (const target of importedFiles(file)) reached.add(target);
  const isTrusted = (file: string) =>
    /^(trace-check\/kernel|src\/tla\/engine)\//.test(file) || file === "src/trace/error.ts";
  expect([...reached].filter((file) => !isTrusted(file))).toEqual([]);
  expect([...reached].flatMap(specifiersOf).filter((name) => !name.startsWith("."))).toEqual([]);
  // Node has these without an import.
  const usesNode = (file: string) =>
    /(?<![#\w])(process\.\w|Buffer\b|require\(|import\()/.test(
      readFileSync(join(ROOT, file), "utf8"),
    );
  expect(kernel.filter(usesNode)).toEqual([]);
});
