/**
 * `record` under each runner of tests. The programs of runners/ have the same tests: one has two
 * clusters, of which the second outlives it, and one fails. Each program runs twice.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { RaftTrace, WireTrace } from "../../../loggers/raft-trace.mjs";
import { has, newFolder, run, withLoggers } from "./folder.ts";

/** By each file of a folder: the servers of its lines. */
function readFolder(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const listServers = (file: string) =>
    [...readFileSync(join(folder, file), "utf8").matchAll(/"server":"(\w)"/g)].map(([, it]) => it);
  const traces = files.filter((file) => file.endsWith(".ndjson"));
  return Object.fromEntries(traces.map((file) => [file.slice(0, -7), listServers(file).join("")]));
}

const JUNIT = "junit-platform-console-standalone";
const JAVA = "-XX:TieredStopAtLevel=1";

const RUNNERS = [
  {
    name: "node:test",
    isHere: true,
    command: "node node.mjs",
    files: ["node/two_clusters", "node/fails"],
  },
  {
    name: "pytest",
    isHere: has("python3") && run("python3 -m pytest --version", ".").status === 0,
    command: "python3 -m pytest -s -W error test_cases.py",
    files: ["test_cases/test_two_clusters", "test_cases/Old_test_fails"],
  },
  {
    name: "Rust",
    isHere: has("rustc"),
    build: ["rustc --edition 2021 --test cases.rs"],
    command: "./cases",
    files: ["cases/two_clusters", "cases/fails"],
  },
  {
    name: "JUnit 5",
    isHere: has("mvn"),
    build: [
      `mvn -q dependency:copy -Dartifact=org.junit.platform:${JUNIT}:1.11.4 -DoutputDirectory=. -Dmdep.stripVersion`,
      `javac -J${JAVA} -cp ${JUNIT}.jar RaftTrace.java Cases.java`,
    ],
    command: `java ${JAVA} -jar ${JUNIT}.jar execute -cp . -c Cases -c WithoutExtension`,
    files: ["Cases/twoClusters", "Cases/fails"],
    more: { "WithoutExtension/isNamed": "a", "WithoutExtension/isNamed-2": "a" },
  },
];

for (const { name, isHere, build = [], command, files, more } of RUNNERS)
  test.runIf(isHere)(`${name} gives each cluster of each run a file of its own`, () => {
    const folder = withLoggers("runners");
    for (const each of build) expect(run(each, folder)).toMatchObject({ status: 0 });
    for (const _ of [1, 2]) {
      const { output } = run(command, folder, { LOCKSTEP_TRACES: "" });
      expect(output).toContain("as planned");
      // Rust closes a file when it drops its owner.
      if (name !== "Rust") expect(output).toContain("all closed");
    }
    const [two, fails] = files;
    expect(readFolder(join(folder, "traces"))).toEqual({
      [`${two}`]: "a",
      [`${two}-2`]: "bb",
      [`${two}-3`]: "a",
      [`${two}-4`]: "bb",
      [`${fails}`]: "a",
      [`${fails}-2`]: "a",
      ...more,
    });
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
