/** The long cases of package.costly.test.ts. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { elsewhere, lockstep } from "./package.setup.ts";
import { ROOT } from "./program.ts";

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
