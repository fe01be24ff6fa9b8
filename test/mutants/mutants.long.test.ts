/** The long cases of mutants.costly.test.ts. */
import { beforeAll, describe, expect, test } from "vitest";
import { compilerErrors } from "./compile.ts";
import { DEFECTS, TESTED_DEFECTS } from "./defects/index.ts";
import { inClone, PATIENCE_MS } from "./mutants.setup.ts";
import { readResults } from "./results.ts";
import { runTests } from "./run-tests.ts";

/** Of the tested ones, those that are planted again. */
const RETESTED = ["GoesOnAfterAFailedFsync"];

describe("the defects", () => {
  test("compile when they are planted", () => {
    const broken = {
      file: "src/core/log.ts",
      find: "this.#entries.push(entry);",
      by: "push(entry);",
    };
    const wrong = { name: "Wrong", does: "", sources: [], planted: [broken], tests: [] };
    expect(compilerErrors([...DEFECTS, ...TESTED_DEFECTS, wrong])).toEqual([
      expect.stringMatching(/^Wrong: Cannot find name 'push'/),
    ]);
  });
});

describe("what came of them", () => {
  let results = readResults();
  // What was measured is written by now.
  beforeAll(() => {
    results = readResults();
  });

  // The others pass: that the copy is otherwise right is seen from the same run.
  test.each(RETESTED)(
    "%s fails its tests again, and no others",
    { timeout: PATIENCE_MS },
    async (name) => {
      const defect = TESTED_DEFECTS.find((each) => each.name === name);
      if (defect === undefined) throw new Error(`there is no defect ${name}`);
      const { passed, failed } = await inClone((clone) => runTests(clone, defect));
      const expected = results.tested.find((each) => each.name === name)?.failed;
      expect({ isRun: passed > 5, failed }).toEqual({ isRun: true, failed: expected });
    },
  );
});
