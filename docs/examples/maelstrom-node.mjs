// Lockstep's core as a node of Maelstrom's lin-kv. The core has no clock, disk or network:
// this file gives it all three.
//   npx lockstep fuzz --maelstrom "node maelstrom-node.mjs" --restarts
//   npx lockstep fuzz --maelstrom "node maelstrom-node.mjs --forget VoteIsFree"
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import * as raft from "lockstep-raft/core";

const { forget, timeout } = parseArgs({
  options: { forget: { type: "string" }, timeout: { type: "string", default: "300" } },
}).values;
const rules = forget ? (await import("lockstep-raft/check")).forgetRule(forget) : raft.raftRules;
if (rules === null) throw new Error(`${forget} is not a rule: see lockstep fuzz --list-rules`);

const store = new Map();
let server;
let electionTimer;
let lastId = 0;

const stateFile = (id) => `${id}.state.json`;
const send = (dest, body) => console.log(JSON.stringify({ src: server.id, dest, body }));

function start(id, servers) {
  // Reads go through the log, so a new leader needs no empty entry.
  const options = { id, servers, rules, appendsNoOp: false };
  server = existsSync(stateFile(id))
    ? raft.restart(options, JSON.parse(readFileSync(stateFile(id), "utf8")))
    : raft.createServer(options);
  resetElectionTimer();
  setInterval(() => step(() => raft.heartbeat(server)), timeout / 5);
}

function resetElectionTimer() {
  clearInterval(electionTimer);
  const milliseconds = timeout * (1 + Math.random());
  electionTimer = setInterval(() => step(() => raft.electionTimeout(server)), milliseconds);
}

/** Calls the core, and does what it asks for. The order matters: store, then send, then apply. */
function step(call, request) {
  call();
  const output = raft.takeOutput(server);
  if (output.voteChanged || output.logChangedFrom > 0) save();
  if (output.electionTimerReset) resetElectionTimer();
  for (const message of output.messages) {
    const reply = message.type.endsWith("Response") ? { in_reply_to: request.msg_id } : {};
    send(message.to, { ...message, msg_id: ++lastId, ...reply });
  }
  if (output.appliedFrom === 0) return;
  for (let index = output.appliedFrom; index <= server.lastApplied; index++) {
    const { client, via, ...operation } = JSON.parse(server.log.entryAt(index).command);
    const answer = apply(operation);
    if (via === server.id) send(client, { ...answer, in_reply_to: operation.msg_id });
  }
}

/** This survives a killed process. To survive a power loss, use `openStorage` of the package. */
function save() {
  const { id, currentTerm, votedFor, log } = server;
  const state = { currentTerm, votedFor, log: log.slice(1, log.lastIndex) };
  writeFileSync(`${stateFile(id)}.new`, JSON.stringify(state));
  renameSync(`${stateFile(id)}.new`, stateFile(id));
}

function apply({ type, key, value, from, to }) {
  if (type !== "write" && !store.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: store.get(key) };
  if (type === "cas" && store.get(key) !== from) return { type: "error", code: 22 };
  store.set(key, type === "cas" ? to : value);
  return { type: `${type}_ok` };
}

function take(line) {
  const { src, body } = JSON.parse(line);
  if (body.type === "init") {
    start(body.node_id, body.node_ids);
    send(src, { type: "init_ok", in_reply_to: body.msg_id });
  } else if (server.servers.includes(src)) {
    step(() => raft.receive(server, body), body);
  } else {
    const command = JSON.stringify({ ...body, client: src, via: server.id });
    const reject = () => send(src, { type: "error", code: 11, in_reply_to: body.msg_id });
    step(() => raft.propose(server, [command]) ?? reject());
  }
}

// Only a newline ends a line. Node's readline also splits at U+2028, which JSON allows in a text.
let rest = "";
process.stdin.setEncoding("utf8").on("data", (text) => {
  const lines = (rest + text).split("\n");
  rest = lines.pop() ?? "";
  for (const line of lines) take(line);
});
process.stdin.on("end", () => process.exit());
