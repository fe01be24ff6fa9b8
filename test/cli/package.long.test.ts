/** The long cases of package.costly.test.ts. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { expectPassInRunner } from "./library-examples.ts";
import { elsewhere, folder, lockstep } from "./package.setup.ts";
import { ROOT, runProgram } from "./program.ts";

describe("the package, installed elsewhere", () => {
  test("checks traces with TLC", async () => {
    const name = "election.ndjson";
    cpSync(join(ROOT, "spec", "examples", name), join(elsewhere, "traces", name));
    const { exitCode, stdout } = await lockstep("check", "traces", "--json", "--engine=tlc");
    const result = JSON.parse(stdout);
    expect(result).toMatchObject({ engine: "tlc", invalid: 0, divergences: [] });
    expect(result.valid).toBeGreaterThan(0);
    expect(exitCode).toBe(0);
  });
});

// Jest has hundreds of packages, so a clone does not install it.
test("the manual's library examples run in Jest", async () => {
  const prefix = join(folder, "jest");
  const flags = ["--prefix", prefix, "--ignore-scripts", "--prefer-offline", "--no-audit"];
  const { exitCode, stderr } = await runProgram("npm", ["install", ...flags, "jest@30.5.2"]);
  expect(exitCode, stderr).toBe(0);

  const jest = ["--experimental-vm-modules", join(prefix, "node_modules/jest/bin/jest.js")];
  const settings = JSON.stringify({ transform: {} });
  await expectPassInRunner(join(elsewhere, "jest"), [...jest, "-i", "--config", settings]);
});
