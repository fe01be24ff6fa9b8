/** The verdict on a step does not depend on whether a later line receives its messages. */
import { expect, test } from "vitest";
import {
  field,
  fieldName,
  record,
  recordShape,
  setOf,
  tuple,
} from "../../src/tla/engine/runtime.ts";
import type { State } from "../../src/tla/engine/spec.ts";
import type { FunctionValue, Value } from "../../src/tla/engine/values.ts";
import { Events, Names, plainRows, TraceWalk } from "../../trace-check/browser.ts";
import { record as recordExecution } from "./record.ts";

const TRACE = recordExecution({ seed: 33, events: 500, timeouts: 30, compactions: 120 });
const REQUEST = recordShape(
  "type from to term prevLogIndex prevLogTerm entries leaderCommit".split(" "),
);

function read(state: State, variable: string, server: Value): Value {
  const byServer = state[variable] as FunctionValue;
  return byServer.values[byServer.domain.position(server)] as Value;
}

/** The properties that break if a server only sends a heartbeat behind a compacted entry. */
function listBroken(options: { from: string; isTermRight: boolean; wholeProperties: boolean }) {
  const names = new Names(TRACE.header.servers);
  const walk = new TraceWalk(TRACE, names, options);
  const events = new Events(TRACE.events, names);
  const servers = TRACE.header.servers.map((it) => names.server(it));
  let now = walk.initial();
  for (const position of TRACE.events.keys()) {
    now = walk.take(now, events.at(position)) as State;
    const from = servers.find((it) => read(now, "role", it) === options.from);
    const to = servers.find((it) => it !== from && Number(read(now, "snapshotIndex", it)) > 0);
    if (from === undefined || to === undefined) continue;

    const [first] = (read(now, "log", to) as FunctionValue).list();
    const prevLogTerm =
      Number(field(first as Value, fieldName("term"))) + Number(!options.isTermRight);
    const term = read(now, "currentTerm", to);
    const request = record(REQUEST, [
      "AppendEntriesRequest",
      from,
      to,
      term,
      1,
      prevLogTerm,
      tuple([]),
      0,
    ]);
    // Nobody receives it, so it is not in `messages`.
    const after = { ...now, sent: setOf([request]) };
    return plainRows(walk.on(false).Broken(now, after, from)).map(([name]) => name);
  }
  throw new Error("the run has no such state");
}

test.each([
  ["Follower", true, ["FollowersIssueNoRequests"]],
  ["Leader", false, ["CompactedEntriesAgree"]],
  ["Leader", true, []],
])("a lost request of a %s, with a right term: %s, breaks %j", (from, isTermRight, broken) => {
  for (const wholeProperties of [false, true])
    expect(listBroken({ from, isTermRight, wholeProperties })).toEqual(broken);
});
