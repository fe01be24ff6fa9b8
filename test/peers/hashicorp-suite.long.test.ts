/** Jobs of CI on hashicorp/raft 1.8.0, with real threads and the real clock. See hashicorp-raft/README.md. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";
import { listSeeds } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { buildDriver, buildPatchedDriver, drive, hashicorpWithLoggers } from "./go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "./plants.ts";
import { HASHICORP_WIRE_PLANTS } from "./wire-plants.ts";

const JOBS = listSeeds({ long: 1, soak: 20 });
const TESTS_PER_BATCH = 100;
const MAX_BATCHES = 10;
const EVENTS = ["leader", "restart", "snapshot installed", "command"];
const MIN_EVENTS = 100;
const KNOWN = "* replacedLeaderSends,keepsConflictingTail,lateSnapshotResetsMembers # known faults";
/**
 * Every second test changes the voters. A leader may use a change that it neither sends nor commits.
 * The wrapper logs no line for such a change.
 */
const OF_CHANGES = [0, 2, 4, 6, 8]
  .map((digit) => `run_*${digit} unsentChange,hiddenChange # no line shows that change`)
  .join("\n");
/** Rare forms of the known faults, which their names do not fit. The corrected library has none. */
const UNNAMED_FORMS = [
  "unexplainedCommit",
  "unexplainedLine",
  "skippedEntry",
  "unexplainedElection",
];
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

/** Red traces stay there, because a run with real threads does not repeat. */
const KEPT = join(import.meta.dirname, "../../.lockstep/hashicorp-suite");

async function runBatch(program: string, firstSeed: number, { known = "", planted = "" }) {
  const out = newFolder();
  const flags = ["-suite", "-churn", "-runs", `${TESTS_PER_BATCH}`, "-seed", `${firstSeed}`];
  const counts = await drive<Record<string, number>>(program, out, flags, planted);
  const { rows } = await checkTraces(out, { expect: `${known}\n${OF_CHANGES}` });
  const red = rows.filter(({ accepted }) => !accepted);
  if (red.length > 0 && planted === "") {
    cpSync(out, join(KEPT, basename(out)), { recursive: true });
    console.warn(`${red.length} traces are red. They are in ${join(KEPT, basename(out))}.`);
  }
  rmSync(out, { recursive: true });
  return { red, counts };
}

/**
 * A green job must have shown much. On a busy machine less happens in a test, so the job has more.
 *
 * @returns the rows that turn the job red, and how many tests have ended in a panic of the library
 */
async function runJob(program: string, job: number, known = "") {
  const batches: Awaited<ReturnType<typeof runBatch>>[] = [];
  const count = (what: string) => batches.reduce((sum, { counts }) => sum + (counts[what] ?? 0), 0);
  const listRare = () => EVENTS.filter((what) => count(what) <= MIN_EVENTS);
  while (listRare().length > 0 && batches.length < MAX_BATCHES) {
    const firstSeed = (job * MAX_BATCHES + batches.length) * TESTS_PER_BATCH + 1;
    batches.push(await runBatch(program, firstSeed, { known }));
  }

  expect(listRare()).toEqual([]);
  const tests = batches.length * TESTS_PER_BATCH;
  return { red: batches.flatMap(({ red }) => red), tests, panics: count("panic") };
}

describe("a job of at least 100 tests under faults", { timeout: 3_600_000 }, () => {
  test.each(JOBS)("fails only by the known faults: %i", async (job) => {
    const { red, tests, panics } = await runJob(unchanged, job, KNOWN);
    const isUnnamedForm = ({ verdict, causes }: (typeof red)[number]) =>
      verdict === "UNCERTIFIED" && causes.every(({ cause = "" }) => UNNAMED_FORMS.includes(cause));

    expect(red.filter((row) => !isUnnamedForm(row))).toEqual([]);
    expect(red.length).toBeLessThan(tests / 25);
    expect(panics).toBeLessThan(tests / 4);
  });

  test.each(JOBS)("is green without them once they are corrected: %i", async (job) => {
    expect(await runJob(corrected, job)).toMatchObject({ red: [], panics: 0 });
  });

  test("is red if a follower loses acknowledged entries", async () => {
    const { red } = await runBatch(corrected, 101, { known: KNOWN, planted: TRUNCATION });
    const causes = red.flatMap((row) => row.causes.map(({ name, cause }) => cause ?? name));
    expect(causes.join()).toMatch(/rejectedAfterAck|KeepsPromise/);
  });
});
