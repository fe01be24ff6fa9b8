// Correct programs that must pass, and changes of a log that must not.
import { deepEqual, equal, match } from "node:assert";
import { readFileSync } from "node:fs";
import { RaftTrace } from "./raft-trace.mjs";
import { entry, leader, overwrite, replicate } from "./traces.mjs";

class Put {
  term = 1;
  key = "k";
}
class Delete extends Put {}
class Secret {
  #key = "k";
  apply() {
    return this.#key;
  }
}

// What a wire format makes of a command, in the message alone or in the follower's log too.
const typed = [
  new Put(),
  new Date(0),
  Buffer.of(1),
  { gone: undefined },
  new Set("k"),
  new Map([[1, 2n]]),
];
const wire = [...JSON.parse(JSON.stringify(typed.slice(0, 4))), ["k"], { 1: 2 }];
replicate("passes-wire-in-message", typed, typed, { sent: wire });
replicate("passes-wire-in-log", typed, wire, { sent: wire });
replicate("passes-wire-in-message-exact", typed, typed, { sent: wire, types: "exact" });
replicate("passes-clone", typed, structuredClone(typed));
replicate("fails-other-class", new Put(), new Delete(), { sent: { ...new Put() } });
replicate("fails-other-numbers", Int8Array.of(-1), Uint8Array.of(255));
replicate("passes-other-class-ignored", new Put(), new Delete(), { types: "ignore" });

overwrite("fails-class-of-entry", Put, Delete, (Kind) => new Kind());
overwrite("rejected-private", "x", { secret: new Secret() });
match(readFileSync("rejected-private.ndjson", "utf8"), /log\.1\.command\.secret\.#key: /);
overwrite("rejected-symbol", "x", new Map([[Symbol("k"), 1]]));
const circle = {};
circle.self = circle;
overwrite("rejected-circle", "x", circle);

const waiting = (key) =>
  Object.defineProperty({ key, [Symbol("resolve")]: () => {} }, "done", {
    value: Promise.resolve(),
  });
overwrite("passes-hidden-callback", waiting("k"), waiting("k"));
overwrite("fails-beside-hidden-callback", waiting("k"), waiting("l"));

const SNAPSHOT = { snapshotIndex: 100, snapshotTerm: 1 };
const THEN = {
  compact: (server) => Object.assign(server, SNAPSHOT, { log: server.log.slice(100) }),
  inPlace: (server) => Object.assign(server, SNAPSHOT).log.splice(0, 100),
  announced(server, trace) {
    trace.beforeCompaction("a");
    THEN.inPlace(server);
  },
  marked(server) {
    server.log[99] = entry("snapshot");
    THEN.compact(server);
  },
  cleared(server) {
    for (const each of server.log.slice(0, 100)) each.command = null;
    THEN.compact(server);
  },
};
const HARM = {
  replace: (log) => log.splice(4, 1, entry("other")),
  change: (log) => Object.assign(log[4], { command: "other" }),
  keep: () => {},
};
for (const [verdict, count, harm, then] of [
  ["fails", 800, "replace", "compact"],
  ["fails", 300, "change", "compact"],
  ["fails", 300, "change", "inPlace"],
  ["fails", 800, "replace", "announced"],
  ...Object.keys(THEN).map((then) => ["passes", 300, "keep", then]),
]) {
  const trace = new RaftTrace(`${verdict}-${harm}-${then}.ndjson`, { servers: ["a"] });
  const server = leader(Array.from({ length: count }, (_, number) => entry(`x=${number}`)));
  trace.call("a", server);
  HARM[harm](server.log);
  trace.call("a", server);
  THEN[then](server, trace);
  trace.call("a", server);
  trace.close();
}

const linesOf = (file) => readFileSync(file, "utf8").trimEnd().split("\n");
function logged(state) {
  new RaftTrace("states.txt", { servers: ["a"] }).call("a", state);
  return JSON.parse(linesOf("states.txt").at(-1)).state;
}
class Server {}
const whole = {
  currentTerm: 1,
  votedFor: "a",
  role: "Leader",
  commitIndex: 0,
  lastApplied: 0,
  votesGranted: ["a"],
  nextIndex: { b: 1 },
  matchIndex: { b: 0 },
  snapshotIndex: 0,
  snapshotTerm: 0,
  lastLogIndex: 0,
  lastLogTerm: 0,
};
deepEqual(logged({ ...whole, log: [] }), { ...whole, log: [1, []] });
deepEqual(logged(Object.assign(new Server(), whole)), whole);
deepEqual(logged(Object.assign(new Server(), { log: [], lastLogIndex: 7 })), { log: [1, []] });

// One call replaces an uncommitted entry and compacts it. That is no late change.
const [trace, log] = [new RaftTrace("replaced.txt", { servers: ["a"] }), [entry("x"), entry("y")]];
trace.call("a", { log, commitIndex: 0 });
log.fill({ term: 2, command: "z" }, 0, 1);
trace.call("a", { log: [], commitIndex: 1, snapshotIndex: 1 });
equal(linesOf("replaced.txt").length, 3);
