import { describe, expect, test } from "vitest";
import { STAGES } from "../../../src/teach/lab/stages.ts";
import { firstFailure } from "./first-failure.ts";
import { IS_HERE, LONG } from "./folders.ts";
import { MISTAKES, type Mistake } from "./mistakes.ts";

describe.runIf(IS_HERE.python)("a usual mistake", LONG, () => {
  const failsItsScenario = async ({ files, stage, test, property }: Mistake) => {
    const stages = STAGES.filter(({ name }) => name === stage);
    expect(await firstFailure(files, { stages })).toEqual({ stage, test, property });
  };
  // One mistake for each of the lab's own checks.
  const QUICK = /rejects a candidate|never calls|every entry/;
  const quick = MISTAKES.filter(({ name }) => QUICK.test(name));
  test.each(quick)("fails a named scenario: $name", failsItsScenario);
});
