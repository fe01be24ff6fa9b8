/** A leader appends its entries and commits them, each as late as it can. */
import { votersAfter } from "../../kernel/read/read-chaos.ts";
import type { Voters } from "../../kernel/read/read-entry.ts";
import { commitMost, tryToCommit } from "./commits.ts";
import { endOf } from "./copies.ts";
import type { Decision } from "./decisions.ts";
import { tryToLead } from "./election.ts";
import { absorb, learnFromEarlierLeader, matchCommits } from "./follower.ts";
import type { Leadership } from "./log-tree.ts";
import { areSame, Entry } from "./log-tree.ts";
import { isQuorum, mayFollow, needsOwnCommit, smallerQuorums } from "./quorums.ts";
import type { Server } from "./server.ts";
import { Stuck } from "./stuck.ts";

const NEEDS_VOTERS_CHANGE =
  "must change the voters, but no message carries it and the header has no votersChange";

export function sendEntries(server: Server, { send, holds }: Decision): void {
  const { state, leadership } = server;
  const { to, index: previous = 0, indexTerm, leaderCommit } = send.message;
  const end = endOf(send.message);
  if (leadership === undefined) server.fail("SendEntries", "IsLeader");
  lead(server, leadership, end);
  if (!commitKnown(server, leaderCommit) && !commitUnsent(server, leaderCommit))
    server.fail("SendEntries", "IsCommitted");
  const fits = holds === undefined ? indexTerm === 0 : state.log.has(holds);
  if (!fits || end > state.log.index) server.fail("SendEntries", "LogMatching");
  server.match(send, server.take("SendEntries", [to, previous, end, leaderCommit]));
}

/** A RequestVote after the election only shows that its sender has an entry of this term. */
export function askLate(server: Server, { send, holds }: Decision): void {
  const { state, leadership } = server;
  if (holds === undefined) server.fail("AskForVote", "ClaimsOwnLog");
  if (leadership === undefined) absorb(server);
  else if (!state.log.has(holds)) lead(server, leadership, holds.index);
  if (!state.log.has(holds)) server.fail("AskForVote", "ClaimsOwnLog");
  server.match(send, server.take("StoreLog"));
}

/** Does all that a leader may have done without a line, before it leaves its term. */
export function finishLeading(server: Server): void {
  const { state, leadership } = server;
  const hasLed = state.lastLed?.term === state.term;
  if (leadership !== undefined && !hasLed) lead(server, leadership, leadership.last.index);
  if (state.role !== "Leader") return;
  commitMost(server);
  server.stepDown();
}

/** Is the leader, and has its entries up to an index. */
function lead(server: Server, { base, last }: Leadership, index: number): void {
  if (!tryToLead(server, base)) server.fail("Lead", "MayElect");
  while (server.state.log.index < Math.min(index, last.index)) {
    const guard = appendNext(server, last);
    if (guard !== undefined) server.fail("ChangeConfiguration", guard);
  }
}

/** Commits an index. It may append entries that messages name, since a change alters the quorum. */
export function commitKnown(server: Server, index: number): boolean {
  const { state } = server;
  if (index <= state.commitIndex) return true;
  const last = server.leadership?.last ?? state.log;
  while (!tryToCommit(server, index)) {
    if (state.log.index < last.index && appendNext(server, last) === undefined) continue;
    // With goesByApplied, a change counts only once it is committed.
    const { index: change } = state.log.configuration;
    if (change > state.commitIndex && change < index && tryToCommit(server, change)) continue;
    matchCommits(server);
    return learnFromEarlierLeader(server, index);
  }
  return true;
}

/** Commits an index with the help of entries that no message names. */
export function commitUnsent(server: Server, index: number): boolean {
  const { state, history, id } = server;
  if (state.log.index < (server.leadership?.last.index ?? 0) || index > history.longestLog)
    return false;
  const own = Math.max(index, state.firstOwnIndex);
  const holds = (peer: number) => peer === id || (state.acks[peer]?.promise ?? 0) >= own;
  const suffices = (voters: Voters) => isQuorum(voters, history.header.commitQuorum, holds);
  if (!suffices(state.log.configuration)) {
    const voters = unsentChanges(server).find(suffices);
    if (voters === undefined) return false;
    // The commands that wait for this change lie before it.
    const gap = history.mentions.findGap(state.log.index + 1);
    while (state.log.index + 1 < gap && gap <= history.mentions.committed)
      append(server, new Entry(state.log, state.term), undefined);
    if (append(server, new Entry(state.log, state.term), voters)) return false;
  }
  while (state.log.index < own) append(server, new Entry(state.log, state.term), undefined);
  return tryToCommit(server, index);
}

/** The changes that a chaos test has asked for come first, because they need no assumption. */
function unsentChanges(server: Server, suggested: readonly Voters[] = []): readonly Voters[] {
  const { history, state, id } = server;
  if (!history.header.votersChange) return suggested;
  const planned = listPlanned(server).filter((it) => it !== undefined);
  return [...planned, ...suggested, ...smallerQuorums(state.log.configuration, id)];
}

/** For each open request of a chaos test: the voters after it, unless it changes nothing. */
function listPlanned({ state }: Server): readonly (Voters | undefined)[] {
  return state.planned.map((change) => {
    const voters = votersAfter(state.log.configuration, change);
    return voters?.length ? { voters, newVoters: [] } : undefined;
  });
}

/** @returns the guard that forbids it, if any */
function appendNext(server: Server, last: Entry): string | undefined {
  const entry = last.upTo(server.state.log.index + 1);
  // Only the first of the unsent entries is tried as a change. The later ones would need more.
  const asked = entry.asked === undefined ? [] : [entry.asked];
  const changes = entry.isFirstPrivate ? unsentChanges(server, asked) : [];
  if (changes.length === 0) return append(server, entry, entry.voters);
  const name = `changes at ${entry.index} of ${entry.term}`;
  const answer = server.choices.choose(name, server.now, 1 + changes.length);
  return append(server, entry, changes[answer - 1]);
}

/** @returns the guard that forbids it, if any */
function append(server: Server, entry: Entry, voters: Voters | undefined): string | undefined {
  const { state, history } = server;
  const now = state.log.configuration;
  entry.configure(voters);
  const next = entry.configuration;
  if (next === now) server.take("Propose");
  else {
    if (!entry.isLogged && voters !== entry.asked && !history.header.votersChange)
      throw new Stuck(
        server.now,
        `entry ${entry.index} ${NEEDS_VOTERS_CHANGE}`,
        "unexplainedCommit",
      );
    if (!mayFollow(now, next)) return "MayFollow";
    // After the change, the configuration before the latest one commits nothing more.
    commitMost(server);
    matchCommits(server);
    if (!tryToCommit(server, now.index) && !learnFromEarlierLeader(server, now.index))
      return "LatestChangeIsCommitted";
    const waits = needsOwnCommit(now, next) && !history.header.goesByApplied;
    if (waits && !tryToCommit(server, state.firstOwnIndex)) return "OwnTermIsCommitted";
    server.take("ChangeConfiguration", [next.voters, next.newVoters, next.middleSets ?? []]);
    const used = listPlanned(server).findIndex((it) => it !== undefined && areSame(it, next));
    if (used >= 0) state.planned = state.planned.toSpliced(used, 1);
  }
  state.log = entry;
  state.agreed = entry.index;
  return undefined;
}
