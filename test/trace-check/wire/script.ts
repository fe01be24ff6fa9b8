/**
 * Writes short wire traces by hand. The script keeps no state of Raft, so it can write any mistake.
 */
import type { Line } from "../damage/correct-runs.ts";

/** An index and a term. */
export type Point = readonly [index: number, term: number];

export const EMPTY: Point = [0, 0];

export const entry = (term: number, command = `set ${term}`): Line => ({ term, command });

export const change = (term: number, voters: string, newVoters = ""): Line => ({
  ...entry(term, "change"),
  configuration: { voters: names(voters), newVoters: names(newVoters) },
});

/** "123+145" stands for two voter sets. */
export const changeSets = (term: number, sets: string): Line => ({
  ...entry(term, "change"),
  configuration: { voterSets: sets.split("+").map(names) },
});

/** "123" stands for n1, n2 and n3. */
export const names = (digits: string) => [...digits].map((digit) => `n${digit}`);

export class Script {
  readonly lines: Line[];
  #ids = 0;

  constructor(servers = "123", header: Line = {}) {
    this.lines = [{ format: "lockstep-raft-wire", version: 1, servers: names(servers), ...header }];
  }

  /** Logs a request at its sender. */
  send(from: number, to: number, fields: Line): Line {
    const message = { id: ++this.#ids, from: `n${from}`, to: `n${to}`, ...fields };
    this.lines.push({ server: message.from, sent: message });
    return message;
  }

  receive(message: Line): Line {
    this.lines.push({ server: message.to, received: message });
    return message;
  }

  /** Logs a positive reply at its sender. */
  agree({ id, from, to, term, type }: Line, fields: Line = {}): Line {
    const answer =
      type === "RequestVoteRequest"
        ? { type: "RequestVoteResponse", voteGranted: true }
        : { type: "AppendEntriesResponse", success: true };
    const message = { id, from: to, to: from, term, ...answer, ...fields };
    this.lines.push({ server: to, sent: message });
    return message;
  }

  /** Logs a rejection at its sender. */
  reject(request: Line): Line {
    const field = request.type === "RequestVoteRequest" ? "voteGranted" : "success";
    return this.agree(request, { [field]: false });
  }

  /** The request arrives, is accepted, and the reply arrives. */
  accept(request: Line, fields: Line = {}): this {
    this.receive(this.agree(this.receive(request), fields));
    return this;
  }

  ask(from: number, to: number, term: number, [lastLogIndex, lastLogTerm] = EMPTY): Line {
    return this.send(from, to, { type: "RequestVoteRequest", term, lastLogIndex, lastLogTerm });
  }

  append(from: number, to: number, term: number, after: Point, entries: Line[] = [], commit = 0) {
    const [prevLogIndex, prevLogTerm] = after;
    const fields = { term, prevLogIndex, prevLogTerm, entries, leaderCommit: commit };
    return this.send(from, to, { type: "AppendEntriesRequest", ...fields });
  }

  snapshot(
    from: number,
    to: number,
    term: number,
    [lastIncludedIndex, lastIncludedTerm]: Point,
    voters?: string,
  ) {
    const members = voters && { configuration: { voters: names(voters) } };
    const fields = { term, lastIncludedIndex, lastIncludedTerm, ...members };
    return this.send(from, to, { type: "InstallSnapshotRequest", ...fields });
  }

  elect(leader: number, voters: string, term: number, last = EMPTY): this {
    for (const voter of voters) this.accept(this.ask(leader, Number(voter), term, last));
    return this;
  }

  /** Each of these followers accepts the entries. */
  copy(leader: number, to: string, term: number, after: Point, entries: Line[], commit = 0): this {
    for (const each of to)
      this.accept(this.append(leader, Number(each), term, after, entries, commit));
    return this;
  }

  /** The leader sends a heartbeat with this commit index, and it is lost. */
  commit(leader: number, term: number, after: Point, index = after[0]): this {
    this.append(leader, leader === 1 ? 2 : 1, term, after, [], index);
    return this;
  }

  restart(server: number): this {
    this.lines.push({ server: `n${server}`, restarted: true });
    return this;
  }

  apply(server: number, index: number, command?: string, stateDigest?: string): this {
    this.lines.push({ server: `n${server}`, applied: { index, command, stateDigest } });
    return this;
  }
}
