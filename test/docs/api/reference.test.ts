import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, readDocument } from "../documents.ts";
import { apiReference, descriptionOf, readExports, typesMissingFrom } from "./reference.ts";

const PAGE = "docs/reference/api-reference.md";

const entries = readExports();

test("docs/reference/api-reference.md has the signature of every export, and its doc comment", () => {
  const reference = apiReference(entries);
  if (process.env.UPDATE_README === "1") writeFileSync(join(ROOT, PAGE), reference);
  const advice = "to write it anew: UPDATE_README=1 npx vitest run test/docs/api";
  expect(readDocument(PAGE), advice).toBe(reference);
  const silent = [...entries.values()].flat().filter((each) => descriptionOf(each) === "");
  expect(silent.map(({ name }) => name)).toEqual([]);
  expect(reference).toMatch(
    /^const startServer: \{\s+start\(\w+: NodeServerOptions<.*>\): Promise</m,
  );
  expect(reference).not.toMatch(/@internal|#private/);
});

test.each([...entries.keys()])(
  "every type in a signature of %s can be imported from there",
  (entry) => {
    expect(typesMissingFrom(entries.get(entry) ?? [])).toEqual([]);
  },
);

test.each([
  ["lockstep-raft", "Metric"],
  ["lockstep-raft", "AppendEntriesRefusal"],
  ["lockstep-raft/check", "Finding"],
  ["lockstep-raft/core", "RaftRulesOf"],
  ["lockstep-raft/state-machine", "Index"],
  ["lockstep-raft/trace", "MessageName"],
])("it is found if %s leaves out %s", (entry, left) => {
  const exports = entries.get(entry)?.filter(({ name }) => name !== left) ?? [];
  expect(typesMissingFrom(exports)).toEqual([left]);
});
