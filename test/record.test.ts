/** The tests of this file run in order, and share one record. Its keys are their names. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { isLong } from "./nightly.ts";
import { recordBeside, textsWithImports } from "./record.ts";

const folder = mkdtempSync(join(tmpdir(), "lockstep-record-"));
afterAll(() => rmSync(folder, { recursive: true }));

const file = join(folder, "some.test.ts");
const prover = relative(folder, join(import.meta.dirname, "../src/prove/prover/prove.ts"));
writeFileSync(file, `import { prove } from "${prover.replaceAll("\\", "/")}";`);

describe("a record", () => {
  const isOnRecord = recordBeside(file);
  const NAME = "has a test only if it has passed with the same inputs";

  test(NAME, () => {
    expect(isOnRecord("first")).toBe(false);
  });

  test(NAME, () => {
    expect(isOnRecord("first")).toBe(!isLong);
  });

  test(NAME, () => {
    expect(isOnRecord("second")).toBe(false);
  });

  // A retry has the same name, and shows what the failed attempt has left.
  let attempts = 0;
  test("does not have a test that has failed", { retry: 1 }, () => {
    expect(isOnRecord("first")).toBe(false);
    expect.soft(++attempts).toBe(2);
  });
});

test("a test rests on the sources that it imports, also indirectly", () => {
  expect(textsWithImports(file).join()).toContain("export class Solver");
});
