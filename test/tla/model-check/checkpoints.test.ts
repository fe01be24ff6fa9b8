import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import {
  digestModel,
  latestCheckpoint,
  readDigest,
  saveDigest,
  workersOfCheckpoint,
} from "../../../src/tla/model-check/checkpoints.ts";
import { folderOf, readManifest } from "../../../src/tla/model-check/manifest.ts";
import type { TlcReport } from "../../../src/tla/model-check/tlc-report.ts";
import { verdictOnModel } from "../../../src/tla/model-check/verdict.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

let folder: string;

beforeEach(() => {
  folder = makeTemporaryFolder();
});

function save(run: string, seconds: number): void {
  mkdirSync(join(folder, run), { recursive: true });
  writeFileSync(join(folder, run, "queue.chkpt"), "");
  utimesSync(join(folder, run, "queue.chkpt"), seconds, seconds);
}

test("the latest checkpoint is resumed", () => {
  expect(latestCheckpoint(folder)).toBeNull();
  expect(latestCheckpoint(join(folder, "none"))).toBeNull();
  save("26-11-24-10-00-00", 200);
  save("26-11-24-11-00-00", 100);
  mkdirSync(join(folder, "26-11-24-12-00-00"));
  expect(latestCheckpoint(folder)).toBe(join(folder, "26-11-24-10-00-00"));
  expect(latestCheckpoint(join(folder, "26-11-24-11-00-00"))).toBe(
    join(folder, "26-11-24-11-00-00"),
  );
});

test("--resume reports that there is no checkpoint", async () => {
  const { exitCode, stderr } = await lockstepAgain(["model", "Reduced3x2", "--resume", folder]);
  expect(exitCode).toBe(2);
  expect(stderr).toContain("holds no checkpoint");
});

test("a checkpoint of another model, or of another number of workers, is not resumed", async () => {
  save("26-11-24-10-00-00", 100);
  const run = join(folder, "26-11-24-10-00-00");
  for (const name of ["MCReduced3x2.st", "MCReduced3x2-0", "MCReduced3x2-1"]) {
    writeFileSync(join(run, `${name}.chkpt`), "");
  }
  expect(workersOfCheckpoint(run)).toBe(2);
  const other = await lockstepAgain(["model", "Reduced3x3", "--resume", folder]);
  expect(other).toMatchObject({ exitCode: 2 });
  expect(other.stderr).toContain("was not saved by the model Reduced3x3.");
  const args = ["model", "Reduced3x2", "--resume", folder, "--workers", "1"];
  const fewer = await lockstepAgain(args);
  expect(fewer).toMatchObject({ exitCode: 2 });
  expect(fewer.stderr).toContain(
    "was saved with --workers 2; TLC can continue only with the same number.",
  );
});

test("a checkpoint of a changed model is not resumed, also if a new run has started", async () => {
  const model = readManifest().find(({ name }) => name === "Reduced3x2") ?? expect.unreachable();
  saveDigest(folder, digestModel({ ...model, config: "MCSmoke.cfg" }));
  save("old", 100);
  writeFileSync(join(folder, "old", "MCReduced3x2.st.chkpt"), "");
  saveDigest(folder, digestModel(model));
  const { exitCode, stderr } = await lockstepAgain(["model", "Reduced3x2", "--resume", folder]);
  expect(exitCode).toBe(2);
  expect(stderr).toContain("the spec has changed since");
  save("new", 200);
  expect(readDigest(join(folder, "new"))).toBe(digestModel(model));
});

test("a resumed run must match the count of distinct states, but not that of generated ones", () => {
  const model = readManifest().find(({ name }) => name === "Reduced3x2");
  if (model === undefined) throw new Error("there is no model Reduced3x2");
  const report: TlcReport = {
    result: "pass",
    violated: null,
    problem: null,
    counterexample: [],
    distinctStates: 187_495,
    generatedStates: 1_021_796,
    depth: 24,
    actions: new Map(),
  };
  const measured = { report, seconds: 65, workers: 2, folder: folderOf(model) };
  expect(verdictOnModel(model, measured).problems).toEqual([
    "generated states: the manifest says 1689477, TLC 1021796",
  ]);
  expect(verdictOnModel(model, { ...measured, isResumed: true }).problems).toEqual([]);
  const lost = { ...report, distinctStates: 187_494 };
  expect(verdictOnModel(model, { ...measured, report: lost, isResumed: true }).problems).toEqual([
    "distinct states: the manifest says 187495, TLC 187494",
  ]);
});

test("checkpoints need one model, and a number of minutes", async () => {
  const many = await lockstepAgain(["model", "--checkpoints", folder]);
  expect(many).toMatchObject({ exitCode: 2 });
  expect(many.stderr).toContain("the name of one model");
  const wrong = await lockstepAgain(["model", "Smoke", "--checkpoints", folder, "--every", "soon"]);
  expect(wrong).toMatchObject({ exitCode: 2 });
  expect(wrong.stderr).toContain("--every soon is not a number of minutes");
});
