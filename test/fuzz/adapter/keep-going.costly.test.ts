/** `--keep-going` and `keepGoing`. Most Rafts here have one server, which makes their runs cheap. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type CauseRow, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { identifyCause } from "../../../src/fuzz/targets/adapter/counterexample/failure-cause.ts";
import { replay } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { alone } from "./alone.mjs";
import { queuedRaft } from "./queued-raft.ts";
import { failureOf as failureOfMoves, type Raft } from "./replays.ts";
import { ELECTION, failureOf } from "./searches.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

const cwd = makeTemporaryFolder();

const OPTIONS = { servers: [1], runs: 3, harmMoves: 0, keepGoing: true };

const listProperties = ({ causes = [] }: FuzzReport) =>
  causes.map(({ property }) => property).sort();

test("a correct Raft gets the same runs and the same pass", async () => {
  const plain = await fuzzRaft(alone(), { ...OPTIONS, keepGoing: false });
  expect(await fuzzRaft(alone(), OPTIONS)).toEqual({ ...plain, causes: [] });
});

test("an exception in every run hides no other, and a replay skips it", async () => {
  const throwing = (...commands: string[]): Raft => {
    const raft = alone();
    return (call) => {
      if (call.do !== "propose" || !commands.includes(call.command)) return raft(call as never);
      throw new Error(call.command === "x1" ? "early" : "late");
    };
  };
  const { report } = await failureOf(throwing("x1", "x3"), OPTIONS);
  expect(listProperties(report)).toEqual(["NeverThrows", "NeverThrows"]);

  const call = report.causes?.find(({ summary }) => summary.includes("late"))?.replay;
  const again = (raft: Raft) =>
    new Function("fuzzRaft", "answer", `return ${call}`)(fuzzRaft, raft);
  await expect(again(throwing("x1", "x3"))).rejects.toThrow("threw: Error: late");
  await expect(again(throwing("x1"))).rejects.toThrow(
    /early.*The failure of this schedule is gone/s,
  );
  await expect(again(throwing())).resolves.toMatchObject({ verdict: "holds" });
});

test("one message from two places has two rows, and each replays", async () => {
  const raft = alone();
  const throwing: Raft = (call) =>
    call.do === "propose" && /^x[13]$/.test(call.command)
      ? { error: `assertion failed at line 1${call.command[1]}` }
      : raft(call as never);
  const { failures } = (await failureOf(throwing, OPTIONS)).report;
  expect(failures).toHaveLength(2);
  for (const { schedule, explanation } of failures)
    await expect(fuzzRaft(throwing, { replay: schedule })).rejects.toThrow(explanation);
});

test("a stall in every run hides no later one", async () => {
  const raft = smallRaft("never answers");
  const rejecting: Raft = (call) => {
    const answer = raft(call);
    return {
      ...answer,
      answered: (answer.answered ?? []).map(({ id }) => ({ id, refused: true })),
    };
  };
  expect(listProperties((await failureOf(rejecting, { ...OPTIONS, runs: 2 })).report)).toEqual([
    "ClientsAreAnswered",
    "ReadsAreServed",
  ]);
});

test("a wrong answer ends the search, and the table keeps the failures before it", async () => {
  const raft = alone();
  let hasFailed = false;
  const onFailure = () => {
    hasFailed = true;
  };
  const { text } = await failureOf((call) => (hasFailed ? {} : raft(call as never)), {
    keepGoing: true,
    onFailure,
  });
  expect(text).toMatch(/The search ended early.*1 +rule +1 +IsMajority/s);
});

test("one rule has two causes if only one of them needs a failed write", async () => {
  const identify = async (flaw: Flaw, moves: string[]) => {
    const raft = smallRaft(flaw);
    const { property, schedule } = (await failureOfMoves(raft, moves)).counterexample;
    const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
    const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
    return {
      property,
      key: await identifyCause(subject, await replay(subject, parseSchedule(schedule))),
    };
  };
  const withFault = [...ELECTION, "failStorage s2", "flush s2", "restart s2"];
  const forgets = await identify("does not store its vote", [...ELECTION, "restart s2"]);
  const ignores = await identify("ignores a failed write", withFault);
  expect(await identify("does not store its vote", withFault)).toEqual(forgets);
  expect(forgets.key).toBe("RecoveredVotedFor@other");
  expect(ignores.property).toBe(forgets.property);
  expect(ignores.key).not.toBe(forgets.key);
});

test("a question gets the last row, and alone it gives no verdict", async () => {
  const raft = queuedRaft("has its own name for the previous entry") as unknown as Raft;
  await expect(fuzzRaft(raft, { ...OPTIONS, servers: [3], runs: 1 })).rejects.toThrow(
    /^The run has no verdict/,
  );

  const throwing: Raft = (call) => (call.server === "s4" ? { error: "too many" } : raft(call));
  const { report } = await failureOf(throwing, { ...OPTIONS, servers: [3, 4], runs: 4 });
  expect(report.causes).toMatchObject([{ kind: "crash" }, { kind: "question" }]);
});

test("the row of a Python exception names it", async () => {
  const error = 'Traceback (most recent call last):\n  File "raft.py", line 7\nKeyError: 3\n';
  const { report } = await failureOf(() => ({ error }), { ...OPTIONS, runs: 1 });
  expect(report.causes).toMatchObject([{ summary: "s1 threw: KeyError: 3 (at raft.py:7)" }]);
});

/** It throws at one command, and loses its log in a restart. */
const TWO_BUGS = `
import { createInterface } from "node:readline";
import { alone } from "${new URL("alone.mjs", import.meta.url)}";
const raft = alone();
createInterface({ input: process.stdin }).on("line", (line) => {
  const call = JSON.parse(line);
  if (call.disk) call.disk.log = [];
  console.log(JSON.stringify(call.command === "x5" ? { error: "full" } : raft(call)));
});`;

test("all formats have the same rows, with any number of workers", async () => {
  writeFileSync(join(cwd, "two-bugs.mjs"), TWO_BUGS);
  const adapter = `"${process.execPath}" two-bugs.mjs`;
  const fuzz = (...args: string[]) => lockstepAgain(["fuzz", "--exec", adapter, ...args], { cwd });
  const search = ["--servers=1", "--runs=6", "--harm-moves=2000", "--keep-going"];
  const formats = ["json", "junit", "html"];
  const { exitCode, stdout } = await fuzz(
    ...search,
    ...formats.map((it) => `--report=${it}=${it}`),
  );
  const [json = "", junit = "", page = ""] = formats.map((it) =>
    readFileSync(join(cwd, it), "utf8"),
  );
  const { causes, failures } = JSON.parse(json);
  expect([exitCode, ...causes.map(({ kind }: CauseRow) => kind)]).toEqual([1, "harm", "crash"]);

  const inOrder = (text: (row: CauseRow) => string) => new RegExp(causes.map(text).join(".*"), "s");
  expect(stdout).toMatch(inOrder((row) => `${row.kind} +${row.count} +${row.property}.*--replay`));
  expect(junit).toMatch(
    inOrder((row) => `<failure message="${row.kind}: ${row.property}.*--replay`),
  );
  expect(page).toMatch(inOrder((row) => `${row.kind}</span></td><td>${row.count}<.*--replay`));
  for (const { scheduleFile, property } of failures)
    expect((await fuzz("--replay", scheduleFile)).stdout).toMatch(
      new RegExp(`^FAILED .*\\(${property}\\)`, "m"),
    );

  expect((await fuzz(...search, "--workers=2")).stdout).toBe(stdout);
  expect((await fuzz(...search.slice(0, -1))).stdout).toContain("add --keep-going");
});

test.each([
  [["--engine=tlc"], "leave --engine out"],
  [["--exec=x", "--replay=y"], "leave --keep-going out"],
])("--keep-going with %j is bad usage", async (args, advice) => {
  const { exitCode, stderr } = await lockstepAgain(["fuzz", "--keep-going", ...args], { cwd });
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(advice)]);
});
