/**
 * The trace format, version 1: NDJSON, a header line and then one line an event.
 * `spec/TRACE.md` documents it for implementations in any language.
 */

import {
  type ActionName,
  ACTIONS as ALL_ACTIONS,
  type Entry,
  LOGGED_VARIABLES,
  type LoggedVariable,
  type MessageContent,
  MODULE,
  type VariableValue,
} from "./protocol/index.ts";

/** The `format` in the header of a trace. */
export const TRACE_FORMAT = "lockstep-raft-trace";
/** The `version` in the header of a trace. */
export const TRACE_VERSION = 1;
/** The version of a trace whose members may change. Everything else is as in version 1. */
export const TRACE_VERSION_OF_CHANGES = 2;

/**
 * The most bytes of one line, without its newline.
 * @limit traces
 */
export const MAX_LINE_BYTES = 16 * 1024 * 1024;

/**
 * The largest term, index, `seq` or message number: TLC's integers have 32 bits.
 * @limit traces
 */
export const MAX_INTEGER = 2 ** 31 - 1;

/** The form of a server's name, which is also part of message ids. */
export const SERVER_NAME = /^[A-Za-z0-9][A-Za-z0-9._:@/-]{0,63}$/;

/** The actions of `spec/Raft.tla`, in its order. */
export const RAFT_ACTIONS = MODULE.Raft.actions;
/** The actions of `spec/RaftSnapshots.tla`. */
export const SNAPSHOT_ACTIONS = MODULE.RaftSnapshots.actions;
/** The actions of `spec/RaftReads.tla`. */
export const READ_ACTIONS = MODULE.RaftReads.actions;
/** The actions of `spec/RaftMembership.tla`, which version 2 has. */
export const MEMBERSHIP_ACTIONS = MODULE.RaftMembership.actions;

/** The names of all actions that a trace can have. */
export const ACTIONS = ALL_ACTIONS;
/** The name of an action. */
export type TraceAction = ActionName;

/** Counts of the steps of each action, all 0. */
export function noActions(): Record<TraceAction, number> {
  return Object.fromEntries(ACTIONS.map((action) => [action, 0])) as Record<TraceAction, number>;
}

/** The variables of a server, in the order of `spec/Raft.tla`. */
export const RAFT_VARIABLES = MODULE.Raft.loggedVariables;

/**
 * The variables of Raft, snapshots and reads. Waiting reads are not logged: the events ReadRequest
 * and AnswerRead show them.
 */
export const VARIABLES = LOGGED_VARIABLES;
/** The name of a variable that a trace can log. */
export type TraceVariable = LoggedVariable;

/** Its command is null in a leader's empty entry, the spec's `NoOp`. */
export type TraceEntry = Entry;

/** A message, with its `id`: `server:seq:k` for the k-th message, from 1, of that event. */
export type TraceMessage = { readonly id: string } & MessageContent;

/** `[fromIndex, newEntries]`: the entries from fromIndex on are replaced by newEntries. */
export type TraceLogChange = readonly [fromIndex: number, newEntries: readonly TraceEntry[]];

/**
 * The variables that the step changed. Variables with a value for each peer have only the changed
 * peers. Variables that belong to a role begin anew with it. votesGranted has all votes, in any
 * order.
 */
export type TraceChanges = {
  readonly [Name in TraceVariable]?: Name extends "log" ? TraceLogChange : VariableValue<Name>;
};

/**
 * The state of a server before its first event. Missing values are 0, nobody, or those of the
 * snapshot.
 */
export interface InitialState {
  readonly currentTerm: number;
  readonly votedFor?: string | null;
  /** `[fromIndex, entries]`: all entries, or those after the snapshot. */
  readonly log: TraceLogChange;
  readonly commitIndex?: number;
  readonly lastApplied?: number;
  readonly snapshotIndex?: number;
  /** The term of the last entry that the snapshot includes. */
  readonly snapshotTerm?: number;
}

/** The first line of a trace. */
export interface TraceHeader {
  readonly format: typeof TRACE_FORMAT;
  readonly version: typeof TRACE_VERSION | typeof TRACE_VERSION_OF_CHANGES;
  /** The full cluster. If the members change, all servers that are ever members. */
  readonly servers: readonly string[];
  /** In version 2: the first voters. They must come first in `servers`. */
  readonly voters?: readonly string[];
  /** The variables that this trace logs. If an event omits one of them, it is unchanged. */
  readonly variables: readonly TraceVariable[];
  readonly implementation: { readonly name: string; readonly version: string };
  /** The state of each server before its first step. By default it is empty. */
  readonly initial?: Readonly<Record<string, InitialState>>;
  /** The server of these events, if each server writes its own file. */
  readonly server?: string;
  /** The name that links the files of one execution, if each server writes its own file. */
  readonly execution?: string;
  /** The servers use a configuration only once they have applied it, not when they append it. */
  readonly goesByApplied?: true;
  /** The seed that produced the trace, if any. */
  readonly seed?: number;
  /** The command that makes the same trace again. */
  readonly replay?: string;
  /** A text for readers, such as a time or a version. It is never checked. */
  readonly note?: string;
}

/** The members after a ChangeConfiguration. */
export interface TraceConfiguration {
  readonly voters: readonly string[];
  /** The new set of voters in a joint phase, otherwise empty. */
  readonly newVoters: readonly string[];
  readonly learners: readonly string[];
}

/** One step of one server: a line of a trace. */
export interface TraceEvent {
  readonly server: string;
  /** From 1, without a gap, for each server. */
  readonly seq: number;
  readonly action: TraceAction;
  /** The command of a ClientRequest, or that of a configuration's entry. */
  readonly command?: string;
  /** What a ChangeConfiguration appends. */
  readonly configuration?: TraceConfiguration;
  /**
   * The index of an AdvanceCommitIndex, an Apply or a CompactLog, or the one that a read waits for.
   */
  readonly index?: number;
  /** The round that the read of a ReadRequest or an AnswerRead waits for. */
  readonly round?: number;
  /**
   * The commands that an Apply gave to the state machine, one for each index; null for empty
   * entries.
   */
  readonly applied?: readonly (string | null)[];
  /** The id of the message that a Handle... action handles. */
  readonly received?: string;
  /** The messages that the action sent; absent for none. */
  readonly sent?: readonly TraceMessage[];
  /** Absent if nothing changed. A Restart carries currentTerm, votedFor and the whole log. */
  readonly changed?: TraceChanges;
  /** A text for readers, such as a time. It is never checked, and does not order the events. */
  readonly note?: string;
}
