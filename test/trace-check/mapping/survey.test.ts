/** What rests on a guess or on an unread name is a question. All else gets its verdict. */
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { HandlerChecker } from "../../../trace-check/index.ts";
import { sectionsOf } from "../../../trace-check/read/files/sections.ts";
import { mapBatches, runAsync } from "../../../trace-check/read/files/work.ts";
import { decideExecution } from "../../../trace-check/stages/stages.ts";
import type { Line } from "../damage/correct-runs.ts";
import { append, committed, HEADER, LOG, leading, standingOf } from "../handlers/lines.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

const rename = (lines: readonly object[], from: string, to: string): Line[] =>
  JSON.parse(JSON.stringify(lines).replaceAll(`"${from}"`, `"${to}"`));

describe.each([
  ["calls", [HEADER, ...committed], { server: "n3", state: { currentTerm: 1, role: "Leader" } }],
  [
    "messages",
    new Script()
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, [entry(1)])
      .commit(1, 1, [1, 1]).lines,
    { server: "n3", sent: { ...append("n2", 0, []), from: "n3" } },
  ],
])("among %s", (_, correct, secondLeader) => {
  test.each([
    ["voteGranted", "ok", []],
    ["prevLogIndex", "zork", []],
    ["success", "accepted", []],
    ["leaderCommit", "decided", ["leaderCommit=decidd"]],
  ])("two leaders of a term fail, also if %s is called %s", async (from, to, read) => {
    const check = (lines: readonly object[]) =>
      checkTraces({ lines: rename(lines, from, to) }, { read });

    expect((await check(correct)).divergences).toEqual([]);
    expect((await check([...correct, secondLeader])).divergences).toMatchObject([
      { harm: { rule: "OneLeaderPerTerm" } },
    ]);
  });
});

test("harm that only a guess shows is a question with a line and a command", async () => {
  const second = { server: "n3", state: { currentTerm: 1, role: "Leader" } };
  const lines = rename([HEADER, ...committed, second], "role", "mode");

  expect((await checkTraces({ name: "t", lines })).malformed).toMatchObject([
    {
      line: 2,
      logged: expect.stringContaining('"mode"'),
      command: "lockstep check --read state.role=mode t",
    },
  ]);
});

test("the command corrects a misspelled entry", async () => {
  const lines = rename([HEADER, ...committed], "commitIndex", "commit");
  const { uncertified } = await checkTraces(
    { name: "t", lines },
    { read: ["state.commitIndex=comit"] },
  );

  expect(uncertified[0]?.reason).toMatch(
    /then run: lockstep check --read state.commitIndex=commit t$/,
  );
});

describe("a request with the second entry, and without prevLogIndex", () => {
  const send = (fields: object) => ({
    server: "n1",
    sent: [{ type: "AppendEntriesRequest", to: "n3", term: 1, ...fields }],
  });
  const run = (fields: object, ...later: object[]) => [
    ...leading.slice(0, 3).map((it, at) => (at === 2 ? { ...it, sent: [] } : it)),
    send({ entries: [LOG[1]], ...fields }),
    ...later,
  ];
  const follow = (calls: readonly object[]) => {
    const checker = new HandlerChecker(HEADER);
    for (const call of calls) checker.take(call);
    return checker.finish();
  };
  const check = (calls: readonly object[]) => checkTraces({ lines: [HEADER, ...calls] });

  test("is a question beside an unread name, also for a running program", async () => {
    const calls = run({ behind: "1/1" });
    const problem = "no AppendEntriesRequest has prevLogIndex, and the check does not know behind";

    expect(() => follow(calls)).toThrow(problem);
    expect((await check(calls)).malformed).toMatchObject([{ line: 5, problem }]);
  });

  test.each([
    ["no name is unread", run({})],
    ["a later request has the field", run({ behind: "1/1" }, send({ prevLogIndex: 3 }))],
  ])("fails if %s, and the report quotes no index", async (_, calls) => {
    expect(follow(calls)).toMatchObject({
      line: 5,
      message: expect.stringContaining("has no prevLogIndex"),
    });
    expect((await check(calls)).divergences).toMatchObject([
      { line: 5, did: expect.stringContaining("sent 1 entry") },
    ]);
  });
});

describe("in a long trace", () => {
  const idle = Array<object>(4200).fill({ server: "n3" });
  const check = async (calls: readonly object[], read: string[] = []) =>
    await checkTraces({ lines: [HEADER, ...calls] }, { read });

  test("a name in the last line hides no fault, and accuses nobody", async () => {
    const commit = rename(committed.slice(-1), "commitIndex", "commit");
    expect(standingOf(await check([...leading, ...idle, ...commit]))).toBe("certified");

    const early = { server: "n1", state: { commit: 3 } };
    expect(standingOf(await check([...leading, ...idle, early]))).toContain(
      "would break IsMajority",
    );
  });

  test("the right alternative is still found behind one that loses early", async () => {
    const calls = [...leading, { ...committed.at(-1), state: { decided: 3, ticks: 9 } }, ...idle];
    const { notes } = await check(calls, ["state.commitIndex=decided+1"]);
    expect(notes.join()).toContain("with state.commitIndex=decided, the trace would pass");
  });
});

test("a trace in known names costs one check, and no sample", async () => {
  const content = Buffer.from(
    [HEADER, ...committed].map((it) => `${JSON.stringify(it)}\n`).join(""),
  );
  let readings = 0;
  const sections = (await sectionsOf({ file: "t", content })).map((section) => ({
    ...section,
    read: () => {
      readings++;
      // Such large lines do not stay in memory, so each reading shows here.
      return mapBatches(section.read(), (lines) => lines.map((it) => ({ ...it, values: 1e6 })));
    },
  }));

  const { decision } = await runAsync(decideExecution(sections, {}));

  expect(decision.verdict).toBe("PASSED");
  // The check reads ahead for the start and for the entries, and then follows the calls.
  expect(readings).toBe(3);
});

test("a trace of the same shape does not change a verdict", async () => {
  // A number beyond the log is not guessed to be the commit index.
  const traces = [3, 900].map((commit) => ({
    name: `${commit}`,
    lines: [HEADER, ...leading, { server: "n1", state: { log: LOG, commit } }],
  }));

  for (const ordered of [traces, traces.toReversed()])
    expect(await checkTraces(ordered)).toMatchObject({
      certifiedTraces: 1,
      malformed: [{ file: "3" }],
    });
});
