/** Writes an execution by handler, one exchange of messages after the other. It checks nothing. */
import { HEADER } from "../handlers/lines.ts";

type Entry = { readonly term: number; readonly command?: string; readonly configuration?: object };

export interface State {
  currentTerm: number;
  votedFor: string | null;
  role: string;
  log: readonly Entry[];
  commitIndex: number;
}

type Message = Readonly<Record<string, unknown>>;

export class Script {
  readonly lines: object[];
  /** The fields of the state that the lines leave out. */
  omitted: readonly string[] = [];
  readonly #states = new Map<string, State>();
  readonly #witnesses: readonly string[];

  constructor(header: { servers?: string[]; voters?: string[]; witnesses?: string[] } = {}) {
    this.lines = [{ ...HEADER, ...header }];
    this.#witnesses = header.witnesses ?? [];
  }

  state(server: string): State {
    const fresh = { currentTerm: 0, votedFor: null, role: "Follower", log: [], commitIndex: 0 };
    return this.#states.get(server) ?? fresh;
  }

  call(server: string, changes: Partial<State>, fields: object = {}): this {
    const state = { ...this.state(server), ...changes };
    this.#states.set(server, state);
    const logged = Object.entries(state).filter(([name]) => !this.omitted.includes(name));
    this.lines.push({ server, ...fields, state: Object.fromEntries(logged) });
    return this;
  }

  restart(server: string, changes: Partial<State> = {}): this {
    return this.call(server, { role: "Follower", commitIndex: 0, ...changes }, { restarted: true });
  }

  /** The RequestVote is sent. @param replies whether the vote is sent too */
  ask(from: string, to: string, replies = true): this {
    const { currentTerm: term, log } = this.state(from);
    const last = { lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 };
    const received = { type: "RequestVoteRequest", from, to, term, ...last };
    const vote = { type: "RequestVoteResponse", from: to, to: from, term, voteGranted: true };
    this.call(from, {}, { sent: [received] });
    const changes = { currentTerm: term, votedFor: from, role: "Follower" };
    this.call(to, changes, { received, sent: replies ? [vote] : [] });
    return replies ? this.call(from, {}, { received: vote }) : this;
  }

  campaign(server: string, currentTerm: number): this {
    return this.call(server, { currentTerm, votedFor: server, role: "Candidate" });
  }

  elect(server: string, term: number, ...voters: string[]): this {
    this.campaign(server, term);
    for (const voter of voters) this.ask(server, voter);
    return this.call(server, { role: "Leader" });
  }

  propose(leader: string, command: string, configuration?: object): this {
    const { currentTerm: term, log } = this.state(leader);
    const entry = { term, command, ...(configuration && { configuration }) };
    return this.call(leader, { log: [...log, entry] });
  }

  change(leader: string, voters: string[], newVoters: string[] = []): this {
    return this.propose(leader, "members", { voters, newVoters });
  }

  /** The follower gets the leader's whole log. @param replies whether it acknowledges it */
  replicate(from: string, to: string, replies = true): this {
    const { currentTerm: term, log, commitIndex } = this.state(from);
    const entries = this.#witnesses.includes(to) ? log.map((it) => ({ term: it.term })) : log;
    const request = { prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: commitIndex };
    const ack = {
      type: "AppendEntriesResponse",
      from: to,
      to: from,
      term,
      success: true,
      matchIndex: log.length,
    };
    this.#deliver(from, to, request, { log: entries, commitIndex }, replies ? [ack] : []);
    return replies ? this.call(from, {}, { received: ack }) : this;
  }

  /** A heartbeat that names no entry. The follower believes its commit index. */
  heartbeat(from: string, to: string): this {
    const { commitIndex } = this.state(from);
    return this.#deliver(from, to, { leaderCommit: commitIndex }, { commitIndex }, []);
  }

  /** The leader replicates to these followers, and commits its whole log. */
  commit(leader: string, ...followers: string[]): this {
    for (const follower of followers) this.replicate(leader, follower);
    return this.call(leader, { commitIndex: this.state(leader).log.length });
  }

  #deliver(
    from: string,
    to: string,
    fields: Message,
    changes: Partial<State>,
    sent: Message[],
  ): this {
    const { currentTerm: term } = this.state(from);
    const received = { type: "AppendEntriesRequest", from, to, term, ...fields };
    const { currentTerm, votedFor } = this.state(to);
    const ballot = { currentTerm: term, votedFor: term === currentTerm ? votedFor : null };
    this.call(from, {}, { sent: [received] });
    return this.call(to, { ...ballot, role: "Follower", ...changes }, { received, sent });
  }
}
