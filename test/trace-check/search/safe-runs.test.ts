/** Safe runs that need a certificate without an assumption, each beside its unsafe twin. */
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import {
  acknowledge,
  append,
  ask,
  committed,
  election,
  FOLLOWS,
  filesOf,
  HEADER,
  LOG,
  vote,
} from "../handlers/lines.ts";
import { change, EMPTY, entry, Script } from "../wire/script.ts";

/** For each trace: "green", or the rule, the cause or the assumption that makes it red. */
async function findCauses(traces: Parameters<typeof checkTraces>[0]): Promise<string> {
  const { rows } = await checkTraces(traces);
  const describeRow = ({ verdict, causes: [first] }: (typeof rows)[number]) =>
    verdict === "PASSED" ? "green" : (first?.cause ?? first?.name ?? verdict);
  return rows.map(describeRow).join(", ");
}

const checkCalls = (calls: readonly object[]) => findCauses({ lines: [HEADER, ...calls] });

describe("a leader restarts, and asks for votes in its own term again", () => {
  const asksAgain = (entries: Line[] = []) =>
    new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, entries).restart(1).elect(1, "3", 1);

  test.each([
    ["it only asks", asksAgain(), "green"],
    ["it leads again", asksAgain().copy(1, "3", 1, EMPTY, [entry(1)]), "green"],
    ["it restarts twice", asksAgain().restart(1).elect(1, "2", 1), "green"],
    [
      "it writes a second entry at one index",
      asksAgain([entry(1, "x")]).copy(1, "3", 1, EMPTY, [entry(1, "y")]),
      "LogMatching",
    ],
    ["it has lost an entry that it had only sent", asksAgain([entry(1)]), "green"],
    [
      "it has lost a committed entry",
      new Script()
        .elect(1, "2", 1)
        .copy(1, "2", 1, EMPTY, [entry(1)])
        .commit(1, 1, [1, 1])
        .restart(1)
        .elect(1, "3", 1),
      "unexplainedLine",
    ],
    [
      "it has voted in a later term",
      new Script().elect(1, "2", 1).elect(3, "1", 2).restart(1).elect(1, "2", 1),
      "KeepsShownTerm",
    ],
  ])("%s", async (_, { lines }, expected) => {
    expect(await findCauses({ lines })).toBe(expected);
    expect(await findCauses(filesOf(lines))).toBe(expected);
  });

  test("also long after its election", async () => {
    const script = new Script().elect(1, "2", 1);
    for (let count = 0; count < 200; count++) script.copy(1, "2", 1, EMPTY, []);
    expect(await findCauses(script.restart(1).elect(1, "3", 1))).toBe("green");
  });

  test("in a handler trace", async () => {
    const candidate = { currentTerm: 1, votedFor: "n1", role: "Candidate", log: [] };
    const calls = [
      ...election(["n2"]),
      {
        server: "n1",
        received: vote("n2"),
        sent: [append("n2", 0, [])],
        state: { role: "Leader" },
      },
      { server: "n1", restarted: true, state: { ...candidate, role: "Follower" } },
      { server: "n1", sent: [ask("n3")], state: candidate },
    ];
    expect(await checkCalls(calls)).toBe("green");
  });
});

describe("a leader is elected by a change that it has not sent", () => {
  /** n4 has joined. n1 has an unsent entry 3, asks these servers, and leads with so many votes. */
  function campaigns(asked: string, header: Line = {}, last = 3, votes = 1): Script {
    const script = new Script("12345", { voters: ["n1", "n2", "n3"], ...header })
      .elect(1, "2", 1)
      .copy(1, "23", 1, EMPTY, [entry(1)])
      .copy(1, "234", 1, EMPTY, [entry(1), change(1, "1234")], 1)
      .restart(1);
    const requests = [...asked].map((to) => script.ask(1, Number(to), 2, [last, 1]));
    for (const request of requests.slice(0, votes)) script.accept(request);
    return script.commit(1, 2, [last, 1], 0);
  }

  test.each([
    // A candidate that cannot reach n4, and leads with two of four votes, writes the same lines.
    ["it asks the three voters that remain", campaigns("23"), "hiddenChange"],
    ["the header allows a change", campaigns("24", { votersChange: true }), "hiddenChange"],
    ["its votes are a majority of the four too", campaigns("23", {}, 3, 2), "green"],
    ["it asks all four", campaigns("234"), "unsentChange"],
    [
      "it asks all four, and the voters may change",
      campaigns("234", { votersChange: true }),
      "hiddenChange",
    ],
    ["it asks only the one that it reaches", campaigns("2"), "unsentChange"],
    ["it has no unsent entry", campaigns("23", {}, 2), "IsMajority"],
  ])("%s", async (_, { lines }, expected) => {
    expect(await findCauses({ lines })).toBe(expected);
  });

  test("the name of the assumption makes it green", async () => {
    const report = await checkTraces(campaigns("23"), { allow: ["hiddenChange"] });
    expect(report).toMatchObject({ certified: true, accepted: true });
  });

  test("the requests show no change in a cluster whose voters are fixed", async () => {
    const script = new Script("1234").elect(1, "23", 1).copy(1, "23", 1, EMPTY, [entry(1)]);
    script.ask(1, 3, 2, [2, 1]);
    expect(await findCauses(script.elect(1, "2", 2, [2, 1]).commit(1, 2, [2, 1], 0))).toBe(
      "IsMajority",
    );
  });
});

describe("a leader commits by a removal that it never sends, as hashicorp/raft can", () => {
  /** n4 has joined. n1 commits entry 3 with n2 alone. Its pre-votes have an entry 4, and skip n4. */
  function commitsByTwo(header: Line = {}): Script {
    const script = new Script("1234", { voters: ["n1", "n2", "n3"], ...header })
      .elect(1, "2", 1)
      .copy(1, "23", 1, EMPTY, [entry(1)])
      .copy(1, "234", 1, EMPTY, [entry(1), change(1, "1234")], 1)
      .copy(1, "2", 1, [2, 1], [entry(1)], 2)
      .commit(1, 1, [3, 1]);
    const preVote = { type: "PreVoteRequest", term: 2, lastLogIndex: 4, lastLogTerm: 1 };
    for (const to of [2, 3]) script.send(1, to, preVote);
    return script;
  }
  function sendsEntry(fourth: Line): Script {
    const script = commitsByTwo();
    script.append(1, 2, 1, [3, 1], [fourth], 3);
    return script;
  }

  test.each([
    // A leader that commits by two of four, and cannot reach n4, writes the same lines.
    ["its pre-votes prove no change", commitsByTwo(), "unsentChange"],
    ["the header allows a change", commitsByTwo({ votersChange: true }), "hiddenChange"],
    ["a line shows that entry 4 removes n4", sendsEntry(change(1, "123")), "green"],
    ["a line shows that entry 4 is a command", sendsEntry(entry(1)), "unsentChange"],
  ])("%s", async (_, { lines }, expected) => {
    expect(await findCauses({ lines })).toBe(expected);
  });
});

describe("a part of a file with nothing to check", () => {
  const whole = new Script().elect(1, "2", 1).lines;
  const late = { ...whole[0], lateStart: true };
  const reply = { server: "n1", received: acknowledge("n2") };
  const withOwnField = { server: "n1", received: { ...acknowledge("n2"), noRetry: false } };
  const twoLeaders = [1, 3].flatMap((it) => new Script().commit(it, 1, EMPTY).lines.slice(1));

  test.each([
    ["behind a forced step", [...whole, late, withOwnField], "green, NOTHING TO CHECK"],
    ["before a forced step", [late, reply, ...whole], "NOTHING TO CHECK, green"],
    [
      "a first part whose names are unknown",
      [late, withOwnField, ...whole],
      "unexplainedLine, green",
    ],
    ["a part with harm", [...whole, late, reply, ...twoLeaders], "green, OneLeaderPerTerm"],
  ])("%s", async (_, lines, expected) => {
    expect(await findCauses({ lines })).toBe(expected);
  });
});

describe("a read whose replies repeat their id", () => {
  const heartbeat = (id: number) => ({ ...append("n2", 3, [], 3), id });
  const reply = (id: number) => ({ ...acknowledge("n2", 3), id });
  const answers = (id: number) => ({ server: "n2", received: heartbeat(id), sent: [reply(id)] });
  const asked = [{ id: "r", read: true }];
  const start = JSON.parse(JSON.stringify(committed), (_, it) =>
    it?.type ? { ...it, id: 1 } : it,
  );
  const serves = { server: "n1", received: reply(7), answered: [{ id: "r", index: 3 }] };

  test("needs no assumption if each copy follows the read", async () => {
    const asks = { server: "n1", asked, sent: [heartbeat(7)] };
    const another = { server: "n1", asked: [{ id: "s", read: true }], sent: [heartbeat(8)] };
    expect(
      await checkCalls([...start, asks, answers(7), another, answers(8), answers(7), serves]),
    ).toBe("green");
  });

  test("needs one if a copy is older than the read", async () => {
    const early = { server: "n1", asked: [{ id: "q", read: true }], sent: [heartbeat(7)] };
    const asks = { server: "n1", asked, sent: [heartbeat(8)] };
    expect(
      await checkCalls([...start, early, answers(7), asks, answers(8), answers(7), serves]),
    ).toBe("freshReply");
  });
});

test("a restart that loses a term needs no message that its server has not received", async () => {
  const lost = append("n3", 0, LOG);
  const taken = [append("n3", 0, LOG.slice(0, 2)), append("n3", 2, LOG.slice(2))];
  const state = { ...FOLLOWS, log: LOG };
  const calls = [
    ...committed,
    { server: "n1", sent: [lost, ...taken] },
    { server: "n3", received: taken[0], state: { ...state, log: LOG.slice(0, 2) } },
    { server: "n3", received: taken[1], state },
    { server: "n3", state: { ...state, currentTerm: 2 } },
  ];
  expect(await checkCalls([...calls, { server: "n3", restarted: true, state }])).toBe("green");

  const cutOff = { server: "n3", restarted: true, state };
  expect(await checkCalls([...calls.slice(0, -2), cutOff])).toBe("cutOffCall");
});

test.each([
  ["has been removed", "123", "green"],
  ["is still a voter", "1234", "voteForRival"],
])("a candidate that %s votes for its rival", async (_, voters, expected) => {
  const script = new Script("1234")
    .elect(1, "23", 1)
    .copy(1, "234", 1, EMPTY, [entry(1)])
    .copy(1, "234", 1, [1, 1], [change(1, voters)], 1);
  script.ask(4, 2, 2, [2, 1]);
  expect(await findCauses(script.elect(1, "4", 2, [2, 1]))).toBe(expected);
});
