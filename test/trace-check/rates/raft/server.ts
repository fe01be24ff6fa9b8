/** One incarnation of a server. */
import type { Body, Call, Disk, Entry, Machine, Message, Request, State, World } from "./types.ts";

export const EMPTY_MACHINE: Machine = { hash: 0, serials: {} };
const EMPTY_DISK: Disk = {
  term: 0,
  vote: null,
  log: [],
  commit: 0,
  snapshot: { index: 0, machine: EMPTY_MACHINE },
};

/** What a leader knows of a peer. `confirmed` is the id of the last request that it has answered. */
export interface Progress {
  next: number;
  match: number;
  confirmed: number;
  heardAt: number;
}

export class Server {
  readonly world: World;
  readonly name: string;
  readonly state: State;
  disk: Disk;
  /** The call that runs now. */
  call!: Call;
  /** After a crash: when it restarts. */
  downUntil: number | undefined;
  leader: string | null = null;
  electionAt = 0;
  heartbeatAt = 0;
  votes: string[] = [];
  preVotes: string[] | null = null;
  /** The highest index that the leader of this term has brought. */
  matched = 0;
  /** Whether a leader has something to send. */
  hasNews = false;
  readonly progress = new Map<string, Progress>();
  /** The messages that wait for the disk. */
  held: Message[] = [];
  /** The requests that wait for their batch, their commit, or a quorum. */
  batch: Request[] = [];
  writes: { request: Request; entry: Entry; index: number }[] = [];
  reads: { request: Request; index: number; afterId: number; isConfirmed: boolean }[] = [];

  /** @param before its last incarnation */
  constructor(world: World, name: string, before?: Server) {
    const { on, bug } = world;
    this.world = world;
    this.name = name;
    this.disk = before?.disk ?? EMPTY_DISK;

    const { snapshot, commit, vote } = this.disk;
    const kept = on.durableMachine ? before?.state : undefined;
    this.state = {
      ...this.disk,
      role: "Follower",
      vote: bug === "voteNotStored" ? null : vote,
      commit: on.storedCommit ? commit : snapshot.index,
      machine: (kept ?? snapshot).machine,
      applied: kept && bug !== "appliesAgainAfterRestart" ? kept.applied : snapshot.index,
    };
    this.resetTimer();
  }

  get leads(): boolean {
    return this.state.role === "Leader";
  }

  get voters(): readonly string[] {
    return this.findVoters(this.state.log);
  }

  get peers(): readonly string[] {
    return this.voters.filter((it) => it !== this.name);
  }

  get isVoteStored(): boolean {
    return this.state.term === this.disk.term && this.state.vote === this.disk.vote;
  }

  findVoters(log: readonly Entry[]): readonly string[] {
    return log.findLast((it) => it.voters)?.voters ?? this.world.voters;
  }

  termAt(index: number): number {
    return this.state.log[index - 1]?.term ?? 0;
  }

  /** @param extra votes that nobody has given */
  hasMajority(agrees: (name: string) => boolean, extra = 0): boolean {
    const { voters } = this;
    return (voters.filter(agrees).length + extra) * 2 > voters.length;
  }

  progressOf(peer: string): Progress {
    const progress = this.progress.get(peer);
    if (progress === undefined) throw new Error(`${this.name} has never led`);
    return progress;
  }

  resetTimer(): void {
    this.electionAt = this.world.now + this.world.random.between(9, 16);
  }

  store(): void {
    this.disk = { ...this.state };
  }

  send(to: string, body: Body & { term?: number }, answers?: Message): void {
    this.call.sent.push({
      from: this.name,
      to,
      term: this.state.term,
      id: ++this.world.lastId,
      answers,
      ...body,
    });
  }

  /** Without an index, it rejects the request. */
  answer(request: Request, index?: number): void {
    this.call.answered.push({ request, index });
    if (index === undefined) request.job.retryAt = this.world.now + 1;
    else request.job.isDone = true;
  }

  follow(term: number): void {
    if (term > this.state.term) {
      Object.assign(this.state, { term, vote: null });
      this.leader = null;
      this.held = [];
      this.matched = 0;
    }
    if (this.leads) {
      for (const { request } of this.reads.splice(0)) this.answer(request);
      for (const request of this.batch.splice(0)) this.answer(request);
      this.resetTimer();
    }
    this.state.role = "Follower";
    this.preVotes = null;
  }
}
