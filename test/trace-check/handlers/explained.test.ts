/** Short executions by handler: the explanations of bugs, and behavior that is not a bug. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Explanation } from "../../../trace-check/index.ts";
import {
  acknowledge,
  append,
  ask,
  election,
  FOLLOWS,
  LOG,
  leading,
  reportOn,
  vote,
} from "./lines.ts";

/** Null if the calls are correct. */
async function explained(
  calls: readonly object[],
  servers = ["n1", "n2", "n3"],
): Promise<Explanation | null> {
  const { divergences, malformed } = await reportOn(calls, { servers });
  expect(malformed).toEqual([]);
  return divergences[0] ?? null;
}

/** The kinds of notes on calls that pass. */
async function noted(calls: readonly object[]): Promise<readonly string[]> {
  const { passed, differences } = await reportOn(calls);
  expect(passed).toBe(true);
  return differences.map(({ kind }) => kind);
}

test("a commit index beyond the match is explained by what the request covers", async () => {
  const request = append("n3", 0, LOG.slice(0, 1), 3);
  const found = await explained([
    ...leading,
    { server: "n1", received: acknowledge("n2", 3), sent: [request], state: { commitIndex: 3 } },
    {
      server: "n3",
      received: request,
      sent: [acknowledge("n3", 1)],
      state: { ...FOLLOWS, log: LOG.slice(0, 1), commitIndex: 3 },
    },
  ]);
  expect(found?.because[0]).toMatchObject({
    name: "CommitIndexWithin",
    facts:
      "n3 raised commitIndex to 3. Requests have shown its log to be the leader's only up to index 1.",
  });
});

test("a prevLogIndex that is one too low is named, and not the entries", async () => {
  const found = await explained([
    ...leading,
    { server: "n1", sent: [append("n3", 0, LOG.slice(1))], state: { role: "Leader", log: LOG } },
  ]);
  expect(found?.because[0]?.facts).toBe(
    "The message has the prevLogIndex 0, and the entries are those after index 1.",
  );
  expect(found?.instead).toBe("It should send these entries with a prevLogIndex of 1.");
});

describe("an entry that is kept though it conflicts with the leader's is named", () => {
  const entries = [1, 2].map((number) => ({ term: 2, command: `set y ${number}` }));
  const asked = { ...ask("n3"), from: "n2", term: 2 };
  const voted = { ...vote("n3"), to: "n2", term: 2 };
  const request = { ...append("n1", 0, entries), from: "n2", term: 2 };

  test.each([
    ["with the whole log", [...LOG, ...entries]],
    ["as one of which another entry is logged", [2, entries.slice(1)]],
  ])("%s", async (_, log) => {
    const found = await explained([
      ...election(["n2", "n3"]),
      { server: "n1", received: vote("n2"), state: { role: "Leader", log: LOG } },
      { server: "n2", sent: [asked], state: { currentTerm: 2, role: "Candidate", log: [] } },
      { server: "n3", received: asked, sent: [voted], state: { currentTerm: 2, log: [] } },
      { server: "n2", received: voted, sent: [request], state: { role: "Leader", log: entries } },
      { server: "n1", received: request, state: { currentTerm: 2, role: "Follower", log } },
    ]);
    expect(found?.because[0]?.facts).toMatch(
      /n1 kept its entry 1, which conflicts with that of n2\.$/,
    );
    expect(found?.instead).toBe(
      "It should remove its entries from index 1 on before it appends those of n2.",
    );
  });
});

test("a heartbeat whose prevLogIndex and prevLogTerm belong to different entries is explained", async () => {
  const heartbeat = { ...append("n3", 0, []), prevLogTerm: 1 };
  const found = await explained([
    ...leading,
    { server: "n1", sent: [heartbeat], state: { log: LOG } },
  ]);
  expect(found?.because[0]?.facts).toMatch("prevLogTerm is 1. n1 has 0 at index 0.");
});

test("a vote that is counted twice is named, and not the majority alone", async () => {
  const servers = ["n1", "n2", "n3", "n4", "n5"];
  const found = await explained(
    [
      ...election(servers.slice(1)),
      { server: "n1", received: vote("n2"), state: { role: "Candidate" } },
      { server: "n1", received: vote("n2"), state: { role: "Leader", votesGranted: ["n2", "n2"] } },
    ],
    servers,
  );
  expect(found?.because[0]?.facts).toMatch(/n1 heard n2's vote twice: a voter counts once/);
  expect(found?.instead).toBe("It should count n2's vote once.");
});

test("a matchIndex that goes back is named, whatever acknowledgement came late", async () => {
  // Many Rafts acknowledge without an index: the leader remembers what it had sent.
  const { matchIndex: _, ...late } = acknowledge("n2", 0);
  const leads = (match: number, next: number) => ({
    role: "Leader",
    log: LOG,
    matchIndex: { n2: match },
    nextIndex: { n2: next },
  });
  const heartbeat = append("n2", 0, []);
  const found = await noted([
    ...leading.slice(0, 2),
    { server: "n1", received: vote("n2"), sent: [heartbeat], state: { role: "Leader", log: [] } },
    { server: "n2", received: heartbeat, sent: [late], state: { log: [] } },
    { server: "n1", sent: [append("n2", 0, LOG)], state: leads(0, 4) },
    { server: "n2", received: append("n2", 0, LOG), sent: [late], state: { log: LOG } },
    { server: "n1", received: late, state: leads(3, 4) },
    { server: "n1", received: late, state: leads(0, 1) },
  ]);
  expect(found).toEqual(["MatchIndexAfter"]);
});

describe("a server that does not answer a candidate", () => {
  const later = { ...ask("n2"), from: "n3", term: 2 };
  const votingFor = (votedFor: string | null) => [
    ...election(["n2", "n3"]),
    { server: "n3", state: { currentTerm: 1, votedFor: "n3", role: "Candidate" } },
    { server: "n3", sent: [later], state: { currentTerm: 2, votedFor: "n3", role: "Candidate" } },
    { server: "n2", received: later, state: { currentTerm: 2, votedFor } },
  ];

  test("keeps the vote of an earlier term", async () => {
    expect(await noted(votingFor("n1"))).toEqual(["VoteInLargerTerm"]);
  });

  test("may vote for nobody", async () => {
    expect(await noted(votingFor(null))).toEqual([]);
  });
});

test.each([
  ["the commands of the log", ["set x 1", "set x 2"], null],
  [
    "them as entries",
    [
      { Term: 1, Command: "set x 1" },
      { term: 1, data: "set x 2" },
    ],
    null,
  ],
  ["another one", ["set x 1", "set x 3"], /"set x 2"}. It applied "set x 3"/],
  [
    "an entry whose term is not a number",
    ["set x 1", { term: true, command: "set x 2" }],
    /"term":true/,
  ],
  ["one less", ["set x 1"], /"set x 2"}. It applied nothing/],
])("a server applies %s", async (_, applied, message) => {
  const found = await explained([
    ...leading,
    { server: "n1", received: acknowledge("n2", 3), state: { role: "Leader", commitIndex: 3 } },
    { server: "n1", state: { lastApplied: 2 }, applied },
  ]);
  if (message === null) expect(found).toBeNull();
  else {
    expect(found?.findings[0]?.name).toBe("applied");
    expect(found?.because[0]?.facts).toMatch(message);
    expect(found?.hints).toEqual([]);
  }
});

const [asks, votes] = election(["n2", "n3"]) as [object, object];

describe("the advice for a logger says", () => {
  test.each([
    [
      "that the election timer's are",
      [{ server: "n1", state: { currentTerm: 0, role: "Follower" } }, votes],
      "No call of n1 sends it.",
      "Log the election timer's handler of n1 too",
    ],
    [
      "how a message changed on its way",
      [asks, { ...votes, received: { ...ask("n2"), lastLogIndex: 4 } }],
      "n1 sent no such message. The nearest one, on line 2, has lastLogIndex 0. The one that n2 received has lastLogIndex 4.",
      "before the handler changes it",
    ],
  ])("%s", async (_, calls, what, remedy) => {
    const found = await explained(calls as object[]);
    expect(found?.because).toMatchObject([{ name: "the logging", facts: what }]);
    expect(found?.instead).toContain(remedy);
  });

  test("which call is missing, and not which calls wait for it", async () => {
    const lost = append("n3", 0, LOG);
    const found = await explained([
      ...leading,
      { server: "n3", received: lost, sent: [acknowledge("n3", 3)], state: { log: LOG } },
      { server: "n1", received: acknowledge("n3", 3), state: { role: "Leader", commitIndex: 3 } },
    ]);
    expect(found).toMatchObject({ server: "n3", line: 6 });
  });

  test.each([
    [
      "another run",
      [
        ...leading,
        { server: "n2", restarted: true, state: { currentTerm: 1, votedFor: "n1", log: [] } },
      ],
      /^Does another run of the tests begin here\?/,
    ],
  ])("that there may be %s", async (_, calls, hint) => {
    const found = await explained(calls as object[]);
    expect(found?.because.some(({ name }) => name === "the logging")).toBe(false);
    expect(found?.hints[0]).toMatch(hint);
  });
});

test.each([
  [
    "a vote that was durable and not logged",
    [asks, { server: "n2", restarted: true, state: { currentTerm: 1, votedFor: "n1", log: [] } }],
  ],
  [
    "an election that was durable and not logged",
    [{ server: "n2", restarted: true, state: { currentTerm: 1, votedFor: "n2", log: [] } }],
  ],
  [
    "entries that were durable and not logged",
    [
      ...leading.slice(0, 3),
      { server: "n2", restarted: true, state: { currentTerm: 1, votedFor: "n1", log: LOG } },
    ],
  ],
])("a server that was killed recovers %s", async (_, calls) => {
  expect(await explained(calls as object[])).toBeNull();
});

test.each([
  [
    "another vote",
    [...leading, { server: "n2", restarted: true, state: { currentTerm: 1, votedFor: "n3" } }],
    "RecoveredVotedFor",
  ],
  [
    "less than it had",
    [...leading, { server: "n2", restarted: true, state: { currentTerm: 1, log: LOG.slice(1) } }],
    "log",
  ],
])("a server does not recover %s", async (_, calls, finding) => {
  const found = await explained(calls as object[]);
  expect(found?.action).toBe("Restart");
  expect(found?.findings.map(({ name }) => name)).toContain(finding);
});

test.each([
  ["says so", [{ server: "n1", state: { role: "Follower" } }], "Candidate"],
  ["logs no roles", [], undefined],
])("a leader without a majority that %s begins an election later", async (_, calls, role) => {
  const election = { server: "n1", state: { currentTerm: 2, votedFor: "n1", role } };
  expect(await explained([...leading, ...calls, election])).toBeNull();
});

test("the example of the manual is explained by its rule", async () => {
  const file = join(import.meta.dirname, "../../../docs/examples/votes-twice.ndjson");
  const calls = readFileSync(file, "utf8").trimEnd().split("\n").slice(1);
  const found = await explained(calls.map((line) => JSON.parse(line)));
  expect(found?.because[0]?.name).toBe("VoteIsFree");
});

describe("a restart behind a snapshot of term 2", () => {
  const snapshot = { snapshotIndex: 2, snapshotTerm: 2 };
  const kept = [...LOG.slice(0, 1), { term: 2, command: "new" }];
  const ofTerm2 = { from: "n3", to: "n1", term: 2 };
  const asks = { ...ask("n2"), from: "n3", term: 2, lastLogIndex: 1, lastLogTerm: 1 };
  const votes = { ...vote("n2"), to: "n3", term: 2 };
  const replaces = { ...append("n1", 1, kept.slice(1)), ...ofTerm2 };
  const commits = { ...append("n1", 2, [], 2), ...ofTerm2, prevLogTerm: 2 };
  const accepts = { ...acknowledge("n1", 2), to: "n3", term: 2 };
  const first = append("n3", 0, LOG.slice(0, 1));
  const calls = [
    ...election(["n2", "n3"]),
    { server: "n1", received: vote("n2"), sent: [first], state: { role: "Leader", log: LOG } },
    { server: "n3", received: first, state: { ...FOLLOWS, log: LOG.slice(0, 1) } },
    { server: "n3", sent: [asks], state: { currentTerm: 2, votedFor: "n3", role: "Candidate" } },
    { server: "n2", received: asks, sent: [votes], state: { currentTerm: 2, votedFor: "n3" } },
    { server: "n3", received: votes, sent: [replaces], state: { role: "Leader", log: kept } },
    {
      server: "n1",
      received: replaces,
      sent: [accepts],
      state: { ...FOLLOWS, currentTerm: 2, log: kept },
    },
    { server: "n3", received: accepts, sent: [commits], state: { commitIndex: 2 } },
    {
      server: "n1",
      received: commits,
      state: { commitIndex: 2, lastApplied: 2, ...snapshot, log: [] },
    },
  ];
  const restart = (log: readonly object[]) => [
    ...calls,
    { server: "n1", restarted: true, state: { ...FOLLOWS, currentTerm: 2, ...snapshot, log } },
  ];

  test("passes with an empty log", async () => {
    expect(await explained(restart([]))).toBeNull();
  });

  test("fails by the entry of term 1 that comes back, and not by a lost one", async () => {
    expect((await explained(restart(LOG.slice(2))))?.because[0]).toMatchObject({
      name: "RecoveredLog",
      facts:
        "n1 restarted with entry 3 of term 1. That entry cannot follow its snapshot, which ends with entry 2 of term 2.",
    });
  });
});
