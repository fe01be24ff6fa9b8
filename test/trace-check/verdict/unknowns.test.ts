/** What a trace leaves open accuses nobody, and hides no harm. */
import { describe, expect, test } from "vitest";
import { checkTraces, HandlerChecker } from "../../../src/check.ts";
import { headlineOf, questionText } from "../../../trace-check/report/formats/failure-text.ts";
import { append, committed, filesOf, HEADER, LOG, linesOf, reportOn } from "../handlers/lines.ts";

const applies = (server: string, ...applied: unknown[]) => ({
  server,
  applied,
  state: { lastApplied: applied.length },
});
const learnsCommit = [
  { server: "n1", sent: [append("n2", 3, [], 3)] },
  { server: "n2", received: append("n2", 3, [], 3), state: { commitIndex: 3 } },
];
const secondLeader = { server: "n3", state: { currentTerm: 1, role: "Leader" } };
const otherEntry = {
  server: "n3",
  state: {
    log: [
      { term: 1, command: "no" },
      { term: 1, command: "no" },
    ],
    commitIndex: 2,
  },
};
const showsCommit = {
  server: "n1",
  state: { currentTerm: 1, role: "Leader", log: LOG, commitIndex: 3 },
};

describe.each([
  ["a late start", [...committed.slice(2), showsCommit], /begin in the middle of a run/],
  ["a first line with a log", [showsCommit], /"initial":true/],
  ["decoded commands", [...committed, applies("n1", { x: 1 })], /no applied command equals/],
  ["a missing server", committed.filter(({ server }) => server === "n1"), /no call of n2/],
  ["an invalid field", [...committed, { server: "n1", state: { commitIndex: "many" } }], /integer/],
  ["a line that is not JSON", [...committed, '{"server":"n1",'], /JSON/],
])("%s", (_, calls, question) => {
  const check = (...more: object[]) => checkTraces({ lines: [HEADER, ...calls, ...more] });

  test("gets one question", async () => {
    const { divergences, malformed } = await check();
    expect(divergences).toEqual([]);
    expect(malformed).toMatchObject([{ message: expect.stringMatching(question) }]);
  });

  test.each([
    ["OneLeaderPerTerm", secondLeader],
    ["OneEntryPerIndex", otherEntry],
  ])("does not hide harm behind it: %s", async (rule, line) => {
    const { divergences } = await check(line);
    expect(divergences).toMatchObject([{ harm: { rule } }]);
  });
});

test("decoded commands are still compared with each other", async () => {
  const calls = [...committed, applies("n1", { x: 1 }), ...learnsCommit];
  expect((await reportOn([...calls, applies("n2", { x: 1 })])).invalid).toBe(0);
  expect((await reportOn([...calls, applies("n2", { x: 2 })])).divergences[0]?.harm).toBeTruthy();
});

test("a late start that counts from 0 shows no harm", async () => {
  const state = { currentTerm: 1, role: "Leader", log: LOG, commitIndex: 2 };
  const sent = [append("n2", 0, LOG.slice(1), 2)];
  expect(await reportOn([{ server: "n1", sent, state }])).toMatchObject({
    invalid: 0,
    passed: false,
  });
});

test("a server that has shown its empty start is accused", async () => {
  const starts = { server: "n1", state: { currentTerm: 0, log: [] } };
  expect((await reportOn([starts, showsCommit])).invalid).toBe(1);
});

test("a file that has lost its end gets a question", async () => {
  const { invalid, malformed } = await checkTraces(filesOf([HEADER, ...committed.toSpliced(3, 1)]));
  expect([invalid, malformed[0]?.problem]).toEqual([0, expect.stringContaining('"n2" ends')]);
});

test("the first line of a failure says whether harm was seen, also in a later line", async () => {
  const commitsAlone = [...committed.slice(0, 3), showsCommit];
  const describe = async (calls: object[]) => (await reportOn(calls)).divergences.map(headlineOf);

  expect(await describe(commitsAlone)).toEqual([expect.stringMatching(/^n1 .*; no harm seen$/)]);
  expect(await describe([...commitsAlone, otherEntry])).toEqual([
    expect.stringMatching(/^n1 .*; harm seen$/),
  ]);
});

test("harm fails a wire trace that begins late, or has an invalid line", async () => {
  const header = { ...HEADER, format: "lockstep-raft-wire" };
  const leads = (server: string) => ({ server, sent: { ...append("n2", 0, []), from: server } });

  for (const unclear of [[], ['{"server":']]) {
    const lines = [header, leads("n1"), ...unclear, leads("n1")];
    expect((await checkTraces({ lines })).malformed).toHaveLength(1);
    const { divergences } = await checkTraces({ lines: [...lines, leads("n3")] });
    expect(divergences).toMatchObject([{ harm: { rule: "OneLeaderPerTerm" } }]);
  }
});

test("harm fails a step trace that has an invalid line behind it", async () => {
  const lines = linesOf("spec/counterexamples/ForgetVoteIsFree.ndjson");
  for (const end of [[], ['{"server":']]) {
    const { divergences } = await checkTraces({ lines: [...lines, ...end] });
    expect(divergences).toMatchObject([{ harm: { rule: "OneLeaderPerTerm" } }]);
  }
});

test("a question has its line, what is missing, and one command that helps", async () => {
  const calls = [...committed, applies("n1", { x: 1 })];
  const { malformed } = await reportOn(calls, {}, { allow: ["IsMajority"] });

  expect(malformed.map((it) => questionText(it)).join()).toMatchInlineSnapshot(`
    "NO VERDICT  the trace does not say enough (decodedCommand)
      where      calls:7
      what       applied: no applied command equals any entry. This line applies {"x":1}, and the first entry is {"term":1,"command":"set x 1"}.
      line       {"server":"n1","applied":[{"x":1}],"state":{"lastApplied":1}}
      at stake   If nothing is missing, calls:7 fails by applied. That rests on these lines: 2, 3, 4, 5, 6.
      to do      Log each applied command as it stands in its entry, before you decode it. With --read line.ignore=applied, none is checked.
    "
  `);
  expect((await reportOn(calls, {}, { read: ["line.ignore=applied"] })).certified).toBe(true);
});

test("for a running program, a finding waits until the lines settle it", () => {
  const run = () => {
    const checker = new HandlerChecker(HEADER);
    for (const call of [...committed, applies("n1", "wrong"), ...learnsCommit])
      expect(checker.take(call)).toBeNull();
    return checker;
  };

  expect(run().take(applies("n2", "set x 1"))).toMatchObject({ line: 7, rule: "applied" });
  expect(() => run().finish()).toThrow("no applied command equals any entry");
});
