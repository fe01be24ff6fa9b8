/** Writes the lines of a run of Raft in which a test decides every step. Each message has an id. */
import { HEADER } from "../handlers/lines.ts";

interface Entry {
  readonly term: number;
  readonly command: unknown;
  readonly configuration?: { readonly voters: readonly string[] };
}

interface Server {
  currentTerm: number;
  role: string;
  log: readonly Entry[];
  commitIndex: number;
}

export interface Message {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly id: number;
  readonly term?: number;
  readonly entries?: readonly Entry[];
  readonly leaderCommit?: number;
}

export class ScriptedRun {
  readonly header: object;
  readonly calls: object[] = [];
  readonly #servers = new Map<string, Server>();
  #messages = 0;

  constructor(header: object = {}) {
    this.header = { ...HEADER, ...header };
  }

  get lines(): readonly object[] {
    return [this.header, ...this.calls];
  }

  /** Logs a call with the server's present state. */
  call(server: string, fields: object = {}): this {
    this.calls.push({ server, ...fields, state: { ...this.#server(server) } });
    return this;
  }

  /** The candidate wins the next term with these votes and its own. */
  elect(name: string, ...voters: string[]): this {
    const candidate = this.#server(name);
    const term = 1 + Math.max(...[...this.#servers.values()].map((it) => it.currentTerm));
    const end = {
      lastLogIndex: candidate.log.length,
      lastLogTerm: candidate.log.at(-1)?.term ?? 0,
    };
    const requests = voters.map((to) => this.message("RequestVote", name, to, { term, ...end }));
    Object.assign(candidate, { currentTerm: term, role: "Candidate" });
    this.call(name, { sent: requests });
    for (const received of requests) {
      const vote = this.message("VoteReply", received.to, name, { term, voteGranted: true });
      Object.assign(this.#server(received.to), { currentTerm: term, role: "Follower" });
      this.call(received.to, { received, sent: [vote] }).call(name, { received: vote });
    }
    candidate.role = "Leader";
    return this.call(name);
  }

  append(name: string, command: unknown, fields: object = {}, voters?: string[]): this {
    const leader = this.#server(name);
    const entry = {
      term: leader.currentTerm,
      command,
      ...(voters && { configuration: { voters } }),
    };
    leader.log = [...leader.log, entry];
    return this.call(name, fields);
  }

  /** The leader sends its whole log. */
  send(name: string, to: string): Message {
    const { currentTerm: term, log: entries, commitIndex: leaderCommit } = this.#server(name);
    const fields = { term, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit };
    const request = this.message("AppendEntriesRequest", name, to, fields);
    this.call(name, { sent: [request] });
    return request;
  }

  /** A follower takes a request, unless its term is over. */
  reply(received: Message): Message {
    const { from, to, term = 0, entries = [], leaderCommit = 0 } = received;
    const follower = this.#server(to);
    const success = term >= follower.currentTerm;
    if (success) {
      const commitIndex = Math.max(follower.commitIndex, leaderCommit);
      Object.assign(follower, { currentTerm: term, role: "Follower", log: entries, commitIndex });
    }
    const fields = { term: follower.currentTerm, success, matchIndex: entries.length };
    const reply = this.message("AppendEntriesResponse", to, from, fields);
    this.call(to, { received, sent: [reply] });
    return reply;
  }

  receive(received: Message): this {
    return this.call(received.to, { received });
  }

  /** One request and its reply for each follower. */
  round(name: string, ...followers: string[]): this {
    for (const to of followers) this.receive(this.reply(this.send(name, to)));
    return this;
  }

  /** The leader commits its whole log with these followers. */
  commit(name: string, ...followers: string[]): this {
    const leader = this.#server(name);
    this.round(name, ...followers);
    leader.commitIndex = leader.log.length;
    return this.call(name);
  }

  /** A message that says nothing about votes or logs is sent and received. */
  deliver(type: string, from: string, to: string): this {
    const message = this.message(type, from, to);
    return this.call(from, { sent: [message] }).receive(message);
  }

  read(server: string, ...ids: string[]): this {
    return this.call(server, { asked: ids.map((id) => ({ id, read: true })) });
  }

  /** The leader takes a command and appends it. */
  write(server: string, id: string, command: unknown = id): this {
    return this.append(server, command, { asked: [{ id, command }] });
  }

  answer(server: string, id: string, index: number): this {
    return this.call(server, { answered: [{ id, index }] });
  }

  reject(server: string, id: string): this {
    return this.call(server, { answered: [{ id, refused: true }] });
  }

  message(type: string, from: string, to: string, fields: object = {}): Message {
    return { type, from, to, ...fields, id: ++this.#messages };
  }

  #server(name: string): Server {
    const empty = { currentTerm: 0, role: "Follower", log: [], commitIndex: 0 };
    if (!this.#servers.has(name)) this.#servers.set(name, empty);
    return this.#servers.get(name) as Server;
  }
}

/** The same lines, where no message has an id. */
export function withoutIds(lines: readonly object[]): object[] {
  const isMessageId = (key: string, value: unknown) => key === "id" && typeof value === "number";
  return JSON.parse(
    JSON.stringify(lines, (key, value) => (isMessageId(key, value) ? undefined : value)),
  );
}
