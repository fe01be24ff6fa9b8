/** The page on the order of writes plays each unsafe order that RaftWrites has. */
import { expect, test } from "vitest";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { FILES } from "./book.ts";

/** RaftWrites has fixed members, so only the book has this one. */
const WITH_MEMBERS = "LostMembers";

test("each failing model of RaftWrites has a figure of its name, and no other figure is there", () => {
  const failing = readManifest()
    .filter(({ module, expected }) => module === "MCWrites" && expected !== "pass")
    .map(({ name }) => name.replace(/^Writes/, ""));
  const figures = [...(FILES["writes.md"] ?? "").matchAll(/\(figures\/(\w+)\.svg\)/g)];
  expect(failing).toContain("DeleteAfterPrevious");
  expect(figures.map(([, name]) => name).sort()).toEqual([...failing, WITH_MEMBERS].sort());
});
