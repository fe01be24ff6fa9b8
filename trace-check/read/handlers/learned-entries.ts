/**
 * What all lines of a trace say about the entries of each server. A line without `log` appends an
 * entry that only a later message shows, or only names. The search looks it up here.
 *
 * Indexes are as the trace has them, because its numbering may not be known yet.
 */
import type { Call, LoggedEntry, LoggedMessage } from "./call.ts";

/** The last entry of a log. */
export interface LogEnd {
  readonly index: number;
  readonly term: number;
}

/** What one server's messages say about the entries of one term. */
export interface TermEntries {
  /** By index, each as the server first sends it. */
  readonly sent: Map<number, LoggedEntry>;
  /** The highest index that it sends or names with this term. */
  end: number;
  /** The last line in which it sends AppendEntries of this term, or 0. */
  lastRequestLine: number;
}

export class LearnedEntries {
  /** Whether any request has the field `entries`. Then a request without it has none. */
  showsEntries = false;
  /** Whether a trace with initial states has a commit index of -1, in any line. */
  countsCommitsFromZero = false;
  /** By term and server. */
  readonly #terms = new Map<string, TermEntries>();
  /** By server and line: after a restart, the first log that it claims or votes for. */
  readonly #limits = new Map<string, LogEnd>();
  /** By server, the lines of the restarts that have no such limit yet. */
  readonly #restarts = new Map<string, number[]>();

  /** By voter and candidate, the last RequestVote that has arrived. */
  readonly #asks = new Map<string, LoggedMessage>();

  /** Takes the next line of a server. A witness gets entries without their commands. */
  add(call: Call, witnesses: readonly string[]): void {
    const { server, line, received } = call;
    if (call.isRestart) this.#restarts.set(server, (this.#restarts.get(server) ?? []).concat(line));
    if (received?.type === "RequestVoteRequest")
      this.#asks.set(`${server} ${received.from}`, received);

    for (const message of call.sent) {
      if (message.type === "AppendEntriesRequest") {
        this.#addRequest(call, message, { hasCommands: !witnesses.includes(message.to) });
      } else if (message.type === "RequestVoteRequest") {
        this.#addEnd(server, message.lastLogTerm, message.lastLogIndex);
        this.#addLimit(server, message);
      } else if (message.voteGranted) {
        const ask = this.#asks.get(`${server} ${message.to}`);
        if (ask?.term === message.term) this.#addLimit(server, ask);
      }
    }
  }

  findTerm(server: string, term: number): TermEntries | undefined {
    return this.#terms.get(`${term} ${server}`);
  }

  /** What a server had committed before this restart is no more up to date than this. */
  findLimit({ server, line }: Call): LogEnd | undefined {
    return this.#limits.get(`${line} ${server}`);
  }

  #addRequest(
    { server, line }: Call,
    request: LoggedMessage,
    { hasCommands }: { hasCommands: boolean },
  ): void {
    const { prevLogIndex = 0, prevLogTerm, entries } = request;
    this.showsEntries ||= entries !== undefined;
    this.#obtainTerm(server, request.term).lastRequestLine = line;
    this.#addEnd(server, prevLogTerm, prevLogIndex);

    for (const [offset, entry] of entries?.entries() ?? []) {
      if (entry.term === undefined) continue;
      const index = prevLogIndex + offset + 1;
      const known = this.#obtainTerm(server, entry.term);
      known.end = Math.max(known.end, index);
      if (hasCommands && !known.sent.has(index)) known.sent.set(index, entry);
    }
  }

  #addEnd(server: string, term: number | undefined, index: number | undefined): void {
    if (term === undefined || index === undefined) return;
    const known = this.#obtainTerm(server, term);
    known.end = Math.max(known.end, index);
  }

  #addLimit(server: string, { lastLogIndex: index, lastLogTerm: term }: LoggedMessage): void {
    if (term === undefined || index === undefined) return;
    for (const line of this.#restarts.get(server) ?? [])
      this.#limits.set(`${line} ${server}`, { index, term });
    this.#restarts.delete(server);
  }

  #obtainTerm(server: string, term: number): TermEntries {
    const known = this.findTerm(server, term) ?? { sent: new Map(), end: -1, lastRequestLine: 0 };
    this.#terms.set(`${term} ${server}`, known);
    return known;
  }
}
