/** The messages, the disk and the surroundings of queued-raft.ts. */
import type { Change } from "../../../../loggers/raft-trace.mjs";

export interface Entry {
  readonly term: number;
  readonly command: string;
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly state: readonly string[];
}

export interface Disk {
  term: number;
  vote: string;
  snapshot: Snapshot;
  readonly log: Map<number, Entry>;
}

export const createDisk = (): Disk => ({
  term: 0,
  vote: "",
  log: new Map(),
  snapshot: { index: 0, term: 0, state: [] },
});

/** A part of a write. `isEarly` says, just before the flush, whether it comes in an unsafe order. */
export interface Write {
  readonly term?: number;
  readonly vote?: string;
  readonly deleteFrom?: number;
  readonly deleteTo?: number;
  readonly first?: number;
  readonly entries?: readonly Entry[];
  readonly snapshot?: Snapshot;
  readonly isEarly?: () => boolean;
}

export interface VoteRequest {
  readonly type: "RequestVoteRequest";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface EntriesRequest {
  readonly type: "AppendEntriesRequest";
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

export interface SnapshotRequest {
  readonly type: "InstallSnapshotRequest";
  readonly term: number;
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly data: readonly string[];
}

export type Request = VoteRequest | EntriesRequest | SnapshotRequest;

export interface Decision {
  readonly voteGranted?: boolean;
  readonly success?: boolean;
  readonly conflictIndex?: number;
}

/** What a handler has decided. `isStored` says whether the disk has what that promises. */
export type Handled = Decision & { readonly isStored?: () => boolean };

/** The two flags are only for the count of unsafe orders. No Raft could know them. */
export interface Answer {
  readonly reply: Decision & { readonly type: string; readonly term: number };
  readonly wasStored: boolean;
  readonly isEarly: boolean;
}

/** What the test gives to one incarnation. */
export interface Parts {
  readonly me: string;
  readonly design: string;
  readonly servers: readonly string[];
  readonly disk: Disk;
  /** What others have seen of the server: its last acknowledged index, and the last terms of its votes and campaigns. */
  readonly seen: { promised: number; voted: number; asked: number };
  call(peer: string, request: Request): Promise<Answer | undefined>;
  apply(index: number, command: string): void;
  stored(changes: readonly Change[]): void;
  beforeWrite(mayFail: boolean): unknown;
  report(error: unknown): void;
  noteEarly(): void;
}

/** Changes the disk, and returns the change as the trace has it. */
export function store(disk: Disk, { isEarly, entries, snapshot, ...change }: Write): Change {
  const { term = disk.term, vote = disk.vote, deleteFrom, deleteTo, first = 0 } = change;
  Object.assign(disk, { term, vote, snapshot: snapshot ?? disk.snapshot });
  for (const index of (deleteFrom ?? deleteTo) ? disk.log.keys() : [])
    if (index >= (deleteFrom ?? 0) && index <= (deleteTo ?? Infinity)) disk.log.delete(index);
  for (const [at, entry] of entries?.entries() ?? []) disk.log.set(first + at, entry);
  if (snapshot) return { snapshot: snapshot.index, snapshotTerm: snapshot.term };
  return entries ? { ...change, terms: entries.map((it) => it.term) } : change;
}
