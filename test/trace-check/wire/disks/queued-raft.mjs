// A small Raft with snapshots, whose writes wait in one queue. `design` changes the order of its
// writes: designs.ts lists the names. The design "book" is that of docs/book/writes.md.
//
// Each unsafe design compares its own disk with what it does, and calls `noteEarly` if its order has
// really occurred. So a test can count those runs without the checker.
export const TIMEOUT = 80;
const MAX_ENTRIES = 3;

export const createDisk = () => ({
  term: 0,
  vote: "",
  log: new Map(),
  snapshot: { index: 0, term: 0, state: [] },
});

const listRange = (from, to) => Array.from({ length: to - from + 1 }, (_, at) => from + at);

export class Server {
  role = "follower";
  waiting = new Map();
  queue = [];
  flushed = Promise.resolve();

  constructor(parts) {
    Object.assign(this, parts, structuredClone(parts.disk));
    this.peers = this.servers.filter((it) => it !== this.me);
    this.majority = Math.floor(this.servers.length / 2) + 1;
    this.commitIndex = this.snapshot.index;
    this.state = [...this.snapshot.state];
    this.repairLog();
    this.resetTimer();
  }

  is(...designs) {
    return designs.includes(this.design);
  }

  get last() {
    return Math.max(this.snapshot.index, ...this.log.keys());
  }

  termAt(index) {
    return index === this.snapshot.index ? this.snapshot.term : this.log.get(index)?.term;
  }

  // The storage.

  /** A crash may leave a log that conflicts with the snapshot, or one with a gap. */
  repairLog() {
    const { index, term } = this.snapshot;
    const hasConflict = (this.log.get(index)?.term ?? term) !== term;
    let end = index;
    while (!hasConflict && this.log.has(end + 1)) end++;
    if (end < this.last) this.write({ deleteFrom: end + 1 });
    for (const each of this.log.keys()) if (each <= index || each > end) this.log.delete(each);
    if (hasConflict) this.write({ deleteTo: index });
  }

  /** The changes of one call are one atomic write. The promise ends when they are durable, or never. */
  write(...changes) {
    this.flushed = new Promise((done) => this.queue.push({ changes, done }));
    this.writer ??= this.flush();
    return this.flushed;
  }

  async flush() {
    do {
      await new Promise(setImmediate);
      const batch = this.queue.splice(0, this.is("flushesTogether") ? Infinity : 1);
      if (!(await this.mayWrite())) {
        this.isStopped = true;
        return;
      }
      const changes = batch.flatMap((it) => it.changes);
      const isEarly = changes.some((it) => it.isEarly?.());
      this.stored(changes.map((it) => this.store(it)));
      if (isEarly) this.noteEarly();
      for (const { done } of batch) done();
    } while (this.queue.length > 0);
    this.writer = undefined;
  }

  async mayWrite() {
    for (let tries = 1; ; tries++)
      try {
        await this.beforeWrite(this.is("retriesWrite"));
        return !this.hasNoPower;
      } catch (error) {
        if (this.is("retriesWrite") && tries < 3) continue;
        this.report(error);
        return false;
      }
  }

  /** Changes the disk, and returns the change as the trace has it. */
  store({ isEarly, entries, snapshot, ...change }) {
    const { disk } = this;
    const { term = disk.term, vote = disk.vote, deleteFrom, deleteTo, first } = change;
    Object.assign(disk, { term, vote, snapshot: snapshot ?? disk.snapshot });
    for (const index of (deleteFrom ?? deleteTo) ? disk.log.keys() : [])
      if (index >= (deleteFrom ?? 0) && index <= (deleteTo ?? Infinity)) disk.log.delete(index);
    for (const [at, entry] of entries?.entries() ?? []) disk.log.set(first + at, entry);
    if (snapshot) return { snapshot: snapshot.index, snapshotTerm: snapshot.term };
    return entries ? { ...change, terms: entries.map((it) => it.term) } : change;
  }

  isOnDisk(index, term) {
    return index <= this.disk.snapshot.index || this.disk.log.get(index)?.term === term;
  }

  /** Whether the disk has entries from this index on that others rely on, and that no leader replaces. */
  hasPromised(from, to) {
    const { log, snapshot } = this.disk;
    const end = Math.min(to, this.memory.promised);
    return listRange(Math.max(from, snapshot.index + 1), end).some((index) => log.has(index));
  }

  async stop(losesPower) {
    Object.assign(this, { isStopped: true, hasNoPower: losesPower });
    clearTimeout(this.timer);
    await this.writer;
  }

  // Terms and votes.

  saveBallot() {
    this.owesTerm = false;
    return this.write({ term: this.term, vote: this.vote });
  }

  adopt(term, { savesLater = false } = {}) {
    if (term <= this.term) return;
    Object.assign(this, { term, vote: "", role: "follower", owesTerm: true });
    const losesVote = () => this.disk.vote !== "" && this.memory.voted === this.disk.term;
    if (this.is("voteBeforeTerm")) this.write({ vote: "", isEarly: losesVote });
    if (this.is("termThenVote")) this.write({ term });
    if (!savesLater) this.saveBallot();
  }

  /** Gives the reply, and whether it leaves before a write that it promises. */
  async handle(request) {
    if (this.isStopped) return undefined;
    const savesLater =
      (request.entries && this.is("entriesBeforeTerm", "replyBeforeTerm", "termLast")) ||
      (request.data && this.is("snapshotBeforeTerm"));
    this.adopt(request.term, { savesLater });
    const [term, before] = [this.term, this.flushed];
    const { isStored, ...fields } = this[`on${request.type}`](request);
    const withoutTerm = this.flushed;
    if (this.owesTerm) this.saveBallot();

    const isYes = fields.success ?? fields.voteGranted;
    if (this.is("replyBeforeTerm") && request.entries) await withoutTerm;
    else if (this.is(EARLY_REPLIES[request.type])) await before;
    else if (!this.repliesAtOnce(request, isYes)) await this.flushed;
    if (this.isStopped) return undefined;
    const reply = { type: request.type.replace(/Request$/, "Response"), term, ...fields };
    const hadEntries = isYes && this.disk.term >= term && isStored();
    const isBinding = isYes && request.entries?.length !== 0 && this.term === term;
    return { reply, hadEntries, isEarly: isBinding && !hadEntries };
  }

  repliesAtOnce(request, isYes) {
    if (!isYes) return this.is("rejectsBeforeTerm");
    return request.entries?.length === 0 && this.is("heartbeatFromMemory", "countsHeartbeat");
  }

  onRequestVoteRequest({ from, term, lastLogIndex, lastLogTerm }) {
    const lead = lastLogTerm - this.termAt(this.last) || lastLogIndex - this.last;
    if (term < this.term || ![from, ""].includes(this.vote) || lead < 0)
      return { voteGranted: false };
    this.vote = from;
    this.saveBallot();
    this.resetTimer();
    return { voteGranted: true, isStored: () => this.disk.vote === from };
  }

  // A follower.

  follow() {
    this.role = "follower";
    this.resetTimer();
  }

  onAppendEntriesRequest({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    if (term < this.term) return { success: false };
    this.follow();
    if (prevLogIndex >= this.snapshot.index && this.termAt(prevLogIndex) !== prevLogTerm)
      return { success: false, conflictIndex: this.commitIndex + 1 };

    const end = prevLogIndex + entries.length;
    const entryAt = (index) => entries[index - prevLogIndex - 1];
    const offered = listRange(Math.max(prevLogIndex, this.snapshot.index) + 1, end);
    const first = offered.find((index) => this.termAt(index) !== entryAt(index).term);
    if (first !== undefined) this.replace(offered[0], first, offered.map(entryAt));
    this.commit(Math.min(leaderCommit, end));
    return {
      success: true,
      isStored: () => this.isOnDisk(end, entries.at(-1)?.term ?? prevLogTerm),
    };
  }

  /** The entries begin at the index `start`, and the log has those before `conflict` already. */
  replace(start, conflict, entries) {
    const { last, memory } = this;
    memory.promised = Math.min(memory.promised, conflict - 1);
    const deletesMore = conflict <= last && this.is("deleteAfterPrevious", "replacesAtomically");
    const first = deletesMore ? start : conflict;
    const news = entries.slice(first - start);
    for (const index of listRange(first, last)) this.log.delete(index);
    for (const [at, entry] of news.entries()) this.log.set(first + at, entry);

    const deletions = this.planDeletion(first, last, () => this.hasPromised(first, conflict - 1));
    const passesCampaign = () => this.disk.term < this.asked && this.asked <= news.at(-1).term;
    const append = { first, entries: news, isEarly: passesCampaign };
    if (this.is("replacesAtomically")) this.write(...deletions.map(withoutMark), append);
    else for (const change of this.order(deletions, append, last)) this.write(change);
  }

  planDeletion(from, last, losesPromised) {
    if (this.is("deleteFromFront"))
      return listRange(from, last).map((index) => ({
        deleteFrom: index,
        deleteTo: index,
        isEarly: () => index < last,
      }));
    return from <= last ? [{ deleteFrom: from, isEarly: losesPromised }] : [];
  }

  order(deletions, append, last) {
    const { first, entries } = append;
    const behind = first + entries.length;
    if (this.is("appendBeforeDelete") && behind <= last) {
      const isEarly = () => this.disk.log.get(behind - 1).term !== entries.at(-1).term;
      return [{ ...append, isEarly }, { deleteFrom: behind }];
    }
    if (!this.is("appendOutOfOrder") || entries.length === 1) return [...deletions, append];
    const later = { first: first + 1, entries: entries.slice(1), isEarly: () => true };
    return [...deletions, later, { first, entries: entries.slice(0, 1) }];
  }

  onInstallSnapshotRequest({ term, lastIncludedIndex: index, lastIncludedTerm, data: state }) {
    if (term < this.term) return { success: false };
    this.follow();
    let keepsTail = false;
    const isStored = () => this.isOnDisk(index, lastIncludedTerm) && !keepsTail;
    if (index <= this.commitIndex || this.termAt(index) === lastIncludedTerm) {
      this.commit(index);
      return { success: true, isStored };
    }

    const { commitIndex, last } = this;
    keepsTail = this.is("noRepair") && last > index;
    const snapshot = { index, term: lastIncludedTerm, state };
    Object.assign(this, { snapshot, commitIndex: index, state: [...state], log: new Map() });
    this.memory.promised = Math.min(this.memory.promised, commitIndex);
    const save = { snapshot, isEarly: () => this.disk.term < lastIncludedTerm };
    const deletion = { deleteFrom: 1, isEarly: () => this.hasPromised(1, commitIndex) };
    if (this.is("deleteBeforeSnapshot")) this.write(deletion);
    this.write(save);
    if (!this.is("deleteBeforeSnapshot", "noRepair")) this.write(withoutMark(deletion));
    return { success: true, isStored };
  }

  // A candidate.

  async ask(peer, request, onReply) {
    const reply = await this.call(peer, request);
    if (reply === undefined || this.isStopped) return;
    this.adopt(reply.term);
    if (request.term === this.term) onReply(reply);
  }

  async campaign() {
    Object.assign(this, { term: this.term + 1, vote: this.me, role: "candidate" });
    const [term, votes] = [this.term, new Set([this.me])];
    // This design stores its term only when it has won, or has heard of another term.
    const save = () => (this.is("termLast") && this.owesTerm ? this.saveBallot() : this.flushed);
    if (this.is("termLast")) this.owesTerm = true;
    else this.saveBallot();
    const isCandidate = () => this.role === "candidate" && this.term === term && !this.isStopped;
    this.resetTimer();
    if (!this.is("asksBeforeWrite", "leadsBeforeWrite", "termLast")) await save();
    if (!isCandidate()) return;

    this.asked = term;
    const end = { lastLogIndex: this.last, lastLogTerm: this.termAt(this.last) };
    for (const peer of this.peers)
      this.ask(peer, { type: "RequestVoteRequest", term, ...end }, async ({ voteGranted }) => {
        if (!voteGranted || votes.add(peer).size < this.majority) return;
        if (!this.is("leadsBeforeWrite")) await save();
        if (isCandidate()) this.lead();
      });
  }

  // A leader.

  lead() {
    this.role = "leader";
    this.nextIndex = new Map(this.peers.map((peer) => [peer, this.last + 1]));
    this.matchIndex = new Map(this.servers.map((it) => [it, 0]));
    this.storedIndex = new Map(this.matchIndex);
    this.sendable = this.last;
    this.propose("noop");
    this.replicate();
    if (this.disk.term < this.term) this.noteEarly();
  }

  async propose(command, done) {
    if (this.role !== "leader" || this.isStopped) return;
    const [term, index] = [this.term, this.last + 1];
    this.log.set(index, { term, command });
    this.waiting.set(`${index} ${term}`, done);
    const saved = this.write({ first: index, entries: [{ term, command }] });
    const send = () => {
      this.sendable = Math.max(this.sendable, index);
      this.replicate();
    };

    if (this.is("countsUnstored")) this.matchIndex.set(this.me, index);
    if (this.is("sendsWhileWriting", "countsUnstored")) send();
    await saved;
    if (this.role !== "leader" || this.term !== term || this.isStopped) return;
    this.count(this.me, index, true);
    if (this.sendable < index) send();
  }

  replicate() {
    this.setTimer(TIMEOUT / 3);
    for (const peer of this.peers) {
      const [request, end] = this.makeRequest(this.nextIndex.get(peer) - 1);
      // These designs send an entry again only after a rejection, so heartbeats name unconfirmed entries.
      const isOptimistic = this.is("heartbeatFromMemory", "countsHeartbeat");
      if (isOptimistic) this.nextIndex.set(peer, end + 1);
      this.ask(peer, request, (reply) => {
        if (this.role === "leader") this.onReply(peer, request, end, reply);
      });
    }
  }

  makeRequest(prevLogIndex) {
    const { term, commitIndex: leaderCommit } = this;
    const { index: lastIncludedIndex, term: lastIncludedTerm, state } = this.snapshot;
    if (prevLogIndex < lastIncludedIndex) {
      const fields = { term, lastIncludedIndex, lastIncludedTerm, data: state };
      return [{ type: "InstallSnapshotRequest", ...fields }, lastIncludedIndex];
    }
    const end = Math.max(prevLogIndex, Math.min(prevLogIndex + MAX_ENTRIES, this.sendable));
    const entries = listRange(prevLogIndex + 1, end).map((index) => this.log.get(index));
    const previous = { prevLogIndex, prevLogTerm: this.termAt(prevLogIndex) };
    return [{ type: "AppendEntriesRequest", term, ...previous, entries, leaderCommit }, end];
  }

  onReply(peer, request, end, { success, conflictIndex = Infinity, hadEntries }) {
    const isUncounted = request.entries?.length === 0 && this.is("heartbeatFromMemory");
    if (success && !isUncounted) this.count(peer, end, hadEntries);
    // If the reply to the entries was lost, only another request for them can confirm them.
    const next = success && isUncounted ? 0 : Math.min(this.nextIndex.get(peer), conflictIndex);
    this.nextIndex.set(peer, Math.max(this.matchIndex.get(peer) + 1, next));
  }

  count(holder, end, isStored) {
    const raise = (indexes) => indexes.set(holder, Math.max(indexes.get(holder), end));
    const findQuorum = (indexes) => [...indexes.values()].sort((a, b) => b - a)[this.majority - 1];
    raise(this.matchIndex);
    if (isStored) raise(this.storedIndex);
    const index = findQuorum(this.matchIndex);
    if (this.termAt(index) !== this.term || index <= this.commitIndex) return;
    this.commit(index);
    if (index > findQuorum(this.storedIndex)) this.noteEarly();
  }

  // Any server.

  commit(index) {
    while (this.commitIndex < index) {
      const { term, command } = this.log.get(++this.commitIndex);
      this.apply(this.commitIndex, command);
      if (command !== "noop") this.state.push(command);
      this.waiting.get(`${this.commitIndex} ${term}`)?.();
    }
  }

  compact() {
    const index = this.commitIndex;
    if (index === this.snapshot.index || this.isStopped) return;
    this.snapshot = { index, term: this.termAt(index), state: [...this.state] };
    for (const each of this.log.keys()) if (each <= index) this.log.delete(each);
    const cut = { deleteTo: index, isEarly: () => this.hasPromised(1, index) };
    if (this.is("cutBeforeSnapshot")) this.write(cut);
    this.write({ snapshot: this.snapshot });
    if (!this.is("cutBeforeSnapshot")) this.write(cut);
  }

  resetTimer() {
    this.setTimer(TIMEOUT * (0.7 + 0.6 * Math.random()));
  }

  setTimer(milliseconds) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      if (this.isStopped) return;
      if (this.role === "leader") this.replicate();
      else this.campaign();
    }, milliseconds);
  }
}

/** By the type of a request: the design that does not wait for its write. */
const EARLY_REPLIES = {
  RequestVoteRequest: "replyBeforeVote",
  AppendEntriesRequest: "replyBeforeEntries",
  InstallSnapshotRequest: "replyBeforeSnapshot",
};

const withoutMark = ({ isEarly, ...change }) => change;
