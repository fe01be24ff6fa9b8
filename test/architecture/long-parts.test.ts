/** No test is left out of the long run, and none runs twice. */
import { expect, test } from "vitest";
import { contentOf, PARTS, testFiles } from "../long-parts.mjs";

const FILES = testFiles();
const CONTENTS = PARTS.map((part) => ({ name: part.name, ...contentOf(part, FILES) }));

function partsOf(file: string, testName: string): readonly string[] {
  return CONTENTS.filter(({ files, names }) => files.includes(file) && names.test(testName)).map(
    ({ name }) => name,
  );
}

test("a new test of any file belongs to one part", () => {
  expect(FILES).toContain("architecture/long-parts.test.ts");
  expect(FILES.filter((file) => partsOf(file, "a new test").length !== 1)).toEqual([]);
});

test("each path of a part has files, and a file that is cut shares no part", () => {
  for (const { name, paths } of PARTS) {
    const { files = [], names } = CONTENTS.find((each) => each.name === name) ?? {};
    const unused = paths.filter((path) => !files.some((file) => file.startsWith(path)));
    expect(unused, name).toEqual([]);
    if (names?.source !== "^") expect(files, name).toHaveLength(1);
  }
});

test("a test that two patterns match belongs to the first", () => {
  const file = "prove/prover/proofs.test.ts";
  expect(partsOf(file, "cvc5 confirms SafeRaft and its axioms")).toEqual(["proofs-2"]);
  expect(partsOf(file, "cvc5 confirms Raft and its axioms")).toEqual(["proofs-3"]);
});
