// Ordinary JavaScript values, given to the logger.
import { ok, throws } from "node:assert";
import { RaftTrace } from "./raft-trace.mjs";

const state = (role, ...log) => ({ currentTerm: 1, votedFor: "a", role, log, commitIndex: 0 });
function replicate(name, sent, stored) {
  const trace = new RaftTrace(`js-${name}.ndjson`, { servers: ["a", "b"] });
  const [there, back] = [
    { from: "a", to: "b", term: 1 },
    { from: "b", to: "a", term: 1 },
  ];
  const ask = { ...there, type: "RequestVote", lastLogIndex: 0, lastLogTerm: 0 };
  const yes = { ...back, type: "RequestVoteReply", voteGranted: true };
  const append = {
    ...there,
    type: "AppendEntries",
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    entries: [sent],
  };
  trace.call("a", state("Candidate"), { sent: [ask] });
  trace.call("b", state("Follower"), { received: ask, sent: [yes] });
  trace.call("a", state("Leader"), { received: yes });
  trace.call("a", state("Leader", sent), { sent: [append] });
  trace.call("b", state("Follower", stored), {
    received: append,
    sent: [{ ...back, type: "AppendEntriesReply", success: true }],
  });
}
const entry = (command) => ({ term: 1, command });
replicate("corrupt-string", entry("x"), entry("y"));
replicate("corrupt-payload", { term: 1, payload: "x" }, { term: 1, payload: "y" });
replicate("corrupt-bigint", entry(2n ** 60n), entry(2n ** 60n + 1n));
replicate("same-bytes", entry(Buffer.from("x")), structuredClone(entry(Buffer.from("x"))));
class Server {
  #term = 1;
  get currentTerm() {
    return this.#term;
  }
  get votedFor() {
    return "a";
  }
  get role() {
    return "Leader";
  }
  get log() {
    return [];
  }
}
new RaftTrace("js-getters.ndjson", { servers: ["a"] }).call("a", new Server());
replicate("corrupt-nan", entry(Number.NaN), entry(Number.POSITIVE_INFINITY));
replicate("corrupt-map", entry(new Map([[{ a: 1 }, 1]])), entry(new Map([[{ a: 2 }, 1]])));
const trace = new RaftTrace("rejected.txt", { servers: ["a"] });
for (const hidden of [new Server(), new WeakMap(), new Error("x"), () => 1]) {
  throws(() => trace.call("a", state("Leader", entry(hidden))), /cannot be logged whole/);
}
for (const [name, index] of Object.entries({ clients: 1, "corrupt-stale-read": 0 })) {
  const only = new RaftTrace(`js-${name}.ndjson`, { servers: ["a"] });
  const committed = { ...state("Leader", entry(new Set("k"))), commitIndex: 1 };
  const asked = [
    { id: "c1", command: new Set("k") },
    { id: "c2", command: new Set("l") },
  ];
  const answered = [
    { id: "c1", index: 1 },
    { id: "c2", refused: true },
  ];
  only.call("a", committed, { clients: { asked, answered } });
  const read = { asked: [{ id: "r1", read: true }], answered: [{ id: "r1", index }] };
  only.call("a", committed, { clients: read });
}

// A long log. An old entry is replaced, changed in place, or cut off.
const CHANGES = {
  long: (log) => log.splice(5, 1, entry(5)),
  "corrupt-long-replaced": (log) => log.splice(5, 1, entry("x")),
  "corrupt-long-field": (log) => Object.assign(log[5], { command: "x" }),
  "corrupt-long-cut": (log) => log.pop(),
};
for (const [name, change] of Object.entries(CHANGES)) {
  const long = new RaftTrace(`js-${name}.ndjson`, { servers: ["a"] });
  const leader = state("Leader", ...Array.from({ length: 500 }, (_, number) => entry(number)));
  long.call("a", leader);
  change(leader.log);
  long.call("a", leader);
}
function readsFor(count) {
  let reads = 0;
  const [growing, leader] = [new RaftTrace("grow.txt", { servers: ["a"] }), state("Leader")];
  while (leader.log.push(entry({ toJSON: () => Math.sign(++reads) })) <= count)
    growing.call("a", leader);
  return reads;
}
ok(readsFor(600) <= 12 * readsFor(60));
