/** Writes a small trace and its certificate side by side. It checks nothing. */

import { ACTIONS } from "../../../trace-check/kernel/actions.ts";
import type { Certificate, Matches, Move, Start } from "../../../trace-check/kernel/certificate.ts";
import type { Fields } from "../../../trace-check/kernel/read/json.ts";
import { convertTables } from "../../../trace-check/search/certificate-tables.ts";

/** A file of a trace, as it is stored. */
export interface TraceFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export const toSource = ({ name, bytes }: TraceFile) => ({ file: name, content: bytes });

/** As an argument of a step: the message that was sent last. */
export const LAST = "the last message";

export const A = { term: 1, command: "a" };

const TO_N2 = { from: "n1", to: "n2", term: 1 };
const TO_N1 = { from: "n2", to: "n1", term: 1 };
export const ASK = { type: "RequestVoteRequest", ...TO_N2, lastLogIndex: 0, lastLogTerm: 0 };
export const VOTE = { type: "RequestVoteResponse", ...TO_N1, voteGranted: true };
export const ACK = { type: "AppendEntriesResponse", ...TO_N1, success: true, matchIndex: 1 };
export const APPEND = {
  type: "AppendEntriesRequest",
  ...TO_N2,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [A],
  leaderCommit: 0,
};
export const SNAPSHOT = {
  type: "InstallSnapshotRequest",
  ...TO_N2,
  lastIncludedIndex: 1,
  lastIncludedTerm: 1,
};

/** n1 becomes a candidate of term 1. */
export const CAMPAIGN: readonly Move[] = [
  ["RaiseTerm", 1, 1],
  ["RecordVote", 1, 1],
  ["Campaign", 1],
];

export const NEW_SERVERS: Start = {
  currentTerm: [0, 0, 0],
  votedFor: [0, 0, 0],
  log: [[], [], []],
  commitIndex: [0, 0, 0],
  committed: [],
  firstTerm: 1,
  leader: 0,
};

export const FROM_ONE = { positions: 0, progress: 0, logFrom: 0, hasPlaceholder: false };

export function fileOf(name: string, lines: readonly unknown[]): TraceFile {
  const texts = lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line)));
  return { name, bytes: new TextEncoder().encode(`${texts.join("\n")}\n`) };
}

export class Run {
  /** Undefined for etcd's raft. */
  readonly header: Fields | undefined;
  readonly lines: (Fields | string)[] = [];
  moves: Move[] = [];
  /** The number of the step that has sent a message last. */
  lastSent = 0;
  #steps = 0;
  #certificate: Partial<Certificate> = {};
  #files: readonly TraceFile[] | undefined;
  /** The message that a line has sent last. */
  #message: unknown;

  constructor(header?: Fields) {
    this.header = header;
  }

  get files(): readonly TraceFile[] {
    return this.#files ?? [fileOf("trace", [this.header ?? [], this.lines].flat())];
  }

  get certificate(): Certificate {
    const plain = {
      isWire: false,
      otherServers: [],
      numbering: FROM_ONE,
      mapping: convertTables([], []),
    };
    return { ...plain, start: NEW_SERVERS, moves: this.moves, ...this.#certificate };
  }

  /** Replaces fields of the certificate. */
  with(fields: Partial<Certificate>): this {
    Object.assign(this.#certificate, fields);
    return this;
  }

  /** Replaces fields of the certificate's start. */
  from(start: Partial<Start>): this {
    return this.with({ start: { ...NEW_SERVERS, ...start } });
  }

  storedAs(write: (run: this) => readonly TraceFile[]): this {
    this.#files = write(this);
    return this;
  }

  /** Adds moves to the certificate. */
  take(...moves: readonly Move[]): this {
    for (const move of moves) {
      this.moves.push(move.map((it) => (it === LAST ? this.lastSent : it)) as unknown as Move);
      const action = ACTIONS.get(move[0]);
      if (action !== undefined) this.#steps++;
      if (action?.sends) this.lastSent = this.#steps;
    }
    return this;
  }

  /** Adds a line, and no move for it. */
  write(line: Fields | string): this {
    this.lines.push(line);
    return this;
  }

  /** Adds a line with its steps. Its sent messages stand for those that these steps send. */
  line(line: Fields | string, ...steps: readonly Move[]): this {
    this.take(["begin", this.lines.length]).write(line);
    const sent: number[] = [];
    for (const step of steps) if (this.take(step).lastSent === this.#steps) sent.push(this.#steps);
    this.#message = (typeof line === "string" ? undefined : line.sent) ?? this.#message;
    return this.take(["end", { sent }]);
  }

  /** A line of the server with this number. */
  call(server: number, fields: Fields, ...steps: readonly Move[]): this {
    return this.line({ server: `n${server}`, ...fields }, ...steps);
  }

  /** A line that has only a state. */
  shows(server: number, state: Fields, ...steps: readonly Move[]): this {
    return this.call(server, { state }, ...steps);
  }

  /** A line that receives the message which was sent last. */
  receives(server: number, fields: Fields, ...steps: readonly Move[]): this {
    return this.call(server, { received: this.#message, ...fields }, ...steps);
  }

  /** Says what the values of the last line stand for. */
  matching(matches: Matches): this {
    const [, known] = this.moves.pop() as readonly ["end", Matches];
    return this.take(["end", { ...known, ...matches }]);
  }

  /** Replaces the initial states. It must come before any other line. */
  begins(...lines: readonly Fields[]): this {
    this.moves = [["initial", lines.map((_, position) => position)]];
    this.lines.push(...lines);
    return this;
  }

  /** The last two lines change places in the file. The certificate keeps its order. */
  swapped(): this {
    const [last, before] = [this.lines.length - 1, this.lines.length - 2];
    this.lines.push(...this.lines.splice(-2).reverse());
    this.moves = this.moves.map((move) =>
      move[0] === "begin" && (move[1] === last || move[1] === before)
        ? ["begin", last + before - move[1]]
        : move,
    );
    return this;
  }

  // One correct run, line by line. Each parameter replaces fields of the line's sent message.

  /** n1 asks n2 for its vote. */
  asks(changes: Fields = {}): this {
    return this.call(1, { sent: { ...ASK, ...changes } }, ...CAMPAIGN, ["AskForVote", 1, 2]);
  }

  /** n2 grants it. */
  votes(changes: Fields = {}): this {
    const sent = { ...VOTE, ...changes };
    this.receives(2, { sent }, ["RaiseTerm", 2, 1], ["RecordVote", 2, 1], ["GrantVote", 2, LAST]);
    return this;
  }

  /** n1 leads term 1. */
  elected(): this {
    return this.asks().votes().receives(1, {}, ["CountVote", 1, LAST], ["Lead", 1]);
  }

  /** n1 appends the entry A, and sends it to n2. */
  sends(changes: Fields = {}): this {
    const sent = { ...APPEND, ...changes };
    return this.call(1, { sent }, ["Propose", 1], ["SendEntries", 1, 2, 0, 1, 0]);
  }

  /** n2 stores it, and acknowledges it. */
  stores(changes: Fields = {}): this {
    const sent = { ...ACK, ...changes };
    return this.receives(2, { sent }, ["Take", 2, LAST], ["Acknowledge", 2, 1, 1]);
  }

  /** n1 commits up to this index, which n2 has acknowledged last. */
  commits(index = 1): this {
    const count: Move = ["CountAck", 1, LAST];
    return this.receives(1, {}, count, ["Acknowledge", 1, 1, index], count, ["Commit", 1, index]);
  }

  /** All of it: n1 has committed one entry. */
  committed(entry: Fields = A): this {
    return this.elected()
      .sends({ entries: [entry] })
      .stores()
      .commits();
  }
}

const SERVERS = { version: 1, servers: ["n1", "n2", "n3"] };

export const handlers = (header: Fields = {}) =>
  new Run({ format: "lockstep-raft-handlers", ...SERVERS, ...header }).begins();

/** A handler trace that begins late. Its past is empty, unless steps are added. */
export const lateHandlers = (header: Fields = {}) =>
  new Run({ ...handlers(header).header, lateStart: true }).from({ voters: [1, 2, 3] });

export const wire = (header: Fields = {}) =>
  new Run({ format: "lockstep-raft-wire", ...SERVERS, ...header });

/**
 * A run with one thing wrong, and a part of the reason that the kernel must give. With `ok`, that
 * thing is right, and the run must be certified.
 */
export type Case = readonly [name: string, reason: string, write: (ok: boolean) => Run];
