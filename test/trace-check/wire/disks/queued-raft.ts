// A small Raft with snapshots, whose writes wait in one queue. `design` changes the order of its
// writes: designs.ts lists the names. The design "book" is that of docs/book/writes.md.
//
// Each unsafe design compares its own disk with what it does, and calls `noteEarly` if its order has
// really occurred. So a test can count those runs without the checker.
import {
  type Answer,
  type EntriesRequest,
  type Entry,
  type Handled,
  type Parts,
  type Request,
  type Snapshot,
  type SnapshotRequest,
  store,
  type VoteRequest,
  type Write,
} from "./queued-parts.ts";

export const TIMEOUT = 80;
const MAX_ENTRIES = 3;

const listRange = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, at) => from + at);

export class Server {
  readonly parts: Parts;
  readonly peers: readonly string[];
  readonly majority: number;
  term: number;
  vote: string;
  snapshot: Snapshot;
  log: Map<number, Entry>;
  state: string[];
  commitIndex: number;
  role: "follower" | "candidate" | "leader" = "follower";
  owesTerm = false;
  isStopped = false;
  hasNoPower = false;
  /** The last index that it may send as the leader. */
  sendable = 0;
  nextIndex = new Map<string, number>();
  matchIndex = new Map<string, number>();
  /** How much of that was on the disks when the replies left. */
  storedIndex = new Map<string, number>();
  readonly waiting = new Map<string, (() => void) | undefined>();
  readonly queue: { readonly changes: readonly Write[]; done(): void }[] = [];
  flushed = Promise.resolve();
  writer: Promise<void> | undefined;
  timer: NodeJS.Timeout | undefined;

  constructor(parts: Parts) {
    const { me, servers, disk } = parts;
    this.parts = parts;
    this.peers = servers.filter((it) => it !== me);
    this.majority = Math.floor(servers.length / 2) + 1;
    this.term = disk.term;
    this.vote = disk.vote;
    this.snapshot = disk.snapshot;
    this.log = new Map(disk.log);
    this.commitIndex = disk.snapshot.index;
    this.state = [...disk.snapshot.state];
    this.repairLog();
    this.resetTimer();
  }

  is(...designs: readonly string[]) {
    return designs.includes(this.parts.design);
  }

  get last() {
    return Math.max(this.snapshot.index, ...this.log.keys());
  }

  termAt(index: number) {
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
  write(...changes: readonly Write[]) {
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
      this.parts.stored(changes.map((it) => store(this.parts.disk, it)));
      if (isEarly) this.parts.noteEarly();
      for (const { done } of batch) done();
    } while (this.queue.length > 0);
    this.writer = undefined;
  }

  async mayWrite() {
    for (let tries = 1; ; tries++)
      try {
        await this.parts.beforeWrite(this.is("retriesWrite"));
        return !this.hasNoPower;
      } catch (error) {
        if (this.is("retriesWrite") && tries < 3) continue;
        this.parts.report(error);
        return false;
      }
  }

  isOnDisk(index: number, term: number) {
    return index <= this.parts.disk.snapshot.index || this.parts.disk.log.get(index)?.term === term;
  }

  /** Whether the disk has entries from this index on that others rely on, and that no leader replaces. */
  hasPromised(from: number, to: number) {
    const { log, snapshot } = this.parts.disk;
    const end = Math.min(to, this.parts.seen.promised);
    return listRange(Math.max(from, snapshot.index + 1), end).some((index) => log.has(index));
  }

  async stop(losesPower: boolean) {
    Object.assign(this, { isStopped: true, hasNoPower: losesPower });
    clearTimeout(this.timer);
    await this.writer;
  }

  // Terms and votes.

  saveBallot() {
    this.owesTerm = false;
    return this.write({ term: this.term, vote: this.vote });
  }

  adopt(term: number, { savesLater = false } = {}) {
    if (term <= this.term) return;
    Object.assign(this, { term, vote: "", role: "follower", owesTerm: true });
    const losesVote = () =>
      this.parts.disk.vote !== "" && this.parts.seen.voted === this.parts.disk.term;
    if (this.is("voteBeforeTerm")) this.write({ vote: "", isEarly: losesVote });
    if (this.is("termThenVote")) this.write({ term });
    if (!savesLater) this.saveBallot();
  }

  /** Gives the reply, and whether it leaves before a write that it promises. */
  async handle(from: string, request: Request): Promise<Answer | undefined> {
    if (this.isStopped) return undefined;
    const { type } = request;
    this.adopt(request.term, { savesLater: this.is(...LATE_TERMS[type]) });
    const [term, before] = [this.term, this.flushed];
    const { isStored, ...decision } = this.decide(from, request);
    const withoutTerm = this.flushed;
    if (this.owesTerm) this.saveBallot();

    const isYes = (decision.success ?? decision.voteGranted) === true;
    const isFromMemory = isHeartbeat(request) && this.is("heartbeatFromMemory", "countsHeartbeat");
    if (this.is("replyBeforeTerm") && type === "AppendEntriesRequest") await withoutTerm;
    else if (this.is(EARLY_REPLIES[type])) await before;
    else if (!(isYes ? isFromMemory : this.is("rejectsBeforeTerm"))) await this.flushed;
    if (this.isStopped) return undefined;

    const reply = { type: type.replace(/Request$/, "Response"), term, ...decision };
    const wasStored = this.parts.disk.term >= term && isStored?.() === true;
    const isBinding = isYes && !isHeartbeat(request) && this.term === term;
    return { reply, wasStored, isEarly: isBinding && !wasStored };
  }

  decide(from: string, request: Request): Handled {
    if (request.type === "RequestVoteRequest") return this.onVoteRequest(from, request);
    return "entries" in request ? this.onEntries(request) : this.onSnapshot(request);
  }

  onVoteRequest(from: string, { term, lastLogIndex, lastLogTerm }: VoteRequest): Handled {
    const lead = lastLogTerm - (this.termAt(this.last) ?? 0) || lastLogIndex - this.last;
    if (term < this.term || ![from, ""].includes(this.vote) || lead < 0)
      return { voteGranted: false };
    this.vote = from;
    this.saveBallot();
    this.resetTimer();
    return { voteGranted: true, isStored: () => this.parts.disk.vote === from };
  }

  // A follower.

  follow() {
    this.role = "follower";
    this.resetTimer();
  }

  onEntries({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }: EntriesRequest): Handled {
    if (term < this.term) return { success: false };
    this.follow();
    if (prevLogIndex >= this.snapshot.index && this.termAt(prevLogIndex) !== prevLogTerm)
      return { success: false, conflictIndex: this.commitIndex + 1 };

    const end = prevLogIndex + entries.length;
    const entryAt = (index: number) => entries[index - prevLogIndex - 1] as Entry;
    const offered = listRange(Math.max(prevLogIndex, this.snapshot.index) + 1, end);
    const first = offered.find((index) => this.termAt(index) !== entryAt(index).term);
    if (first !== undefined) this.replace(offered[0] ?? first, first, offered.map(entryAt));
    this.commit(Math.min(leaderCommit, end));
    return {
      success: true,
      isStored: () => this.isOnDisk(end, entries.at(-1)?.term ?? prevLogTerm),
    };
  }

  /** The entries begin at the index `start`, and the log has those before `conflict` already. */
  replace(start: number, conflict: number, entries: readonly Entry[]) {
    const { last, parts } = this;
    parts.seen.promised = Math.min(parts.seen.promised, conflict - 1);
    const deletesMore = conflict <= last && this.is("deleteAfterPrevious", "replacesAtomically");
    const first = deletesMore ? start : conflict;
    const news = entries.slice(first - start);
    for (const index of listRange(first, last)) this.log.delete(index);
    for (const [at, entry] of news.entries()) this.log.set(first + at, entry);

    const deletions = this.planDeletion(first, last, () => this.hasPromised(first, conflict - 1));
    const passesCampaign = () =>
      parts.disk.term < parts.seen.asked && parts.seen.asked <= (news.at(-1)?.term ?? 0);
    const append = { first, entries: news, isEarly: passesCampaign };
    if (this.is("replacesAtomically")) this.write(...deletions.map(withoutMark), append);
    else for (const change of this.order(deletions, append, last)) this.write(change);
  }

  planDeletion(from: number, last: number, losesPromised: () => boolean): Write[] {
    if (this.is("deleteFromFront"))
      return listRange(from, last).map((index) => ({
        deleteFrom: index,
        deleteTo: index,
        isEarly: () => index < last,
      }));
    return from <= last ? [{ deleteFrom: from, isEarly: losesPromised }] : [];
  }

  order(deletions: readonly Write[], append: Write, last: number): Write[] {
    const { first = 0, entries = [] } = append;
    const behind = first + entries.length;
    if (this.is("appendBeforeDelete") && behind <= last) {
      const isEarly = () => this.parts.disk.log.get(behind - 1)?.term !== entries.at(-1)?.term;
      return [{ ...append, isEarly }, { deleteFrom: behind }];
    }
    if (!this.is("appendOutOfOrder") || entries.length === 1) return [...deletions, append];
    const later = { first: first + 1, entries: entries.slice(1), isEarly: () => true };
    return [...deletions, later, { first, entries: entries.slice(0, 1) }];
  }

  onSnapshot({
    term,
    lastIncludedIndex: index,
    lastIncludedTerm,
    data: state,
  }: SnapshotRequest): Handled {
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
    this.parts.seen.promised = Math.min(this.parts.seen.promised, commitIndex);
    const save = { snapshot, isEarly: () => this.parts.disk.term < lastIncludedTerm };
    const deletion = { deleteFrom: 1, isEarly: () => this.hasPromised(1, commitIndex) };
    if (this.is("deleteBeforeSnapshot")) this.write(deletion);
    this.write(save);
    if (!this.is("deleteBeforeSnapshot", "noRepair")) this.write(withoutMark(deletion));
    return { success: true, isStored };
  }

  // A candidate.

  async ask(peer: string, request: Request, onAnswer: (answer: Answer) => unknown) {
    const answer = await this.parts.call(peer, request);
    if (answer === undefined || this.isStopped) return;
    this.adopt(answer.reply.term);
    if (request.term === this.term) onAnswer(answer);
  }

  async campaign() {
    Object.assign(this, { term: this.term + 1, vote: this.parts.me, role: "candidate" });
    const [term, votes] = [this.term, new Set([this.parts.me])];
    // This design stores its term only when it has won, or has heard of another term.
    const save = () => (this.is("termLast") && this.owesTerm ? this.saveBallot() : this.flushed);
    if (this.is("termLast")) this.owesTerm = true;
    else this.saveBallot();
    const isCandidate = () => this.role === "candidate" && this.term === term && !this.isStopped;
    this.resetTimer();
    if (!this.is("leadsBeforeWrite", "termLast")) await save();
    if (!isCandidate()) return;

    const end = { lastLogIndex: this.last, lastLogTerm: this.termAt(this.last) ?? 0 };
    for (const peer of this.peers)
      this.ask(peer, { type: "RequestVoteRequest", term, ...end }, async ({ reply }) => {
        if (!reply.voteGranted || votes.add(peer).size < this.majority) return;
        if (!this.is("leadsBeforeWrite")) await save();
        if (isCandidate()) this.lead();
      });
  }

  // A leader.

  lead() {
    this.role = "leader";
    this.nextIndex = new Map(this.peers.map((peer) => [peer, this.last + 1]));
    this.matchIndex = new Map(this.parts.servers.map((it) => [it, 0]));
    this.storedIndex = new Map(this.matchIndex);
    this.sendable = this.last;
    this.propose("noop");
    this.replicate();
    if (this.parts.disk.term < this.term) this.parts.noteEarly();
  }

  async propose(command: string, done?: () => void) {
    if (this.role !== "leader" || this.isStopped) return;
    const [term, index] = [this.term, this.last + 1];
    this.log.set(index, { term, command });
    this.waiting.set(`${index} ${term}`, done);
    const saved = this.write({ first: index, entries: [{ term, command }] });
    const send = () => {
      this.sendable = Math.max(this.sendable, index);
      this.replicate();
    };

    if (this.is("countsUnstored")) this.matchIndex.set(this.parts.me, index);
    if (this.is("sendsWhileWriting", "countsUnstored")) send();
    await saved;
    if (this.role !== "leader" || this.term !== term || this.isStopped) return;
    this.count(this.parts.me, index, true);
    if (this.sendable < index) send();
  }

  replicate() {
    this.setTimer(TIMEOUT / 3);
    for (const peer of this.peers) {
      const [request, end] = this.makeRequest((this.nextIndex.get(peer) ?? 1) - 1);
      // These designs send an entry again only after a rejection, so heartbeats name unconfirmed entries.
      const isOptimistic = this.is("heartbeatFromMemory", "countsHeartbeat");
      if (isOptimistic) this.nextIndex.set(peer, end + 1);
      this.ask(peer, request, (answer) => {
        if (this.role === "leader") this.onAnswer(peer, request, end, answer);
      });
    }
  }

  makeRequest(prevLogIndex: number): readonly [Request, end: number] {
    const { term, commitIndex: leaderCommit } = this;
    const { index: lastIncludedIndex, term: lastIncludedTerm, state } = this.snapshot;
    if (prevLogIndex < lastIncludedIndex) {
      const fields = { term, lastIncludedIndex, lastIncludedTerm, data: state };
      return [{ type: "InstallSnapshotRequest", ...fields }, lastIncludedIndex];
    }
    const end = Math.max(prevLogIndex, Math.min(prevLogIndex + MAX_ENTRIES, this.sendable));
    const entries = listRange(prevLogIndex + 1, end).map((index) => this.log.get(index) as Entry);
    const previous = { prevLogIndex, prevLogTerm: this.termAt(prevLogIndex) ?? 0 };
    return [{ type: "AppendEntriesRequest", term, ...previous, entries, leaderCommit }, end];
  }

  onAnswer(peer: string, request: Request, end: number, { reply, wasStored }: Answer) {
    const { success, conflictIndex = Infinity } = reply;
    const isUncounted = isHeartbeat(request) && this.is("heartbeatFromMemory");
    if (success && !isUncounted) this.count(peer, end, wasStored);
    // If the reply to the entries was lost, only another request for them can confirm them.
    const next =
      success && isUncounted ? 0 : Math.min(this.nextIndex.get(peer) ?? 1, conflictIndex);
    this.nextIndex.set(peer, Math.max((this.matchIndex.get(peer) ?? 0) + 1, next));
  }

  count(holder: string, end: number, isStored: boolean) {
    const raise = (indexes: Map<string, number>) =>
      indexes.set(holder, Math.max(indexes.get(holder) ?? 0, end));
    const findQuorum = (indexes: Map<string, number>) =>
      [...indexes.values()].sort((a, b) => b - a)[this.majority - 1] ?? 0;
    raise(this.matchIndex);
    if (isStored) raise(this.storedIndex);
    const index = findQuorum(this.matchIndex);
    if (this.termAt(index) !== this.term || index <= this.commitIndex) return;
    this.commit(index);
    if (index > findQuorum(this.storedIndex)) this.parts.noteEarly();
  }

  // Any server.

  commit(index: number) {
    while (this.commitIndex < index) {
      const { term, command } = this.log.get(++this.commitIndex) as Entry;
      this.parts.apply(this.commitIndex, command);
      if (command !== "noop") this.state.push(command);
      this.waiting.get(`${this.commitIndex} ${term}`)?.();
    }
  }

  compact() {
    const index = this.commitIndex;
    if (index === this.snapshot.index || this.isStopped) return;
    this.snapshot = { index, term: this.termAt(index) ?? 0, state: [...this.state] };
    for (const each of this.log.keys()) if (each <= index) this.log.delete(each);
    const cut = { deleteTo: index, isEarly: () => this.hasPromised(1, index) };
    if (this.is("cutBeforeSnapshot")) this.write(cut);
    this.write({ snapshot: this.snapshot });
    if (!this.is("cutBeforeSnapshot")) this.write(cut);
  }

  resetTimer() {
    this.setTimer(TIMEOUT * (0.7 + 0.6 * Math.random()));
  }

  setTimer(milliseconds: number) {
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

/** By the type of a request: the designs that store its term after its other writes. */
const LATE_TERMS = {
  RequestVoteRequest: [],
  AppendEntriesRequest: ["entriesBeforeTerm", "replyBeforeTerm", "termLast"],
  InstallSnapshotRequest: ["snapshotBeforeTerm"],
};

const isHeartbeat = (request: Request) => "entries" in request && request.entries.length === 0;

const withoutMark = ({ isEarly, ...change }: Write) => change;
