/** The GitHub Action and the GitLab job, set up as docs/ci.md says. Neither service is asked. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Log } from "sarif";
import { beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { readDocument } from "../../docs/documents.ts";
import { ROOT } from "../program.ts";
import {
  blockWith,
  checks,
  failingCheck,
  fuzzes,
  inRepository,
  newRun,
  PAGE,
  repository,
  runAction,
  shell,
} from "./action.setup.ts";
import { Job } from "./runner.ts";

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

const exec = `node '${join(ROOT, "test/fuzz/adapter/misbehaving.mjs")}'`;
const failingFuzz = (options = "") => ({
  ...fuzzes,
  with: { exec, options: `--runs 1 --harm-moves 0 ${options}` },
});

/** The runs of the file that the page gives to code scanning. */
function uploadedRuns(): Log["runs"] {
  const { steps } = parse(blockWith("upload-sarif"));
  return readJson(inRepository(steps[0].with.sarif_file)).runs;
}

describe.skipIf(process.platform === "win32")("in a repository", () => {
  beforeAll(async () => {
    mkdirSync(inRepository(".git"), { recursive: true });
    const setUp = blockWith("mkdir").replaceAll("/path/to/lockstep", `"${ROOT}"`);
    expect(await shell(setUp)).toMatchObject({ exitCode: 0 });
    cpSync(join(ROOT, "docs/examples/votes-twice.ndjson"), inRepository("sub/traces/bad.ndjson"));
    cpSync(join(ROOT, "spec/examples/election.ndjson"), inRepository("traces/good.ndjson"));
  });

  test("valid traces pass", async () => {
    const result = await runAction(checks);
    expect(result).toMatchObject({ exitCode: 0, annotations: [], outputs: { "exit-code": "0" } });
    expect(result.summary).toMatch(/PASSED: .* \d+ events/);
    expect(result.artifact).toBe("");
    const { permissions } = parse(blockWith("upload-sarif"));
    expect(permissions).toMatchObject({ actions: "read", "security-events": "write" });
    expect(uploadedRuns()).toMatchObject([{ results: [] }]);
  });

  test("UNCERTIFIED fails the page's step, and is a warning if its cause is allowed", async () => {
    cpSync(join(ROOT, "docs/examples/wire-behind-its-end.ndjson"), inRepository("open.ndjson"));
    const inputs = { traces: "open.ndjson\ntraces" };
    const onItsLine = { file: "open.ndjson", line: "16", title: "no certificate" };
    const red = await runAction({ ...checks, with: inputs });
    expect(red.exitCode).toBe(1);
    expect(red.annotations[0]).toMatchObject({ name: "error", properties: onItsLine });
    expect(existsSync(join(red.artifact, "open.ndjson"))).toBe(true);
    expect(existsSync(join(red.artifact, "traces"))).toBe(false);
    const allowed = await runAction({
      ...checks,
      with: { ...inputs, options: "--allow shortenedLog" },
    });
    expect(allowed.exitCode).toBe(0);
    expect(allowed.annotations[0]).toMatchObject({ name: "warning", properties: onItsLine });
  });

  test("the artifact has each file of a red trace, also of a server that is not accused", async () => {
    const text = readFileSync(join(ROOT, "docs/examples/wire-votes-twice.ndjson"), "utf8");
    const [header, ...lines] = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    const servers = [...new Set(lines.map(({ server }) => server))];
    for (const server of servers) {
      const own = [{ ...header, execution: "x" }, ...lines.filter((it) => it.server === server)];
      writeFileSync(
        inRepository(`${server}.ndjson`),
        own.map((it) => JSON.stringify(it)).join("\n"),
      );
    }
    const files = servers.map((server) => `${server}.ndjson`);
    const { exitCode, artifact } = await runAction(failingCheck({ traces: files.join("\n") }));
    expect(exitCode).toBe(1);
    expect(files.filter((file) => !existsSync(join(artifact, file)))).toEqual([]);
  });

  test("the input mapping gives a trace in other names its verdict", async () => {
    const trace = readFileSync(inRepository("sub/traces/bad.ndjson"), "utf8");
    writeFileSync(inRepository("own.ndjson"), trace.replaceAll('"term"', '"era"'));
    writeFileSync(inRepository("my mapping"), "term=era\n");
    const result = await runAction(failingCheck({ traces: "own.ndjson", mapping: "my mapping" }));
    expect(result).toMatchObject({ exitCode: 1, summary: expect.stringContaining("VoteIsFree") });
  });

  test("the input late-start allows a past, and the summary names it", async () => {
    cpSync(join(ROOT, "docs/examples/wire-begins-late.ndjson"), inRepository("late.ndjson"));
    const run = (late: string) =>
      runAction({ ...checks, with: { ...checks.with, traces: "late.ndjson", "late-start": late } });
    expect(await run("true")).toMatchObject({
      exitCode: 0,
      summary: expect.stringContaining("a safe start (n1 leads term 7"),
    });
    expect(await run("false")).toMatchObject({
      outputs: { "exit-code": "2" },
      summary: expect.stringContaining("late-start"),
    });
  });

  test("a divergence fails the step, with the rule on its line", async () => {
    const inputs = { "working-directory": "sub", traces: "traces\n../traces\n" };
    const result = await runAction({ ...checks, with: inputs });
    expect(result.exitCode).toBe(1);
    const title = expect.stringMatching(/VoteIsFree$/);
    expect(result.annotations).toMatchObject([
      { name: "error", properties: { file: "sub/traces/bad.ndjson", line: "5", title } },
    ]);
    expect(result.summary).toMatch(/FAILED: 2 traces.*VoteIsFree/s);
    expect(existsSync(join(result.artifact, "minimal", "traces-bad.ndjson"))).toBe(true);
  });

  test("a failed run of a node for Maelstrom is kept with the reports", async () => {
    const answer = '{"src":"\\1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}';
    const maelstrom = String.raw`read line; echo "$line" | sed 's/.*"node_id":"\([^"]*\)".*/${answer}/'`;
    const job = new Job(repository, newRun());
    const result = await job.run({ ...fuzzes, with: { maelstrom } });
    expect(result.exitCode).toBe(1);
    expect(result.summary).toContain("NeverExits");
    const [run] = readJson(result.artifact, "report.json").runs;
    expect(existsSync(join(result.artifact, run.traceFile))).toBe(true);
    const other = await job.run({ ...fuzzes, with: { maelstrom, options: "--out=nodes" } });
    expect(existsSync(join(other.artifact, "nodes", "run-1", "wire.ndjson"))).toBe(true);
  });

  test("the input labrpc names the folder of a solution", async () => {
    const result = await new Job(repository, newRun()).run({
      ...fuzzes,
      with: { labrpc: "my raft" },
    });
    expect([result.exitCode, result.summary]).toEqual([
      2,
      expect.stringContaining("my raft is not a folder"),
    ]);
  });

  test("a failed run is replayed from the artifact, also with --out", async () => {
    const out = "found";
    const { exitCode, artifact, annotations } = await runAction(failingFuzz(`--out ${out}`));
    expect(exitCode).toBe(1);
    const [failure] = readJson(artifact, "report.json").failures;
    const line = String(failure.firstWrongStep.line);
    expect(annotations).toMatchObject([{ properties: { file: failure.traceFile, line } }]);
    // --out also gets the trace of every run that passes. Those can be many.
    expect(readdirSync(join(artifact, out))).toEqual([
      "failure-seed-1.ndjson",
      "failure-seed-1.schedule.json",
      "unshrunk-seed-1.schedule.json",
    ]);
    rmSync(inRepository(out), { recursive: true });
    cpSync(artifact, repository, { recursive: true });
    const again = await shell(failure.replay);
    expect(again.exitCode).toBe(1);
    expect(again.stdout).toContain(failure.property);
  });

  describe("a job with a passing check, a failing fuzz step and two failing checks", () => {
    const reports = inRepository("job", "reports");
    const ownFiles = ["test.log", "lockstep-1/own.txt", "lockstep-2024/own.txt"];
    const steps: Awaited<ReturnType<Job["run"]>>[] = [];
    const inArtifact = (step: number, file: string) => join(steps[step]?.artifact ?? "", file);

    beforeAll(async () => {
      for (const file of [...ownFiles, ".env", "../fuzz-failures/earlier.txt"]) {
        mkdirSync(dirname(join(reports, file)), { recursive: true });
        writeFileSync(join(reports, file), "mine");
      }
      const shared = { "working-directory": "job", reports: "reports", artifact: "raft" };
      const bad = { traces: "../sub/traces", minimise: "false" };
      const fuzz = failingFuzz("--out .found --report=text=reports/extra.txt").with;
      const job = new Job(repository, newRun());
      for (const inputs of [{ traces: "../traces" }, fuzz, bad, bad])
        steps.push(await job.run({ ...checks, with: { ...shared, ...inputs } }));
      expect(steps.map(({ exitCode }) => exitCode)).toEqual([0, 1, 1, 1]);
    });

    test("only a failed step takes an artifact's name, and each takes another", () => {
      const names = steps.map(({ artifact }) => basename(artifact));
      expect(names).toEqual(["", "raft", "raft-2", "raft-3"]);
      for (const { artifact, summary } of steps.slice(1))
        expect(summary).toContain(readFileSync(join(artifact, "summary.md"), "utf8"));
    });

    test("the user's files stay, whatever their names, and the output names their folder", () => {
      for (const { outputs } of steps) expect(outputs.reports).toBe(realpathSync(reports));
      for (const file of ownFiles) expect(readFileSync(join(reports, file), "utf8")).toBe("mine");
    });

    test("the artifact has the user's files and all of fuzz-failures, but no hidden file", () => {
      for (const file of [...ownFiles, "extra.txt", "fuzz-failures/earlier.txt"])
        expect(existsSync(inArtifact(1, file)), file).toBe(true);
      expect(existsSync(inArtifact(1, ".env"))).toBe(false);
    });

    test("a schedule in a hidden folder is kept, and the summary says where", () => {
      const name = "failure-seed-1.schedule.json";
      expect(steps[1]?.summary).toContain(`\`.found/${name}\` as \`saved/${name}\``);
      expect(existsSync(inArtifact(1, `saved/${name}`))).toBe(true);
    });

    test("a glob finds each report once", () => {
      const names = readdirSync(reports, { recursive: true }).map((file) => basename(`${file}`));
      for (const report of ["junit.xml", "report.sarif", "report.json"])
        expect(names.filter((name) => name === report)).toEqual([report]);
    });

    test("a fuzz step keeps the SARIF report of the check before it", () => {
      expect(readJson(inArtifact(1, "report.sarif")).runs).toMatchObject([{ results: [] }]);
    });

    test("a trace that is checked twice has one result, with its line", () => {
      const locations = [{ physicalLocation: { region: { startLine: 5 } } }];
      const results = [{ ruleId: "notEnabled", locations }];
      expect(readJson(reports, "report.sarif").runs).toMatchObject([{ results }]);
    });
  });

  test("a killed check leaves a SARIF report without a verdict, and a later step passes", async () => {
    const pipe = "endless.ndjson";
    await shell(`mkfifo ${pipe}`);
    const job = new Job(repository, newRun());
    const killed = await job.run({ ...checks, with: { traces: pipe }, killedAt: pipe });
    expect(killed.exitCode).toBe(137);
    const locations = [{ physicalLocation: { region: { startLine: 1 } } }];
    expect(uploadedRuns()).toMatchObject([{ results: [{ ruleId: "stopped", locations }] }]);
    expect((await job.run(checks)).exitCode).toBe(0);
    expect(uploadedRuns()).toMatchObject([{ results: [] }]);
  });

  test("a folder for the reports that cannot be made fails the step", async () => {
    const result = await runAction(failingCheck({ reports: "traces/good.ndjson" }));
    expect(result).toMatchObject({ exitCode: 2, artifact: "", outputs: { "exit-code": "2" } });
    expect(result.stderr).toContain("reports: traces/good.ndjson cannot be made");
    expect(result.summary).toMatch(/^## FAILED/);
  });

  test("a wrong option fails the step, and no earlier summary is shown", async () => {
    const options = "--stirct $(touch obeyed)";
    const result = await runAction({ ...checks, with: { options, artifact: "" } });
    expect(result).toMatchObject({ exitCode: 2, annotations: [{ name: "error" }], artifact: "" });
    expect(uploadedRuns()).toMatchObject([{ results: [{ ruleId: "stopped" }] }]);
    expect(result.summary).toMatch(/^## FAILED: Lockstep has no verdict/);
    expect(existsSync(inRepository("obeyed"))).toBe(false);
  });

  test("the job for GitLab has five lines, and writes what it keeps", async () => {
    const text = blockWith("image:");
    expect(text.trim().split("\n")).toHaveLength(5);
    const { script, artifacts } = parse(text).lockstep;
    cpSync(join(ROOT, "dist", "lockstep.mjs"), inRepository("sub", "lockstep.mjs"));
    expect((await shell(script, inRepository("sub"))).exitCode).toBe(1);
    const junit = readFileSync(inRepository("sub", artifacts.reports.junit), "utf8");
    expect(junit).toContain("VoteIsFree");
  });
});

test("the page lists the action's inputs", () => {
  const listed = [
    ...PAGE.slice(PAGE.indexOf("## Inputs and outputs"), PAGE.indexOf("## Reports")).matchAll(
      /^\| `([\w-]+)` \|/gm,
    ),
  ].map(([, name]) => name);
  expect(listed).toEqual(Object.keys(parse(readDocument("action.yml")).inputs));
});
