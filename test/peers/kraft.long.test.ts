/** The manual's recipe for Rafts that pull, on kafka-raft from Maven Central. It needs Java 25. */

import { execFile, spawnSync } from "node:child_process";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import type { CheckReport } from "../../src/check.ts";
import { listSeeds } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { describeVerdict } from "../trace-check/late/cuts.ts";
import { runJava } from "./ratis-driver.ts";

const SOURCE = join(import.meta.dirname, "kraft");
const QUICK_START = "-XX:TieredStopAtLevel=1";
const CLASS_PATH = ["classes", join("lib", "*")].join(delimiter);

/** docs/traces.md lists it: a loser restarts, and asks again in the same term. */
const KNOWN_LIMIT = /^UNCERTIFIED .*AskForVote: IsCandidate is false$/;

describe.runIf(spawnSync("mvn", ["--version"]).status === 0)("Kafka's Raft", () => {
  let folder: string;

  beforeAll(async () => {
    folder = makeTemporaryFolder();
    const options = { cwd: folder, env: { MAVEN_OPTS: QUICK_START, ...process.env } };
    const run = (program: string, ...args: string[]) => promisify(execFile)(program, args, options);
    const copy = ["dependency:copy-dependencies", `-DoutputDirectory=${join(folder, "lib")}`];
    await run("mvn", "-B", "-q", "-f", join(SOURCE, "pom.xml"), ...copy);
    const sources = ["Recipe", "Replica", "Runs"].map((name) => join(SOURCE, `${name}.java`));
    await run(
      "javac",
      `-J${QUICK_START}`,
      "-proc:none",
      "-cp",
      CLASS_PATH,
      "-d",
      "classes",
      ...sources,
    );
  });

  async function check(disk: "flushes" | "skips-flushes", seeds: readonly number[]) {
    const early = await runJava(
      CLASS_PATH,
      folder,
      "org.apache.kafka.raft.Runs",
      disk,
      ...seeds.map(String),
    );
    const reports: CheckReport[] = [];
    for (const seed of seeds) reports.push(await checkTraces(join(folder, `${seed}.ndjson`)));
    console.log(disk, early, reports.map(describeVerdict).join());
    return reports;
  }

  test("is certified under partitions and crashes", async () => {
    const reports = await check("flushes", listSeeds({ daily: 6, long: 6, soak: 20 }));
    const others = reports.map(describeVerdict).filter((it) => it !== "PASSED");
    expect(others.filter((it) => !KNOWN_LIMIT.test(it))).toEqual([]);
    expect(others.length).toBeLessThan(reports.length / 4);

    const hard = reports.filter(
      ({ basis, coverage }) =>
        basis.leaders > 1 && basis.restarts > 0 && coverage.SendInstallSnapshot > 0,
    );
    console.log(
      `${hard.length} of ${reports.length} have a second leader, a restart and a snapshot`,
    );
    expect(hard.length).toBeGreaterThanOrEqual(reports.length / 3);
  });

  test("fails if its log skips flushes", async () => {
    const reports = await check("skips-flushes", [1, 3, 5, 7]);
    expect(reports.map(describeVerdict).join()).toContain("FAILED KeepsPromise");
  });
});
