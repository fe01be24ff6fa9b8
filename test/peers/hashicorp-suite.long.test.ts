/** Jobs of CI on hashicorp/raft 1.8.0, with real threads and the real clock. See hashicorp-raft/README.md. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";
import { listSeeds } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { buildDriver, buildPatchedDriver, drive, hashicorpWithLoggers } from "./go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "./plants.ts";
import { HASHICORP_WIRE_PLANTS } from "./wire-plants.ts";

const JOBS = listSeeds({ long: 1, soak: 20 });
const TESTS_PER_JOB = 100;
const KNOWN = "* replacedLeaderSends,keepsConflictingTail,lateSnapshotResetsMembers # known faults";
/**
 * Every second test changes the voters. A leader may use a change that it neither sends nor commits.
 * The wrapper logs no line for such a change.
 */
const OF_CHANGES = [0, 2, 4, 6, 8]
  .map((digit) => `run_*${digit} unsentChange,hiddenChange # no line shows that change`)
  .join("\n");
const TRUNCATION = "lets a late request cut its log";

const home = makeTemporaryFolder();
const newFolder = () => mkdtempSync(join(home, "part-"));

let unchanged: string;
let corrected: string;
beforeAll(async () => {
  const peer = hashicorpWithLoggers(newFolder());
  execFileSync("go", ["get", `${peer.module}@v1.8.0`], { cwd: peer.source, stdio: "pipe" });
  const plants = HASHICORP_WIRE_PLANTS.filter(({ name }) => name === TRUNCATION);
  unchanged = await buildDriver(newFolder(), peer);
  corrected = await buildPatchedDriver(
    newFolder(),
    [...HASHICORP_WIRE_CORRECTIONS, ...plants],
    peer,
  );
});

/** @returns the rows that turn the job red, and how many tests have ended in a panic of the library */
async function runJob(program: string, job: number, { known = "", planted = "" } = {}) {
  const out = newFolder();
  const flags = [
    "-suite",
    "-churn",
    "-runs",
    `${TESTS_PER_JOB}`,
    "-seed",
    `${job * TESTS_PER_JOB + 1}`,
  ];
  const counts = await drive<Record<string, number>>(program, out, flags, planted);
  const { rows } = await checkTraces(out, { expect: `${known}\n${OF_CHANGES}` });
  rmSync(out, { recursive: true });

  // A green job must have shown much. A planted bug may end its runs early.
  for (const what of planted === "" ? ["leader", "restart", "snapshot installed", "command"] : [])
    expect(counts[what], what).toBeGreaterThan(TESTS_PER_JOB);
  return { red: rows.filter(({ accepted }) => !accepted), panics: counts.panic ?? 0 };
}

describe("a job of 100 tests under faults", { timeout: 3_600_000 }, () => {
  test.each(JOBS)("is green if the known faults are expected: %i", async (job) => {
    const { red, panics } = await runJob(unchanged, job, { known: KNOWN });
    expect(red).toEqual([]);
    expect(panics).toBeLessThan(TESTS_PER_JOB / 4);
  });

  test.each(JOBS)("is green without them once they are corrected: %i", async (job) => {
    expect(await runJob(corrected, job)).toEqual({ red: [], panics: 0 });
  });

  test("is red if a follower loses acknowledged entries", async () => {
    const { red } = await runJob(corrected, 1, { known: KNOWN, planted: TRUNCATION });
    const causes = red.flatMap((row) => row.causes.map(({ name, cause }) => cause ?? name));
    expect(causes.join()).toMatch(/rejectedAfterAck|KeepsPromise/);
  });
});
