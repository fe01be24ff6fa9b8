import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { parseTrace } from "../../../src/trace/reader.ts";
import { checkLoadedTrace } from "../../../trace-check/search/steps/watch.ts";
import { sampled } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { checkTraces } from "../assuming.ts";
import { record } from "../record.ts";
import { byHandler } from "./by-handler.ts";
import { filesOf, verdictOf } from "./lines.ts";

const reportOn = (text: string) => checkTraces({ name: "a", lines: [text] });

/** Ways to log less. */
const LESS: readonly RegExp[] = [
  /,"matchIndex":\d+/g,
  /,"matchIndex":(\d+|\{.*?\})/g,
  /,"(role|votedFor|commitIndex|lastApplied)":("\w+"|\w+)/g,
  /,"command":("[^"]*"|null)/g,
  /,"entries":\[.*?\]/g,
  /,"(leaderCommit|prevLogTerm|lastLogTerm)":\d+/g,
];

sampled([1, 2, 3, 4, 5, 6, 7, 8], (seed) => seed <= 2)(
  "the paper's Raft passes without a note, and however it is logged: seed %i",
  async (seed) => {
    const compactions = seed % 2 === 0 ? 60 : 0;
    const { text } = byHandler(record({ seed, events: 300, servers: 2 + (seed % 4), compactions }));
    expect(await reportOn(text)).toMatchObject({ passed: true, differences: [] });
    for (const omitted of LESS) {
      const lines = text
        .replaceAll(omitted, "")
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
      const { divergences, valid } = await checkTraces([{ lines }, ...filesOf(lines)]);
      expect([valid, divergences[0]?.because[0]?.facts], String(omitted)).toEqual([2, undefined]);
    }
  },
);

// One rule takes many runs to matter.
sampled(
  [
    ...[
      "TermIsLarger",
      "RoleInLargerTerm",
      "TermIsStale",
      "TermOfElection",
      "VoteIsFree",
      "VoteIsOfThisTerm",
      "VoteIsGranted",
      "IsMajority",

      "PreviousEntryExists",
      "PreviousTermMatches",
      "EntriesAgree",
      "LogBeforeConflict",
      "AcknowledgedIndex",
      "ResponseIsOfThisTerm",
      "IsAcknowledgement",
      "HoldersOf",
      "EntryIsOfThisTerm",

      "MayApply",
      "LastTermsDiffer",
      "LogIsAtLeastAsLong",
      "LogIsUpToDate",
      "RecoveredCurrentTerm",
      "RecoveredVotedFor",
      "RecoveredLog",
      "MayCompact",
      "RecoveredSnapshotIndex",
    ].map((rule) => [rule, "fails"]),
    ...[
      "VoteInLargerTerm",
      "RoleUnderLeader",
      "MatchIndexAfter",
      "CommitIndexAfter",
      "CommitIndexWithin",
    ].map((rule) => [rule, "gets a note"]),
  ],
  ([rule]) => rule !== "ResponseIsOfThisTerm",
)("a Raft without %s %s, and no correct call is blamed", async (rule = "", outcome) => {
  const rules = forgetRule(rule);
  if (rules === null) throw new RangeError(`no rule ${rule}`);
  for (let seed = 1; seed <= 100; seed++) {
    const compactions = /Compact|Snapshot/.test(rule) ? 60 : 0;
    const trace = record({ seed, events: 300, rules, timeouts: 40, compactions });
    const { text, lineOf } = byHandler(trace, true);
    const { divergences, differences } = await reportOn(text);
    const found =
      outcome === "fails" ? divergences[0] : differences.find(({ kind }) => kind === rule);
    if (found === undefined) continue;
    expect(lineOf.lastIndexOf(found.line)).toBeGreaterThanOrEqual(
      checkLoadedTrace(trace).divergence?.event as number,
    );
    return;
  }
  expect.unreachable("no run shows it");
});

test("calls can meet --require-coverage", async () => {
  const traces = [1, 2, 3].map((seed) => ({
    lines: [byHandler(record({ seed, events: 1500, timeouts: 40 })).text],
  }));
  expect((await checkTraces(traces, { coverage: true })).coverageGaps).toEqual([]);
});

test("a response may have the fields of the other outcome, as structures in Go do", async () => {
  const { text } = byHandler(record({ seed: 1, events: 600, servers: 3 }));
  const outcomes = ['"success":false,', '"success":true,'];
  for (const outcome of outcomes) expect(text).toContain(outcome);
  const whole = text
    .replaceAll('"success":false,', '"success":false,"matchIndex":0,')
    .replaceAll('"success":true,', '"success":true,"prevLogIndex":0,"lastLogIndex":0,');
  expect(verdictOf(await reportOn(whole))).toBe("passes");
});

const PYTHON = spawnSync("python3", ["--version"]).status === 0 ? "python3" : null;

describe.skipIf(PYTHON === null)("a Raft in Python, with one line in its loop", () => {
  const folder = makeTemporaryFolder();

  function run(seed: number, bug: string): string {
    const file = join(folder, `${seed}-${bug}.ndjson`);
    const program = join(import.meta.dirname, "../../loggers/raft.py");
    const { status, stderr } = spawnSync("python3", [program, file, String(seed), bug]);
    expect(status, String(stderr)).toBe(0);
    return readFileSync(file, "utf8");
  }

  test("is valid", async () => {
    expect(verdictOf(await reportOn(run(1, "none")))).toBe("passes");
  });

  sampled(
    [
      ["votes-twice", 5, "HandleRequestVoteRequest", "VoteIsFree"],
      ["commits-old-terms", 5, "AdvanceCommitIndex", "EntryIsOfThisTerm"],
    ],
    (_, position) => position === 0,
  )("with the bug %s fails at the right line", async (bug, seed, action, finding) => {
    const [divergence] = (await reportOn(run(seed, bug))).divergences;
    expect(divergence?.action).toBe(action);
    expect(divergence?.findings[0]?.name).toBe(finding);
  });
});

test.each([
  ["by its type", "PreVoteRequest", "RequestPreVoteReply", {}],
  ["by a field", "RequestVoteRequest", "RequestVoteResponse", { pre_vote: true }],
])("a pre-vote that is marked %s is not a vote", async (_, request, response, flag) => {
  const end = { lastLogIndex: 0, lastLogTerm: 0 };
  const asks = { type: request, from: "n1", to: "n2", term: 1, ...end, ...flag };
  const answers = { type: response, from: "n2", to: "n1", term: 0, voteGranted: true, ...flag };
  const before = { currentTerm: 0, votedFor: null, role: "Follower", log: [], commitIndex: 0 };
  const campaign = { type: "RequestVoteRequest", to: "n2", term: 1, ...end };
  const lines = [
    { format: "lockstep-raft-handlers", version: 1, servers: ["n1", "n2"] },
    { server: "n1", sent: [asks], state: { ...before, role: "PreCandidate" } },
    { server: "n2", received: asks, sent: [answers], state: before },
    {
      server: "n1",
      received: answers,
      sent: [campaign],
      state: { ...before, currentTerm: 1, votedFor: "n1", role: "Candidate" },
    },
  ];
  const text = lines.map((line) => JSON.stringify(line)).join("\n");
  expect(verdictOf(await reportOn(text))).toBe("passes");
  expect((await reportOn(text)).notes).toEqual([
    "a: ignored, because they claim nothing: pre-votes",
  ]);
});

test("the error for a handler trace without a header shows how to begin", async () => {
  const hint = /a:1: format: .* without a header.*"lockstep-raft-handlers"/;
  const call = Buffer.from(JSON.stringify({ server: "n1", state: { currentTerm: 0 } }));
  expect(verdictOf(await reportOn(String(call)))).toMatch(hint);
  // `lockstep check --lint` reports the error of the reader of steps.
  expect(() => parseTrace(call, "a")).toThrow(hint);
});
