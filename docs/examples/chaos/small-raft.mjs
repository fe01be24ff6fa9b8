// A small Raft with `async` calls and an `async` disk. It knows nothing of Lockstep.
// It has the paper's Figure 2, and a new leader appends an empty entry. A read goes through the log.

export const ELECTION_TIMEOUT = 20;
const MAX_ENTRIES = 2;

export class Server {
  role = "follower";
  commitIndex = 0;
  /** The applied commands. */
  state = [];
  /** By the index and the term of an entry: the client that waits for it. */
  #waiting = new Map();
  #turn = Promise.resolve();
  #timer;
  #isStopped = false;

  /** `disk` is a Map that outlives the server. `call` gives the reply, or undefined. */
  constructor({ me, servers, disk, call, apply, beforeWrite, stored }) {
    Object.assign(this, { me, disk, call, apply, beforeWrite, stored });
    this.peers = servers.filter((server) => server !== me);
    this.majority = Math.floor(servers.length / 2) + 1;
    [this.term, this.votedFor] = disk.get("vote") ?? [0, null];
    this.log = disk.get("log") ?? [];
    this.#resetTimer();
  }

  /** Calls `done` if the command commits while this server waits for it. */
  propose(command, done) {
    this.#inTurn(() => this.role === "leader" && this.#append(command, done));
  }

  read(done) {
    this.propose("noop", () => done(this.state));
  }

  /** Gives the reply, or undefined if the server has stopped. */
  handle(request) {
    return this.#inTurn(async () => {
      await this.#adopt(request.term);
      const isVote = request.type === "RequestVoteRequest";
      const fields = await (isVote ? this.#onVoteRequest(request) : this.#onEntries(request));
      return { type: request.type.replace(/Request$/, "Response"), term: this.term, ...fields };
    });
  }

  async stop() {
    this.#isStopped = true;
    await this.#turn;
    clearTimeout(this.#timer);
  }

  /** One task runs at a time, also while it waits for the disk. After an error, none runs. */
  #inTurn(task) {
    const result = this.#turn.then(() => (this.#isStopped ? undefined : task()));
    this.#turn = result.catch(() => {
      this.#isStopped = true;
    });
    return result.then((value) => value);
  }

  async #ask(peer, request, onReply) {
    const reply = await this.call(peer, request);
    if (reply === undefined) return;
    await this.#inTurn(async () => {
      await this.#adopt(reply.term);
      if (request.term === this.term) await onReply(reply);
    });
  }

  async #adopt(term) {
    if (term <= this.term) return;
    this.role = "follower";
    await this.#saveVote(term, null);
  }

  async #campaign() {
    await this.#saveVote(this.term + 1, this.me);
    this.role = "candidate";
    this.#resetTimer();
    const end = { lastLogIndex: this.log.length, lastLogTerm: this.#termAt(this.log.length) };
    this.votes = new Set([this.me]);
    for (const peer of this.peers)
      this.#ask(peer, { type: "RequestVoteRequest", term: this.term, ...end }, (reply) => {
        if (reply.voteGranted) this.votes.add(peer);
        return this.role === "candidate" && this.votes.size >= this.majority && this.#lead();
      });
  }

  async #onVoteRequest({ from, term, lastLogIndex, lastLogTerm }) {
    const isFree = this.votedFor === null || this.votedFor === from;
    const lead = lastLogTerm - this.#termAt(this.log.length) || lastLogIndex - this.log.length;
    const voteGranted = term === this.term && isFree && lead >= 0;
    if (voteGranted) await this.#saveVote(term, from);
    if (voteGranted) this.#resetTimer();
    return { voteGranted };
  }

  #lead() {
    this.role = "leader";
    this.nextIndex = new Map(this.peers.map((peer) => [peer, this.log.length + 1]));
    this.matchIndex = new Map(this.peers.map((peer) => [peer, 0]));
    return this.#append("noop");
  }

  async #append(command, done) {
    await this.#saveLog([...this.log, { term: this.term, command }]);
    this.#waiting.set(`${this.log.length} ${this.term}`, done);
    this.#replicate();
  }

  #replicate() {
    this.#setTimer(ELECTION_TIMEOUT / 3);
    for (const peer of this.peers) {
      const prevLogIndex = this.nextIndex.get(peer) - 1;
      const entries = this.log.slice(prevLogIndex, prevLogIndex + MAX_ENTRIES);
      const request = { type: "AppendEntriesRequest", term: this.term, prevLogIndex, entries };
      const more = { prevLogTerm: this.#termAt(prevLogIndex), leaderCommit: this.commitIndex };
      this.#ask(peer, { ...request, ...more }, (reply) =>
        this.#onReply(peer, prevLogIndex + entries.length, reply),
      );
    }
  }

  async #onEntries({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    if (term < this.term) return { success: false };
    this.role = "follower";
    this.#resetTimer();
    if (this.#termAt(prevLogIndex) !== prevLogTerm)
      return { success: false, conflictIndex: this.commitIndex + 1 };
    const [kept, end] = [this.log.slice(0, prevLogIndex), prevLogIndex + entries.length];
    const overlap = this.log.slice(prevLogIndex, end);
    const conflict = overlap.findIndex((old, at) => old.term !== entries[at].term);
    if (conflict >= 0) await this.#saveLog(this.log.slice(0, prevLogIndex + conflict));
    if (end > this.log.length) await this.#saveLog([...kept, ...entries]);
    this.#commit(Math.min(leaderCommit, end));
    return { success: true };
  }

  #onReply(peer, end, { success, conflictIndex }) {
    if (this.role !== "leader") return;
    const match = Math.max(this.matchIndex.get(peer), success ? end : 0);
    const next = success ? 0 : Math.min(this.nextIndex.get(peer), conflictIndex);
    this.matchIndex.set(peer, match);
    this.nextIndex.set(peer, Math.max(match + 1, next));
    const all = [this.log.length, ...this.matchIndex.values()].sort((one, other) => other - one);
    const index = all[this.majority - 1];
    if (this.#termAt(index) === this.term) this.#commit(index);
  }

  #commit(index) {
    while (this.commitIndex < index) {
      const { term, command } = this.log[this.commitIndex++];
      this.apply(this.commitIndex, command);
      if (command !== "noop") this.state.push(command);
      this.#waiting.get(`${this.commitIndex} ${term}`)?.();
    }
  }

  #termAt(index) {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  }

  #resetTimer() {
    this.#setTimer(ELECTION_TIMEOUT * (0.7 + 0.6 * Math.random()));
  }

  #setTimer(milliseconds) {
    clearTimeout(this.#timer);
    const act = () => (this.role === "leader" ? this.#replicate() : this.#campaign());
    this.#timer = setTimeout(() => this.#inTurn(act), milliseconds);
  }

  async #saveVote(term, votedFor) {
    await this.#write("vote", [term, votedFor]);
    this.stored({ term, vote: votedFor ?? "" });
    [this.term, this.votedFor] = [term, votedFor];
  }

  /** The new log is the old one with fewer entries, or with more. */
  async #saveLog(log) {
    await this.#write("log", log);
    const [first, terms] = [
      this.log.length + 1,
      log.slice(this.log.length).map(({ term }) => term),
    ];
    this.stored(terms.length > 0 ? { first, terms } : { deleteFrom: log.length + 1 });
    this.log = log;
  }

  async #write(key, value) {
    this.beforeWrite();
    await new Promise(setImmediate);
    this.disk.set(key, value);
  }
}
