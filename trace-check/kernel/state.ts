/** Compares the logged state of a server with the spec's. */
import type { Context } from "./entries.ts";
import type { Host } from "./host.ts";
import type { Log, State } from "./read/read-line.ts";
import type { Reader } from "./read/reader.ts";
import { itemsOf, type Spec, termOf, type Value } from "./spec.ts";
import type { SpecMessage } from "./spec-message.ts";
import { need, needSame, reject } from "./verdict.ts";

/** Compares every field except lastApplied, which machine.ts checks. */
export function compareState(state: State, host: Host, context: Context): void {
  const { spec } = context;
  const { server } = host;
  if (state.currentTerm !== undefined)
    needSame("currentTerm", state.currentTerm, spec.of("currentTerm", server));
  compareVote(state, host, context);
  compareRole(state, server, context);
  compareEnd(state, server, context);
  if (state.log !== undefined) compareLog(state.log, state.snapshotIndex, host, context);
  host.unchangedUpTo = state.log === undefined ? Number.POSITIVE_INFINITY : spec.lastIndex(server);

  const { commitIndex, snapshotIndex, snapshotTerm } = state;
  if (commitIndex !== undefined) claimCommitted("commitIndex", commitIndex, server, context);
  if (snapshotIndex) claimCommitted("snapshotIndex", snapshotIndex, server, context);
  else
    leaveUnreadIfLower(
      "snapshotIndex",
      snapshotIndex,
      spec.of("commitIndex", server),
      context.reader,
    );
  if (!snapshotIndex) context.reader.leaveUnread("the term of an empty snapshot", snapshotTerm);
  else if (snapshotTerm !== undefined)
    needSame("snapshotTerm", snapshotTerm, spec.termAt(server, snapshotIndex));
}

/** A snapshot is about to replace a log. The entries up to the last equal term stay as they are. */
export function noteSnapshot({ entries, count }: SpecMessage, host: Host, spec: Spec): void {
  host.installedIndex = count;
  if (entries === undefined || host.unchangedUpTo === Number.POSITIVE_INFINITY) return;
  const own = itemsOf(entries);
  let same = Math.min(host.unchangedUpTo, count);
  while (same > 0 && spec.termAt(host.server, same) !== termOf(own[same - 1] as Value)) same--;
  host.unchangedUpTo = same;
}

/**
 * A program may know less than the spec allows. Such a value is checked only against that upper
 * limit, so it counts as unread.
 */
export function leaveUnreadIfLower(
  name: string,
  logged: number | undefined,
  limit: number,
  reader: Reader,
): void {
  if ((logged ?? limit) < limit) reader.leaveUnread(`${name} below its limit`, logged);
}

function claimCommitted(
  name: string,
  index: number,
  server: number,
  { spec, reader }: Context,
): void {
  const limit = spec.of("commitIndex", server);
  if (index !== limit) spec.claim("ClaimCommit", server, index);
  leaveUnreadIfLower(name, index, limit, reader);
}

function compareVote(
  { votedFor, currentTerm }: State,
  host: Host,
  { spec, reader }: Context,
): void {
  if (votedFor === undefined) return;
  const vote = spec.of("votedFor", host.server);
  if (votedFor === vote) return;
  if (currentTerm === undefined) reader.leaveUnread("a vote without its term", votedFor);
  // Some programs write the term's leader into votedFor, although they voted for another server.
  else if (vote !== 0 && host.lastAppendEntries !== undefined)
    spec.claim("ClaimLeader", host.server, host.lastAppendEntries, votedFor);
  else reject("votedFor is another server in the spec");
}

function compareRole(
  { role, votesGranted, matchIndex }: State,
  server: number,
  { spec, reader }: Context,
): void {
  const own = spec.of<string>("role", server);
  // The spec's candidate is one that may still win. A program may give up earlier, or later.
  if (role === "Leader" || own === "Leader") needSame("role", role ?? own, own);
  else if (role !== own) reader.leaveUnread("whether a server follows or campaigns", role);

  if (role !== "Candidate" || own !== "Candidate")
    reader.leaveUnread("votesGranted outside a campaign", votesGranted);
  else if (votesGranted !== undefined) {
    for (const voter of votesGranted) spec.claim("ClaimVote", server, voter);
    if (new Set(votesGranted).size < itemsOf(spec.of<Value>("votesGranted", server)).length)
      reader.leaveUnread("votesGranted below its limit", votesGranted);
  }

  for (const [peer, index] of matchIndex ?? []) {
    // A leader's own index promises nothing until a commit counts it.
    if (own !== "Leader" || peer === server)
      reader.leaveUnread("matchIndex that no commit rests on", index);
    else {
      const limit = itemsOf<number>(spec.of<Value>("matchIndex", server))[peer - 1] as number;
      if (index !== limit) spec.claim("ClaimMatch", server, peer, index);
      leaveUnreadIfLower("matchIndex", index, limit, reader);
    }
  }
}

function compareEnd(state: State, server: number, { spec, reader }: Context): void {
  const { lastLogIndex, lastLogTerm, snapshotIndex = 0 } = state;
  if (lastLogIndex === undefined && lastLogTerm === undefined) return;
  const lastIndex = spec.lastIndex(server);
  // Some programs log 0 for the end of a log that a snapshot has emptied.
  if (lastLogIndex === 0 && snapshotIndex > 0 && snapshotIndex === lastIndex) {
    reader.leaveUnread("the end of an empty log", [lastLogIndex, lastLogTerm]);
    return;
  }
  needSame("lastLogIndex", lastLogIndex ?? lastIndex, lastIndex);
  if (lastLogTerm !== undefined)
    needSame("lastLogTerm", lastLogTerm, spec.termAt(server, lastIndex));
}

function compareLog(
  log: Log,
  snapshotIndex: number | undefined,
  host: Host,
  { spec, entries, reader }: Context,
): void {
  const { server, isWitness } = host;
  const before = log.from - 1;
  const end = Math.max(before + log.entries.length, snapshotIndex ?? 0);
  needSame("the end of the log", end, spec.lastIndex(server));
  if (log.entries.length === 0 && before < end)
    reader.leaveUnread("the end of an empty log", log.from);
  // The line claims that nothing before `from` has changed, unless a snapshot covers it.
  const kept = Math.max(host.unchangedUpTo, snapshotIndex ?? host.installedIndex);
  need(before <= kept, "the spec changes entries that the line leaves as they were");
  for (const [offset, logged] of log.entries.entries()) {
    const index = log.from + offset;
    entries.compare(logged, spec.entry(server, index), index, isWitness);
  }
}
