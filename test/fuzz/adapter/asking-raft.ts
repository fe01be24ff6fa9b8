/** A small Raft with pre-votes, late writes, a witness, and changes of its learners that it answers. */
import type { AdapterAnswer, AdapterOffers, AdapterRequest } from "../../../src/check.ts";

/** The bugs that a test can switch on. */
export type Flaw =
  | "takes the term of a pre-vote"
  | "takes the term of the asker"
  | "forgets its vote at a pre-vote"
  | "does not compare logs"
  | "grants stale pre-votes"
  | "needs one pre-vote"
  | "grants as a leader"
  | "grants as a follower"
  | "keeps asking under a leader"
  | "campaigns without asking when cut off"
  | "leads with a stalled disk"
  | "waits for all followers"
  | "leaks a place for each command"
  | "never answers a change"
  | "acknowledges a change at once"
  | "rejects a change that it makes"
  | "s3 ignores candidates"
  | "s3 never applies"
  | "s3 gets no entries"
  | "forgets its own vote"
  | "compacts at once";

interface Entry {
  readonly term: number;
  readonly command: string | null;
  readonly configuration?: { voters: readonly string[]; learners: readonly string[] };
}

interface Disk {
  readonly term: number;
  readonly vote: string | null;
  readonly log: readonly Entry[];
}

type End = { lastLogIndex: number; lastLogTerm: number };
type Body =
  | ({ type: "PreVoteRequest" | "RequestVoteRequest" } & End)
  | { type: "PreVoteResponse" | "RequestVoteResponse"; voteGranted: boolean }
  | ({ type: "AppendEntriesRequest"; entries: Entry[]; leaderCommit: number } & {
      prevLogIndex: number;
      prevLogTerm: number;
    })
  | { type: "AppendEntriesResponse"; success: boolean; matchIndex: number };
type Message = Body & { from: string; to: string; term: number };
type Request = AdapterRequest<Message, Disk>;

const TIMEOUT = 5;
const PLACES = 150;

class Server {
  readonly #id: string;
  readonly #voters: readonly string[];
  readonly #witnesses: readonly string[];
  readonly #flaws: readonly Flaw[];
  #random: number;
  #disk: Disk;
  #term: number;
  #vote: string | null;
  #log: Entry[];
  #role = "Follower";
  #commit = 0;
  #applied = 0;
  #now = 0;
  #timerAt = 0;
  #leaderHeardAt = -Infinity;
  #rounds = 0;
  #places = 0;
  #granters = new Set<string>();
  #peers = new Map<string, { next: number; match: number; heardAt: number }>();
  readonly #clients = new Map<Entry, string>();
  readonly #writes: { disk: Disk; waiting: Message[]; since: number }[] = [];
  readonly #sent: Message[] = [];
  readonly #answered: { id: string; index?: number; refused?: true }[] = [];

  constructor(start: Request & { do: "start" }, flaws: readonly Flaw[], offers: AdapterOffers) {
    this.#id = start.server;
    this.#voters = start.voters ?? start.servers;
    this.#witnesses = offers.witnesses ?? [];
    this.#flaws = flaws;
    this.#disk = start.disk ?? { term: 0, vote: null, log: [] };
    [this.#term, this.#vote, this.#log] = [this.#disk.term, this.#disk.vote, [...this.#disk.log]];
    this.#random = 1 + 10 * (start.seed ?? 0) + start.servers.indexOf(this.#id) + 1000 * this.#term;
    this.#resetTimer();
  }

  handle(call: Request, { writesLater }: AdapterOffers): AdapterAnswer {
    const [stored, shown] = [this.#disk, this.#log];
    if (call.do === "tick") this.#tick();
    if (call.do === "receive") this.#receive(call.message);
    if (call.do === "propose") this.#propose(call.command);
    if (call.do === "change") this.#change(call.learners, call.id);
    if (call.do === "flush") this.#flush();
    while (!writesLater && this.#writes.length > 0) this.#flush();
    this.#commitAndApply();

    const isUnchanged = shown === this.#log && call.do !== "start";
    const state = {
      currentTerm: this.#term,
      votedFor: this.#vote,
      role: this.#role,
      log: isUnchanged ? [this.#log.length + 1, []] : this.#log,
      commitIndex: this.#commit,
      lastApplied: this.#applied,
    };
    const isCompacted = this.#has("compacts at once") && this.#applied > 0;
    const snapshot = { log: [], snapshotIndex: this.#applied, snapshotTerm: this.#term };
    return {
      state: isCompacted ? { ...state, ...snapshot } : state,
      sent: this.#sent.splice(0),
      answered: this.#answered.splice(0),
      disk: stored === this.#disk && call.do !== "start" ? null : this.#disk,
      pendingWrites: this.#writes.length,
      machine: this.#witnesses.includes(this.#id) ? "none" : this.#applied,
    };
  }

  #has(flaw: Flaw): boolean {
    return this.#flaws.includes(flaw);
  }

  get #end(): End {
    return { lastLogIndex: this.#log.length, lastLogTerm: this.#termAt(this.#log.length) };
  }

  get #others(): readonly string[] {
    const { learners = [] } = this.#log.findLast((it) => it.configuration)?.configuration ?? {};
    return [...this.#voters, ...learners].filter((each) => each !== this.#id);
  }

  #termAt(index: number): number {
    return this.#log[index - 1]?.term ?? 0;
  }

  #isMajority(agrees: (voter: string) => boolean): boolean {
    return 2 * this.#voters.filter(agrees).length > this.#voters.length;
  }

  #peer(id: string) {
    const peer = this.#peers.get(id) ?? { next: this.#log.length, match: 0, heardAt: this.#now };
    this.#peers.set(id, peer);
    return peer;
  }

  #resetTimer(): void {
    this.#random = (this.#random * 48271) % 2147483647;
    this.#timerAt = this.#now + TIMEOUT + ((this.#random >> 8) % TIMEOUT);
  }

  #write(): void {
    const disk = { term: this.#term, vote: this.#vote, log: this.#log };
    this.#writes.push({ disk, waiting: [], since: this.#now });
  }

  #flush(): void {
    const { disk = this.#disk, waiting = [] } = this.#writes.shift() ?? {};
    this.#disk = disk;
    this.#sent.push(...waiting);
    if (this.#role === "Candidate" && disk.term === this.#term) this.#count(this.#id);
  }

  /** A leader sends only stored entries, so its requests need not wait. */
  #send(to: string, body: Body, term = this.#term): void {
    const waiting = body.type === "AppendEntriesRequest" ? undefined : this.#writes.at(-1)?.waiting;
    (waiting ?? this.#sent).push({ ...body, from: this.#id, to, term });
  }

  #tick(): void {
    this.#now++;
    if (this.#role === "Leader") this.#lead();
    else if (this.#now >= this.#timerAt) this.#ask();
  }

  #lead(): void {
    const isHeard = (id: string) =>
      id === this.#id || this.#now - this.#peer(id).heardAt <= 3 * TIMEOUT;
    const waited = this.#now - (this.#writes[0]?.since ?? this.#now);
    const isStalled = waited > 2 * TIMEOUT && !this.#has("leads with a stalled disk");
    if (this.#isMajority(isHeard) && !isStalled) this.#replicate();
    else this.#follow(this.#term);
  }

  #ask(): void {
    this.#resetTimer();
    const mayLead = this.#voters.includes(this.#id) && !this.#witnesses.includes(this.#id);
    const isSilent = this.#id === "s3" && this.#has("s3 ignores candidates");
    if (!mayLead || isSilent || this.#writes.length > 0) return;
    [this.#role, this.#granters, this.#leaderHeardAt] = ["PreCandidate", new Set(), -Infinity];
    for (const to of this.#voters.filter((each) => each !== this.#id))
      this.#send(to, { type: "PreVoteRequest", ...this.#end }, this.#term + 1);
    if (++this.#rounds > 1 && this.#has("campaigns without asking when cut off")) this.#campaign();
    else this.#countPreVote(this.#id);
  }

  #countPreVote(voter: string): void {
    this.#granters.add(voter);
    const isEnough = this.#granters.size > 1 && this.#has("needs one pre-vote");
    if (isEnough || this.#isMajority((each) => this.#granters.has(each))) this.#campaign();
  }

  #campaign(): void {
    [this.#role, this.#vote, this.#granters] = ["Candidate", this.#id, new Set()];
    this.#term++;
    this.#resetTimer();
    this.#write();
    for (const to of this.#voters.filter((each) => each !== this.#id))
      this.#send(to, { type: "RequestVoteRequest", ...this.#end });
  }

  #count(voter: string): void {
    if (voter !== this.#id || !this.#has("forgets its own vote")) this.#granters.add(voter);
    if (!this.#isMajority((each) => this.#granters.has(each))) return;
    [this.#role, this.#peers] = ["Leader", new Map()];
    this.#append({ term: this.#term, command: null });
  }

  #follow(term: number): void {
    if (this.#role === "Leader") this.#resetTimer();
    [this.#role, this.#leaderHeardAt] = ["Follower", -Infinity];
    if (term === this.#term) return;
    [this.#term, this.#vote] = [term, null];
    this.#write();
  }

  #append(entry: Entry): void {
    this.#log = [...this.#log, entry];
    this.#write();
  }

  #propose(command: string): void {
    if (this.#role !== "Leader") return;
    if (this.#has("leaks a place for each command") && ++this.#places > PLACES) return;
    this.#append({ term: this.#term, command });
  }

  #change(wanted: readonly string[], id: string | undefined): void {
    const isBusy = this.#log.slice(this.#commit).some(({ configuration }) => configuration);
    const isTaken = this.#role === "Leader" && !isBusy && this.#termAt(this.#commit) === this.#term;
    const learners = wanted.filter((each) => !this.#voters.includes(each));
    const configuration = { voters: this.#voters, learners };
    const entry = { term: this.#term, command: null, configuration };
    if (isTaken) this.#append(entry);

    if (id === undefined || (isTaken && this.#has("never answers a change"))) return;
    if (!isTaken || this.#has("rejects a change that it makes"))
      this.#answered.push({ id, refused: true });
    else if (this.#has("acknowledges a change at once"))
      this.#answered.push({ id, index: this.#log.length });
    else this.#clients.set(entry, id);
  }

  get #storedLength(): number {
    return this.#disk.log.findLastIndex(({ term }, at) => term === this.#termAt(at + 1)) + 1;
  }

  #replicate(): void {
    for (const to of this.#others) {
      const prevLogIndex = Math.min(this.#peer(to).next - 1, this.#storedLength);
      const isStarved = to === "s3" && this.#has("s3 gets no entries");
      const entries = this.#log
        .slice(prevLogIndex, isStarved ? prevLogIndex : this.#storedLength)
        .map((entry) => (this.#witnesses.includes(to) ? { ...entry, command: null } : entry));
      const previous = { prevLogIndex, prevLogTerm: this.#termAt(prevLogIndex) };
      this.#send(to, {
        type: "AppendEntriesRequest",
        ...previous,
        entries,
        leaderCommit: this.#commit,
      });
    }
  }

  #commitAndApply(): void {
    for (let at = this.#storedLength; this.#role === "Leader" && at > this.#commit; at--) {
      const holds = (id: string) => id === this.#id || this.#peer(id).match >= at;
      const isEnough = this.#has("waits for all followers")
        ? this.#voters.every(holds)
        : this.#isMajority(holds);
      if (isEnough && this.#termAt(at) === this.#term) this.#commit = at;
    }
    const isIdle = this.#id === "s3" && this.#has("s3 never applies");
    while (this.#applied < this.#commit && !isIdle && !this.#witnesses.includes(this.#id)) {
      const id = this.#clients.get(this.#log[this.#applied++] as Entry);
      if (id !== undefined) this.#answered.push({ id, index: this.#applied });
    }
  }

  #isUpToDate({ lastLogIndex, lastLogTerm }: End): boolean {
    return (lastLogTerm - this.#end.lastLogTerm || lastLogIndex - this.#log.length) >= 0;
  }

  #receive(m: Message): void {
    const isCandidate = m.type === "PreVoteRequest" || m.type === "RequestVoteRequest";
    if (isCandidate && this.#id === "s3" && this.#has("s3 ignores candidates")) return;
    if (m.type === "PreVoteRequest") this.#answerPreVote(m);
    else if (m.type === "PreVoteResponse" && m.voteGranted) this.#takePreVote(m);
    else this.#receiveInTerm(m);
  }

  #takePreVote({ term, from }: Message): void {
    const isAsking = this.#role === "PreCandidate" || this.#has("keeps asking under a leader");
    if (isAsking && term === this.#term + 1) this.#countPreVote(from);
  }

  #answerPreVote(m: Message & End): void {
    const hearsLeader =
      this.#role === "Leader"
        ? !this.#has("grants as a leader")
        : this.#now - this.#leaderHeardAt < TIMEOUT && !this.#has("grants as a follower");
    const voteGranted =
      !hearsLeader &&
      (m.term > this.#term || this.#has("grants stale pre-votes")) &&
      (this.#isUpToDate(m) || this.#has("does not compare logs"));
    if (m.term > this.#term && this.#has("takes the term of a pre-vote")) this.#follow(m.term);
    if (m.term - 1 > this.#term && this.#has("takes the term of the asker"))
      this.#follow(m.term - 1);
    if (this.#has("forgets its vote at a pre-vote")) this.#vote = null;
    this.#send(m.from, { type: "PreVoteResponse", voteGranted }, voteGranted ? m.term : this.#term);
  }

  #receiveInTerm(m: Message): void {
    if (m.term > this.#term) this.#follow(m.term);
    const isCurrent = m.term === this.#term;
    if (m.type === "RequestVoteRequest") {
      const voteGranted = isCurrent && (this.#vote ?? m.from) === m.from && this.#isUpToDate(m);
      if (voteGranted) {
        [this.#vote, this.#role] = [m.from, "Follower"];
        this.#resetTimer();
        this.#write();
      }
      this.#send(m.from, { type: "RequestVoteResponse", voteGranted });
    } else if (m.type === "AppendEntriesRequest") {
      const success = isCurrent && this.#takeEntries(m);
      const matchIndex = success ? m.prevLogIndex + m.entries.length : this.#commit;
      this.#send(m.from, { type: "AppendEntriesResponse", success, matchIndex });
    } else if (isCurrent) this.#takeReply(m);
  }

  #takeReply(m: Message): void {
    if (m.type === "RequestVoteResponse" && m.voteGranted && this.#role === "Candidate")
      this.#count(m.from);
    if (m.type !== "AppendEntriesResponse" || this.#role !== "Leader") return;
    const peer = this.#peer(m.from);
    peer.heardAt = this.#now;
    if (m.success) peer.match = Math.max(peer.match, m.matchIndex);
    peer.next = Math.min(Math.max(peer.match, m.matchIndex), this.#log.length) + 1;
  }

  #takeEntries(m: Message & { type: "AppendEntriesRequest" }): boolean {
    [this.#role, this.#leaderHeardAt, this.#rounds] = ["Follower", this.#now, 0];
    this.#resetTimer();
    const { prevLogIndex, entries } = m;
    if (prevLogIndex > this.#log.length || this.#termAt(prevLogIndex) !== m.prevLogTerm)
      return false;
    if (entries.some(({ term }, at) => term !== this.#termAt(prevLogIndex + at + 1))) {
      this.#log = [...this.#log.slice(0, prevLogIndex), ...entries];
      this.#write();
    }
    this.#commit = Math.max(this.#commit, Math.min(m.leaderCommit, prevLogIndex + entries.length));
    return true;
  }
}

/** The Raft as a function from a call to its answer. */
export function askingRaft(flaw: Flaw | readonly Flaw[] = [], more: AdapterOffers = {}) {
  const offers = { seed: true, ticks: true, electionTicks: TIMEOUT, ...more };
  const servers = new Map<string, Server>();
  return (call: Request): AdapterAnswer => {
    if (call.do === "start") servers.set(call.server, new Server(call, [flaw].flat(), offers));
    const answer = servers.get(call.server)?.handle(call, offers) ?? {};
    return call.do === "start" ? { ...answer, offers } : answer;
  };
}

export type AskingRaft = ReturnType<typeof askingRaft>;
