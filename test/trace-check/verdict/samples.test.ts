/** Small traces with a verdict that is easy to get wrong. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { checkPaths } from "../../../trace-check/run/check.ts";
import { verifyFiles } from "../../../trace-check/run/verify-files.ts";
import { createFileEngine } from "../../../trace-check/search/steps/watch.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, linesOf } from "../handlers/lines.ts";
import { findVerdict } from "../rates/verdict.ts";
import { readRows } from "../table/rows.ts";

const SAMPLES = join(import.meta.dirname, "samples");

const list = (suffix: string) =>
  readdirSync(SAMPLES).flatMap((it) => (it.endsWith(suffix) ? it.replace(suffix, "") : []));
const read = (name: string): Line[] => linesOf(join(SAMPLES, `${name}.ndjson`));
const decide = async (lines: readonly Line[]) => (await findVerdict([{ lines }])).verdict;

test.for(
  readRows().filter((it) => it.trace.includes("/verdict/samples/") && it.verdict !== "FAILED"),
)("$trace is $verdict also with a file for each server", async ({ trace, verdict }) => {
  expect(await findVerdict(filesOf(linesOf(trace)))).toMatchObject({ verdict });
});

test.each(list(".certificate"))("verify agrees with check on %s", async (name) => {
  const file = join(SAMPLES, `${name}.ndjson`);
  const { divergences, uncertified } = await checkTraces(file);
  const [verified] = await verifyFiles([{ file }], { file: join(SAMPLES, `${name}.certificate`) });
  expect(verified).toMatchObject({
    isCertified: false,
    line: (divergences[0] ?? uncertified[0])?.line,
  });
  expect(verified?.rule).toBe(divergences[0]?.property);
});

test("a late answer needs a copy of its command in the batch", async () => {
  const answer = (...commands: string[]) => {
    const lines = read("nofail-batch-answered-after-a-vote");
    for (const line of lines) {
      line.asked &&= commands.map((command, id) => ({ id, command }));
      line.answered &&= commands.map((_, id) => ({ id, index: 1 }));
    }
    return decide(lines);
  };
  expect(await answer("b", "a")).toBe("PASSED");
  expect(await answer("a", "c")).toBe("FAILED");
  expect(await answer("a", "b", "b")).toBe("FAILED");
});

test("a former leader may also apply that batch late", async () => {
  const apply = (applied: string[]) =>
    decide(
      read("nofail-batch-answered-after-a-vote").map((it) =>
        it.answered ? { ...it, applied } : it,
      ),
    );
  expect(await apply(["a", "b"])).toBe("PASSED");
  expect(await apply(["a", "c"])).toBe("FAILED");
});

/** The resumed run that counts from 0, with other values in the states of some servers. */
const resume = (state: Line, servers = ["n1", "n2", "n3"]) =>
  read("nofail-resumed-counts-from-zero").map((it) =>
    servers.includes(it.server) ? { ...it, state: { ...it.state, ...state } } : it,
  );

const FORGETS_TERM = {
  server: "n3",
  state: { currentTerm: 0, role: "Follower", log: resume({})[3]?.state.log },
};

test("counting from 0 excuses no vote for a shorter log", async () => {
  const log = [1, 2, 3, 4].map((it) => ({ term: 1, command: `set x ${it}` }));
  expect(await decide(resume({ log }, ["n2"]))).toBe("FAILED");
});

test("a commit index that counts the entries gets a question, whose answer passes", async () => {
  expect(await findVerdict([{ lines: resume({ commitIndex: 3 }) }])).toMatchObject({
    verdict: "NO VERDICT",
    why: expect.stringContaining('"snapshotIndex":-1'),
  });
  expect(await decide(resume({ commitIndex: 3, snapshotIndex: -1 }))).toBe("PASSED");
});

test("only positions show that a trace counts from 0, and an early apply does not", async () => {
  const [header, ...lines] = resume({ lastApplied: 1 }).slice(0, 4);
  const apply = (applied: string[], firstIndex?: number) =>
    decide([
      { ...header, firstIndex },
      ...lines,
      { server: "n1", state: { commitIndex: 2, lastApplied: 1 } },
      { server: "n1", applied, state: { lastApplied: 2 } },
    ]);
  expect(await apply(["set x 2"])).toBe("PASSED");
  expect(await apply(["set x 3"], 0)).toBe("PASSED");
  expect(await apply(["set x 3"], 1)).toBe("FAILED");
  expect(await apply(["set x 3"])).toBe("NO VERDICT");
});

test("check and verify name the numbering that a pass assumes", async () => {
  const describe = async (name: string) => {
    const file = join(SAMPLES, `${name}.ndjson`);
    const moves: string[] = [];
    const { assumed } = await checkPaths([file], {
      engine: createFileEngine(1),
      onCertificate: (lines) => void moves.push(...lines),
    });
    const content = Buffer.from(moves.join("\n"));
    const [verified] = await verifyFiles([{ file }], { file: "certificate", content });
    return [assumed?.join(), verified?.isCertified && verified.assumed?.countsFromZero];
  };
  expect(await describe("nofail-resumed-counts-from-zero")).toEqual([
    expect.stringContaining("count from 0"),
    true,
  ]);
  expect(await describe("pass-resumed-counts-from-one")).toEqual([undefined, undefined]);
});

test("an early fault gets a question about the numbering, and each answer names its line", async () => {
  const check = (state: Line) => checkTraces({ lines: [...resume(state), FORGETS_TERM] });
  const { divergences, malformed } = await check({});
  expect(divergences).toEqual([]);
  expect(malformed[0]?.message).toContain("index 0 or 1");
  expect((await check({ snapshotIndex: -1 })).divergences[0]?.line).toBe(resume({}).length + 1);
  expect((await check({ snapshotIndex: 0 })).divergences[0]?.line).toBeLessThanOrEqual(
    resume({}).length,
  );
});

test("two leaders of one term fail in any numbering", async () => {
  const leaders = ["n2", "n3"].map((server) => ({
    server,
    state: { currentTerm: 9, role: "Leader" },
  }));
  expect(await findVerdict([{ lines: [...resume({}), ...leaders] }])).toEqual({
    verdict: "FAILED",
    why: "OneLeaderPerTerm",
  });
});

test("a leader's line without a state lifts no bound", async () => {
  const before = read("nopass-late-answer-beyond-the-log").slice(0, -1);
  const answer = (index: number) =>
    decide([...before, { server: "n1", answered: [{ id: "old", index }] }]);
  expect(await answer(2)).toBe("PASSED");
  expect(await answer(3)).toBe("UNCERTIFIED");
  const ahead = read("nopass-late-follower-commits-first").toSpliced(2, 0, { server: "n1" });
  expect(await decide(ahead)).toBe("UNCERTIFIED");
});

test("a batch that is applied before any line shows it gets a question", async () => {
  const [header] = read("pass-batch-answered-at-once");
  const request = { type: "AppendEntries", to: "n2", term: 1, prevLogIndex: 0, prevLogTerm: 0 };
  const sends = {
    server: "n1",
    sent: [{ ...request, entries: [{ term: 1, command: ["a", "b"] }] }],
  };
  const applies = (...applied: string[]) => ({ server: "n1", applied, state: { lastApplied: 1 } });
  const leads = { server: "n1", state: { currentTerm: 1, votedFor: "n1", role: "Leader" } };
  const check = (...lines: Line[]) =>
    findVerdict([{ lines: [{ ...header, voters: ["n1"] }, leads, ...lines] }]);

  expect((await check(applies("a", "b"), sends)).why).toContain("command by command");
  expect((await check(sends, applies("a", "b"))).verdict).toBe("PASSED");
  expect((await check(sends, applies("b", "a"))).verdict).toBe("FAILED");
});

test("harm after a fault must show in each numbering that fits up to that fault", async () => {
  const findHarm = async (command: string) => {
    const lines = [
      ...resume({ lastApplied: 1 }).slice(0, 4),
      FORGETS_TERM,
      { server: "n1", applied: [command], state: { lastApplied: 2 } },
    ];
    const { divergences } = await checkTraces({ lines });
    expect(divergences[0]?.line).toBe(5);
    return divergences[0]?.harm;
  };
  expect(await findHarm("set x 3")).toBeNull();
  expect(await findHarm("set x 9")).toMatchObject({ line: 6 });
});
