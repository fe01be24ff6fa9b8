/** Adds a request to the facts. It reads only the earlier lines of the server that logged it. */
import { FormatError } from "../../../src/trace/error.ts";
import type { LoggedEntry, LoggedMessage } from "../../read/handlers/call.ts";
import type { At, MessageEvent } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { noteReceivedEntries, noteReceivedVoteRequest } from "./both-ends.ts";
import type { Claim, Facts, WireServer } from "./facts.ts";
import type { LogPoint } from "./logs.ts";
import { endOf, type WireRequest } from "./requests.ts";

const NO_ENTRIES: readonly LoggedEntry[] = [];

/**
 * Records what a sent or received request shows: a term, a leader, a part of a log, and a commit.
 *
 * @throws FormatError
 */
export function collectRequest(facts: Facts, server: WireServer, event: MessageEvent): void {
  const { message, at } = event;
  const isSent = event.kind === "sent";
  const request = requestOf(message, at, isSent ? undefined : server.shown);
  const route = server.route(isSent, isSent ? message.to : message.from);
  route.add(request, message.id);
  if (isSent) server.missing.sendRequest(message);
  else noteIfStale(server, message, request);
  if (server.missing.isAny && request.kind === "entries")
    server.missing.takeEntries(event, endOf(route.ofTerm(false, message.term)?.best ?? request));
  facts.firstTerm = Math.min(facts.firstTerm, message.term);
  facts.lastTerm = Math.max(facts.lastTerm, message.term);
  // Any server may send a snapshot, so that shows neither a term of its own nor a leader.
  if (isSent && request.kind !== "snapshot") checkAndShowTerm(facts, server, request);
  if (request.kind === "vote") {
    if (request.indexTerm === 0) facts.numbering.sawEmptyCandidate(request.index);
    // `startOf` takes the first term's longest log for the start. An entry of the election's own
    // term cannot be from the start.
    if (request.indexTerm < request.term) {
      const longest = facts.longestCandidate.get(request.term) ?? NO_INDEX;
      facts.longestCandidate.set(request.term, Math.max(longest, request.index));
    }
    if (isSent) askForVote(server, request);
    else noteReceivedVoteRequest(server, message, request);
    return;
  }
  if (request.kind === "entries") lead(facts, event);
  else if (message.configuration !== undefined) facts.snapshotVoters.push(event);
  showLog(facts, event, request);
  claimCommit(facts, event, request);
  if (!isSent) hear(server, message, request);
}

/**
 * What the rules need of a request. A Go program may leave out a field that is 0.
 *
 * @throws FormatError
 */
function requestOf(
  message: LoggedMessage,
  at: At,
  shownBefore: WireRequest["shownBefore"],
): WireRequest {
  const { term } = message;
  if (message.type === "RequestVoteRequest") {
    const { lastLogIndex: index = 0, lastLogTerm: indexTerm = 0 } = message;
    return { kind: "vote", term, index, indexTerm, count: 0, at, shownBefore };
  }
  if (message.type === "AppendEntriesRequest") {
    const { prevLogIndex: index = 0, prevLogTerm: indexTerm = 0, entries = NO_ENTRIES } = message;
    return { kind: "entries", term, index, indexTerm, count: entries.length, at, shownBefore };
  }
  if (message.lastIncludedIndex === undefined && message.done !== false)
    throw new FormatError("lastIncludedIndex", "the field is missing", "Log it for each snapshot");
  const { lastIncludedIndex: index = NO_INDEX, lastIncludedTerm = 0 } = message;
  const indexTerm = index < 0 ? 0 : lastIncludedTerm;
  return { kind: "snapshot", term, index, indexTerm, count: 0, at, shownBefore };
}

/**
 * Checks KeepsShownTerm for a sent request, and records that it shows its term. A thread may send
 * an old request late, but no thread survives a restart.
 */
function checkAndShowTerm(facts: Facts, server: WireServer, { term, at }: WireRequest): void {
  const { restart } = server;
  if (restart !== undefined && term < restart.shown.term) {
    const text = `${server.name} showed term ${restart.shown.term}, restarted, and sends a request of term ${term}`;
    const evidence = [restart.shown.at, restart.at];
    facts.findings.add({ rule: "KeepsShownTerm", term: restart.shown.term, at, evidence, text });
  }
  if (term > (server.shown?.term ?? 0)) server.shown = { term, at };
}

/**
 * Records the log that a candidate claims. It is checked at the end, as if the candidate voted for
 * that log.
 */
function askForVote(server: WireServer, request: WireRequest): void {
  const { ballots } = server.tenure(request.term);
  const last = ballots.at(-1);
  const isRepeated =
    last?.candidate === server.name &&
    last.request.index === request.index &&
    last.request.indexTerm === request.indexTerm;
  if (isRepeated) return;
  ballots.push({ request, at: request.at, candidate: server.name });
}

/** Checks OneLeaderPerTerm: whoever sends entries or a heartbeat leads that term. */
function lead(facts: Facts, { kind, message: { from, term }, at }: MessageEvent): void {
  const server = facts.server(from);
  if (kind === "sent") {
    server.tenure(term).led ??= at;
    server.lastLed = Math.max(server.lastLed ?? term, term);
  }
  const leader = facts.leaders.get(term);
  if (leader === undefined) facts.leaders.set(term, { server, at });
  else if (leader.server !== server) {
    const text = `${leader.server.name} and ${from} both lead term ${term}`;
    facts.findings.add({ rule: "OneLeaderPerTerm", term, at, evidence: [leader.at], text });
  }
}

/**
 * Adds to the leader's log the entry that a request names, and the entries that it carries.
 *
 * @throws FormatError
 */
function showLog(facts: Facts, { kind, message, at }: MessageEvent, request: WireRequest): void {
  const { logs, numbering, header } = facts;
  const { term: inTerm, entries = NO_ENTRIES } = message;
  // `before` is the term of the entry at `index`. The loop moves both along the entries.
  let { index, indexTerm: before } = request;
  if (before === 0 && message.prevLogIndex !== undefined) numbering.sawEmpty(index);
  logs.show(inTerm, at, index, before);
  if (request.count === 0) return;
  const isForWitness = header.witnesses?.includes(message.to) === true;
  for (const entry of entries) {
    const { term, configuration } = entry;
    if (term === undefined)
      throw new FormatError("entries", "an entry has no term", "Log the term of each entry");
    index++;
    if (term === 0) numbering.sawEmpty(index);
    const stretch = logs.show(inTerm, at, index, term, before);
    before = term;
    // The entry has term 0, or a later term than its request. It is in no log.
    if (stretch === undefined) continue;
    const content = isForWitness ? { term, configuration } : entry;
    const shown = logs.carry(stretch, inTerm, at, index, content);
    // `#changeChecks` in leaders.ts checks a change of the voters at this line of its leader.
    if (kind === "sent" && term === inTerm) shown.firstSent ??= at;
  }
}

/**
 * Records the index that a request calls committed. Only the sender's own lines show when it did
 * so, so received ones are kept apart.
 */
function claimCommit(
  facts: Facts,
  { kind, message, at }: MessageEvent,
  request: WireRequest,
): void {
  const isSnapshot = request.kind === "snapshot";
  const index = isSnapshot ? request.index : message.leaderCommit;
  if (index === undefined) return;
  if (!isSnapshot) facts.numbering.sawCommit(index);
  const tenure = facts.server(message.from).tenure(message.term);
  const higher = (claim: Claim | undefined) =>
    index > (claim?.index ?? NO_INDEX) ? { index, at } : claim;
  if (kind === "sent") {
    // `commits` only rises: readers take its last item as the highest.
    const last = tenure.commits.at(-1);
    // A snapshot's index is exact, where an equal leaderCommit may be a length.
    const isNew = last === undefined || index > last.index;
    const isMoreExact = index === last?.index && isSnapshot && !last.isSnapshot;
    if (isNew || isMoreExact) tenure.commits.push({ index, at, isSnapshot });
  } else if (isSnapshot) tenure.heardSnapshot = higher(tenure.heardSnapshot);
  else tenure.heardCommit = higher(tenure.heardCommit);
}

/** What the receiver may have from now on. No line shows whether it really took the request. */
function hear(server: WireServer, message: LoggedMessage, request: WireRequest): void {
  const { entries = NO_ENTRIES, leaderCommit = NO_INDEX } = message;
  server.announcedCommit = Math.max(
    server.announcedCommit,
    request.kind === "snapshot" ? request.index : leaderCommit,
  );
  // `compared` is how far the requests of this term reach. `recordPromise` notes an acknowledgement
  // beyond it.
  const tenure = server.tenure(request.term);
  tenure.compared = Math.max(tenure.compared, request.index + request.count);
  // `HasHeard` of spec/checker/Wire.tla: only such a request can end a promise of this server.
  const showsLog = request.indexTerm > 0 || request.count > 0 || request.kind === "snapshot";
  const mustReject = request.term < (server.shown?.term ?? 0);
  if (showsLog && !mustReject) tenure.heard ??= request.at;
  if (request.kind === "snapshot") {
    server.snapshots.push(request);
    server.applyOrder.sawSnapshot(request.index);
    return;
  }
  noteReceivedEntries(server, message, request);
  if (entries.length > 0) server.receipts.push({ request, runs: runsOf(request, entries) });
}

/** The last entry of each term in a request. */
function runsOf({ index }: WireRequest, entries: readonly LoggedEntry[]): LogPoint[] {
  const runs: LogPoint[] = [];
  for (const [position, { term = 0 }] of entries.entries())
    if (entries[position + 1]?.term !== term) runs.push({ index: index + position + 1, term });
  // A list that has grown has room for 17 items. Its copy has none to spare.
  return runs.slice();
}

/** Notes a received request of a term that its server had left before its restart. */
function noteIfStale(server: WireServer, { from, term, id }: LoggedMessage, request: WireRequest) {
  if (term >= (server.restart?.shown.term ?? 0)) return;
  // The route keeps only the first of equal requests.
  const route = server.route(false, from);
  const first = route.ofTerm(request.kind === "vote", term)?.first ?? request;
  for (const it of [first, ...(id === undefined ? [] : route.named(id))])
    if (it.term === term) server.staleSinceRestart.add(it);
}
