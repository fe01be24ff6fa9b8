/** A small Raft with one switch for each safe design, and for some known failures. */
import type { AdapterAnswer, AdapterRequest } from "../../../src/check.ts";
import type { DesignName } from "../../../trace-check/search/calls/cases.ts";

export type Switch =
  DesignName | "neverCommits" | "neverTellsCommit" | "idleLeader" | "keepsConflictingTail";

type Entry = { term: number; command: string | null };
type Disk = Pick<Server, "term" | "vote" | "campaigned" | "log" | "snapshot" | "role"> & {
  commit?: number;
};
type Position = `${"lastLog" | "prevLog" | "lastIncluded"}${"Index" | "Term"}`;

/** Each type has only some of these fields. */
type Message = Record<"type" | "from" | "to", string> &
  Record<Position | "term" | "leaderCommit" | "matchIndex" | "commit" | "commitTerm", number> &
  Record<"voteGranted" | "success", boolean> &
  Record<"entries" | "wire", Entry[]>;
type Call = AdapterRequest<Message, Disk>;
type Request = { id: string; index: number; term: number; isSent?: boolean };

const OFFERS = {
  snapshots: true,
  answers: true,
  reads: "quorum",
  writesLater: true,
  appliesLater: true,
} as const;

export function designsRaft(switches: readonly Switch[]): (call: Call) => AdapterAnswer {
  const servers = new Map<string, Server>();
  return (call) => {
    if (call.do === "start") servers.set(call.server, new Server(call, switches));
    return servers.get(call.server)?.answer(call) ?? {};
  };
}

/** It keeps its whole log, and shows only the part after its snapshot. Messages wait for the writes. */
class Server {
  readonly has: (name: Switch) => boolean;
  readonly me: string;
  readonly peers: readonly string[];
  role = "Follower";
  term = 0;
  vote: string | null = null;
  /** The last term in which it has campaigned. */
  campaigned = 0;
  log: Entry[] = [];
  snapshot = 0;
  commit = 0;
  applied: number;
  applicable = 0;
  votes = new Set<string>();
  match: Record<string, number> = {};
  next: Record<string, number> = {};
  stored: Disk;
  writes: { disk: Disk; sent: (Partial<Message> & { to: string })[] }[] = [];
  commands: Request[] = [];
  reads: Request[] = [];
  sent: (Partial<Message> & { to: string })[] = [];
  answered: ({ id: string; index: number } | { id: string; refused: true })[] = [];

  constructor({ server, servers, disk }: Call & { do: "start" }, switches: readonly Switch[]) {
    this.has = (name) => switches.includes(name);
    this.me = server;
    this.peers = servers.filter((id) => id !== server);
    Object.assign(this, disk);
    this.applied = this.snapshot;
    this.commit = Math.max(this.snapshot, this.commit);
    this.stored = this.toDisk();
  }

  get leads() {
    return this.role === "Leader";
  }

  termAt(index: number) {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1);
  }

  isQuorum(has: (id: string) => boolean) {
    return 2 * (1 + this.peers.filter(has).length) > 1 + this.peers.length;
  }

  send(to: string, type: string, fields: Partial<Message>) {
    this.sent.push({ type, from: this.me, to, term: this.term, ...fields });
  }

  toDisk(): Disk {
    const { term, vote, campaigned, log, snapshot } = this;
    const role = this.leads && this.has("resumesWithoutUnsent") ? "Leader" : "Follower";
    return { term, vote, campaigned, log, snapshot, role };
  }

  answer(call: Call): AdapterAnswer {
    this.sent = [];
    this.answered = [];
    const written = call.do === "flush" ? this.writes.shift() : undefined;
    if (written) this.stored = written.disk;
    else if (call.do === "timeout") this.campaign();
    else if (call.do === "heartbeat" && this.leads) this.replicate();
    else if (call.do === "receive") this.receive(call.message);
    else if (call.do === "propose") this.propose(call);
    else if (call.do === "read") this.read(call.id);
    else if (call.do === "apply") this.applied = Math.max(this.applied, this.applicable);
    else if (call.do === "snapshot") this.snapshot = this.applied;
    if (this.leads) this.advanceCommit();
    const appliesLate = this.leads && this.has("readsBeforeApply");
    if (!appliesLate || call.do === "heartbeat") this.applicable = this.commit;
    this.answerClients();
    if (this.has("commitOutlivesTerm")) this.storeCommit();

    const disk = this.toDisk();
    const latest = this.writes.at(-1)?.disk ?? this.stored;
    if ((Object.keys(disk) as (keyof Disk)[]).some((key) => disk[key] !== latest[key]))
      this.writes.push({ disk, sent: [] });
    this.writes.at(-1)?.sent.push(...this.sent.splice(0));
    return {
      state: this.show(),
      sent: [...(written?.sent ?? []), ...this.sent],
      answered: this.answered,
      disk: this.stored,
      pendingWrites: this.writes.length,
      pendingApplies: Number(this.applied < this.applicable),
      ...(call.do === "start" && { offers: OFFERS }),
    };
  }

  /** The commit index has a file of its own, which does not wait for the other writes. */
  storeCommit() {
    const common =
      this.stored.log.findLastIndex(({ term }, at) => term === this.termAt(at + 1)) + 1;
    this.stored = { ...this.stored, commit: Math.min(this.commit, common) };
  }

  show() {
    return {
      currentTerm: this.term,
      votedFor: this.vote,
      role: this.role,
      log: this.log.slice(this.snapshot),
      commitIndex: this.commit,
      lastApplied: this.applied,
      snapshotIndex: this.snapshot,
      snapshotTerm: this.termAt(this.snapshot),
    };
  }

  campaign() {
    if (this.leads) return;
    if (this.has("commitFromPreVote")) {
      const commit = Math.min(1, this.commit);
      const news = { term: this.term + 1, commit, commitTerm: this.termAt(commit) };
      for (const to of this.peers) this.send(to, "PreVote", news);
    }
    this.campaigned = ++this.term;
    this.vote = this.has("ownVoteNotRecorded") || this.has("soleVoterSkipsVote") ? null : this.me;
    this.role = "Candidate";
    this.votes = new Set();
    this.askForVotes();
    if (this.peers.length > 0) return;

    if (!this.has("soleVoterInMemory")) this.storeAtOnce();
    this.lead();
  }

  /** The writes that wait keep their places in the queue. */
  storeAtOnce() {
    this.stored = this.toDisk();
    for (const write of this.writes) write.disk = this.stored;
  }

  askForVotes() {
    const last = { lastLogIndex: this.log.length, lastLogTerm: this.termAt(this.log.length) };
    for (const to of this.peers) this.send(to, "RequestVote", last);
  }

  lead() {
    this.role = "Leader";
    this.match = {};
    this.next = {};
    this.append(null);
  }

  append(command: string | null) {
    this.log = [...this.log, { term: this.term, command }];
    if (!this.has("rejectsUnsent")) this.replicate();
  }

  propose({ id = "", command }: Call & { do: "propose" }) {
    if (!this.leads) return this.reject(id);
    this.commands.push({ id, index: this.log.length + 1, term: this.term, isSent: false });
    this.append(command);
  }

  reject(id: string): void {
    this.answered.push({ id, refused: true });
  }

  /** A read waits for an entry of its own, which confirms the leader. */
  read(id: string) {
    if (!this.leads) return this.reject(id);
    this.append(null);
    this.reads.push({ id, index: this.log.length, term: this.term });
  }

  replicate(peers = this.peers) {
    for (const command of this.commands) command.isSent = true;
    for (const to of peers) {
      const previous = this.next[to] ?? this.log.length - 1;
      if (previous < this.snapshot) {
        const last = {
          lastIncludedIndex: this.snapshot,
          lastIncludedTerm: this.termAt(this.snapshot),
        };
        this.send(to, "InstallSnapshot", { ...last, wire: this.log.slice(0, this.snapshot) });
        continue;
      }
      const entries = this.log.slice(previous);
      const isIdle = entries.length === 0 && this.has("idleLeader");
      const leaderCommit = isIdle || this.has("neverTellsCommit") ? 0 : this.commit;
      this.send(to, "AppendEntries", {
        prevLogIndex: previous,
        prevLogTerm: this.termAt(previous),
        entries,
        leaderCommit,
      });
    }
  }

  advanceCommit() {
    const { log } = this.stored;
    for (let index = log.length; index > this.commit && log[index - 1]?.term === this.term; index--)
      if (this.isQuorum((id) => (this.match[id] ?? 0) >= index)) this.commitAsLeader(index);
  }

  /** Two designs need an entry that only a later term commits. So their first leader resigns. */
  commitAsLeader(index: number) {
    const resigns =
      this.term === 1 && (this.has("commitOutlivesTerm") || this.has("commitFromPreVote"));
    if (resigns) this.role = "Follower";
    else if (!this.has("neverCommits")) this.commit = index;
  }

  answerClients() {
    this.commands = this.commands.filter(({ id, index, term, isSent }) => {
      if (this.termAt(index) === term) {
        if (!this.leads || index > this.applied) return true;
        this.answered.push({ id, index });
      } else if (!isSent) {
        if (this.writes.length > 0 || this.stored.log !== this.log) return true;
        this.answered.push({ id, refused: true });
      }
      return false;
    });
    this.reads = this.reads.filter(({ id, index, term }) => {
      if (!this.leads || term !== this.term) return false;
      const isEarly = this.has("readsBeforeApply") && this.termAt(this.applied) === term;
      if (index > (isEarly ? this.commit : this.applied)) return true;
      this.answered.push({ id, index: this.applied });
      return false;
    });
  }

  receive(message: Message) {
    const { type, from, term } = message;
    if (type === "PreVote") {
      if (!this.leads && this.termAt(message.commit) === message.commitTerm)
        this.commit = Math.max(this.commit, message.commit);
      return;
    }
    if (term > this.term) Object.assign(this, { term, vote: null, role: "Follower" });

    if (type === "RequestVote") this.answerCandidate(message);
    else if (term < this.term) this.takeLate(message);
    else if (type === "RequestVoteReply") {
      if (this.role !== "Candidate" || !message.voteGranted) return;
      this.votes.add(from);
      if (this.isQuorum((id) => this.votes.has(id))) this.lead();
    } else if (type === "AppendEntriesReply") {
      if (this.leads) this.takeReply(message);
    } else {
      this.role = "Follower";
      if (this.has("voteForKnownLeader")) this.vote = from;
      const reply =
        type === "AppendEntries" ? this.takeEntries(message) : this.takeSnapshot(message.wire);
      this.send(from, "AppendEntriesReply", reply);
    }
  }

  answerCandidate({ from, term, lastLogIndex, lastLogTerm }: Message) {
    const last = this.log.length;
    const isUpToDate = (lastLogTerm - this.termAt(last) || lastLogIndex - last) >= 0;
    const isFree = this.vote === null ? this.campaigned < term : this.vote === from;
    const voteGranted = term === this.term && isFree && isUpToDate;
    if (voteGranted) this.vote = from;
    this.send(from, "RequestVoteReply", { voteGranted });
  }

  takeLate({ type, from, wire = [] }: Message) {
    if (type.endsWith("Reply")) return;
    const last = this.log.length;
    const extendsLog = wire.length > last && (wire[last - 1]?.term ?? 0) === this.termAt(last);
    if (extendsLog && this.role === "Candidate" && this.has("candidateTakesSnapshot")) {
      this.takeSnapshot(wire);
      this.askForVotes();
    }
    this.send(from, "AppendEntriesReply", { success: false, lastLogIndex: 0 });
  }

  takeReply({ from, success, matchIndex, lastLogIndex }: Message) {
    if (success) this.match[from] = Math.max(this.match[from] ?? 0, matchIndex);
    this.next[from] = Math.max(
      this.match[from] ?? 0,
      success ? 0 : Math.min(lastLogIndex, this.log.length),
    );
    if (!success) this.replicate([from]);
  }

  takeEntries({ prevLogIndex, prevLogTerm, entries, leaderCommit }: Message) {
    const rejection = { success: false, lastLogIndex: this.commit };
    if (this.termAt(prevLogIndex) !== prevLogTerm) return rejection;
    for (const [offset, entry] of entries.entries()) {
      const index = prevLogIndex + offset + 1;
      if (this.termAt(index) === entry.term) continue;
      if (index <= this.commit) return rejection;
      this.log = [...this.log.slice(0, index - 1), entry];
    }
    const matchIndex = prevLogIndex + entries.length;
    this.commit = Math.max(this.commit, Math.min(leaderCommit, matchIndex));
    return { success: true, matchIndex };
  }

  takeSnapshot(entries: Entry[]) {
    const index = entries.length;
    if (index > this.commit) {
      const keepsTail =
        this.termAt(index) === entries.at(-1)?.term || this.has("keepsConflictingTail");
      this.log = [...entries, ...(keepsTail ? this.log.slice(index) : [])];
      this.snapshot = this.commit = this.applied = index;
    }
    return { success: true, matchIndex: index };
  }
}
