/** Each case has one thing wrong. checks.long.test.ts shows that each check of the kernel has a case. */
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
