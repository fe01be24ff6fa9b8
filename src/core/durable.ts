/**
 * What a host may send and execute while it is still writing (Figure 2).
 *
 * A host stores the core's output one batch at a time. The core keeps running meanwhile, and a crash
 * takes those later steps back. So nothing that depends on them may leave the server.
 *
 * A message waits for all that its server did before it. An entry need not wait that long. Each peer
 * that counted for its commit has stored it. So it stays committed if the leader's own part of that
 * count is durable: its term, the entry, and the members that it counted by.
 *
 * These functions change nothing, and know no disk. They believe the host when it calls `endWrite`.
 */

import type { Index, Term } from "./entries.ts";
import type { Server } from "./server.ts";

/** How far a server had got when a write began. */
export interface Written {
  readonly term: Term;
  readonly lastIndex: Index;
  readonly commitIndex: Index;
}

/** What a host knows to be durable. It keeps the latest one that these functions have returned. */
export interface Durable {
  readonly term: Term;
  /** Up to here, the stored log equals the log as it was when the host last took the output. */
  readonly index: Index;
  /** The entries up to here stay committed, whatever steps a crash takes back. */
  readonly committed: Index;
  /** The last term that this server has led since its start; -1 for none. */
  readonly ledTerm: Term;
  /** What the latest write makes durable. */
  readonly write: Written;
}

/** A server that was just created or restarted has nothing that its storage lacks. */
export function durableAtStart(server: Server): Durable {
  const write = describeWrite(server);
  const { term, lastIndex: index, commitIndex: committed } = write;
  return { term, index, committed, ledTerm: -1, write };
}

/** The server has become the leader. */
export function noteLeads(server: Server, durable: Durable): Durable {
  return { ...durable, ledTerm: server.currentTerm };
}

/** Whether the output needs a write. If not, and no write is under way, its messages may go at once. */
export function mustStore(server: Server): boolean {
  const { voteChanged, snapshot, logChangedFrom } = server.output;
  return voteChanged || snapshot !== null || logChangedFrom > 0;
}

/** Whether the output has no vote and no snapshot, and none of its entries is committed yet. */
export function storesOnlyUncommitted(server: Server, durable: Durable): boolean {
  const { voteChanged, snapshot } = server.output;
  return !voteChanged && snapshot === null && server.commitIndex <= storedIndex(server, durable);
}

/** A write of the output begins. Call it just before `takeOutput`, and not during another write. */
export function beginWrite(server: Server, durable: Durable): Durable {
  const { term, committed, ledTerm } = durable;
  const index = storedIndex(server, durable);
  return { term, index, committed, ledTerm, write: describeWrite(server) };
}

/** That write is durable, so its messages may go. The server's later steps are not durable. */
export function endWrite(durable: Durable): Durable {
  const { write, ledTerm } = durable;
  const committed = Math.max(durable.committed, write.commitIndex);
  return { term: write.term, index: write.lastIndex, committed, ledTerm, write };
}

/** Takes over the server's commit index, if that need not wait for the write of its step. */
export function noteCommits(server: Server, durable: Durable): Durable {
  if (!staysCommitted(server, durable)) return durable;

  const { term, index, ledTerm, write } = durable;
  return { term, index, committed: server.commitIndex, ledTerm, write };
}

/** The last index that may go to the state machine: it is stored here, and stays committed. */
export function executableIndex(server: Server, durable: Durable): Index {
  return Math.min(server.lastApplied, durable.committed, storedIndex(server, durable));
}

function staysCommitted(server: Server, durable: Durable): boolean {
  // Another leader has committed it, or this server did in a term whose steps are all durable. The
  // role alone is not enough: a leader that has just stepped down may have commits that are not.
  if (server.role !== "Leader" && durable.ledTerm < durable.term) return true;

  const latestChange = server.log.configurations.at(-1)?.index ?? 0;
  const counted = Math.max(server.commitIndex, latestChange);
  return server.currentTerm === durable.term && counted <= storedIndex(server, durable);
}

/** Steps that are in no write yet may have replaced entries that `durable.index` still counts. */
function storedIndex(server: Server, durable: Durable): Index {
  const { logChangedFrom } = server.output;
  return logChangedFrom === 0 ? durable.index : Math.min(durable.index, logChangedFrom - 1);
}

function describeWrite(server: Server): Written {
  const { currentTerm: term, log, commitIndex } = server;
  return { term, lastIndex: log.lastIndex, commitIndex };
}
