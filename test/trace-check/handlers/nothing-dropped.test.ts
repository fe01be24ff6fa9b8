/** What a trace has is compared, or the report names it. */
import { expect, test } from "vitest";
import { checkPaths, createCompiledEngine, textReport } from "../../../trace-check/index.ts";
import {
  acknowledge,
  append,
  ask,
  committed,
  election,
  HEADER,
  LOG,
  reportOn,
  verdictOf,
  vote,
} from "./lines.ts";

const elected = election(["n2", "n3"]);

/** n1 sends one entry, and n2 stores another. */
const replicated = (own: object, stored: object, first: readonly object[] = []) => [
  ...elected.map((call) => ({ ...call, state: { ...call.state, log: first } })),
  {
    server: "n1",
    received: vote("n2"),
    sent: [append("n2", 0, [own])],
    state: { role: "Leader", log: [...first, own] },
  },
  { server: "n2", received: append("n2", 0, [own]), state: { log: [...first, stored] } },
];

test.each([
  ["addresses", { voters: ["n1", "n2", "n3"], addresses: "a" }, { addresses: "b" }],
  ["learners without voters", { voters: [], learners: ["n2"] }, { learners: ["n3"] }],
])("all of a configuration is compared: %s", async (_, configuration, change) => {
  const own = { term: 1, configuration };
  const other = { term: 1, configuration: { ...configuration, ...change } };
  expect(verdictOf(await reportOn(replicated(own, own)))).toBe("passes");
  expect(verdictOf(await reportOn(replicated(own, other)))).toBe("log");
});

test("an entry that overwrites the placeholder of term 0 fails", async () => {
  const entry = { term: 1, command: "x" };
  const calls = replicated(entry, entry, [{ term: 0 }]);
  expect(verdictOf(await reportOn(calls))).toBe("passes");
  const overwritten = { server: "n2", state: { log: [{ term: 1, command: "y" }, entry] } };
  expect(verdictOf(await reportOn([...calls, overwritten]))).toBe("log");
});

test("a term has no second leader after one in an initial state", async () => {
  const initial = (server: string, role: string) => ({
    server,
    initial: true,
    state: { currentTerm: 1, role, log: [] },
  });
  const leads = [...elected, { server: "n1", received: vote("n2"), state: { role: "Leader" } }];
  expect(verdictOf(await reportOn([initial("n3", "Follower"), ...leads]))).toBe("passes");
  expect(verdictOf(await reportOn([initial("n3", "Leader"), ...leads]))).toBe("ContinuesStart");
  const two = [initial("n2", "Leader"), initial("n3", "Leader"), { server: "n1", state: {} }];
  expect(verdictOf(await reportOn(two))).toContain("n2 leads term 1 too");
});

test.each([
  ["state.state", [{ server: "n3", state: { role: "Follower", state: "Leader" } }], {}],
  ["header.quorum", [], { quorum: 1 }],
  [
    "RequestVoteResponse.commit",
    [{ server: "n2", received: ask("n2"), sent: [{ ...vote("n2"), commit: 9 }], state: {} }],
    {},
  ],
  [
    "applied in an initial state",
    [{ server: "n3", initial: true, applied: ["x"], state: { currentTerm: 0, log: [] } }],
    {},
  ],
])("the report names %s as ignored", async (name, calls, header) => {
  const report = await reportOn([...elected, ...calls], header);
  expect(verdictOf(report)).toBe("passes");
  expect(report.notes.join("\n")).toMatch(new RegExp(`ignored, because .*: ${name}`));
});

test("a header is spelled like any line", async () => {
  const header = { commit_quorum: 3 };
  expect(verdictOf(await reportOn(committed, header))).toBe("IsMajority");
});

test("fields that only applied entries have are not certified", async () => {
  const applying = (entry: object) =>
    reportOn([
      ...committed,
      { server: "n1", received: acknowledge("n2", 3), applied: [entry], state: {} },
    ]);
  expect((await applying({ ...LOG[0], index: 1 })).certified).toBe(true);
  expect((await applying({ ...LOG[0], result: 5 })).certified).toBe(false);
});

test("a term alone is compared, unless the rest has unknown names", async () => {
  const inTerm = (currentTerm: number, more = {}) => ({
    server: "n1",
    state: { currentTerm, ...more },
  });
  expect(verdictOf(await reportOn([inTerm(1)]))).toBe("passes");
  const { malformed } = await reportOn([inTerm(2), inTerm(1)]);
  expect(malformed[0]?.rulesAtStake).toEqual(["TermGrows"]);
  expect(verdictOf(await reportOn([inTerm(1, { disk: [] })]))).toContain("nothing in it can be");
});

test("the summary counts failures by rule", async () => {
  const applying = [...committed, { server: "n1", applied: [], state: {} }];
  const forgetting = [...elected, { server: "n2", state: { votedFor: null } }];
  const sources = [applying, committed, forgetting, forgetting].map((calls, position) => ({
    file: `run ${position}`,
    content: Buffer.from([HEADER, ...calls].map((line) => `${JSON.stringify(line)}\n`).join("")),
  }));
  const result = await checkPaths(sources, { engine: createCompiledEngine(), words: new Map() });
  expect(textReport(result)).toMatch(/\(VoteIsFree\).*\n.*\(and 1 more trace\)/);
});

test("what a restart found on the disk is not described as something that the server did", async () => {
  const failureOf = async (...calls: object[]) => (await reportOn(calls)).divergences[0];
  const later = { server: "n1", state: { currentTerm: 2, votedFor: null, role: "Follower" } };
  const oldTerm = { server: "n1", restarted: true, state: { currentTerm: 1, votedFor: "n1" } };
  const shown = { ...later, sent: [{ ...ask("n2"), term: 2 }] };
  expect((await failureOf(...elected, shown, oldTerm))?.did).toBe(
    "n1 restarted in term 1 with a vote for itself.",
  );
});
