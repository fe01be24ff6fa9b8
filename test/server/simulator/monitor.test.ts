/** Faults that no small change of our own host makes, given to the monitor directly. */
import { expect, test } from "vitest";
import {
  createServer,
  EntryArray,
  heartbeat,
  type Message,
  type PersistentState,
  receive,
  restart,
  type Server,
  takeOutput,
  timeout,
} from "../../../src/core/index.ts";
import { HOST_CONTRACT } from "../../../src/prove/code-proof/host-contract.ts";
import { textOf } from "../../../src/server/simulator/contract/arguments.ts";
import { Cluster } from "../../../src/server/simulator/contract/cluster.ts";
import { Incarnation, type Place } from "../../../src/server/simulator/contract/incarnation.ts";
import type { Report } from "../../../src/server/simulator/contract/report.ts";

const servers = ["a", "b", "c"];
const EMPTY: PersistentState = { currentTerm: 0, votedFor: null, snapshot: null, log: [] };

const report: Report = {
  breaks(rule, what) {
    throw new Error(`rule ${rule}: ${what}`);
  },
  count() {},
  countOutside() {},
};

/** Starts the server c, again and again on one folder. Its disk never flushes. */
function starterOfC() {
  const place: Place = {
    cluster: new Cluster(),
    files: { damaged: [], durableFiles: new Map() } as unknown as Place["files"],
    path: "c",
    folder: { states: null, unsent: new Set(), beginsHistory: false, isDamaged: () => false },
    mayLoseLock: () => false,
    hasHiddenDamage: () => false,
  };
  return () => {
    const incarnation = new Incarnation(report, place, new Map());
    let entries = new EntryArray();
    const makeEntries = () => {
      entries = new EntryArray();
      return entries;
    };
    const options = { id: "c", servers, makeEntries };
    const server = incarnation.start(options, EMPTY, (own) => restart(own, EMPTY));
    const answer = (message: Message) => {
      place.cluster.sent.add(textOf(message));
      incarnation.call("receive", [server, message], () => receive(server, message));
      return incarnation.call(
        "takeOutput",
        [server],
        () => takeOutput(server).messages[0],
      ) as Message;
    };
    return { incarnation, server, entries, answer };
  };
}

function candidate(id: string): [Server, Message] {
  const server = createServer({ id, servers });
  timeout(server);
  return [server, takeOutput(server).messages.find(({ to }) => to === "c") as Message];
}

test("a vote that is held over a restart makes two leaders, so rule 5 forbids it", () => {
  const start = starterOfC();
  const [[a, ofA], [b, ofB]] = [candidate("a"), candidate("b")];
  const old = start();
  const held = old.answer(ofA);
  const next = start();
  receive(b, next.answer(ofB));
  receive(a, held);
  expect([a.role, b.role, a.currentTerm]).toEqual(["Leader", "Leader", b.currentTerm]);
  expect(HOST_CONTRACT[4]).toContain("discards all its output that is still pending");
  expect(() => next.incarnation.noteSend(held)).toThrow(
    /rule 5: sends RequestVoteResponse to a from/,
  );
  expect(() => old.incarnation.noteSend(held)).toThrow(
    /rule 5: sends RequestVoteResponse to a after/,
  );
});

test("nothing from before a restart is executed or answered", () => {
  const start = starterOfC();
  const [first, second] = [start(), start()];
  const answer = second.incarnation.noteQuery();
  start();
  expect(() => first.incarnation.noteApply("x", 1)).toThrow(
    /rule 5: executes entry 1 after a restart/,
  );
  expect(answer).toThrow(/rule 7: .* from before a restart/);
});

test.each(["log", "container"])("an entry that the host replaces in the %s is noticed", (where) => {
  const { incarnation, server, entries, answer } = starterOfC()();
  const header = { id: "1", type: "AppendEntriesRequest", from: "a", to: "c", term: 1 } as const;
  const position = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
  answer({ ...header, ...position, entries: [{ term: 1, command: "x" }] });
  const beat = () => incarnation.call("heartbeat", [server], () => heartbeat(server));
  expect(beat).not.toThrow();
  const forged = { term: 1, command: "forged" };
  if (where === "log") {
    server.log.truncateAfter(0);
    server.log.append(forged);
  } else {
    entries.truncate(0);
    entries.push(forged);
  }
  expect(beat).toThrow("rule 2: writes the field log");
});
