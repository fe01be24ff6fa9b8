/** The chaos test in Java, on a small Raft. errors/java.ts has the planted crashes. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../docs/documents.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { has, newFolder, run } from "../wire/folder.ts";
import { expectEcho, WITH_ECHO } from "./echo.ts";

const SOURCES = join(import.meta.dirname, "java");
const CLIENT = ["RaftTrace.java", "FaultyNetwork.java", "RaftChaos.java"];

describe.skipIf(!has("javac", "-version"))("the chaos test in Java", { timeout: 600_000 }, () => {
  let classes = "";

  /** Runs a class with its argument, such as "ChaosCases correct". */
  const play = (program: string, env: NodeJS.ProcessEnv = {}) =>
    run(`java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${program}`, newFolder(), {
      CLASSPATH: classes,
      LOCKSTEP_SEEDS: "1",
      // A very busy machine must not look like a step that blocks.
      LOCKSTEP_STEP_SECONDS: "500",
      ...env,
    });

  beforeAll(() => {
    classes = makeTemporaryFolder();
    const files = [
      ...CLIENT.map((file) => join(ROOT, "loggers", file)),
      ...readdirSync(SOURCES).map((file) => join(SOURCES, file)),
    ];
    const flags = ["-J-XX:TieredStopAtLevel=1", "--release", "25", "-d", classes];
    const { status, stderr } = spawnSync("javac", [...flags, ...files], { encoding: "utf8" });
    expect(status, stderr).toBe(0);
  }, 600_000);

  test.for([
    ["ChaosCases ordered", "1"],
    ["ChaosCases together", "1-3"],
    ["ProcessCases correct", "1"],
  ] as const)("%s is green, with answers and reads", ([program, LOCKSTEP_SEEDS]) => {
    const { status, output } = play(program, { LOCKSTEP_SEEDS });
    expect(status, output).toBe(0);
    expect(output).toMatch(/PASSED.*clients saw [1-9]\d* acknowledged commands?, [1-9]\d* reads?/s);
  });

  test("a handler that outlives its server accuses nobody, and ends before the next start", () => {
    const { status, output } = play("ChaosCases outlives");
    expect(status, output).toBe(0);
    expect(output).toContain("a handler has outlived its server");
  });

  test("an ordered link begins its handlers in order, and ends each call with a future", () => {
    expect(play("Callbacks").output).toMatch(
      /^answered: true, failed: true, fetched: true, open: 0, overtaken: 0, wrong: 0$/m,
    );
  });

  test.for([
    ["staleRead", /FAILED.*ReadIsFresh/s],
    ["wrongRejection", /FAILED.*RefusedNeverRuns/s],
    ["leavesEarly", /has not taken all steps/],
    ["wrongOffer", /offers is .*fly/],
  ] as const)("%s is red", ([name, report]) => {
    const { status, output } = play(`ChaosCases ${name}`, { LOCKSTEP_SEEDS: "1-48" });
    expect(output).toMatch(report);
    expect(status).toBe(1);
  });

  test("passes on the voters, notes, writes, unknown outcomes and errors", () =>
    expectEcho(play("ChaosCases echo", WITH_ECHO)));

  test("an uncaught error in the process of a server is red", () => {
    const { status, output } = play("ProcessCases crash");
    expect(output).toMatch(/planted crash.*had an error/s);
    expect(status).toBe(1);
  });
});
