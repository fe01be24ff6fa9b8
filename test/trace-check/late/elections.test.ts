/** The leader at a late start was elected, and its committed entries are stored. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { verifyFiles } from "../../../trace-check/run/verify-files.ts";
import type { Line } from "../damage/correct-runs.ts";
import { HEADER } from "../handlers/lines.ts";
import { change, entry, Script } from "../wire/script.ts";
import { describeVerdict } from "./cuts.ts";

const check = (...lines: Line[]) => checkTraces({ lines: [HEADER, ...lines] }, { lateStart: true });
const decide = async (...lines: Line[]) => describeVerdict(await check(...lines));

/** A state in term 4, which n1 leads. */
function show(server: string, state: Line = {}): Line {
  const role = server === "n1" ? "Leader" : "Follower";
  return { server, state: { currentTerm: 4, role, votedFor: "n1", log: [entry(4)], ...state } };
}

const restart = (server: string, state: Line) => ({
  ...show(server, { role: "Follower", ...state }),
  restarted: true,
});

test("a leader keeps its term and its vote in a restart", async () => {
  expect(await decide(show("n1"), restart("n1", {}))).toBe("PASSED");
  expect(await decide(show("n1"), restart("n1", { votedFor: null }))).toBe(
    "FAILED RecoveredVotedFor at 3",
  );
  expect(await decide(show("n1"), restart("n1", { currentTerm: 3, votedFor: null }))).toMatch(
    /^FAILED Recovered\w*Term/,
  );
});

test("a follower keeps a vote without which the leader has no majority", async () => {
  const forget = (third: Line) =>
    decide(show("n1"), show("n2"), show("n3", third), restart("n2", { votedFor: null }));
  expect(await forget({})).toBe("PASSED");
  expect(
    (await check(show("n1"), show("n2"), restart("n2", { votedFor: null }))).notes[0],
  ).toContain("If it had, that is a bug");
  expect(await forget({ currentTerm: 3, log: [] })).toMatch(/^UNCERTIFIED 5/);
});

test("a leader gives no vote to a rival of its own term", async () => {
  const vote = async (term: number) => {
    const { lines } = new Script()
      .copy(1, "2", 4, [1, 3], [])
      .restart(1)
      .elect(3, "1", term, [1, 3]);
    return describeVerdict(await checkTraces({ lines }, { lateStart: true }));
  };
  expect(await vote(5)).toBe("PASSED");
  expect(await vote(4)).toMatch(/^UNCERTIFIED 9/);
});

test.each([3, 4])("a majority has a committed entry of term %i", async (term) => {
  const leader = show("n1", { log: [entry(term)], commitIndex: 1 });
  const store = (log: Line[]) => decide(leader, show("n2", { log: [] }), show("n3", { log }));
  expect(await store([entry(term)])).toBe("PASSED");
  expect(await store([])).toMatch(/^UNCERTIFIED 4/);
});

test("two of four voters are too few for an old commit", async () => {
  const store = async (count: number) => {
    const servers = ["n1", "n2", "n3", "n4"];
    const states = servers.map((it, at) =>
      show(it, at < count ? { log: [entry(3)], commitIndex: 1 } : { log: [] }),
    );
    return describeVerdict(
      await checkTraces({ lines: [{ ...HEADER, servers }, ...states] }, { lateStart: true }),
    );
  };
  expect(await store(3)).toBe("PASSED");
  expect(await store(2)).toMatch(/^UNCERTIFIED 5/);
});

test("an entry needs an election, although no line shows its leader", async () => {
  const restartAll = (state: Line) => decide(...["n3", "n2", "n1"].map((it) => restart(it, state)));
  expect(await restartAll({})).toBe("PASSED");
  expect(await restartAll({ currentTerm: 5, votedFor: null })).toBe("PASSED");
  expect(await restartAll({ votedFor: null })).toMatch(/^UNCERTIFIED/);
});

test("no start has the commit of the paper's Figure 8", async () => {
  const log = [entry(1), entry(2), entry(4)];
  const begin = (length: number) =>
    decide(
      show("n1", { currentTerm: 5, log: log.slice(0, length), commitIndex: 2 }),
      show("n2", { currentTerm: 5, log: log.slice(0, length) }),
      show("n3", { currentTerm: 3, votedFor: "n3", log: [entry(1), entry(3)] }),
    );
  expect(await begin(3)).toBe("PASSED");
  expect(await begin(2)).toMatch(/^UNCERTIFIED 4/);
});

test("a first state gets no note for what the made-up past lacks", async () => {
  const lines = [HEADER, show("n1"), show("n2"), show("n3", { currentTerm: 6, votedFor: "n2" })];
  expect(describeVerdict(await checkTraces({ lines }, { lateStart: true, strict: true }))).toBe(
    "PASSED",
  );
});

test("followers without a vote must have joined after the election", async () => {
  const join = (state: Line) =>
    check(show("n1", state), ...["n2", "n3"].map((it) => show(it, { ...state, votedFor: null })));

  const hidden = await join({ snapshotIndex: 900, snapshotTerm: 4, commitIndex: 900 });
  expect(hidden.assumed?.[0]).toContain(
    "voters n1 n2 n3, other voters before entries that no line has",
  );
  expect(
    describeVerdict(
      await join({ log: [entry(4), change(4, "12"), change(4, "123")], commitIndex: 3 }),
    ),
  ).toBe("PASSED");
  expect(
    describeVerdict(await join({ log: [entry(4), entry(4), entry(4)], commitIndex: 3 })),
  ).toMatch(/^UNCERTIFIED/);
});

test("a trace may show only by its commit index that it counts from 0", async () => {
  const request = {
    type: "AppendEntriesRequest",
    to: "n2",
    term: 4,
    prevLogIndex: 0,
    prevLogTerm: 4,
    entries: [],
  };
  const send = (leaderCommit: number) =>
    decide(
      { ...show("n1", { commitIndex: 0 }), sent: [{ ...request, leaderCommit }] },
      show("n2", { commitIndex: -1 }),
    );
  expect(await send(0)).toBe("PASSED");
  expect(await send(1)).not.toBe("PASSED");
});

test.each([
  ["running", { isCertified: true, isRenewed: true }],
  ["forgets-vote", { isCertified: false, reason: expect.stringContaining("without its quorum") }],
])(
  "a certificate of release 0.8.0 verifies only if its start can happen: %s",
  async (name, verdict) => {
    const path = join(import.meta.dirname, "stored", name);
    expect(
      await verifyFiles([{ file: `${path}.ndjson` }], { file: `${path}.certificate` }),
    ).toMatchObject([verdict]);
  },
);
