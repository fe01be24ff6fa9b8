/** A small Raft with snapshots and its own election timer. Its messages wait for its writes. */
import type { AdapterAnswer, AdapterRequest } from "../../../src/check.ts";

/** What a test can switch on. */
export type Habit =
  // These are safe.
  | "writes later"
  | "stores its leader as its vote"
  | "takes over by priority"
  | "answers no empty heartbeat"
  | "has its own name for the previous entry"
  // These are bugs.
  | "votes twice"
  | "ignores a leader that it did not vote for"
  | "stays a candidate"
  | "skips a snapshot's write behind a term's write"
  | "acknowledges in the term in which the write ends";

interface Entry {
  readonly term: number;
  readonly command: string | null;
}

/** The log stays whole in here. Answers show only what follows the snapshot. */
interface Disk {
  term: number;
  vote: string | null;
  log: readonly Entry[];
  snapshot: number;
}

type Body =
  | { type: "RequestVote"; lastLogIndex: number; lastLogTerm: number }
  | { type: "RequestVoteReply"; voteGranted: boolean }
  | {
      type: "AppendEntries";
      prevLogIndex: number;
      prevLogTerm: number;
      entries: Entry[];
      leaderCommit: number;
    }
  | { type: "InstallSnapshot"; lastIncludedIndex: number; lastIncludedTerm: number; wire: Entry[] }
  | { type: "AppendEntriesReply"; success: boolean; matchIndex: number };
type Message = Body & { from: string; to: string; term: number };
type Request = AdapterRequest<{ wire: Message }, Disk>;

class Server {
  readonly #id: string;
  readonly #peers: readonly string[];
  readonly #habits: readonly Habit[];
  readonly #now: Disk;
  #disk: Disk;
  #role = "Follower";
  #commit: number;
  #votes = new Set<string>();
  #matches = new Map<string, number>();
  #timerReset = false;
  #skipsWrite = false;
  readonly #writes: { disk: Disk; messages: Message[] }[] = [];
  readonly #outbox: Message[] = [];

  constructor({ server, servers, disk }: Request & { do: "start" }, habits: readonly Habit[]) {
    this.#id = server;
    this.#peers = servers.filter((each) => each !== server);
    this.#habits = habits;
    this.#disk = disk ?? { term: 0, vote: null, log: [], snapshot: 0 };
    this.#now = { ...this.#disk };
    this.#commit = this.#disk.snapshot;
  }

  handle(request: Request): AdapterAnswer {
    const before = { ...this.#now };
    this.#timerReset = this.#skipsWrite = false;
    if (request.do === "timeout") this.#campaign();
    if (request.do === "heartbeat" && this.#role === "Leader") this.#replicate();
    if (request.do === "propose" && this.#role === "Leader") this.#append(request.command);
    if (request.do === "snapshot") this.#now.snapshot = this.#commit;
    if (request.do === "receive") this.#receive(request.message.wire);

    const { term, vote, log, snapshot } = this.#now;
    const isSame = term === before.term && vote === before.vote && log === before.log;
    if (!isSame && !this.#skipsWrite) this.#writes.push({ disk: { ...this.#now }, messages: [] });
    this.#writes.at(-1)?.messages.push(...this.#outbox.splice(0));
    if (request.do === "flush" || !this.#has("writes later")) this.#flush();

    return {
      state: {
        currentTerm: term,
        votedFor: vote,
        role: this.#role,
        log: [snapshot + 1, log.slice(snapshot)],
        commitIndex: this.#commit,
        snapshotIndex: snapshot,
        snapshotTerm: this.#termAt(snapshot),
      },
      sent: this.#outbox.splice(0).map((message) => this.#show(message)),
      disk: this.#disk,
      pendingWrites: this.#writes.length,
      timerReset: this.#timerReset,
    };
  }

  #has(habit: Habit): boolean {
    return this.#habits.includes(habit);
  }

  #show(wire: Message): object {
    if (wire.type !== "AppendEntries" || !this.#has("has its own name for the previous entry"))
      return { ...wire, wire };
    const { prevLogIndex: index, prevLogTerm: term, ...rest } = wire;
    return { ...rest, ...(index > 0 && { anchor: `${term}/${index}` }), wire };
  }

  #flush(): void {
    const { disk = this.#disk, messages = [] } = this.#writes.shift() ?? {};
    const isStampedLate = this.#has("acknowledges in the term in which the write ends");
    this.#disk = disk;
    for (const each of messages)
      this.#outbox.push(
        isStampedLate && "success" in each ? { ...each, term: this.#now.term } : each,
      );
  }

  #termAt(index: number): number {
    return this.#now.log[index - 1]?.term ?? 0;
  }

  #isMajority(others: number): boolean {
    return 2 * (others + 1) > this.#peers.length + 1;
  }

  #send(to: string, body: Body): void {
    this.#outbox.push({ ...body, from: this.#id, to, term: this.#now.term });
  }

  #campaign(): void {
    const lastLogIndex = this.#now.log.length;
    this.#now.term++;
    [this.#now.vote, this.#role, this.#votes] = [this.#id, "Candidate", new Set()];
    for (const to of this.#peers)
      this.#send(to, {
        type: "RequestVote",
        lastLogIndex,
        lastLogTerm: this.#termAt(lastLogIndex),
      });
  }

  #append(command: string | null): void {
    this.#now.log = [...this.#now.log, { term: this.#now.term, command }];
    this.#replicate();
  }

  #replicate(): void {
    const { log, snapshot } = this.#now;
    for (const to of this.#peers) {
      const match = this.#matches.get(to) ?? log.length - 1;
      if (match < snapshot) {
        const last = { lastIncludedIndex: snapshot, lastIncludedTerm: this.#termAt(snapshot) };
        this.#send(to, { type: "InstallSnapshot", ...last, wire: log.slice(0, snapshot) });
        continue;
      }
      const previous = { prevLogIndex: match, prevLogTerm: this.#termAt(match) };
      this.#send(to, {
        type: "AppendEntries",
        ...previous,
        entries: log.slice(match),
        leaderCommit: this.#commit,
      });
    }
  }

  #receive(m: Message): void {
    const now = this.#now;
    const isTermPending = now.term > this.#disk.term;
    if (m.term > now.term) [now.term, now.vote, this.#role] = [m.term, null, "Follower"];

    if (m.type === "RequestVote") this.#vote(m);
    else if (m.term < now.term) {
      if (!m.type.endsWith("Reply")) this.#reply(m, false, 0);
    } else if (m.type === "RequestVoteReply") this.#countVote(m);
    else if (m.type === "AppendEntriesReply") this.#countReply(m);
    else if (!this.#follows(m.from)) return;
    else if (m.type === "AppendEntries") this.#takeEntries(m);
    else {
      this.#skipsWrite =
        isTermPending && this.#has("skips a snapshot's write behind a term's write");
      this.#takeSnapshot(m);
    }
  }

  #vote(m: Message & { type: "RequestVote" }): void {
    const { term, vote, log } = this.#now;
    const lead = m.lastLogTerm - this.#termAt(log.length) || m.lastLogIndex - log.length;
    const isFree =
      (vote ?? m.from) === m.from || (this.#has("votes twice") && this.#role === "Follower");
    const voteGranted = m.term === term && lead >= 0 && isFree;
    if (voteGranted) [this.#now.vote, this.#timerReset] = [m.from, true];
    this.#send(m.from, { type: "RequestVoteReply", voteGranted });
  }

  #countVote({ from, voteGranted }: Message & { type: "RequestVoteReply" }): void {
    if (this.#role !== "Candidate" || !voteGranted) return;
    if (!this.#isMajority(this.#votes.add(from).size)) return;
    [this.#role, this.#matches] = ["Leader", new Map()];
    this.#append(null);
  }

  /** A rejection has the follower's commit index, up to which the logs match too. */
  #countReply({ from, matchIndex: index }: Message & { type: "AppendEntriesReply" }): void {
    if (this.#role !== "Leader") return;
    this.#matches.set(from, Math.max(index, this.#matches.get(from) ?? 0));
    const holders = [...this.#matches.values()].filter((match) => match >= index);
    if (this.#termAt(index) === this.#now.term && this.#isMajority(holders.length))
      this.#commit = Math.max(this.#commit, index);
  }

  #follows(leader: string): boolean {
    const isRival = (this.#now.vote ?? leader) !== leader;
    if (this.#role === "Candidate" && this.#has("stays a candidate")) return false;
    this.#role = "Follower";
    if (isRival && this.#has("ignores a leader that it did not vote for")) return false;

    if (this.#has("stores its leader as its vote")) this.#now.vote = leader;
    const isReady = this.#termAt(this.#now.log.length) === this.#now.term;
    this.#timerReset = !(this.#has("takes over by priority") && this.#id === "s1" && isReady);
    return true;
  }

  #takeEntries(m: Message & { type: "AppendEntries" }): void {
    const { prevLogIndex, entries } = m;
    if (this.#termAt(prevLogIndex) !== m.prevLogTerm) {
      this.#reply(m, false, this.#commit);
      return;
    }

    const last = prevLogIndex + entries.length;
    if (entries.some(({ term }, offset) => this.#termAt(prevLogIndex + offset + 1) !== term))
      this.#now.log = [...this.#now.log.slice(0, prevLogIndex), ...entries];
    this.#commit = Math.max(this.#commit, Math.min(m.leaderCommit, last));
    if (entries.length > 0 || !this.#has("answers no empty heartbeat")) this.#reply(m, true, last);
  }

  #takeSnapshot(m: Message & { type: "InstallSnapshot" }): void {
    const index = m.lastIncludedIndex;
    if (this.#termAt(index) !== m.lastIncludedTerm)
      [this.#now.log, this.#now.snapshot] = [m.wire, index];
    this.#commit = Math.max(this.#commit, index);
    this.#reply(m, true, index);
  }

  #reply({ from }: Message, success: boolean, matchIndex: number): void {
    this.#send(from, { type: "AppendEntriesReply", success, matchIndex });
  }
}

/** The Raft as a function from a call to its answer. */
export function queuedRaft(...habits: Habit[]) {
  const servers = new Map<string, Server>();
  const offers = { snapshots: true, writesLater: habits.includes("writes later") };
  return (request: Request): AdapterAnswer => {
    if (request.do === "start") servers.set(request.server, new Server(request, habits));
    const answer = servers.get(request.server)?.handle(request) ?? {};
    return request.do === "start" ? { ...answer, offers } : answer;
  };
}
