/**
 * A certificate: a behavior of the spec, and the place of each line of the trace in it. Nothing in
 * it is trusted. These types describe what the search should write. The kernel checks each value
 * when it uses it. Servers are numbered from 1, in the order of the header, and 0 is no server.
 */

import type { OmittedRuns } from "./missing/omitted.ts";
import type { Mapping } from "./read/mapping.ts";

/** How the trace numbers its log. Each shift is added, so that the first entry has the index 1. */
export interface Numbering {
  /** For the indexes that name entries, such as prevLogIndex: 0 or 1. */
  readonly positions: number;
  /** For commitIndex, lastApplied, leaderCommit and the indexes of answers: 0 or 1. */
  readonly progress: number;
  /** For the `from` of `[from, entries]`: -1, 0 or 1. */
  readonly logFrom: number;
  /** Whether each whole log begins with a placeholder: a dummy entry before the first real one. */
  readonly hasPlaceholder: boolean;
  /** In a wire trace: the empty entries that the indexes of `applied` do not count, ascending. */
  readonly uncounted?: readonly number[] | undefined;
  /** The old entries that no line names, and that the behavior leaves out. */
  readonly omitted?: OmittedRuns | undefined;
}

/** The terms of a log, run-length encoded. */
export type Runs = readonly (readonly [term: number, count: number])[];

/** The constant Start of SafeRaft. Each list has one item for each server. */
export interface Start {
  readonly currentTerm: readonly number[];
  readonly votedFor: readonly number[];
  readonly log: readonly Runs[];
  readonly commitIndex: readonly number[];
  readonly committed: Runs;
  readonly firstTerm: number;
  readonly leader: number;
  /** Only in a start that is assumed for a trace which begins late: its voters. */
  readonly voters?: readonly number[] | undefined;
}

/**
 * Names a status of SafeClients, or the read that began with it. A status is a record of a server's
 * state at one time, which serves as evidence for a read.
 */
export type StatusName = readonly [server: number, time: number];

/** The step of SafeClients that allows the answer to a read. */
export interface ReadAnswer {
  readonly action: "AnswerRead" | "AnswerReadByEntry";
  readonly read: StatusName;
  readonly leader: StatusName;
  readonly evidence: readonly StatusName[];
  /** The index of the answer, or a higher one if only empty entries lie between. */
  readonly index: number;
}

/** Which steps and indexes the values of a line correspond to. Steps are numbered from 1. */
export interface Matches {
  /**
   * For each sent message: the step that sent it, or 0 for a reply that promises nothing. The list
   * leaves out negative replies, pre-votes and unknown types.
   */
  readonly sent?: readonly number[] | undefined;
  /** For the `commit` fields of the line's messages: the steps that announced those commits. */
  readonly commits?: readonly number[] | undefined;
  /** In a handler trace: the index of each applied value. The commands of a batch share one. */
  readonly applied?: readonly number[] | undefined;
  /** One item for each read that the line answers. */
  readonly reads?: readonly ReadAnswer[] | undefined;
  /** The commands of new entries that only a later line logs. That line must have the same. */
  readonly commands?: readonly (readonly [index: number, command: unknown])[] | undefined;
}

/** Names a message in a wire trace: its line, and its place in that line's `sent` or `received`. */
export type MessageName = readonly [line: number, offset: number];

export type Move =
  /** A line begins: its server restarts, receives messages and takes the requests of clients. */
  | readonly ["begin", line: number]
  /**
   * In a wire trace: a line begins that is cut off from the end of a server's lines. It receives
   * what other lines have sent, and sends what another line receives.
   */
  | readonly ["lost", server: number, received: readonly MessageName[], sent: MessageName]
  /** A made-up line begins: before the first line of a late trace, or at a gap in `seq`. */
  | readonly ["assume", server: number, received: readonly object[], sent: readonly object[]]
  /** In a handler trace: the step that has sent the line's message, if no line logs it alike. */
  | readonly ["receive", step: number]
  /** That line ends: its sent messages, state, applied commands and answers are checked now. */
  | readonly ["end", matches?: Matches]
  /** A handler trace begins here, with these lines as its initial states. */
  | readonly ["initial", lines: readonly number[]]
  /** In a trace of etcd's raft: a line that is part of a start, or that a crash has undone. */
  | readonly ["skip", line: number]
  /** A step. actions.ts lists the actions and their arguments. */
  | readonly [action: string, server: number, ...values: unknown[]];

export interface Certificate {
  /** Whether a handler trace without states is read as a wire trace. */
  readonly isWire: boolean;
  /** The servers that take part, and that the header does not list. */
  readonly otherServers: readonly string[];
  /** Only for etcd's raft, which has no header: the first voters. */
  readonly voters?: readonly string[] | undefined;
  readonly numbering: Numbering;
  /** What the names of the trace mean. A trace of etcd's raft has none. */
  readonly mapping?: Mapping | undefined;
  readonly start: Start;
  readonly moves: Iterable<Move>;
}

/** The part of a certificate that says how lines are read. */
export type Reading = Omit<Certificate, "start" | "moves">;
