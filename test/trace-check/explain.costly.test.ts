/**
 * The explanation of a divergence: what the server did, why that is wrong, the remedy and the
 * causes.
 */
import { describe, expect, test } from "vitest";
import { ActionNotEnabled } from "../../src/core/index.ts";
import { forgetRule } from "../../src/fuzz/moves/forgotten-rules.ts";
import { withoutMarks } from "../../src/support/keep-whole.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { explain } from "../../trace-check/browser.ts";
import {
  createCompiledEngine,
  type Explanation,
  readWords,
  type TraceToCheck,
  type Value,
} from "../../trace-check/index.ts";
import { causesOf } from "../../trace-check/report/explain/causes.ts";
import { expectedBehavior } from "../../trace-check/report/explain/expected-behavior.ts";
import { rulesIn } from "../../trace-check/report/explain/meanings.ts";
import { explanationText } from "../../trace-check/report/formats/failure-text.ts";
import { REDUNDANT_RULES } from "../spec/rule-names.ts";
import { record, workloadOf } from "./record.ts";

const words = readWords();
const engine = createCompiledEngine();
const base = record({ seed: 4, events: 600, timeouts: 30, crashes: 15 });

async function explained(trace: TraceToCheck): Promise<Explanation | null> {
  const [verdict] = await engine.check([trace]);
  if (verdict === undefined || verdict.divergence === null) return null;
  const locationOf = (event: number) => ({ file: "trace.ndjson", line: event + 2 });
  return explain({ trace, locationOf }, verdict.divergence, words);
}

/** The base trace with one event changed: the last one that matches. */
async function damaged(
  suits: (event: TraceEvent) => boolean,
  damage: (event: TraceEvent) => TraceEvent,
): Promise<Explanation> {
  const position = base.events.findLastIndex(suits);
  const event = base.events[position];
  if (event === undefined) throw new Error("no event suits");
  const explanation = await explained({
    ...base,
    events: base.events.with(position, damage(event)),
  });
  if (explanation === null) throw new Error("it does not diverge");
  return explanation;
}

/** Executions as short as these do not show them: `test/mutants` and the models do. */
const NOT_SHOWN = [...REDUNDANT_RULES, "SnapshotMatchesLog", "ConfirmationIsOfThisTerm"];
/** The first seed to try, for rules that low seeds do not show. */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  CommitIndexWithin: 84,
  MatchIndexAfter: 10,
};

const shown = rulesIn(words).filter((rule) => !NOT_SHOWN.includes(rule));
describe.each(shown)("a server that forgets %s", (rule) => {
  test("is explained in whole sentences, with the rule named and nothing left blank", async () => {
    const forgetful = forgetRule(rule);
    if (forgetful === null) throw new Error(`${rule} cannot be forgotten`);
    for (let seed = FIRST_SEEDS[rule] ?? 1; seed <= 1000; seed++) {
      let explanation: Explanation | null = null;
      try {
        explanation = await explained(
          record({ seed, events: 200, timeouts: 60, rules: forgetful, ...workloadOf(rule) }),
        );
      } catch (error) {
        // The core itself rejects an impossible step.
        if (!(error instanceof ActionNotEnabled)) throw error;
      }
      if (explanation === null) continue;
      const text = withoutMarks(explanationText(explanation));
      expect(text).not.toMatch(/undefined|NaN|\[object|null's/);
      // Plurals, verbs and articles must agree with their nouns.
      expect(text).not.toMatch(/\ba [AEIO]|\b1 (servers|entries)|Only \w+ hold\b|None hold\b/);
      expect(explanation.did).toMatch(new RegExp(`^${explanation.server} .*\\.$`));
      expect(explanation.instead).toMatch(/^It .*\.$/);
      for (const reason of explanation.because) {
        expect(reason.meaning, reason.name).toBeDefined();
        if (reason.facts !== null) expect(reason.facts).toMatch(/\.$/);
      }
      return;
    }
    expect.fail("no seed shows it");
  });
});

describe("an explanation", () => {
  test("says how many votes there were and how many it takes", async () => {
    const events: readonly TraceEvent[] = [
      {
        server: "n1",
        seq: 1,
        action: "Timeout",
        sent: ["n2", "n3", "n4", "n5"].map((to, position) => ({
          id: `n1:1:${position + 1}`,
          type: "RequestVoteRequest",
          from: "n1",
          to,
          term: 1,
          lastLogIndex: 0,
          lastLogTerm: 0,
        })),
        changed: { currentTerm: 1, votedFor: "n1", role: "Candidate", votesGranted: ["n1"] },
      },
      { server: "n1", seq: 2, action: "BecomeLeader", changed: { role: "Leader" } },
    ];
    const header = { ...base.header, servers: ["n1", "n2", "n3", "n4", "n5"] };
    const explanation = await explained({ name: "votes", header, events });
    expect(explanation?.because).toMatchObject([
      {
        name: "IsMajority",
        holds: false,
        facts: "Only n1 voted for it: 1 of 5 servers, and it takes 3.",
      },
    ]);
    expect(explanation?.did).toBe("n1 became leader.");
    expect(explanation?.spec).toMatch(/^spec\/Raft\.tla:\d+$/);
  });

  test("gives advice about the logger where a variable that changed is not logged", async () => {
    const explanation = await damaged(
      ({ action, changed }) =>
        action === "AdvanceCommitIndex" && changed?.commitIndex !== undefined,
      ({ changed: _, ...event }) => event,
    );
    expect(explanation.hints.join()).toContain("logs no change of commitIndex");
    expect(explanation.instead).toMatch(/^It should set commitIndex to \d+\.$/);
  });

  test("gives advice about the logger where an answer is not logged", async () => {
    const explanation = await damaged(
      ({ action }) => action === "HandleAppendEntriesRequest",
      ({ sent: _, ...event }) => event,
    );
    expect(explanation.hints.join()).toContain("logs no message in sent");
  });

  test("says where the message with an unknown id may be", async () => {
    const suits = ({ received }: TraceEvent) => received !== undefined;
    const beyond = await damaged(suits, (event) => ({ ...event, received: "n1:999:1" }));
    expect(beyond.because).toMatchObject([{ name: "received", holds: null }]);
    expect(beyond.hints).toEqual(["There is no event n1 #999 that could have sent it."]);
    const another = await damaged(suits, (event) => ({ ...event, received: `${event.received}9` }));
    expect(another.hints.join()).toMatch(/sent only n\d:\d+:\d/);
  });

  test("says that the end of a file may be lost only if its server restarted", async () => {
    const merged = { ...base, header: { ...base.header, execution: "e" } };
    const position = base.events.findLastIndex(
      ({ action }) => action === "HandleAppendEntriesRequest",
    );
    const event = base.events[position];
    if (event === undefined) throw new Error("no event suits");
    const before = base.events.slice(0, position);
    const sender = before.findLast(({ action }) => action === "Restart")?.server ?? "";
    const adviceFor = async (trace: TraceToCheck, damage: Partial<TraceEvent>) => {
      const events = [...before, { ...event, ...damage }];
      return (await explained({ ...trace, events }))?.hints.join() ?? "";
    };
    // Under the id of the request there is an answer now, or nothing.
    const answer = before
      .flatMap(({ server, sent = [] }) => (server === sender ? sent : []))
      .find(({ type }) => type.endsWith("Response"));
    expect(await adviceFor(merged, { received: answer?.id ?? "" })).toContain("lost power");
    expect(await adviceFor(merged, { received: `${sender}:99999:1` })).toContain("lost power");
    expect(await adviceFor(base, { received: `${sender}:99999:1` })).not.toContain("lost power");
    expect(await adviceFor(merged, { changed: { currentTerm: 99 } })).not.toContain("lost power");
  });

  test("gives advice about the logger where the value before the step is logged", async () => {
    const explanation = await damaged(
      ({ action }) => action === "Timeout",
      (event) => ({
        ...event,
        changed: { ...event.changed, currentTerm: (event.changed?.currentTerm ?? 1) - 1 },
      }),
    );
    expect(explanation.hints.join()).toContain("logs currentTerm as it was before the step");
  });

  test("suggests a missing Restart if a server applies entries again", async () => {
    const explanation = await damaged(
      ({ action, index }) => action === "Apply" && (index ?? 0) > 1,
      (event) => ({ ...event, index: 1, changed: { lastApplied: 1 } }),
    );
    expect(explanation.hints.join()).toContain("should log a Restart first");
  });

  test("says which nextIndex a leader may choose", async () => {
    const explanation = await damaged(
      ({ action, changed }) => action === "SendAppendEntries" && changed?.nextIndex !== undefined,
      (event) => ({ ...event, changed: { nextIndex: { [event.sent?.[0]?.to ?? ""]: 99 } } }),
    );
    expect(explanation.instead).toMatch(
      /^It should have a nextIndex of \d+( to \d+)? for that server, and not of 99\.$/,
    );
  });

  test("says that a message is sent only later, and what that means in files of servers", async () => {
    const position = base.events.findIndex(({ received }) => received !== undefined);
    const [receipt] = base.events.slice(position, position + 1);
    const sending = base.events.findIndex(({ sent }) => {
      return sent?.some(({ id }) => id === receipt?.received);
    });
    const [sender] = base.events.slice(sending, sending + 1);
    if (receipt === undefined || sender === undefined) throw new Error("nothing is received");
    const events = base.events.with(sending, receipt).with(position, sender);
    const [alone, merged] = await Promise.all(
      [base.header, { ...base.header, server: sender.server, execution: "e" }].map((header) =>
        explained({ name: "swapped", header, events }),
      ),
    );
    expect(alone?.hints.join()).toContain("later in the trace");
    expect(merged?.hints.join()).toContain("a file lacks steps whose messages have left");
  });

  test("names the property that a step violates", () => {
    const position = base.events.findLastIndex(({ action }) => action === "BecomeLeader");
    const event = base.events[position];
    if (event === undefined) throw new Error("nobody leads");
    const { server, seq, action } = event;
    const findings = [{ name: "ElectionSafety", expected: null, actual: null }];
    const divergence = {
      kind: "violated",
      event: position,
      server,
      seq,
      action,
      findings,
    } as const;
    const locationOf = (number: number) => ({ file: "trace.ndjson", line: number + 2 });
    const reported = explain({ trace: base, locationOf }, { ...divergence, decisions: [] }, words);
    expect(reported.because).toMatchObject([
      { name: "ElectionSafety", holds: false, meaning: { section: "5.2" } },
    ]);
    expect(withoutMarks(explanationText(reported))).toContain(
      "A term must have at most one leader.",
    );
    expect(withoutMarks(explanationText(reported))).not.toMatch(/undefined|NaN/);
  });

  test("says which one field of the answer differs", async () => {
    const explanation = await damaged(
      ({ sent }) => sent?.some((message) => "success" in message && message.success) ?? false,
      (event) => ({
        ...event,
        sent: (event.sent ?? []).map((message) =>
          "matchIndex" in message ? { ...message, matchIndex: message.matchIndex + 1 } : message,
        ),
      }),
    );
    expect(explanation.instead).toMatch(
      /^It should send its AppendEntriesResponse with matchIndex \d+\.$/,
    );
  });
});

describe("what a server should have done", () => {
  const of = (name: string, expected: Value, actual: Value) =>
    expectedBehavior(
      {
        kind: "mismatch",
        event: 0,
        server: "s1",
        seq: 1,
        action: "BecomeLeader",
        findings: [{ name, expected, actual }],
        decisions: [],
      },
      null,
    );

  test("names the peers that differ in a variable with a value for each peer", () => {
    const text = of("matchIndex", { s1: 2, s2: 0, s3: 2 }, { s1: 1, s2: 0, s3: 0 });
    expect(text).toBe("It should have a matchIndex of 2 for s1 and s3.");
  });

  test("leaves out whole fields and whole messages if there are many", () => {
    const message = (to: string, command: string): Value => ({
      type: "AppendEntriesRequest",
      from: "s1",
      to,
      term: 1,
      entries: [{ term: 1, command }],
      prevLogIndex: 0,
      prevLogTerm: 0,
    });
    const many = ["s2", "s3", "s4", "s5", "s6"].map((to) => message(to, "a"));
    expect(of("sent", many, [])).toMatch(/prevLogTerm 0\), and so on for 1 more message\.$/);
    expect(of("sent", [message("s2", "a".repeat(70))], [])).toMatch(/"a+"}\], …\)\.$/);
  });
});

describe("the causes of an event", () => {
  test("come before it, and each sent its message or changed what it read", () => {
    for (let position = 0; position < base.events.length; position += 7) {
      const causes = causesOf(base.events, position, 10);
      expect(causes.length).toBeLessThanOrEqual(10);
      expect(causes).toEqual([...causes].sort((a, b) => a - b));
      expect(causes.every((cause) => cause < position)).toBe(true);
      const { received } = base.events[position] ?? {};
      if (received === undefined) continue;
      const sending = base.events.findIndex(({ sent }) => sent?.some(({ id }) => id === received));
      expect(causes).toContain(sending);
    }
  });

  test("leave out unrelated events, such as heartbeats between an entry and its application", () => {
    const position = base.events.findLastIndex(({ action }) => action === "Apply");
    const actions = causesOf(base.events, position, 3).map((cause) => base.events[cause]?.action);
    expect(actions.some((action) => action === "Timeout")).toBe(false);
  });
});
