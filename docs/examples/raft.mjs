// A small Raft with its adapter, for docs/fuzz.md. Each argument plants one of the BUGS:
//   npx lockstep fuzz --exec "node docs/examples/raft.mjs forgets-vote"

const BUGS = ["forgets-vote", "empty-heartbeats", "stays-candidate"];
const planted = process.argv.slice(2);
const unknown = planted.find((bug) => !BUGS.includes(bug));
if (unknown !== undefined) throw new Error(`${unknown} is not one of ${BUGS.join(", ")}`);

class Server {
  role = "Follower";
  commitIndex = 0;
  sent = [];
  timerReset = false;

  constructor({ server, servers, disk }) {
    this.name = server;
    this.peers = servers.filter((each) => each !== server);
    this.majority = Math.floor(servers.length / 2) + 1;
    [this.term, this.votedFor, this.log] = disk ?? [0, null, []];
    if (planted.includes("forgets-vote")) this.votedFor = null;
  }

  timeout() {
    this.term += 1;
    this.role = "Candidate";
    this.votedFor = this.name;
    this.votes = new Set();
    this.timerReset = true;
    const end = { lastLogIndex: this.log.length, lastLogTerm: this.termAt(this.log.length) };
    for (const peer of this.peers) this.send("RequestVoteRequest", peer, end);
    this.countVote(this.name);
  }

  heartbeat() {
    for (const peer of this.peers) this.replicate(peer, !planted.includes("empty-heartbeats"));
  }

  propose({ command }) {
    if (this.role !== "Leader") return;
    this.log.push({ term: this.term, command });
    for (const peer of this.peers) this.replicate(peer);
    this.commit();
  }

  receive({ message }) {
    if (message.term > this.term) {
      this.term = message.term;
      this.role = "Follower";
      this.votedFor = null;
    }
    this[`on${message.type}`](message);
  }

  onRequestVoteRequest({ from, term, lastLogIndex, lastLogTerm }) {
    const ownTerm = this.termAt(this.log.length);
    const isUpToDate =
      lastLogTerm === ownTerm ? lastLogIndex >= this.log.length : lastLogTerm > ownTerm;
    const voteGranted = term === this.term && isUpToDate && [null, from].includes(this.votedFor);
    if (voteGranted) this.votedFor = from;
    this.timerReset = voteGranted;
    this.send("RequestVoteResponse", from, { voteGranted });
  }

  onRequestVoteResponse({ from, term, voteGranted }) {
    if (this.role === "Candidate" && term === this.term && voteGranted) this.countVote(from);
  }

  onAppendEntriesRequest({ from, term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    if (this.role === "Candidate" && planted.includes("stays-candidate")) return;
    const reply = (fields) => this.send("AppendEntriesResponse", from, fields);
    if (term < this.term) return reply({ success: false });
    this.role = "Follower";
    this.timerReset = true;
    if (this.termAt(prevLogIndex) !== prevLogTerm) return reply({ success: false });

    const first = entries.findIndex(({ term }, at) => term !== this.termAt(prevLogIndex + at + 1));
    if (first >= 0) this.log = this.log.slice(0, prevLogIndex + first).concat(entries.slice(first));
    const matchIndex = prevLogIndex + entries.length;
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, matchIndex));
    reply({ success: true, matchIndex });
  }

  onAppendEntriesResponse({ from, term, success, matchIndex }) {
    if (this.role !== "Leader" || term !== this.term || !success) return;
    this.matchIndex.set(from, Math.max(this.matchIndex.get(from), matchIndex));
    this.commit();
  }

  countVote(voter) {
    if (this.votes.add(voter).size < this.majority) return;
    this.role = "Leader";
    this.matchIndex = new Map(this.peers.map((peer) => [peer, 0]));
    this.propose({ command: null });
  }

  /** Sends all that the peer has not acknowledged, so this Raft needs no nextIndex. */
  replicate(peer, withEntries = true) {
    const prevLogIndex = this.matchIndex.get(peer);
    this.send("AppendEntriesRequest", peer, {
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: withEntries ? this.log.slice(prevLogIndex) : [],
      leaderCommit: this.commitIndex,
    });
  }

  commit() {
    const stored = [this.log.length, ...this.matchIndex.values()].sort((a, b) => b - a);
    const index = stored[this.majority - 1];
    if (this.termAt(index) === this.term) this.commitIndex = index;
  }

  termAt(index) {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  }

  send(type, to, fields) {
    this.sent.push({ type, from: this.name, to, term: this.term, ...fields });
  }
}

// The adapter.
const servers = new Map();

function answer(call) {
  if (call.do === "start") servers.set(call.server, new Server(call));
  const server = servers.get(call.server);
  server.timerReset = false;
  if (call.do !== "start") server[call.do](call);

  const { term, votedFor, role, log, commitIndex, timerReset } = server;
  const state = { currentTerm: term, votedFor, role, log, commitIndex };
  return { state, sent: server.sent.splice(0), disk: [term, votedFor, log], timerReset };
}

// Only a newline ends a line. Node's readline also splits at U+2028, which JSON allows in a text.
let rest = "";
process.stdin.setEncoding("utf8").on("data", (text) => {
  const lines = (rest + text).split("\n");
  rest = lines.pop() ?? "";
  for (const line of lines) console.log(JSON.stringify(answer(JSON.parse(line))));
});
