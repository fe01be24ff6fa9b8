import { expect, test } from "vitest";
import type { TraceToCheck } from "../../trace-check/index.ts";
import { checkLoadedTrace } from "../../trace-check/search/steps/watch.ts";
import { isLong } from "../sample.ts";
import { record } from "./record.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

const tlc = tlcForTests();

/** SANY needs longer to read the literals than TLC needs to check them. */
const EVENTS = isLong ? 70 : 30;

/** The trace without the event at a position. Its server's later events are renumbered. */
function without(trace: TraceToCheck, position: number): TraceToCheck {
  const server = trace.events[position]?.server;
  const events = trace.events.flatMap((event, at) => {
    if (at === position) return [];
    const renumbered = at > position && event.server === server;
    return [renumbered ? { ...event, seq: event.seq - 1 } : event];
  });
  return { ...trace, name: `${trace.name} without event ${position}`, events };
}

/** An election among servers that begin with a log. The candidate has that log, or less. */
function withInitialState(hasAll: boolean): TraceToCheck {
  const log = [{ term: 1, command: "members" }];
  const initial = {
    n1: { currentTerm: 1, log: [1, hasAll ? log : []] },
    n2: { currentTerm: 1, log: [1, log], commitIndex: hasAll ? 1 : 0 },
  } as const;
  const end = { lastLogIndex: hasAll ? log.length : 0, lastLogTerm: hasAll ? 1 : 0 };
  return {
    name: `with all ${hasAll}`,
    header: {
      ...record({ seed: 1, events: 1 }).header,
      servers: ["n1", "n2"],
      variables: ["currentTerm"],
      initial,
    },
    events: [
      {
        server: "n1",
        seq: 1,
        action: "Timeout",
        changed: { currentTerm: 2 },
        sent: [{ id: "n1:1:1", type: "RequestVoteRequest", from: "n1", to: "n2", term: 2, ...end }],
      },
      {
        server: "n2",
        seq: 1,
        action: "HandleRequestVoteRequest",
        received: "n1:1:1",
        changed: { currentTerm: 2 },
        sent: [
          {
            id: "n2:1:1",
            type: "RequestVoteResponse",
            from: "n2",
            to: "n1",
            term: 2,
            voteGranted: true,
          },
        ],
      },
    ],
  } as const;
}

test("traces read by Java and traces as literals of TLA+ get the same verdicts", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const seeds = isLong ? [1, 2, 3] : [1];
  const valid = seeds.map((seed) => record({ seed, events: EVENTS }));
  const partial = record({ seed: 4, events: EVENTS, variables: ["currentTerm", "log"] });
  const five = isLong ? [record({ seed: 5, servers: 5, events: EVENTS })] : [];
  const damaged = valid.flatMap((trace) =>
    (isLong ? [10, EVENTS / 2, EVENTS - 5] : [10, EVENTS - 5]).map((position) =>
      without(trace, position),
    ),
  );
  const begun = [true, false].map(withInitialState);
  const traces = [...valid, partial, ...five, ...begun, ...damaged];
  const byFile = await tlc({ feed: "file" }).check(traces);
  const byLiterals = await tlc({ feed: "literals" }).check(traces);
  expect(byLiterals).toEqual(byFile);
  expect(byFile.filter((verdict) => verdict.divergence !== null).length).toBeGreaterThan(1);
  const right = valid.length + five.length + 2;
  expect(byFile.slice(0, right).every((verdict) => verdict.divergence === null)).toBe(true);
  expect(byFile[right]?.divergence?.findings).toEqual(
    checkLoadedTrace(begun[1] as TraceToCheck).divergence?.findings,
  );
});
