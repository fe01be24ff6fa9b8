/** A guess never accuses. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import type { Line } from "../damage/correct-runs.ts";
import { append, linesOf } from "../handlers/lines.ts";
import { findVerdict } from "../rates/verdict.ts";
import { check } from "../reports/run-check.ts";

const SAMPLES = join(import.meta.dirname, "samples");

const folder = makeTemporaryFolder();

const read = (name: string): Line[] => linesOf(join(SAMPLES, `${name}.ndjson`));
function save(name: string, lines: readonly Line[]): string {
  writeFileSync(join(folder, name), lines.map((it) => `${JSON.stringify(it)}\n`).join(""));
  return join(folder, name);
}

test("a trace that ends with its first unlogged snapshot is a question, unless more is lost", async () => {
  const lines = read("ask-snapshots-without-snapshot-index").slice(0, 6);
  const endWith = (state: object) => {
    const last = lines.at(-1);
    return findVerdict([
      { lines: lines.with(-1, { ...last, state: { ...last?.state, ...state } }) },
    ]);
  };
  expect(await endWith({})).toMatchObject({ verdict: "NO VERDICT" });
  expect(await endWith({ snapshotIndex: 0 })).toMatchObject({ verdict: "FAILED" });
  expect(await endWith({ commitIndex: 3, lastApplied: 3 })).toMatchObject({ verdict: "FAILED" });
});

test.for([
  ["a batch that only an answer names", "pass-answers-a-batch-without-state"],
  ["a machine on disk among equal commands", "open-resumes-among-equal-commands"],
] as const)("%s hides no wrong command", async ([, name]) => {
  const lines = read(name);
  const wrong = { ...lines.at(-1), applied: [{ op: "add", value: 77 }] };
  expect(await findVerdict([{ lines: lines.with(-1, wrong) }])).toMatchObject({
    verdict: "FAILED",
  });
});

test("a wrapped batch excuses no answer for a command that it lacks", async () => {
  const files = [0, 1, 2].map((file) => {
    const lines: Line[] = linesOf(join(SAMPLES, `open-answers-wrapped-batches/${file}.ndjson.gz`));
    for (const request of lines.flatMap(({ asked = [] }) => asked))
      if (request.id === "r23") request.command = { op: "add", value: 77 };
    return { lines };
  });
  expect(await findVerdict(files)).toMatchObject({ verdict: "FAILED" });
});

test("a change of the voters excuses no commit that the new ones have not acknowledged", async () => {
  const lines: Line[] = linesOf(join(SAMPLES, "pass-commits-on-with-new-voters.ndjson.gz"));
  const { server, received, state } = lines[284] ?? {};
  const growth = state.log[1].at(-1);
  expect(growth.configuration.voters).toHaveLength(3);
  const commitUpTo = (commitIndex: number) => {
    const after = { ...state, log: [32, [growth]], commitIndex, lastApplied: 27 };
    return findVerdict([{ lines: [...lines.slice(0, 284), { server, received, state: after }] }]);
  };
  expect(await commitUpTo(29)).toMatchObject({ verdict: "PASSED" });
  expect(await commitUpTo(32)).toMatchObject({ verdict: "FAILED" });
});

/** n1 commits alone in line 5, has no `log`, and does not yet tell anybody. */
const COMMITS_IN_SILENCE = read("fail-commits-alone-without-log").map((line, position) =>
  position === 4 ? { ...line, sent: [{ ...line.sent[0], leaderCommit: 0 }] } : line,
);
const TELLS = { server: "n1", sent: [append("n3", 1, [], 1)] };

test("a question names the missing fields and the rule at stake, and its answer fails", async () => {
  const { malformed } = await checkTraces({ lines: COMMITS_IN_SILENCE });
  expect(malformed).toMatchObject([
    {
      line: 5,
      remedy: "Log `log` in each state",
      atStake: expect.stringContaining("fails by IsMajority"),
      rulesAtStake: ["IsMajority"],
    },
  ]);
  const log = COMMITS_IN_SILENCE[4]?.sent[0].entries;
  const lines = COMMITS_IN_SILENCE.map((it, at) =>
    it.state ? { ...it, state: { ...it.state, log: at === 4 ? log : [] } } : it,
  );
  expect(await findVerdict([{ lines }])).toEqual({ verdict: "FAILED", why: "IsMajority" });
});

test("a later message fails the trace, and the report points at the earlier line", async () => {
  const { divergences } = await checkTraces({ name: "run", lines: [...COMMITS_IN_SILENCE, TELLS] });
  expect(divergences).toMatchObject([{ line: 6, property: "IsCommitted" }]);
  expect(divergences[0]?.hints[0]).toMatch(/^The cause may be in run:5, which fails by IsMajority/);
});

test("an allowed rule does not fail by its name for messages", async () => {
  const stops = { server: "n2", state: { currentTerm: 0 } };
  const lines = [...COMMITS_IN_SILENCE, stops, TELLS];
  const { rows } = await checkTraces({ lines }, { allow: ["IsMajority"] });
  expect(rows).toMatchObject([{ verdict: "NO VERDICT" }]);
});

const TWO_LEADERS = { server: "n2", state: { currentTerm: 1, role: "Leader" } };

test.for([
  ["IsMajority", [], true],
  ["FAILED", [], true],
  ["NO_VERDICT", [], true],
  ["VoteIsFree", [], false],
  ["IsMajority", [TELLS], true],
  ["VoteIsFree", [TELLS], false],
  ["IsMajority", [TWO_LEADERS], false],
  ["IsMajority,OneLeaderPerTerm", [TWO_LEADERS], true],
] as const)("%#: the expectation %s", async ([names, more, accepted]) => {
  const trace = { name: "TestA", lines: [...COMMITS_IN_SILENCE, ...more] };
  expect(await checkTraces(trace, { expect: `TestA ${names} # why` })).toMatchObject({ accepted });
});

test("an expected rule accepts no question about a late start", async () => {
  const file = join(import.meta.dirname, "../../../docs/examples/begins-late.ndjson");
  expect(await checkTraces(file, { expect: "* IsMajority # why" })).toMatchObject({
    accepted: false,
  });
});

test("a server that has its log only in some lines is not accused by the others", async () => {
  const lines = read("pass-sends-after-stepping-down").map((it, at) =>
    at > 2 ? { ...it, state: { ...it.state, log: undefined } } : it,
  );
  expect((await findVerdict([{ lines }])).verdict).not.toBe("FAILED");
});

test.each(["ask-counts-from-zero-with-whole-state", "ask-sole-voter-counts-from-zero"])(
  "firstIndex answers %s, and --write-mapping asks for it",
  async (name) => {
    const [header, ...calls] = read(name);
    const declare = (firstIndex?: number) => [{ ...header, firstIndex }, ...calls];
    expect((await findVerdict([{ lines: declare() }])).why).toContain('"firstIndex":0');
    expect((await findVerdict([{ lines: declare(0) }])).verdict).toBe("PASSED");

    for (const firstIndex of [undefined, 0]) {
      const mapping = join(folder, `${name}-${firstIndex}.mapping`);
      await check("--write-mapping", mapping, save(name, declare(firstIndex)));
      expect(readFileSync(mapping, "utf8").includes("firstIndex")).toBe(firstIndex === undefined);
    }
  },
);

test("a late start in the first election excuses no second vote", async () => {
  const files = ["n1", "n2"].map((it) => ({
    name: it,
    lines: read(`pass-late-start-in-first-election/${it}`),
  }));
  const votes = ["n1", "n3"].map((to) => ({
    server: "n2",
    sent: [{ type: "RequestVoteResponse", to, term: 2, voteGranted: true }],
  }));
  files[1]?.lines.push(...votes);
  expect((await findVerdict(files)).verdict).toBe("FAILED");
});

test("the minimal trace of a failure without `log` fails too", async () => {
  const file = save("sparse.ndjson", read("fail-commits-alone-without-log"));
  const first = await check("--json", "--minimise", "--out", join(folder, "minimal"), file);
  const [{ minimal }] = JSON.parse(first.stdout).divergences;
  expect((await checkTraces(minimal.file)).divergences).toMatchObject([{ property: "IsMajority" }]);
});

test("after a late start, firstIndex decides whether a leaderCommit is one too high", async () => {
  const [header, ...calls] = read("ask-late-start-counts-committed-entries");
  const declare = (firstIndex?: number) =>
    findVerdict([{ lines: [{ ...header, firstIndex }, ...calls] }]);
  expect((await declare()).why).toContain('"firstIndex":0');
  expect((await declare(0)).verdict).toMatch(/PASSED|UNCERTIFIED/);
  expect(await declare(1)).toEqual({ verdict: "FAILED", why: "OneEntryPerIndex" });
});

test.each(["ask-snapshots-without-snapshot-index", "ask-late-start-without-snapshot-index"])(
  "%s fails once it says that it has no snapshot",
  async (name) => {
    const lines = read(name);
    expect((await findVerdict([{ lines }])).why).toContain("snapshotIndex");
    const whole = lines.map((it) =>
      it.state ? { ...it, state: { ...it.state, snapshotIndex: 0 } } : it,
    );
    expect((await findVerdict([{ lines: whole }])).verdict).toBe("FAILED");
  },
);

test("a log that may be a tail excuses no second leader", async () => {
  const [header, ...calls] = read("ask-snapshots-without-snapshot-index");
  const rival = { server: "birch", state: { ...calls.at(-1)?.state, log: [] } };
  const lines = [{ ...header, servers: ["ash", "birch"], voters: ["ash"] }, ...calls, rival];
  expect((await findVerdict([{ lines }])).verdict).toBe("FAILED");
});

test("a sole voter that has run before is not accused with lateStart", async () => {
  const [header, ...calls] = read("ask-sole-voter-begins-late");
  const lines = [{ ...header, lateStart: true, firstIndex: 0 }, ...calls];
  expect((await findVerdict([{ lines }])).verdict).toMatch(/PASSED|UNCERTIFIED/);
});
