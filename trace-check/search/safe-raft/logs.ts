/** The steps that make a server's log what a line shows. */

import { counted, withCommas } from "../../../src/support/counted.ts";
import { setOf } from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { votersOf } from "../../kernel/entries.ts";
import { isSame } from "../../kernel/read/json.ts";
import { makeVoters } from "../../kernel/read/read-entry.ts";
import {
  type Call,
  type LoggedEntry,
  type LoggedLog,
  type LoggedState,
  loggedEnd,
  MAX_UNLOGGED_ENTRIES,
} from "../../read/handlers/call.ts";
import { entryJson } from "../../read/handlers/entries.ts";
import { hasSet, keepsLastSet, listSets } from "../../violations/wire/quorums.ts";
import type { Cluster, Server } from "./cluster.ts";
import { commitUpTo, firstOfOwnTerm } from "./commits.ts";
import { mismatch } from "./faults.ts";
import { mayStillTake } from "./hearing.ts";
import type { Moment } from "./spec.ts";
import { indexOf, type Message, ServerView } from "./state.ts";
import { stepDown } from "./terms.ts";

type Entries = readonly LoggedEntry[];

const NONE: Entries = [];

/**
 * The most entries that a whole trace may append without logging them, at first. Each costs a step
 * and memory, so this keeps the cost of a trace proportional to its length.
 * @limit traces
 */
export const MAX_UNLOGGED_IN_TRACE = 1_000_000;
/**
 * How many more entries a trace may append without logging them, for each of its calls.
 * @limit traces
 */
export const MORE_UNLOGGED_PER_CALL = 10_000;

/** The last index of the log that a line shows; undefined if it shows none. */
export function loggedLastIndex(state: LoggedState): number | undefined {
  const { snapshotIndex = 0 } = state;
  const end = loggedEnd(state);
  return end === undefined ? undefined : Math.max(end, snapshotIndex);
}

/**
 * Installs snapshots, and removes and appends entries, until the log matches the line.
 *
 * @param request the received message in the spec
 * @returns the entries at the end of the log that no message brought
 * @throws LineFails
 */
export function followLog(server: Server, call: Call, request: Message | null): Entries {
  const { log, snapshotIndex = 0 } = call.state;
  const end = loggedLastIndex(call.state);
  const editor = new LogEditor(server, call);
  let own = NONE;
  if (log !== undefined) {
    if (server.commits.length > 0)
      editor.install((snapshot) => isInstalled(server, call.state, snapshot, request));
    // The call may have compacted entries that it received.
    if (request?.type === "Entries") editor.takeUpTo(Math.min(snapshotIndex, request.last));
    own = editor.write(log);
  } else {
    const reach = takenUpTo(server, call, request, end);
    editor.install(({ index }) => index <= reach);
    editor.takeUpTo(reach);
    own = unloggedEntries(server, call, end);
  }
  if (end !== undefined) editor.drop(end);
  const { heard } = server;
  if (editor.hasTaken) heard.requests = heard.requests.filter((it) => mayStillTake(server, it));
  return own;
}

/**
 * For a line without its log: the index up to which the server has taken received entries. A step
 * cannot be undone, so this is the least that the line needs.
 *
 * @param end the last index of the log, if the line shows it
 */
function takenUpTo(
  server: Server,
  call: Call,
  request: Message | null,
  end: number | undefined,
): number {
  const { lastLogTerm, snapshotIndex = 0, commitIndex = 0 } = call.state;
  const used = Math.max(snapshotIndex, commitIndex, acceptedBy(server, call, request));
  if (end === undefined) return used;
  const isOldLog =
    end <= server.lastIndex && (lastLogTerm ?? server.termAt(end)) === server.termAt(end);
  // Without the last term, a log of the old length may be the leader's.
  return isOldLog ? Math.min(used, end) : end;
}

/** Whether a line's log shows that the snapshot has replaced the old entries. */
function isInstalled(
  server: Server,
  state: LoggedState,
  snapshot: Message,
  request: Message | null,
) {
  const { from, entries } = state.log as LoggedLog;
  const { index } = snapshot;
  // The program keeps the entries of a snapshot in its log, and the line shows the last of them.
  if (from <= server.confirmed + 1 && entries[index - from]?.term === snapshot.indexTerm)
    return true;
  if (state.snapshotIndex !== undefined) return index <= state.snapshotIndex;
  // Without snapshotIndex, the only sign is a log that begins right behind the snapshot. New
  // entries behind an old one look the same. So the old log must end before the snapshot does, or
  // this call must have received the snapshot.
  return from === index + 1 && (index > server.lastIndex || snapshot === request);
}

/** The index up to which the line's replies say that the server has the leader's log. */
function acceptedBy(server: Server, { sent }: Call, request: Message | null): number {
  const offered = request?.type === "Entries" || request?.type === "Commit" ? request.last : 0;
  const replies = sent.filter(({ type }) => type === "AppendEntriesResponse");
  // Without a reply, a server whose lines show its log takes the entries when a line shows them. If
  // no line does, it counts as having taken all that was offered.
  if (replies.length === 0) return server.hasLoggedLog ? 0 : offered;
  // A reply that is not a rejection and has no matchIndex accepts the whole request.
  const accepted = replies.map((it) => (it.success === false ? 0 : (it.matchIndex ?? offered)));
  return Math.max(...accepted);
}

/**
 * The entries that a leader appended without logging them. They are inferred from the end of its
 * log, or else from what it sends and commits.
 */
function unloggedEntries(server: Server, { state, sent }: Call, end: number | undefined): Entries {
  const requests = sent.filter(
    (it) => it.type === "AppendEntriesRequest" && it.term === server.term,
  );
  const endOf = ({ prevLogIndex = 0, entries = NONE }: Call["sent"][number]) =>
    prevLogIndex + entries.length;
  const committed = state.role === "Leader" ? (state.commitIndex ?? 0) : 0;
  const last = end ?? Math.max(committed, ...requests.map(endOf));
  if (last <= server.lastIndex) return NONE;
  countUnlogged(server.cluster, last - server.lastIndex);
  return Array.from({ length: last - server.lastIndex }, (_, position) => {
    // Only a change of the members matters before a line shows the entry.
    const logged = requests.map(
      (it) => it.entries?.[server.lastIndex + position - (it.prevLogIndex ?? 0)],
    );
    return { configuration: logged.find((entry) => entry !== undefined)?.configuration };
  });
}

/**
 * Counts entries that a call appends without logging them.
 *
 * @throws FormatError if they are too many
 */
export function countUnlogged(cluster: Cluster, count: number): void {
  if (count > MAX_UNLOGGED_ENTRIES) {
    const problem = `the log grows by more than ${withCommas(MAX_UNLOGGED_ENTRIES)} entries in one call`;
    throw new FormatError(
      "state.lastLogIndex",
      problem,
      "Check the index, or log an initial state",
    );
  }
  cluster.unloggedEntries += count;
  const calls = cluster.servers.reduce((sum, each) => sum + each.calls, 0);
  if (cluster.unloggedEntries > MAX_UNLOGGED_IN_TRACE + MORE_UNLOGGED_PER_CALL * calls) {
    const problem = `${counted(calls, "call")} have appended ${withCommas(cluster.unloggedEntries)} entries that they do not log, which is too many`;
    throw new FormatError(
      "state.lastLogIndex",
      problem,
      "Check the index, or append fewer at once",
    );
  }
}

/**
 * Takes the step ReleaseBySnapshot at the first conflict with a snapshot, if there is one. A server
 * promises to keep the entries that it acknowledges. A snapshot that conflicts with them ends that
 * promise, so a restart may bring them back. If this step is not enabled, neither is the
 * installation, which then reports the rule.
 */
function releaseBySnapshot(server: Server, snapshot: Message): void {
  const end = Math.min(server.lastIndex, snapshot.count);
  let conflict = server.commitIndex + 1;
  while (conflict <= end && snapshot.termAt(conflict) === server.termAt(conflict)) conflict++;
  if (conflict <= end)
    server.cluster.spec.tryStep("ReleaseBySnapshot", server.id, snapshot, conflict);
}

/** The steps of one call that change a server's log. */
class LogEditor {
  /** Whether the call has put an entry of a request into the log. */
  hasTaken = false;
  readonly #server: Server;
  readonly #call: Call;

  constructor(server: Server, call: Call) {
    this.#server = server;
    this.#call = call;
  }

  /**
   * Installs the highest of the received snapshots that the line shows. In the spec, a snapshot is
   * a Commit message that has entries.
   */
  install(isLogged: (snapshot: Message) => boolean): void {
    const server = this.#server;
    const [snapshot] = server.commits
      .filter(
        (each) => each.count > 0 && server.termAt(each.index) !== each.indexTerm && isLogged(each),
      )
      .sort((a, b) => b.index - a.index);
    if (snapshot === undefined) return;
    this.#stepDownUnlessLoggedAsLeader();
    releaseBySnapshot(server, snapshot);
    server.use("InstallSnapshot", snapshot);
    server.snapshotInstalled = snapshot.index;
  }

  /** Takes received entries that the line does not show one by one. */
  takeUpTo(end: number): void {
    const server = this.#server;
    for (let index = server.confirmed + 1; index <= end; index++) {
      const request = this.#requestWith(index);
      if (request === undefined) return;
      if (server.termAt(index) === request.termAt(index)) server.use("Agree", request, index);
      else this.#take(index, request);
    }
  }

  /**
   * Compares a logged log with the spec's, entry by entry, and takes the new entries from received
   * requests.
   *
   * @returns the entries from the first one that no request has brought
   */
  write({ from, entries }: LoggedLog): Entries {
    const server = this.#server;
    // `Indexing` has removed a placeholder of term 0. So this one was overwritten.
    if (from === 0) {
      const actual = entryJson(entries[0] ?? {});
      mismatch({ name: "log", part: "the placeholder", expected: "of term 0", actual });
    }
    if (from > server.lastIndex + 1) {
      const { role, snapshotIndex = 0 } = this.#call.state;
      // A leader that is the only voter can append, commit and compact in one call.
      if (server.role !== "Follower" && role === "Leader" && from - 1 === snapshotIndex)
        return [...unloggedEntries(server, this.#call, from - 1), ...entries];
      // The log has a gap. If its snapshot is not committed, that rule is the better report.
      server.take("ClaimCommit", snapshotIndex);
      const part = "the index after its old entries";
      mismatch({ name: "log", part, expected: server.lastIndex + 1, actual: from });
    }
    for (let position = 0, index = from; position < entries.length; position++, index++) {
      const entry = entries[position] as LoggedEntry;
      if (index <= server.lastIndex && server.isLoggedAs(server.entryAt(index), entry, "log"))
        continue;
      // The same index and term name the same entry, and this one differs. So the line fails.
      if (index <= server.lastIndex && server.termAt(index) === entry.term)
        requireEntry(server, index, entry);
      const request = this.#requestWith(index);
      if (request === undefined) {
        this.drop(index - 1);
        return entries.slice(position);
      }
      this.#take(index, request);
      requireEntry(server, index, entry);
    }
    return NONE;
  }

  /**
   * Removes all entries but the first `kept`. The spec does not allow that if the server has
   * promised to keep one.
   */
  drop(kept: number): void {
    if (kept >= this.#server.lastIndex) return;
    this.#stepDownUnlessLoggedAsLeader();
    const { commits, usedCommits, commitIndex } = this.#server;
    if (kept < commitIndex) commits.push(...usedCommits.splice(0));
    this.#server.take("Drop", kept);
  }

  /** The last kept request that carries an entry for this index. */
  #requestWith(index: number): Message | undefined {
    return this.#server.heard.requests.findLast((each) => each.index < index && index <= each.last);
  }

  /** Puts the entry of a request at an index, in place of the server's entries from there on. */
  #take(index: number, request: Message): void {
    this.drop(index - 1);
    this.#stepDownUnlessLoggedAsLeader();
    this.#server.use("Take", request);
    this.hasTaken = true;
  }

  /**
   * A server that accepts or drops entries is a follower. A leader that the line still shows as one
   * keeps its role, so that the spec checks the change as a leader's.
   */
  #stepDownUnlessLoggedAsLeader(): void {
    const server = this.#server;
    if (server.role === "Candidate" || this.#call.state.role !== "Leader") stepDown(server);
  }
}

/** Fails the line unless it shows the entry that the spec has at this index. @throws LineFails */
function requireEntry(server: Server, index: number, entry: LoggedEntry): void {
  const { commands } = server.cluster;
  if (server.isLoggedAs(server.entryAt(index), entry, "log")) return;
  const expected = entryJson(commands.logged(server.entryAt(index)));
  mismatch({ name: "log", part: `entry ${index}`, expected, actual: entryJson(entry) });
}

/** Notes a change that the spec has just allowed, and the paper does not. */
function noteChange(server: Server, before: Value): void {
  const { notes, header } = server.cluster;
  const [now, next] = [votersOf(before), votersOf(server.configuration())];
  const [old, coming] = [listSets(now), listSets(next)];
  const isSettled = header.goesByApplied || server.termAt(server.commitIndex) === server.term;
  const addedOrRemoved = [...now.voters, ...next.voters].filter(
    (id) => now.voters.includes(id) !== next.voters.includes(id),
  );
  const isDirect = old.length === 1 && coming.length === 1;
  const isUsual = isDirect ? addedOrRemoved.length <= 1 : hasSet(now, next.voters);
  if (!isUsual || coming.length > 2) notes.add("QuorumsMeet");
  // The paper leaves a joint phase only for its new voters.
  else if (old.length > 1 && (coming.length > 1 || !keepsLastSet(now, next)))
    notes.add("MayFollow");
  // `MayFollow` allows a direct change that is not settled only if there was a single voter.
  if (isDirect && !isSettled) notes.add("HasOneVoter");
}

/** How far a leader that shows no commitIndex commits before it changes the voters. */
function commitBeforeChange(server: Server): number {
  // The voters before the last change may have committed more, and will not count any longer.
  if (indexOf(server.configuration()) > server.commitIndex) return server.lastIndex;
  return firstOfOwnTerm(server, server.commitIndex);
}

/**
 * Appends an entry of the server's own. If it changes the voters, the spec needs the change before
 * it to be committed.
 *
 * @throws LineFails
 */
export function propose(server: Server, entry: LoggedEntry, { state }: Call): void {
  const { commands } = server.cluster;
  const idsOf = (names: readonly string[]) =>
    names.map((name) => server.cluster.idOf(name)).sort((a, b) => a - b);
  const learned = entry.term === undefined ? findLearnedEntry(server) : undefined;
  const content = learned ?? entry;
  const logged = content.configuration;
  const middle = logged?.middleSets?.map(idsOf) ?? [];
  const next = logged && makeVoters(idsOf(logged.voters), middle, idsOf(logged.newVoters));
  const now = server.configuration();
  if (next !== undefined && !isSame(next, votersOf(now))) {
    // A change of an earlier term is committed only with an entry of the leader's own.
    const needed = indexOf(now) > server.commitIndex ? firstOfOwnTerm(server, indexOf(now)) : 0;
    commitUpTo(server, Math.max(state.commitIndex ?? commitBeforeChange(server), needed));
    const sets = [next.voters, next.newVoters, middle.map(setOf)].map(setOf);
    server.take("ChangeConfiguration", commands.add(content), ...sets);
    noteChange(server, now);
  } else server.take("Propose", commands.add(content));
  server.cluster.spec.noteLearnedCommand(server.lastIndex, learned?.command);
  requireEntry(server, server.lastIndex, entry);
}

/** The next entry of a leader, as one of its messages has it. */
function findLearnedEntry({ cluster, name, term, lastIndex }: Server): LoggedEntry | undefined {
  return cluster.learned.findTerm(name, term)?.sent.get(lastIndex + 1 - cluster.indexing.shift);
}

/**
 * Restores the log that the server had at that moment.
 *
 * @throws LineFails if this breaks a promise
 */
export function recoverLog(server: Server, moment: Moment): void {
  const former = new ServerView(moment, server.id);
  let kept = Math.min(server.lastIndex, former.lastIndex);
  while (former.termAt(kept) !== server.termAt(kept)) kept--;
  stepDown(server, kept);
  if (kept < server.lastIndex) server.take("Drop", kept);
  server.use(
    "RecoverLog",
    server.cluster.spec.sendAt(moment, "StoreLog", server.id, []) as Message,
  );
  server.cluster.notes.add("TruncationUndone");
}
