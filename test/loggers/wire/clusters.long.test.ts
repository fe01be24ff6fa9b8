/** The wrapper for hashicorp/raft works out the clusters of a test. */

import { cpSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { hashicorpWithLoggers } from "../../peers/go-driver.ts";
import { checkTraces } from "../../trace-check/assuming.ts";
import { newFolder, run } from "./folder.ts";

test("each cluster gets its own trace, and no test fails", { timeout: 900_000 }, async () => {
  const folder = join(hashicorpWithLoggers(newFolder()).source, "rafttrace");
  const file = "hashicorp-clusters_test.go";
  cpSync(join(import.meta.dirname, file), join(folder, file));
  const { status, output } = run("go test -v -race .", folder, { LOCKSTEP_TRACES: "" });
  expect(status, output).toBe(0);
  expect(output.match(/rafttrace: this test is not recorded, because .*?\./g)).toEqual([
    expect.stringContaining("two running servers have the name n1 and the same address"),
  ]);

  const { rows } = await checkTraces(join(folder, "traces"));
  // The library has this race, and any test may meet it.
  const named = rows.map(({ name, verdict, causes }) => [
    basename(name).replace(".ndjson", ""),
    causes.length > 0 && causes.every(({ fits }) => fits === "replacedLeaderSends")
      ? "PASSED"
      : verdict,
  ]);
  const twice = [
    "TestJoinInTwoShards",
    "TestTwoShards",
    "TestOverlappingNames",
    "TestInTurn",
    "TestStopDuringRequest",
  ];
  const subtests = ["", "_beside", "_after"].map((name) => `TestOwnClusterInSubtest${name}`);
  const once = ["TestAllReopen", "TestRestartInSubtest", "TestSetUp", ...subtests];
  const passing = [...once, ...twice.flatMap((name) => [name, `${name}#2`])];
  expect(Object.fromEntries(named)).toEqual({
    ...Object.fromEntries(passing.map((name) => [name, "PASSED"])),
    TestLostDisks: "FAILED",
    TestSameAddresses: "NO VERDICT",
  });
});
