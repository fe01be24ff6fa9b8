// A small Raft as somebody writes it who has read the paper, in a simulated network.
//   node raft.mjs TRACE SEED
// @ts-check
import { RaftTrace } from "../../loggers/raft-trace.mjs";

const NAMES = ["a", "b", "c"];

/** @typedef {{ term: number, command: unknown }} Entry */
/** @typedef {Record<string, any>} Message */

/** @param {number} seed */
function randomFrom(seed) {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

class Node {
  term = 1;
  /** @type {string | null} */
  votedFor = null;
  /** @type {Entry[]} */
  log = [{ term: 1, command: { members: NAMES } }];
  state = "follower";
  commitIndex = 1;
  lastApplied = 0;
  get stateDigest() {
    return String(this.lastApplied);
  }
  /** @type {Set<string>} */
  votesGranted = new Set();
  /** @type {Map<string, number>} */
  nextIndex = new Map();
  /** @type {Map<string, number>} */
  matchIndex = new Map();

  /** @param {string} name */
  constructor(name) {
    this.name = name;
    this.peers = NAMES.filter((each) => each !== name);
  }

  /**
   * @param {string} type
   * @param {string} to
   * @param {object} fields
   * @returns {Message}
   */
  message(type, to, fields) {
    return { type, from: this.name, to, term: this.term, ...fields };
  }

  /** @param {number} index */
  termAt(index) {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1);
  }

  tick() {
    if (this.state === "leader") return this.peers.map((peer) => this.appendEntries(peer));
    this.term++;
    this.votedFor = this.name;
    this.state = "candidate";
    this.votesGranted = new Set([this.name]);
    const last = this.log.length;
    const fields = { lastLogIndex: last, lastLogTerm: this.termAt(last) };
    return this.peers.map((peer) => this.message("RequestVote", peer, fields));
  }

  /** @param {unknown} command */
  propose(command) {
    if (this.state !== "leader") return [];
    this.log.push({ term: this.term, command });
    return this.tick();
  }

  /** @param {string} peer */
  appendEntries(peer) {
    const prevLogIndex = (this.nextIndex.get(peer) ?? 1) - 1;
    return this.message("AppendEntries", peer, {
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.log.slice(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  }

  /**
   * @param {Message} message
   * @returns {Message[]}
   */
  receive(message) {
    const { type, from, term } = message;
    if (term > this.term) {
      this.term = term;
      this.votedFor = null;
      this.state = "follower";
    }
    const isOfTerm = term === this.term;
    if (type === "RequestVote") {
      const last = this.log.length;
      const isFresh =
        message.lastLogTerm === this.termAt(last)
          ? message.lastLogIndex >= last
          : message.lastLogTerm > this.termAt(last);
      const voteGranted = isOfTerm && isFresh && [null, from].includes(this.votedFor);
      if (voteGranted) this.votedFor = from;
      return [this.message("RequestVoteResponse", from, { voteGranted })];
    }
    if (type === "RequestVoteResponse") {
      if (this.state !== "candidate" || !isOfTerm || !message.voteGranted) return [];
      this.votesGranted.add(from);
      if (2 * this.votesGranted.size <= NAMES.length) return [];
      this.state = "leader";
      this.nextIndex = new Map(this.peers.map((peer) => [peer, this.log.length + 1]));
      this.matchIndex = new Map(this.peers.map((peer) => [peer, 0]));
      return this.tick();
    }
    if (type === "AppendEntries") return [this.append(message, isOfTerm)];
    if (this.state !== "leader" || !isOfTerm) return [];
    const match = this.matchIndex.get(from) ?? 0;
    if (!message.success) {
      this.nextIndex.set(from, Math.max(match + 1, (this.nextIndex.get(from) ?? 1) - 1));
      return [this.appendEntries(from)];
    }
    this.matchIndex.set(from, Math.max(match, message.matchIndex));
    this.nextIndex.set(from, Math.max(match, message.matchIndex) + 1);
    for (let index = this.log.length; index > this.commitIndex; index--) {
      const holders = [...this.matchIndex.values()].filter((each) => each >= index).length + 1;
      if (2 * holders <= NAMES.length || this.termAt(index) !== this.term) continue;
      this.commitIndex = index;
      this.lastApplied = index;
    }
    return [];
  }

  /**
   * @param {Message} message
   * @param {boolean} isOfTerm
   */
  append({ from, prevLogIndex, prevLogTerm, entries, leaderCommit }, isOfTerm) {
    if (isOfTerm) this.state = "follower";
    if (!isOfTerm || this.termAt(prevLogIndex) !== prevLogTerm) {
      return this.message("AppendEntriesResponse", from, { success: false });
    }
    for (const [place, entry] of entries.entries()) {
      const index = prevLogIndex + place + 1;
      if (this.termAt(index) === entry.term) continue;
      this.log.length = index - 1;
      this.log.push(entry);
    }
    const matchIndex = prevLogIndex + entries.length;
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, matchIndex));
    this.lastApplied = this.commitIndex;
    return this.message("AppendEntriesResponse", from, { success: true, matchIndex });
  }
}

const [path = "trace.ndjson", seed = "1"] = process.argv.slice(2);
const random = randomFrom(Number(seed));
const trace = new RaftTrace(path, { servers: NAMES, execution: process.env.EXECUTION });
const nodes = NAMES.map((name) => new Node(name));
for (const node of nodes) trace.initial(node.name, node);
/** @type {Message[]} */
const network = [];
for (let step = 0; step < 1500; step++) {
  const chance = random();
  const received = chance < 0.2 ? undefined : network.splice(Math.floor(random() * 4), 1)[0];
  const node = nodes.find(({ name }) => name === received?.to) ?? nodes[Math.floor(random() * 3)];
  if (node === undefined || random() < 0.05) continue;
  const { lastApplied } = node;
  const sent =
    received !== undefined
      ? node.receive(received)
      : chance < 0.05
        ? node.tick()
        : node.propose({ set: "x", to: step });
  const applied = node.log.slice(lastApplied, node.lastApplied);
  trace.call(node.name, node, { ...(received && { received }), sent, applied });
  network.push(...sent);
}
trace.close();
