/** What `HandlerChecker` records of a line means the same as the line. */

import { expect, test } from "vitest";
import { HandlerChecker } from "../../../src/check.ts";
import { LogEnds } from "../../../trace-check/live/log-ends.ts";
import { RunningSearch } from "../../../trace-check/live/running-search.ts";
import { checkTraces } from "../assuming.ts";
import { HEADER } from "../handlers/lines.ts";
import { checkLive, checkWhole } from "./both-ways.ts";

interface Style {
  /** What the program adds to each index. */
  readonly shift?: number;
  readonly hasPlaceholder?: boolean;
  readonly compactsAt?: number;
  readonly logName?: string;
  readonly more?: object;
}

/** n1 leads, and n2 follows. Each state has the whole log. */
function makeRun(style: Style, commands = 44, changedAt = Infinity) {
  const { shift = 0, hasPlaceholder, compactsAt = Infinity, logName = "log", more } = style;
  const log: object[] = [];
  const state = (role: string, commit: number) => {
    const base = log.length > compactsAt + 2 ? compactsAt : 0;
    const first = hasPlaceholder ? [{ term: base && 1, command: null }] : [];
    const snapshot = style.compactsAt && { snapshotIndex: base + shift, snapshotTerm: base && 1 };
    const own = { currentTerm: 1, votedFor: "n1", role, commitIndex: commit + shift };
    return { ...own, ...(snapshot || {}), [logName]: [...first, ...log.slice(base)], ...more };
  };
  const [out, back] = [
    { from: "n1", to: "n2", term: 1 },
    { from: "n2", to: "n1", term: 1 },
  ];
  const ask = { type: "RequestVoteRequest", ...out, lastLogIndex: shift, lastLogTerm: 0 };
  const vote = { type: "RequestVoteResponse", ...back, voteGranted: true };
  const lines: object[] = [
    { server: "n1", sent: [ask], state: state("Candidate", 0) },
    { server: "n2", received: ask, sent: [vote], state: state("Follower", 0) },
    { server: "n1", received: vote, state: state("Leader", 0) },
  ];
  for (let last = 0; last < commands; last++) {
    if (last === changedAt) log[last - 5] = { term: 1, command: "changed" };
    log.push({ term: 1, command: `x=${last}` });
    const previous = { prevLogIndex: last + shift, prevLogTerm: last && 1 };
    const request = {
      type: "AppendEntriesRequest",
      ...out,
      ...previous,
      entries: log.slice(-1),
      leaderCommit: last + shift,
    };
    const reply = {
      type: "AppendEntriesResponse",
      ...back,
      success: true,
      matchIndex: last + 1 + shift,
    };
    lines.push(
      { server: "n1", sent: [request], state: state("Leader", last) },
      { server: "n2", received: request, sent: [reply], state: state("Follower", last) },
      { server: "n1", received: reply, state: state("Leader", last + 1) },
    );
  }
  return lines;
}

function check(lines: readonly object[], options = {}) {
  const checker = new HandlerChecker(HEADER, options);
  for (const line of lines) checker.take(line);
  return { rule: checker.finish()?.rule, certified: checker.certified };
}

test.each<Style>([
  {},
  { shift: -1 },
  { hasPlaceholder: true },
  { hasPlaceholder: true, shift: 1 },
  { compactsAt: 20 },
  { compactsAt: 20, shift: -1 },
  { compactsAt: 20, hasPlaceholder: true },
  { logName: "Log" },
])("only the end of a whole log is recorded, with the same verdict: %j", async (style) => {
  const search = new RunningSearch(HEADER, { name: "trace" });
  const ends = new LogEnds(search);
  const recorded = makeRun(style).map(
    (line, at) => search.read(line, at + 2) && ends.shorten(line),
  );
  expect(JSON.stringify(recorded.at(-1)).match(/x=\d+/g)).toEqual(["x=43"]);
  const { certified } = await checkTraces({ lines: [HEADER, ...makeRun(style)] });
  expect(certified || style.shift === 1).toBe(true);
  expect(check(makeRun(style))).toEqual({ rule: undefined, certified });

  const changed = [HEADER, ...makeRun(style, 44, 42)];
  expect(checkLive(changed)).toMatch("FAILED");
  expect(checkLive(changed)).toBe(await checkWhole(changed));
});

function makeCircle(): object {
  const cluster = { nodes: [] as object[] };
  cluster.nodes.push({ cluster }, { cluster });
  return cluster;
}

const fail = (): never => {
  throw new Error("closed");
};

test.each<[string, () => unknown]>([
  ["a timer", () => setTimeout(() => {}, 1000).unref()],
  ["a circle", makeCircle],
  ["a circle in a Map", () => new Map([["n2", makeCircle()]])],
  ["a long chain", () => Array.from({ length: 500 }).reduce((next) => ({ next }), null)],
  ["a getter that throws", () => Object.defineProperty({}, "fd", { enumerable: true, get: fail })],
  ["a toJSON that throws", () => ({ toJSON: fail })],
])("a state may have %s", (_, make) => {
  const style = { more: { gadget: make() } };
  expect(check(makeRun(style, 7))).toEqual({ rule: undefined, certified: true });
  const { rule } = check(makeRun({}, 7, 6));
  expect(rule).toBeDefined();
  for (const simulated of [false, true])
    expect(check(makeRun(style, 7, 6), { simulated }).rule).toBe(rule);
});

test.each<[string, (state: object) => object]>([
  ["inherited fields, as the getters of a class are", (state) => Object.create(state)],
  ["a short toJSON", (state) => ({ ...state, toJSON: () => ({ name: "node" }) })],
])("a state with %s gets the verdict of a plain one", (_, convert) => {
  for (const lines of [makeRun({}, 7), makeRun({}, 7, 6)] as { state: object }[][]) {
    const converted = lines.map((line) => ({ ...line, state: convert(line.state) }));
    expect(check(converted)).toEqual(check(lines));
  }
});

test("a message that is not Raft's may have a circle", () => {
  const tick = { server: "n1", received: { type: "Tick", timer: makeCircle() }, state: {} };
  expect(check([...makeRun({}, 2), tick])).toEqual({ rule: undefined, certified: true });
});
