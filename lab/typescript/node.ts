/** The state, messages and helpers that your Raft builds on. You need not change this file. */

export interface Entry {
  term: number;
  /** Null in an empty entry, the no-op of chapter 6. */
  command: string | null;
}

export interface RequestVoteRequest {
  type: "RequestVoteRequest";
  term: number;
  lastLogIndex: number;
  lastLogTerm: number;
}

export interface RequestVoteResponse {
  type: "RequestVoteResponse";
  term: number;
  voteGranted: boolean;
}

export interface AppendEntriesRequest {
  type: "AppendEntriesRequest";
  term: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
}

export interface AppendEntriesResponse {
  type: "AppendEntriesResponse";
  term: number;
  success: boolean;
  /**
   * The paper's caller knows which request a response belongs to. Here the response must say it.
   * On success: the last index that the request covered. On rejection: any conflict hint that you
   * like, such as the book's lastLogIndex. A conflict hint may lower the leader's nextIndex, and
   * never changes its matchIndex.
   */
  matchIndex: number;
}

export interface InstallSnapshotRequest {
  type: "InstallSnapshotRequest";
  term: number;
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  data: string;
}

/** For reads: a leader asks a peer whether it is still in the leader's term. */
export interface ConfirmLeadershipRequest {
  type: "ConfirmLeadershipRequest";
  term: number;
  /** Any number that you like. */
  round: number;
}

export interface ConfirmLeadershipResponse {
  type: "ConfirmLeadershipResponse";
  term: number;
  /** Says which request this answers. */
  round: number;
}

export type Message =
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | ConfirmLeadershipRequest
  | ConfirmLeadershipResponse;

/** What one call did, for the adapter. */
export class Effects {
  /** For each sent message: the last save of this call before it. */
  disks: (string | null)[] = [];
  sent: object[] = [];
  applied: Entry[] = [];
  answered: { id: string; refused?: true }[] = [];
  timerReset = false;
  disk: string | null = null;
  /** For each message in `sent`: says at a later save whether the disk lacked what it promised. */
  watched: (() => boolean)[] = [];
  sentBeforeSave: number[] | undefined;
}

export class Node<Disk> {
  readonly id: string;
  readonly peers: string[];
  role: "Follower" | "Candidate" | "Leader" = "Follower";
  currentTerm = 0;
  votedFor: string | null = null;
  /** The entries after the snapshot. The first entry of all has index 1. */
  log: Entry[] = [];
  commitIndex = 0;
  lastApplied = 0;
  /** Of a candidate. */
  votesGranted = new Set<string>();
  /** Of a leader, by peer. */
  nextIndex: Record<string, number> = {};
  matchIndex: Record<string, number> = {};
  snapshotIndex = 0;
  snapshotTerm = 0;
  snapshotData = "";
  /** The state machine as a string. Set it only to load a snapshot. */
  machine = "";
  /** For the adapter. */
  effects = new Effects();
  serviceHost!: { apply(command: string): void };
  #savedState = "";
  #savedText = "";

  constructor(id: string, servers: string[]) {
    this.id = id;
    this.peers = servers.filter((each) => each !== id);
  }

  lastIndex(): number {
    return this.snapshotIndex + this.log.length;
  }

  /** The term of an entry, also of the last one in the snapshot. It is 0 for index 0. */
  termAt(index: number): number {
    return index === this.snapshotIndex ? this.snapshotTerm : this.entryAt(index).term;
  }

  entryAt(index: number): Entry {
    return this.log[this.#place(index, this.lastIndex())];
  }

  entriesFrom(index: number): Entry[] {
    return this.log.slice(this.#place(index, this.lastIndex() + 1));
  }

  /** Removes this entry and all after it. */
  truncateFrom(index: number): void {
    this.log.length = this.#place(index, this.lastIndex() + 1);
  }

  /** The message leaves at once, so save first what it promises. It may be lost, repeated or delayed. */
  send(to: string, message: Message): void {
    this.effects.watched.push(this.#watch(message));
    this.effects.disks.push(this.effects.disk);
    this.effects.sent.push({ ...message, from: this.id, to });
  }

  resetElectionTimer(): void {
    this.effects.timerReset = true;
  }

  /** Gives an entry to the state machine. You raise lastApplied. */
  apply(entry: Entry): void {
    this.effects.applied.push(entry);
    this.serviceHost.apply(entry.command ?? "");
  }

  /** Replaces what the disk holds. It is stored as JSON. */
  save(disk: Disk): void {
    const { effects } = this;
    const text = JSON.stringify(disk);
    const early = effects.watched.flatMap((wasEarly, at) => (wasEarly() ? [at] : []));
    if (early.length > 0 && text !== this.#savedText) effects.sentBeforeSave = early;
    effects.disk = this.#savedText = text;
    this.#savedState = this.#durableState();
  }

  /** Answers a read, from the state machine as it is at the end of this handler. */
  serveRead(id: string): void {
    this.effects.answered.push({ id });
  }

  /** Rejects a read, so that the client asks another server. */
  refuseRead(id: string): void {
    this.effects.answered.push({ id, refused: true });
  }

  /** For the adapter: the state after a start counts as saved. */
  endStart(): void {
    this.#savedState = this.#durableState();
  }

  // These let a Raft without reads compile.
  onClientRead(_id: string): void {}
  onConfirmLeadership(_sender: string, _request: ConfirmLeadershipRequest): void {}
  onConfirmLeadershipResponse(_sender: string, _response: ConfirmLeadershipResponse): void {}

  /** It changes whenever the term, the vote or the log does. */
  #durableState(): string {
    const lastTerm = this.log[this.log.length - 1]?.term ?? this.snapshotTerm;
    return `${this.currentTerm} ${this.votedFor} ${this.lastIndex()} ${lastTerm}`;
  }

  #watch(message: Message): () => boolean {
    const isSuccess = message.type === "AppendEntriesResponse" && message.success;
    const index = isSuccess ? message.matchIndex : -1;
    const wasSaved = this.#durableState() === this.#savedState;
    const { currentTerm, votedFor } = this;
    const term = this.#termIfKnown(index);
    return () =>
      !wasSaved ||
      currentTerm !== this.currentTerm ||
      votedFor !== this.votedFor ||
      (this.#termIfKnown(index) ?? term) !== term;
  }

  #termIfKnown(index: number): number | null {
    return index >= this.snapshotIndex && index <= this.lastIndex() ? this.termAt(index) : null;
  }

  #place(index: number, last: number): number {
    if (index > this.snapshotIndex && index <= last) return index - this.snapshotIndex - 1;
    throw new RangeError(
      `no entry ${index}: snapshotIndex is ${this.snapshotIndex}, lastIndex() is ${this.lastIndex()}`,
    );
  }
}
