import { expect, test } from "vitest";
import { filesUnder, importedFiles } from "./import-graph.ts";

/** From file to report. The files at the top of trace-check come last. */
const LAYERS = [
  "reading",
  "as-saved",
  "handlers",
  "etcd-raft",
  "judging",
  "safety",
  "tlc",
  "explaining",
  "reporting",
];

function layerOf(file: string): number {
  const layer = LAYERS.indexOf(file.split("/")[1] ?? "");
  return layer < 0 ? LAYERS.length : layer;
}

test("no import runs upward between the folders of the trace checker", () => {
  const upward = filesUnder("trace-check").flatMap((file) =>
    importedFiles(file)
      .filter((target) => target.startsWith("trace-check/") && layerOf(target) > layerOf(file))
      .map((target) => `${file} imports ${target}`),
  );
  expect(upward).toEqual([]);
});
