/** Each case has one thing wrong. parts.costly.test.ts and checks.long.test.ts show that none is missing. */
import { describe, expect, test } from "vitest";
import { findExecutions, verify } from "../../../trace-check/run/verify-files.ts";
import { answerOf, CASES, CERTIFIED } from "./cases/index.ts";

const KERNEL = { findExecutions, verify };

describe.each(Object.entries(CASES))("%s", (_, cases) => {
  test.each(cases)("%s is rejected, and its twin is certified", async (_, reason, write) => {
    expect(await answerOf(KERNEL, write(true))).toBe(CERTIFIED);
    expect(await answerOf(KERNEL, write(false))).toContain(reason);
  });
});
