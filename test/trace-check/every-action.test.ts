/** Runs every action of the spec through every part of an explanation. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { parseTrace } from "../../src/trace/index.ts";
import {
  ACTION,
  ACTIONS,
  type ActionName,
  LOGGED_VARIABLES,
} from "../../src/trace/protocol/index.ts";
import { explain } from "../../trace-check/browser.ts";
import {
  createCompiledEngine,
  type Divergence,
  readWords,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import { directCauses } from "../../trace-check/report/explain/causes.ts";
import { record } from "./record.ts";

const words = readWords();
const members = join(packageFolder(), "spec", "examples", "members.ndjson");
const traces = [
  ...[1, 2, 3, 4, 5, 6].map((seed) =>
    record({ seed, events: 500, timeouts: 15, compactions: 60, reads: 120 }),
  ),
  { name: "members", ...parseTrace(readFileSync(members, "utf8"), members) },
];

/** The last event of an action in the first trace that has one. */
function eventOf(action: ActionName): { readonly trace: TraceToCheck; readonly position: number } {
  for (const trace of traces) {
    const position = trace.events.findLastIndex((event) => event.action === action);
    if (position >= 0) return { trace, position };
  }
  throw new Error(`no trace of test/trace-check/record.ts has ${action}`);
}

function explained(trace: TraceToCheck, divergence: Divergence) {
  const locationOf = (event: number) => ({ file: "one.ndjson", line: event + 2 });
  return explain({ trace, locationOf }, divergence, words);
}

/** The event without its changes, in another term, with messages of that term. */
function damaged(event: TraceEvent): TraceEvent {
  const { sent = [], ...rest } = event;
  const other = sent.map((message) => ({ ...message, term: 99 }));
  return { ...rest, ...(sent.length === 0 ? {} : { sent: other }), changed: { currentTerm: 99 } };
}

describe.each(ACTIONS)("%s", (action) => {
  const { trace, position } = eventOf(action);
  const event = trace.events[position] as TraceEvent;

  test("is explained where it is not enabled", () => {
    const { server, seq } = event;
    const findings = [{ name: "role", expected: null, actual: null }];
    const divergence = { event: position, server, seq, action, findings, decisions: [] };
    const { did, instead, spec, state } = explained(trace, { ...divergence, kind: "notEnabled" });
    expect(did).toMatch(/^\S+ [a-z].*\.$/);
    expect(did, "trace-check/report/explain/event-text.ts").not.toContain("took the step");
    expect(instead).toMatch(/^It should .*\.$/);
    expect(instead, "trace-check/report/explain/expected-behavior.ts").not.toContain(
      "until the spec allows",
    );
    expect(spec).toBe(`spec/${ACTION[action].module}.tla:${ACTION[action].line}`);
    expect(Object.keys(state ?? {}).sort()).toEqual(
      LOGGED_VARIABLES.map((name) => (name === "log" ? "logTerms" : name)).sort(),
    );
  });

  test("is explained where it diverges", async () => {
    const events = trace.events.map((each, at) => (at === position ? damaged(each) : each));
    const [verdict] = await createCompiledEngine().check([{ ...trace, events }]);
    const divergence = verdict?.divergence;
    expect(divergence?.event).toBe(position);
    const explanation = explained({ ...trace, events }, divergence as Divergence);
    expect(explanation.because.map(({ name }) => name)).toContain("currentTerm");
    for (const { facts, meaning } of explanation.because) {
      expect(facts ?? meaning?.sentence).toMatch(/^\S.*\.$/);
    }
    expect(explanation.instead).toMatch(/^It should .*\.$/);
  });

  test("has as causes the sender of its message, and the writers of the values that it reads", () => {
    const causes = directCauses(trace.events, position, trace.header.variables);
    const { reads } = ACTION[action];
    for (const cause of causes.flatMap((at) => trace.events[at] ?? [])) {
      const isSend = cause.sent?.some(({ id }) => id === event.received) === true;
      const isChange = reads.some(
        (name) => name !== "reads" && cause.changed?.[name] !== undefined,
      );
      const isRead = reads.includes("reads") && cause.action === "ReadRequest";
      expect(isSend || isChange || isRead || cause.action === "Restart").toBe(true);
    }
    if (event.received !== undefined) {
      const sends = causes.flatMap((at) => trace.events[at]?.sent ?? []);
      expect(sends.map(({ id }) => id)).toContain(event.received);
    }
  });
});

test("the causes of an answered read are its confirmations and its request", () => {
  const { trace, position } = eventOf("AnswerRead");
  const { index, round = 0 } = trace.events[position] as TraceEvent;
  const causes = directCauses(trace.events, position, trace.header.variables).map(
    (at) => trace.events[at] as TraceEvent,
  );
  const confirmed = causes.filter(({ action }) => action === "HandleConfirmLeadershipResponse");
  const rounds = confirmed.flatMap(({ changed }) => Object.values(changed?.confirmedRound ?? {}));
  expect(Math.max(...rounds)).toBeGreaterThanOrEqual(round);
  expect(causes).toContainEqual(expect.objectContaining({ action: "ReadRequest", index, round }));
});
