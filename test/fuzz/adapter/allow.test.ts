/** `--allow` and the invariant check in the simulator. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { fuzzCommand } from "../../../src/cli/fuzz/fuzz.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { alone } from "./alone.mjs";

type Request = Parameters<ReturnType<typeof alone>>[0];

const folder = makeTemporaryFolder();

const reportOf = (run: Promise<FuzzReport>): Promise<FuzzReport> => run.catch(({ cause }) => cause);

test("the run continues after an allowed rule is false, until the invariant check finds a violation", async () => {
  const rafts = new Map(["s1", "s2", "s3"].map((server) => [server, alone()]));
  const eachAlone = (request: Request) => rafts.get(request.server)?.(request) ?? {};
  const report = await reportOf(
    fuzzRaft(eachAlone, { allow: ["IsMajority"], servers: [3], onFailure() {} }),
  );
  expect(report).toMatchObject({ coveredByProof: false, allowed: [{ rule: "IsMajority" }] });
  const [counterexample] = report.failures;
  expect(counterexample?.property).toMatch(/^One(LeaderPerTerm|EntryPerIndex)$/);
  // The trace has the option in its header.
  const { divergences } = await checkTraces({ lines: [counterexample?.trace ?? ""] });
  expect(divergences[0]?.property).toBe(counterexample?.property);
});

test("a command that is never listed as applied fails the run at its end", async () => {
  const raft = alone();
  const listed = new Set<string>();
  const listsOnce = (request: Request) => {
    const answer = raft(request);
    const { log, commitIndex } = answer.state;
    if (request.do === "start") listed.clear();
    const applied = listed.size === 0 ? log.slice(0, commitIndex) : [];
    if (applied.length > 0) listed.add(request.server);
    return { state: { ...answer.state, lastApplied: commitIndex }, applied };
  };
  const { failures } = await reportOf(
    fuzzRaft(listsOnce, { servers: [1], runs: 3, onFailure() {} }),
  );
  expect(failures[0]?.property).toBe("applied");
  const again = await reportOf(fuzzRaft(listsOnce, { replay: failures[0]?.schedule ?? "" }));
  expect(again.failures[0]?.property).toBe("applied");
  // A schedule that ends by checking progress gets the last verdicts too.
  const schedule = JSON.parse(failures[0]?.schedule ?? "");
  for (const staysDown of [true, undefined]) {
    const adapter = { ...schedule.adapter, heals: true, staysDown };
    const replay = JSON.stringify({ ...schedule, adapter });
    const healed = await reportOf(fuzzRaft(listsOnce, { replay }));
    expect(healed.failures[0]?.property).toBe("applied");
  }
});

test("the schedule keeps the option, and the report says what is not proved", async () => {
  let stdout = "";
  const io = {
    stdout: (text: string) => (stdout += text),
    stderr() {},
    env: process.env,
    color: false,
  };
  const command = `node "${join(import.meta.dirname, "misbehaving.mjs")}"`;
  const args = ["--exec", command, "--allow", "IsMajority", "--servers", "3", "--out", folder];
  expect(await runWithStreams(fuzzCommand, args, io)).toBe(1);
  const file = /^replay .*' --replay (.*)$/m.exec(stdout)?.[1] ?? expect.fail(stdout);
  expect(JSON.parse(readFileSync(file, "utf8")).adapter.allow).toEqual(["IsMajority"]);
  expect(stdout).toContain("the proof does not cover this verdict");
});
