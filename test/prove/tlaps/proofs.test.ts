import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { LOST } from "./proofs.setup.ts";

test("each safety rule of Raft.tla has a step that needs it", () => {
  const rules: { name: string; kind: string; module?: string }[] = JSON.parse(
    readFileSync("spec/data/rules.json", "utf8"),
  ).rules;
  const safety = rules.filter(
    ({ kind, module = "Raft" }) => kind === "safety" && module === "Raft",
  );
  expect(LOST.map(([rule]) => rule).sort()).toEqual(safety.map(({ name }) => name).sort());
});
