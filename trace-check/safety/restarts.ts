/** A process can be killed after it stored entries and before it logged the call. */
import type { Call } from "../handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { followLog, propose, shownEnd } from "./logs.ts";
import { hear, learnCommits } from "./receiving.ts";
import { type Message, NOBODY } from "./state.ts";
import { lead, raiseTerm, stepDown } from "./terms.ts";

/** The last entry that a restarted server has, if neither earlier lines nor this one brought it. */
function unloggedEntry(s: Server, { state, received }: Call) {
  const { log } = state;
  let index = shownEnd(state) ?? 0;
  const brought = (received?.prevLogIndex ?? 0) + (received?.entries?.length ?? 0);
  if (received?.lastIncludedIndex === index) return null;
  let term = log?.entries.at(-1)?.term ?? state.lastLogTerm;
  if (
    received?.type === "AppendEntriesRequest" &&
    brought >= index &&
    (received.prevLogIndex ?? 0) < index
  ) {
    index = received.prevLogIndex ?? 0;
    term = log?.entries[index - log.from]?.term;
  }
  const isKnown = index <= s.lastIndex && (term ?? s.termAt(index)) === s.termAt(index);
  return isKnown ? null : { index, term };
}

/** The messages that the unlogged call may have handled; null if none that was sent explains it. */
export function unloggedReceipts(s: Server, call: Call): readonly Message[] | null {
  const entry = unloggedEntry(s, call);
  if (entry === null) return [];
  const { index, term } = entry;
  if (s.role === "Leader" && (term ?? s.term) === s.term) return [];
  const sent = [...s.inbox.between(s.term, call.state.currentTerm ?? Number.POSITIVE_INFINITY)];
  const brings = (each: Message) =>
    each.type === "Entries"
      ? each.index < index &&
        index <= each.last &&
        (term ?? each.termAt(index)) === each.termAt(index)
      : each.type === "Commit" && each.count === index;
  const [carrier] = sent.filter(brings).sort((a, b) => b.term - a.term);
  if (carrier === undefined) {
    const votes = sent.filter((each) => each.type === "Vote" && each.term === s.term);
    return s.role === "Candidate" && votes.length > 0 ? votes : null;
  }
  const isBefore = (each: Message) =>
    each.type === "Entries" && each.term === carrier.term && each.index < index;
  return [...sent.filter((each) => isBefore(each) && each.last > s.commitIndex), carrier];
}

/** The steps of an unlogged last call, and those of the crash. @throws LineFails */
export function restart(cluster: Cluster, s: Server, call: Call): void {
  const entry = unloggedEntry(s, call);
  if (entry !== null) {
    const messages = unloggedReceipts(s, call) ?? [];
    raiseTerm(cluster, s, messages[0]?.term ?? s.term);
    for (const message of messages) hear(cluster, s, message, NOBODY);
    const isOwn =
      s.role !== "Follower" &&
      (entry.term ?? s.term) === s.term &&
      messages.every(({ type }) => type === "Vote");
    if (isOwn || messages.length > 0) {
      const { log } = call.state;
      const stored = log && {
        from: log.from,
        entries: log.entries.slice(0, Math.max(0, entry.index + 1 - log.from)),
      };
      const state = {
        log: stored,
        lastLogIndex: entry.index,
        lastLogTerm: entry.term,
        snapshotIndex: call.state.snapshotIndex,
      };
      const own = followLog(cluster, s, { ...call, sent: [], state }, null);
      if (isOwn) lead(cluster, s);
      for (const each of own) propose(cluster, s, each, call);
      learnCommits(cluster, s);
    }
  }
  if (s.role === "Leader") stepDown(cluster, s);
  s.heard.owed.clear();
}
