/** The long cases of command.costly.test.ts. */
import { expect, test } from "vitest";
import { lockstep } from "../../cli/program.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { expectPassed } from "./command.setup.ts";

test("whole servers hold", { timeout: 3_600_000 }, () =>
  expectPassed(SEED_OFFSET + 1, chooseCount({ long: 30, soak: 250 })),
);

test("the warnings of simulated servers do not reach the user", async () => {
  // Runs about operations repeat one command, so two backups can be equal.
  const { exitCode, stderr } = await lockstep([
    "fuzz",
    "--whole-servers",
    "--seed",
    "3",
    "--runs",
    "4",
  ]);
  expect(stderr).not.toContain("Warning");
  expect(exitCode).toBe(0);
});
