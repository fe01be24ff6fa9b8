/** `record` under the runners that need no download. runners.setup.ts describes their tests. */
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { RaftTrace, WireTrace } from "../../../loggers/raft-trace.mjs";
import { assertCertified } from "../../../src/check.ts";
import { has, newFolder, run, withLoggers } from "./folder.ts";
import { expectOwnFiles, readFolder } from "./runners.setup.ts";

test("node:test gives each cluster of each run a file of its own", () =>
  expectOwnFiles({
    command: "node node.mjs",
    files: ["node/two_clusters", "node/fails"],
    more: { "node/suite": "ab", "node/suite-2": "ab" },
  }));

test.runIf(has("python3"))("Python writes to a descriptor, and records in its first folder", () => {
  const folder = withLoggers("runners");
  expect(run("python3 -W error plain.py", folder, { LOCKSTEP_TRACES: "out" })).toEqual({
    status: 0,
    output: "",
  });
  expect(readFolder(folder)).toEqual({
    descriptor: "a",
    "out/plain/cluster": "b",
    "out/own/a_name": "c",
    "out/test/calls": "",
  });
});

test.runIf(has("rustc"))("Rust does the same, and takes messages as JSON", async () => {
  const folder = expectOwnFiles({
    build: ["rustc --edition 2024 --test cases.rs"],
    command: "./cases",
    files: ["cases/two_clusters", "cases/fails"],
    closesByItself: true,
  });
  expect(readFolder(join(folder, "json"))).toEqual({ wire: "abab", calls: "abab" });
  await assertCertified(join(folder, "json"));
});

describe("Vitest", () => {
  afterAll(() => void vi.unstubAllEnvs());

  test("finds: the test", (context) => {
    const folder = newFolder();
    vi.stubEnv("LOCKSTEP_TRACES", folder);
    // These callbacks run in reverse order, so this one sees the closed traces.
    onTestFinished(() =>
      expect(readFolder(folder)).toEqual({
        "runners_costly/Vitest_finds_the_test": "a",
        "runners_costly/Vitest_finds_the_test-2": "bb",
      }),
    );
    WireTrace.record(new Set(["a"]), { test: context }).restarted("a");
    const log = Array.from({ length: 2 }, () => ({ term: 1, command: "x" }));
    RaftTrace.record(["b"]).call("b", { log });
    // Only the closing of the trace can see this.
    log[0] = { term: 1, command: "changed" };
  });
});
