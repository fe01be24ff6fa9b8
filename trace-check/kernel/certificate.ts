/**
 * A certificate: a behavior of the spec, and the place of each line of the trace in it. Nothing in
 * it is trusted. These types say what a search should write; the kernel checks each value when it
 * uses it. Servers are numbers from 1, in the order of the header, and 0 is nobody.
 */

/** How the trace numbers its log. Each shift is added, so that the first entry has the index 1. */
export interface Numbering {
  /** For the indexes that name entries, such as prevLogIndex: 0 or 1. */
  readonly positions: number;
  /** For commitIndex, lastApplied, leaderCommit and the indexes of answers: 0 or 1. */
  readonly progress: number;
  /** For the `from` of `[from, entries]`: -1, 0 or 1. */
  readonly logFrom: number;
  /** Whether each whole log begins with a placeholder. */
  readonly hasPlaceholder: boolean;
  /** In a wire trace: the empty entries that the indexes of `applied` do not count, in rising order. */
  readonly uncounted?: readonly number[] | undefined;
}

/** A log as runs of entries that have one term. */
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
}

/** A status of SafeClients, or the read that began with it. */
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

/** What the values of a line stand for. Steps are numbered from 1. */
export interface Matches {
  /**
   * For each sent message but refusals, pre-votes and unknown types: the step that sent it. It is 0
   * for a reply that promises nothing.
   */
  readonly sent?: readonly number[] | undefined;
  /** The steps that told the committed entries which its messages name in `commit`. */
  readonly commits?: readonly number[] | undefined;
  /** In a handler trace: the index of each applied value. */
  readonly applied?: readonly number[] | undefined;
  /** For each read that it answers. */
  readonly reads?: readonly ReadAnswer[] | undefined;
}

export type Move =
  /** A line begins: its server restarts, receives messages and takes the requests of clients. */
  | readonly ["begin", line: number]
  /** That line ends: its sent messages, its state, its applied commands and its answers hold now. */
  | readonly ["end", matches?: Matches]
  /** A handler trace begins here, with these lines as its initial states. */
  | readonly ["initial", lines: readonly number[]]
  /** In a trace of etcd's raft: a line that is part of a start, or that a crash has undone. */
  | readonly ["skip", line: number]
  /** A step. actions.ts lists the actions and their arguments. */
  | readonly [action: string, server: number, ...values: unknown[]];

/**
 * The format's own name for a name of the trace, or undefined. The kernel asks once for each.
 *
 * @param object where it has found the name
 */
export type Names = (place: string, logged: string, object: unknown) => string | undefined;

/** In a wire trace: how some messages are read that do not have the format's names. */
export interface Translation {
  /** Their type and the names of their fields, as in `Sync {id,term,to}`. */
  readonly shape: string;
  /** Conditions such as `rpc.kind=vote`, which must all be true. */
  readonly tags?: readonly string[] | undefined;
  /** The type of the request whose id they must have. */
  readonly answers?: string | undefined;
  /** The format's type, or "ignore". */
  readonly type: string;
  /** By the format's name of a field, `entry.term` or `entry.command`: where it is. See source.ts. */
  readonly fields: Readonly<Record<string, string>>;
}

export interface Certificate {
  /** Whether a handler trace without states is read as a wire trace. */
  readonly isWire: boolean;
  /** The servers that take part, and that the header does not list. */
  readonly otherServers: readonly string[];
  /** Only for etcd's raft, which has no header: the first voters. */
  readonly voters?: readonly string[] | undefined;
  readonly numbering: Numbering;
  readonly names: Names;
  readonly translations?: readonly Translation[] | undefined;
  readonly start: Start;
  readonly moves: Iterable<Move>;
}
