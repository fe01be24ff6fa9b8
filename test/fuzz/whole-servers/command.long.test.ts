/** The long cases of command.costly.test.ts. */
import { test } from "vitest";
import { expectPassed } from "./command.setup.ts";

/** A part takes about ten minutes on one core. Its runs have consecutive seeds. */
const RUNS_PER_PART = 500;
const PARTS = [0, 1, 2, 3].map((part) => [part * RUNS_PER_PART + 1, (part + 1) * RUNS_PER_PART]);

test.each(PARTS)("whole servers hold with the seeds %i to %i", { timeout: 3_600_000 }, (first) =>
  expectPassed(first, RUNS_PER_PART),
);
