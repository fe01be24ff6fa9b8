// Connects your Raft to Lockstep: one line of JSON in, one line out. docs/reference/adapters.md has the protocol.
//
// Try it as it is:  npx lockstep fuzz --exec "node adapter.mjs" --servers 1
// Then replace the inside of Server with calls of your Raft, and leave out --servers.
import { Console } from "node:console";

// Standard output carries the answers, so console.log goes to standard error.
globalThis.console = new Console(process.stderr);

// Add the offers of docs/reference/adapters.md one by one: snapshots, members, handover, reads, ticks and more.
// Turn storageFails on once each write and load of your Raft goes through useStorage.
// With pre-votes, turn preVotes on, and stickyLeader if a server that hears its leader rejects them.
// With writesLater, add stalledDisks. With members, add answersChanges. List any witnesses, as in ["s3"].
const OFFERS = {
  seed: true,
  longSeries: true,
  storageFails: false,
  preVotes: false,
  stickyLeader: false,
  witnesses: [],
};

/** The server stops, because its storage has failed. */
class Stopped extends Error {}

/** @typedef {{ term: number, command: string }} Entry */
/** @typedef {{ currentTerm: number, votedFor: string | null, log: Entry[] }} Disk */
/** @typedef {import("lockstep-raft/check").AdapterRequest<object, Disk>} Call */

/** A stand-in that works only in a cluster of one. Use no clock and no random number but from the seed. */
class Server {
  /** @type {string} */ name;
  /** @type {string[]} */ peers;
  /** @type {Disk} */ durable;
  /** @type {object[]} */ sent = [];
  role = "Follower";
  commitIndex = 0;
  storageFails = false;

  /** A first start has no disk. After a crash, keep nothing but the disk. The call also has `seed`. */
  constructor(/** @type {Call & { do: "start" }} */ call) {
    this.name = call.server;
    this.peers = call.servers.filter((each) => each !== this.name);
    this.durable = call.disk ?? { currentTerm: 0, votedFor: null, log: [] };
  }

  /** Comes before each write or load. Give your Raft its own error here, and stop only if it does. */
  useStorage() {
    if (!this.storageFails) return;
    this.storageFails = false;
    throw new Stopped();
  }

  electionTimeout() {
    this.useStorage();
    const { log } = this.durable;
    const term = ++this.durable.currentTerm;
    this.durable.votedFor = this.name;
    this.role = this.peers.length > 0 ? "Candidate" : "Leader";
    const end = { lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 };
    // A message may also have a field "wire" with your own encoding. It comes back unchanged.
    for (const to of this.peers) {
      this.sent.push({ type: "RequestVoteRequest", from: this.name, to, term, ...end });
    }
  }

  heartbeatTimeout() {
    // Let your leader send its heartbeats.
  }

  receive(/** @type {object} */ _message) {
    // Give the message to your Raft.
  }

  propose(/** @type {string} */ command) {
    if (this.role !== "Leader") return;
    this.useStorage();
    this.commitIndex = this.durable.log.push({ term: this.durable.currentTerm, command });
  }

  /** The state after a call, what the call sent, and what is durable. */
  answer() {
    const state = { ...this.durable, role: this.role, commitIndex: this.commitIndex };
    return { state, sent: this.sent.splice(0), disk: this.durable };
  }
}

const /** @type {Map<string, Server>} */ servers = new Map();

function handle(/** @type {Call} */ call) {
  if (call.do === "start") servers.set(call.server, new Server(call));
  const server = servers.get(call.server);
  if (server === undefined) throw new Error(`${call.server} has not started`);
  if (call.do === "start") return { ...server.answer(), offers: OFFERS };
  if (call.do === "timeout") server.electionTimeout();
  else if (call.do === "heartbeat") server.heartbeatTimeout();
  else if (call.do === "receive") server.receive(call.message);
  else if (call.do === "propose") server.propose(call.command);
  else if (call.do === "failStorage") server.storageFails = true;
  else throw new Error(`the adapter does not handle ${call.do} yet`);
  return server.answer();
}

function reply(/** @type {string} */ line) {
  let /** @type {object} */ answer;
  try {
    answer = handle(JSON.parse(line));
  } catch (error) {
    if (error instanceof Stopped) answer = { stopped: true };
    else answer = { error: error instanceof Error ? error.stack : String(error) };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}

// Only a newline ends a line. Node's readline also splits at U+2028, which JSON allows in a text.
let rest = "";
process.stdin.setEncoding("utf8").on("data", (text) => {
  const lines = (rest + text).split("\n");
  rest = lines.pop() ?? "";
  for (const line of lines) reply(line);
});
