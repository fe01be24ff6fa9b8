/** A small Raft with ticks, late writes, late applies, answers, reads, transfers and changes of members. */
import type { AdapterAnswer, AdapterRequest } from "../../../src/check.ts";

/** The bugs that a test can switch on. */
export type Flaw =
  | "acknowledges before it writes"
  | "does not store an adopted term"
  | "does not store its vote"
  | "commits entries of earlier terms"
  | "serves reads without a quorum"
  | "answers before it commits"
  | "never answers"
  | "rejects reads after a change"
  | "takes no command after a change"
  | "makes only one change"
  | "rejects transfers"
  | "ignores TimeoutNow"
  | "ignores a failed write"
  | "drops early reads"
  | "rejects the votes of a transfer"
  | "forwards a transfer to itself"
  | "begins a transfer to a learner"
  | "resets its timer for every candidate"
  | "resends in a storm"
  | "never backs off"
  | "resends only with a command"
  | "commits only with entries"
  | "always finds its quorum lost"
  | "forgets itself in its quorum"
  | "counts learners in its quorum"
  | "needs s2 to commit"
  | "rejects its clients at a stop"
  | Design;

/** These are safe. A sole voter that commits in memory may show that at once, or once it is stored. */
type Design =
  | "commits with half of the voters"
  | "commits alone in memory"
  | "shows only stored commits"
  | "writes at once while it is alone";

interface Entry {
  readonly term: number;
  readonly command: string | null;
  readonly configuration?: {
    readonly voters: readonly string[];
    readonly learners: readonly string[];
  };
}

interface Disk {
  readonly term: number;
  readonly vote: string | null;
  readonly log: readonly Entry[];
}

type Body =
  | { type: "RequestVoteRequest"; lastLogIndex: number; lastLogTerm: number; wire: boolean }
  | { type: "RequestVoteResponse"; voteGranted: boolean }
  | { type: "TimeoutNow" }
  | { type: "Handover"; wire: string }
  | {
      type: "AppendEntriesRequest";
      prevLogIndex: number;
      prevLogTerm: number;
      entries: Entry[];
      leaderCommit: number;
      wire: number;
    }
  | { type: "AppendEntriesResponse"; success: boolean; matchIndex: number; wire: number };
type Message = Body & { from: string; to: string; term: number };
export type Request = AdapterRequest<Message, Disk, "stop">;

const ELECTION_TICKS = 4;
const STORM = 300;
const OFFERS = {
  seed: true,
  members: "append",
  handover: true,
  answers: true,
  reads: "quorum",
  writesLater: true,
  appliesLater: true,
  ticks: true,
  electionTicks: ELECTION_TICKS,
  storageFails: true,
  handoverAnywhere: true,
  everyRead: true,
  slowClock: true,
} as const;

class Server {
  readonly #id: string;
  readonly #firstVoters: readonly string[];
  readonly #flaws: ReadonlySet<Flaw>;
  #random: number;
  #disk: Disk;
  #term: number;
  #vote: string | null;
  readonly #log: Entry[];
  #role = "Follower";
  #commit = 0;
  #applied = 0;
  #ticksLeft = 0;
  #heartbeats = 0;
  /** Who has sent a message since the leader last checked its quorum. */
  readonly #heard = new Set<string>();
  #leader: string | null = null;
  #storageFails = false;
  #hasStopped = false;
  #isTransferring = false;
  /** While this is above 0, a leader answers each reply with new requests, and counts none. */
  #stormLeft = 0;
  /**
   * A leader numbers its requests, so that it knows which replies answer requests sent after a
   * read.
   */
  #round = 0;
  #votes = new Set<string>();
  #peers = new Map<string, { next: number; match: number; round: number }>();
  #reads: { id: string; round: number; index: number }[] = [];
  readonly #clients = new Map<string, string>();
  readonly #writes: { disk: Disk; after: (() => void)[] }[] = [];
  readonly #sent: Message[] = [];
  readonly #answered: { id: string; index?: number; refused?: true }[] = [];

  constructor(start: Request & { do: "start" }, flaws: ReadonlySet<Flaw>) {
    this.#id = start.server;
    this.#firstVoters = start.voters ?? start.servers;
    this.#flaws = flaws;
    this.#disk = start.disk ?? { term: 0, vote: null, log: [] };
    this.#term = this.#disk.term;
    this.#vote = this.#disk.vote;
    this.#log = [...this.#disk.log];
    this.#random = 1 + 10 * (start.seed ?? 0) + start.servers.indexOf(this.#id);
    this.#resetTimer();
  }

  handle(request: Request, writesLater: boolean): AdapterAnswer {
    const applied: Entry[] = [];
    if (request.do === "tick" && this.#role !== "Leader" && --this.#ticksLeft > 0) return {};
    if (request.do === "tick") this.#role === "Leader" ? this.#heartbeat() : this.#campaign();
    if (request.do === "receive") this.#receive(request.message);
    if (request.do === "propose") this.#propose(request.command, request.id ?? "");
    if (request.do === "read") this.#read(request.id);
    if (request.do === "change") this.#change(request.voters, request.learners);
    if (request.do === "handover") this.#handOver(request.to);
    if (request.do === "failStorage") this.#storageFails = true;
    if (request.do === "flush") this.#flush();
    if (request.do === "stop") this.#stop();
    if (this.#isAlone && this.#flaws.has("writes at once while it is alone")) this.#writeAtOnce();
    while (!writesLater && this.#writes.length > 0 && !this.#hasStopped) this.#flush();
    if (request.do === "apply") applied.push(...this.#applyOne());
    if (this.#role === "Leader") this.#lead();
    const state = { currentTerm: this.#term, votedFor: this.#vote, role: this.#role };
    return {
      state: {
        ...state,
        log: this.#log,
        commitIndex: this.#shownCommit,
        lastApplied: this.#applied,
      },
      sent: this.#sent.splice(0),
      applied,
      answered: this.#answered.splice(0),
      disk: this.#disk,
      stopped: this.#hasStopped,
      pendingWrites: this.#hasStopped ? 0 : this.#writes.length,
      pendingApplies: Math.max(0, this.#storedCommit - this.#applied),
      coverage: [`${request.do} ${this.#role}`],
    };
  }

  get #isAlone(): boolean {
    return this.#voters.join() === this.#id;
  }

  get #commitsInMemory(): boolean {
    return this.#flaws.has("commits alone in memory");
  }

  get #storedCommit(): number {
    if (!this.#commitsInMemory) return this.#commit;
    const unstored = this.#log.findIndex(({ term }, at) => this.#disk.log[at]?.term !== term);
    return Math.min(this.#commit, unstored < 0 ? Infinity : unstored);
  }

  get #shownCommit(): number {
    return this.#flaws.has("shows only stored commits") ? this.#storedCommit : this.#commit;
  }

  /** The writes keep their places in the queue. */
  #writeAtOnce(): void {
    this.#disk = this.#writes.at(-1)?.disk ?? this.#disk;
    for (const write of this.#writes) write.disk = this.#disk;
  }

  #stop(): void {
    if (!this.#flaws.has("rejects its clients at a stop")) return;
    for (const { command } of this.#log.slice(this.#commit)) {
      const id = this.#clients.get(command ?? "");
      if (id !== undefined) this.#answered.push({ id, refused: true });
    }
  }

  get #lastChange(): number {
    return this.#log.findLastIndex(({ configuration }) => configuration) + 1;
  }

  get #voters(): readonly string[] {
    return this.#log[this.#lastChange - 1]?.configuration?.voters ?? this.#firstVoters;
  }

  get #learners(): readonly string[] {
    return this.#log[this.#lastChange - 1]?.configuration?.learners ?? [];
  }

  /** A removed server is needed until its removal is committed. */
  get #isNeeded(): boolean {
    return this.#voters.includes(this.#id) || this.#lastChange > this.#commit;
  }

  get #countsAnyEntry(): boolean {
    return this.#flaws.has("commits entries of earlier terms");
  }

  #hasQuorum(agrees: (voter: string) => boolean): boolean {
    return 2 * this.#voters.filter(agrees).length > this.#voters.length;
  }

  #termAt(index: number): number {
    return this.#log[index - 1]?.term ?? 0;
  }

  #resetTimer(): void {
    this.#random = (this.#random * 48271) % 2147483647;
    this.#ticksLeft = ELECTION_TICKS + ((this.#random >> 8) % ELECTION_TICKS);
  }

  #write(): void {
    // With this flaw, a term reaches the disk only together with a vote.
    const skipsTerm = this.#flaws.has("does not store an adopted term") && this.#vote === null;
    const last = this.#writes.at(-1)?.disk ?? this.#disk;
    const { term, vote } = skipsTerm ? last : { term: this.#term, vote: this.#vote };
    this.#writes.push({ disk: { term, vote, log: [...this.#log] }, after: [] });
  }

  #afterWrites(act: () => void): void {
    const last = this.#writes.at(-1);
    if (last === undefined) act();
    else last.after.push(act);
  }

  #flush(): void {
    const write = this.#writes.shift();
    if (!this.#storageFails) this.#disk = write?.disk ?? this.#disk;
    this.#hasStopped = this.#storageFails && !this.#flaws.has("ignores a failed write");
    this.#storageFails = false;
    if (this.#hasStopped) return;
    for (const act of write?.after ?? []) act();
  }

  #send(to: string, body: Body): void {
    const message = { ...body, from: this.#id, to, term: this.#term };
    const isEarly = this.#flaws.has("acknowledges before it writes") && "success" in body;
    const isParallel = body.type === "AppendEntriesRequest" && !this.#commitsInMemory;
    if (isEarly || isParallel) this.#sent.push(message);
    else this.#afterWrites(() => this.#sent.push(message));
  }

  #handOver(to: string): void {
    if (this.#flaws.has("rejects transfers")) return;
    if (this.#role !== "Leader") {
      const wire = this.#flaws.has("forwards a transfer to itself") ? this.#id : to;
      if (this.#leader !== null) this.#send(this.#leader, { type: "Handover", wire });
      return;
    }
    this.#isTransferring =
      this.#flaws.has("begins a transfer to a learner") && this.#learners.includes(to);
    if (to !== this.#id && (this.#voters.includes(to) || this.#isTransferring))
      this.#send(to, { type: "TimeoutNow" });
  }

  #campaign(isTransfer = false): void {
    this.#resetTimer();
    if (!this.#isNeeded) return;
    const term = ++this.#term;
    [this.#role, this.#vote, this.#votes] = ["Candidate", this.#id, new Set()];
    this.#write();
    this.#afterWrites(() => term === this.#term && this.#countVote(this.#id));
    const end = { lastLogIndex: this.#log.length, lastLogTerm: this.#termAt(this.#log.length) };
    for (const voter of this.#voters) {
      if (voter !== this.#id)
        this.#send(voter, { type: "RequestVoteRequest", ...end, wire: isTransfer });
    }
  }

  #countVote(voter: string): void {
    this.#votes.add(voter);
    if (this.#role !== "Candidate" || !this.#hasQuorum((each) => this.#votes.has(each))) return;
    [this.#role, this.#peers, this.#reads] = ["Leader", new Map(), []];
    if (this.#flaws.has("resends in a storm")) this.#stormLeft = STORM;
    this.#append({ term: this.#term, command: null });
  }

  #peer(id: string) {
    const peer = this.#peers.get(id) ?? { next: this.#log.length, match: 0, round: 0 };
    this.#peers.set(id, peer);
    return peer;
  }

  #append(entry: Entry): void {
    const index = this.#log.push(entry);
    this.#write();
    this.#afterWrites(() => {
      if (entry.term === this.#term) this.#peer(this.#id).match = index;
    });
    this.#replicate();
  }

  #heartbeat(): void {
    this.#replicate();
    const checksQuorum = ++this.#heartbeats % (ELECTION_TICKS + 2) === 0;
    if (checksQuorum && this.#findsQuorumLost()) this.#role = "Follower";
    if (!this.#flaws.has("resends only with a command")) return;
    for (const message of this.#sent) if ("entries" in message) message.entries = [];
  }

  #findsQuorumLost(): boolean {
    const heard = [...this.#heard];
    this.#heard.clear();
    const isLost = (among: readonly string[], own: number) =>
      2 * (own + heard.filter((id) => among.includes(id)).length) <= among.length;

    if (this.#flaws.has("forgets itself in its quorum")) return isLost(this.#voters, 0);
    if (this.#flaws.has("counts learners in its quorum"))
      return isLost([...this.#voters, ...this.#learners], 1);
    return this.#flaws.has("always finds its quorum lost");
  }

  #replicate(): void {
    this.#peer(this.#id).round = ++this.#round;
    for (const voter of [...this.#voters, ...this.#learners].filter((each) => each !== this.#id)) {
      const previous = this.#peer(voter).next - 1;
      this.#send(voter, {
        type: "AppendEntriesRequest",
        prevLogIndex: previous,
        prevLogTerm: this.#termAt(previous),
        // That flaw shows only if an old entry can arrive without the leader's own.
        entries: this.#log.slice(previous, this.#countsAnyEntry ? previous + 1 : undefined),
        leaderCommit: this.#commit,
        wire: this.#round,
      });
    }
  }

  #propose(command: string, id: string): void {
    const isStuck = this.#flaws.has("takes no command after a change") && this.#lastChange > 0;
    if (this.#role !== "Leader" || isStuck || this.#isTransferring) {
      this.#answered.push({ id, refused: true });
      return;
    }
    this.#append({ term: this.#term, command });
    if (this.#flaws.has("answers before it commits"))
      this.#answered.push({ id, index: this.#log.length });
    else if (!this.#flaws.has("never answers")) this.#clients.set(command, id);
  }

  get #hasCommittedInTerm(): boolean {
    return this.#role === "Leader" && this.#termAt(this.#commit) === this.#term;
  }

  #read(id: string): void {
    if (
      !this.#hasCommittedInTerm ||
      (this.#flaws.has("rejects reads after a change") && this.#lastChange > 0)
    ) {
      if (this.#flaws.has("drops early reads") && this.#role === "Leader") return;
      this.#answered.push({ id, refused: true });
      return;
    }
    this.#replicate();
    const round = this.#flaws.has("serves reads without a quorum") ? 0 : this.#round;
    this.#reads.push({ id, round, index: this.#commit });
  }

  #change(wanted: readonly string[], wantedLearners: readonly string[]): void {
    if (!this.#hasCommittedInTerm || this.#lastChange > this.#commit) return;
    if (this.#flaws.has("makes only one change") && this.#lastChange > 0) return;
    const now = this.#voters;
    const added = wanted.find((each) => !now.includes(each));
    const removed = now.find((each) => !wanted.includes(each));
    const voters = added ? [...now, added] : now.filter((each) => each !== removed);
    const learners = wantedLearners.filter((each) => !voters.includes(each));
    if (voters.length === now.length && learners.length === 0) return;
    this.#append({ term: this.#term, command: null, configuration: { voters, learners } });
  }

  #applyOne(): readonly Entry[] {
    const entry = this.#log[this.#applied++];
    const id = this.#clients.get(entry?.command ?? "");
    if (id !== undefined) this.#answered.push({ id, index: this.#applied });
    return entry ? [entry] : [];
  }

  /** What a leader does after each call. */
  #lead(): void {
    if (this.#isAlone && this.#commitsInMemory) this.#commit = this.#log.length;
    const countHolders = (index: number) =>
      this.#voters.filter((voter) => this.#peer(voter).match >= index).length;
    const extra = this.#flaws.has("commits with half of the voters") ? 1 : 0;
    const isStored = (index: number) =>
      2 * countHolders(index) + extra > this.#voters.length &&
      (!this.#flaws.has("needs s2 to commit") || this.#peer("s2").match >= index);
    for (let index = this.#log.length; index > this.#commit; index--) {
      const counts = this.#termAt(index) === this.#term || this.#countsAnyEntry;
      if (counts && isStored(index)) this.#commit = index;
    }
    this.#reads = this.#reads.filter(({ id, round, index }) => {
      const isConfirmed = this.#hasQuorum((voter) => this.#peer(voter).round >= round);
      if (!isConfirmed || this.#applied < index) return true;
      this.#answered.push({ id, index: this.#applied });
      return false;
    });
    if (!this.#isNeeded) this.#role = "Follower";
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  #receive(m: Message): void {
    this.#heard.add(m.from);
    if (m.term > this.#term) {
      [this.#term, this.#vote, this.#role] = [m.term, null, "Follower"];
      this.#write();
    }
    const isCurrent = m.term === this.#term;
    if (m.type === "RequestVoteRequest") {
      const last = this.#log.length;
      const lastTerm = this.#termAt(last);
      const isUpToDate =
        m.lastLogTerm > lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex >= last);
      const isHeard = isCurrent && !(m.wire && this.#flaws.has("rejects the votes of a transfer"));
      const voteGranted = isHeard && (this.#vote ?? m.from) === m.from && isUpToDate;
      if (this.#flaws.has("resets its timer for every candidate")) this.#resetTimer();
      if (voteGranted) {
        this.#vote = m.from;
        if (!this.#flaws.has("does not store its vote")) this.#write();
        this.#resetTimer();
      }
      this.#send(m.from, { type: "RequestVoteResponse", voteGranted });
    } else if (m.type === "AppendEntriesRequest") {
      const success = isCurrent && this.#follow(m);
      const matchIndex = success ? m.prevLogIndex + m.entries.length : this.#commit;
      const wire = isCurrent ? m.wire : 0;
      this.#send(m.from, { type: "AppendEntriesResponse", success, matchIndex, wire });
    } else if (isCurrent && m.type === "TimeoutNow") {
      if (!this.#flaws.has("ignores TimeoutNow") && this.#voters.includes(this.#id))
        this.#campaign(true);
    } else if (m.type === "Handover") {
      if (this.#role === "Leader") this.#handOver(m.wire);
    } else if (
      m.type === "AppendEntriesResponse" &&
      this.#role === "Leader" &&
      this.#stormLeft > 0
    ) {
      this.#stormLeft--;
      this.#replicate();
    } else if (isCurrent && m.type === "RequestVoteResponse" && m.voteGranted) {
      this.#countVote(m.from);
    } else if (isCurrent && m.type === "AppendEntriesResponse" && this.#role === "Leader") {
      const peer = this.#peer(m.from);
      if (m.success) peer.round = Math.max(peer.round, m.wire);
      if (m.success) peer.match = Math.max(peer.match, m.matchIndex);
      if (m.success || !this.#flaws.has("never backs off"))
        peer.next = Math.min(Math.max(peer.match, m.matchIndex), this.#log.length) + 1;
    }
  }

  #follow(m: Message & { type: "AppendEntriesRequest" }): boolean {
    [this.#role, this.#leader] = ["Follower", m.from];
    this.#resetTimer();
    if (m.prevLogIndex > this.#log.length || this.#termAt(m.prevLogIndex) !== m.prevLogTerm)
      return false;
    const firstNew = m.entries.findIndex(
      ({ term }, offset) => this.#termAt(m.prevLogIndex + offset + 1) !== term,
    );
    if (firstNew >= 0) {
      this.#log.splice(m.prevLogIndex + firstNew, Infinity, ...m.entries.slice(firstNew));
      this.#write();
    }
    if (this.#flaws.has("commits only with entries") && m.entries.length === 0) return true;
    const covered = Math.min(m.leaderCommit, m.prevLogIndex + m.entries.length);
    this.#commit = Math.max(this.#commit, covered);
    return true;
  }
}

/** The Raft as a function from a call to its answer. */
export function smallRaft(flaw: Flaw | readonly Flaw[] = [], writesLater = true) {
  const flaws = new Set([flaw].flat());
  const servers = new Map<string, Server>();
  return (request: Request): AdapterAnswer => {
    if (request.do === "start") servers.set(request.server, new Server(request, flaws));
    const answer = servers.get(request.server)?.handle(request, writesLater) ?? {};
    return request.do === "start" ? { ...answer, offers: { ...OFFERS, writesLater } } : answer;
  };
}
