/**
 * Where a restarted server may have got an entry that no line has logged. Both the order of the
 * lines and the phase `recover` depend on that.
 */
import { type Call, loggedLastTerm } from "../../read/handlers/call.ts";
import type { Server } from "./cluster.ts";
import { loggedLastIndex } from "./logs.ts";
import type { Moment } from "./spec.ts";
import { type Message, ServerView } from "./state.ts";

/** The last entry of a restarted server. Its term is undefined if the line does not show it. */
export interface LastEntry {
  readonly index: number;
  readonly term: number | undefined;
}

/**
 * The last entry of a restarted server, if neither earlier lines nor this one brought it. Otherwise
 * null.
 */
export function unloggedEntry(server: Server, { state, received }: Call): LastEntry | null {
  const { log } = state;
  let index = loggedLastIndex(state) ?? 0;
  const requestEnd = (received?.prevLogIndex ?? 0) + (received?.entries?.length ?? 0);
  // The snapshot of this call brings the whole log.
  if (received?.lastIncludedIndex === index) return null;
  let term = loggedLastTerm(state);
  const prevLogIndex = received?.prevLogIndex ?? 0;
  // If the request of this call brings the end of the log, only the entry before it needs a source.
  if (received?.type === "AppendEntriesRequest" && requestEnd >= index && prevLogIndex < index) {
    index = prevLogIndex;
    term = log?.entries[index - log.from]?.term;
  }
  // A term that the line does not show matches any.
  const isKnown =
    index <= server.lastIndex && (term ?? server.termAt(index)) === server.termAt(index);
  return isKnown ? null : { index, term };
}

/** Whether the server leads, and may have appended an entry of this term itself. */
export function mayBeOwnEntry(server: Server, term: LastEntry["term"]): boolean {
  return server.role === "Leader" && (term ?? server.term) === server.term;
}

/**
 * The messages that an unlogged call before a restart may have handled. Empty if the log after the
 * restart needs none. Null if it needs one that no line has sent yet.
 */
export function unloggedReceipts(server: Server, call: Call): readonly Message[] | null {
  const entry = unloggedEntry(server, call);
  if (entry === null) return [];
  const { index, term } = entry;
  if (mayBeOwnEntry(server, term)) return [];
  // All that was sent to the server, in the terms that it may have reached before the crash.
  const sent = [
    ...server.inbox.between(server.term, call.state.currentTerm ?? Number.POSITIVE_INFINITY),
  ];
  const brings = (each: Message) => {
    if (each.type === "Entries") {
      const hasIndex = each.index < index && index <= each.last;
      return hasIndex && (term === undefined || term === each.termAt(index));
    }
    const isSnapshotAtIndex = each.type === "Commit" && each.count === index;
    return isSnapshotAtIndex && (term === undefined || term === each.indexTerm);
  };
  // Of several messages with the entry, the one of the latest term is taken.
  const [carrier] = sent.filter(brings).sort((a, b) => b.term - a.term);
  if (carrier === undefined) {
    // The crash may have undone a truncation. That needs no message.
    if (formerLog(server, index, term) !== undefined) return [];
    // A candidate may have won, and appended the entry itself.
    const votes = sent.filter((each) => each.type === "Vote" && each.term === server.term);
    return server.role === "Candidate" && votes.length > 0 ? votes : null;
  }
  // The earlier requests of that term bring the entries before it.
  const isBefore = (each: Message) =>
    each.type === "Entries" && each.term === carrier.term && each.index < index;
  return [...sent.filter((each) => isBefore(each) && each.last > server.commitIndex), carrier];
}

/**
 * The last moment, just before one of its recent truncations, at which a server had this entry. The
 * caller knows that the server lacks it now. A moment of a later term than the present one does not
 * count, because `ExtendsLog` in the spec would be false for that log.
 */
export function formerLog(
  server: Server,
  index: number,
  term: number | undefined,
): Moment | undefined {
  return server.cluster.spec.beforeTruncations(server.id).findLast((moment) => {
    const former = new ServerView(moment, server.id);
    const found = former.termAt(index);
    return found !== undefined && found === (term ?? found) && former.term <= server.term;
  });
}
