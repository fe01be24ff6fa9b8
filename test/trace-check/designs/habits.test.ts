/** Two safe habits get a certificate with no assumption. Each has twins that do not. */

import { describe, expect, test } from "vitest";
import type { CheckReport } from "../../../src/check.ts";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { acknowledge, append, election, reportOn, standingOf, vote } from "../handlers/lines.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

const summarize = (report: CheckReport) =>
  [standingOf(report), ...(report.assumptions ?? []).map(({ name }) => name)].join(" ");

describe("a rejection that repeats the term of its request", () => {
  const refusal = (term: number) => ({ voteGranted: false, term });

  /** n2 is in term 3, and gets a request of term 2. */
  function getsStale(type: "ask" | "append", fields: Line): Script {
    const run = new Script().elect(1, "3", 2);
    const request = type === "ask" ? run.ask(1, 2, 2) : run.append(1, 2, 2, EMPTY);
    run.elect(3, "2", 3).agree(run.receive(request), fields);
    return run;
  }

  /** n2 follows n1 in term 1, answers a candidate of term 2, and goes on in term 1. */
  function keepsLeader(fields: Line): Script {
    const run = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, []);
    run.agree(run.receive(run.ask(3, 2, 2)), fields);
    return run.copy(1, "2", 1, EMPTY, []);
  }

  /** After a restart, n2 rejects a stale request with that request's term. */
  function restartsLate(run: Script): Script {
    run.reject(run.restart(2).receive(run.append(1, 2, 2, EMPTY)));
    return run;
  }

  /** n2 rejects a candidate of term 4, restarts, and goes on in term 1. */
  function restartsEarly(run: Script): Script {
    run.reject(run.receive(run.ask(3, 2, 4)));
    return run.restart(2).copy(1, "2", 1, EMPTY, []);
  }

  /** n2 is in term 3, and rejects stale requests with these terms. The requests have term 2. */
  function rejectsStale(...replies: readonly (readonly ["ask" | "append", number])[]): Script {
    const run = new Script().elect(1, "3", 2).elect(3, "2", 3);
    for (const [type, term] of replies)
      if (type === "ask") run.agree(run.receive(run.ask(1, 2, 2)), refusal(term));
      else run.agree(run.receive(run.append(1, 2, 2, EMPTY)), { success: false, term });
    return run;
  }

  const FALLEN = "certified fallenTerm";
  const STALE = `${FALLEN} staleRequestAccepted`;

  test.for([
    ["a stale RequestVote", "certified", () => getsStale("ask", refusal(2))],
    ["the same with another low term", FALLEN, () => getsStale("ask", refusal(1))],
    ["a stale AppendEntries", "certified", () => getsStale("append", { success: false })],
    ["the same if it is accepted", STALE, () => getsStale("append", {})],
    ["the habit twice", "certified", () => rejectsStale(["append", 2], ["append", 2])],
    ["its own term before the habit", FALLEN, () => rejectsStale(["append", 3], ["append", 2])],
    ["its own term after the habit", FALLEN, () => rejectsStale(["ask", 2], ["ask", 3])],
    ["its own term in another handler", "certified", () => rejectsStale(["append", 3], ["ask", 2])],
    ["a candidate that is not followed", "certified", () => keepsLeader(refusal(2))],
    ["the same with a term of its own", STALE, () => keepsLeader(refusal(3))],
    [
      "a stale request after a restart",
      FALLEN,
      () => restartsLate(new Script().elect(1, "3", 2).elect(3, "2", 3)),
    ],
    [
      "the same if the habit has shown",
      "certified",
      () => restartsLate(getsStale("ask", refusal(2))),
    ],
    ["a candidate before a restart", STALE, () => restartsEarly(new Script().elect(1, "2", 1))],
    ["the same after the habit", "certified", () => restartsEarly(keepsLeader(refusal(2)))],
  ] as const)("in a wire trace, %s: %s", async ([, expected, write]) => {
    const run = write();
    expect(summarize(await checkTraces(run))).toBe(expected);
    for (const { sent } of run.lines) if (sent) sent.id = undefined;
    expect(summarize(await checkTraces(run)), "without ids").toBe(expected);
  });

  const request = { type: "RequestVoteRequest", from: "n3", to: "n2", term: 2, lastLogIndex: 0 };
  const candidate = { ...request, lastLogTerm: 0 };
  const heartbeat = append("n2", 0, []);

  /** The same run as `keepsLeader`, with these terms in the last two states of n2. */
  const listCalls = (replyTerm: number, first?: number, second = first): Line[] => [
    ...election(["n2"]).map(({ state, ...call }) => (first ? { ...call, state } : call)),
    { server: "n1", received: vote("n2"), sent: [heartbeat] },
    { server: "n3", sent: [candidate] },
    {
      server: "n2",
      received: candidate,
      sent: [{ ...vote("n2"), to: "n3", ...refusal(replyTerm) }],
      state: { currentTerm: first },
    },
    { server: "n2", restarted: true, state: { currentTerm: second } },
    {
      server: "n2",
      received: heartbeat,
      sent: [acknowledge("n2", 0)],
      state: { currentTerm: second },
    },
  ];

  test.for([
    ["a server that keeps its term", "certified", listCalls(2, 1)],
    ["the same without states", "certified", listCalls(2).filter((it) => !it.restarted)],
    ["a restart without states", STALE, listCalls(2)],
    ["a term that no request has", "uncertified", listCalls(3, 1)],
    ["a term that a restart loses", STALE, listCalls(2, 2, 1)],
  ] as const)("in a handler trace, %s: %s", async ([, expected, calls]) => {
    expect(summarize(await reportOn(calls))).toBe(expected);
  });

  const second = append("n2", 1, [entry(1, "b")]);

  /** n2 has voted in term 1, and rejects a candidate of term 2, whose log is behind. */
  function rejectsCandidate(state: Line, ...more: readonly Line[]): Line[] {
    const first = append("n2", 0, [entry(1)]);
    const reply = { ...vote("n2"), to: "n3", ...refusal(2) };
    const follows = { role: "Follower" };
    return [
      ...election(["n2"]).map(({ state: _, ...call }) => call),
      { server: "n1", received: vote("n2"), sent: [first, second] },
      {
        server: "n2",
        received: first,
        sent: [acknowledge("n2", 1)],
        state: { ...follows, currentTerm: 1 },
      },
      { server: "n3", sent: [{ ...candidate, term: 1 }] },
      { server: "n3", sent: [candidate] },
      { server: "n2", received: candidate, sent: [reply], state: { ...follows, ...state } },
      ...more,
    ];
  }

  const answersLeader = (fields: Line): Line => ({
    server: "n2",
    received: second,
    sent: [{ ...acknowledge("n2", 2), ...fields }],
  });
  const listNotes = ({ notes }: CheckReport) =>
    notes.flatMap((it) => it.match(/\bTerm[A-Z]\w+/) ?? []).join();

  test.for([
    ["no further line", "", rejectsCandidate({})],
    ["a reply in that term", "", rejectsCandidate({}, answersLeader({ success: false, term: 2 }))],
    ["a state in that term", "", rejectsCandidate({}, { server: "n2", state: { currentTerm: 2 } })],
    ["a state that keeps its term", "TermIsLarger", rejectsCandidate({ currentTerm: 1 })],
    [
      "a reply in a term that no message has",
      "TermWithoutElection",
      rejectsCandidate({}, answersLeader({ success: false, term: 3 })),
    ],
  ] as const)("a rejected candidate and %s has the notes [%s]", async ([, notes, calls]) => {
    const report = await reportOn(calls);
    expect([summarize(report), listNotes(report)]).toEqual(["certified", notes]);
    expect((await reportOn(calls, {}, { strict: true })).passed).toBe(notes === "");
  });

  test("a server that goes on in its old term passes, unless the check is strict", async () => {
    const calls = rejectsCandidate({}, answersLeader({}));
    expect(summarize(await reportOn(calls))).toBe("certified");
    expect((await reportOn(calls, {}, { strict: true })).passed).toBe(false);
  });

  test.for([
    [1, "certified"],
    [0, "uncertified"],
  ] as const)("a read that a server in term %i confirms with term 1 is %s", async ([term, is]) => {
    const log = [entry(1)];
    const [first, probe] = [append("n2", 0, log), append("n3", 1, [])];
    const rejection = { ...acknowledge("n3"), success: false };
    const leads = { role: "Leader", log, commitIndex: 1, lastApplied: 1 };
    const report = await reportOn([
      ...election(["n2"]),
      { server: "n1", received: vote("n2"), sent: [first], state: { role: "Leader", log } },
      { server: "n2", received: first, sent: [acknowledge("n2", 1)], state: { log } },
      { server: "n1", received: acknowledge("n2", 1), state: leads },
      { server: "n1", asked: [{ id: "r", read: true }], sent: [probe], state: leads },
      { server: "n3", received: probe, sent: [rejection], state: { currentTerm: term } },
      { server: "n1", received: rejection, answered: [{ id: "r", index: 1 }], state: leads },
    ]);
    expect(summarize(report)).toBe(is);
  });
});

describe("a call that applies entries, and then loads a snapshot", () => {
  interface Variant {
    readonly commands?: string;
    readonly applied?: string;
    readonly lastApplied?: number;
    readonly isSent?: boolean;
    readonly omits?: readonly string[];
  }

  /** n3 has committed two of four entries, has applied none, and gets a snapshot of all. */
  function listCalls(variant: Variant): Line[] {
    const { commands = "abcd", applied = commands.slice(0, 2), lastApplied = 4 } = variant;
    const log = [...commands].map((command) => entry(1, command));
    const [all, some] = [append("n2", 0, log), append("n3", 0, log.slice(0, 2), 2)];
    const last = { lastIncludedIndex: 4, lastIncludedTerm: 1 };
    const snapshot = { type: "InstallSnapshotRequest", from: "n1", to: "n3", term: 1, ...last };
    const follows = { currentTerm: 1, role: "Follower" };
    const loaded = { snapshotIndex: 4, snapshotTerm: 1, log: [], commitIndex: 4 };
    const calls: Line[] = [
      ...election(["n2"]),
      { server: "n1", received: vote("n2"), sent: [all], state: { role: "Leader", log } },
      { server: "n2", received: all, sent: [acknowledge("n2", 4)], state: { log } },
      {
        server: "n1",
        received: acknowledge("n2", 4),
        sent: [some],
        applied: [...commands],
        state: { commitIndex: 4, lastApplied: 4 },
      },
      { server: "n1", sent: [snapshot], applied: [], state: loaded },
      {
        server: "n3",
        received: some,
        applied: [],
        state: { ...follows, log: log.slice(0, 2), commitIndex: 2, lastApplied: 0 },
      },
      {
        server: "n3",
        received: variant.isSent === false ? undefined : snapshot,
        applied: [...applied],
        state: { ...follows, ...loaded, lastApplied },
      },
    ];
    const omitted = Object.fromEntries((variant.omits ?? []).map((name) => [name, undefined]));
    return calls.map((call) => ({ ...call, state: { ...call.state, ...omitted } }));
  }

  test.for<Variant>([
    {},
    { applied: "a" },
    { commands: "aaaa" },
    { omits: ["log"] },
    { omits: ["lastApplied"] },
  ])("%j is certified", async (variant) => {
    expect(summarize(await reportOn(listCalls(variant)))).toBe("certified");
  });

  test.for<Variant>([
    { applied: "b" },
    { applied: "ba" },
    { applied: "aab" },
    { applied: "ax" },
    { lastApplied: 3 },
    { isSent: false },
  ])("%j fails", async (variant) => {
    const { rows } = await reportOn(listCalls(variant));
    expect(rows).toMatchObject([{ verdict: "FAILED" }]);
  });
});
