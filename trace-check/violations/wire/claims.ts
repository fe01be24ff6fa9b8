/** The rules for the log that a candidate claims. */

import { firstPosition } from "../../../src/support/collections.ts";
import type { At } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { eventsOf, type WireServer } from "./facts.ts";
import type { Holdings } from "./holdings.ts";
import type { Ended } from "./leaders.ts";
import { isLater, type LogPoint, nameOf } from "./logs.ts";
import { namedBy, type WireRequest } from "./requests.ts";

/** Why a claim is false. */
interface Disproof {
  readonly why: string;
  readonly evidence: readonly At[];
}

const isSame = (one: LogPoint, other: LogPoint | undefined) =>
  one.index === other?.index && one.term === other.term;

/**
 * Whether a ballot shows that lastLogIndex is an index, and not the next one: `ClaimsAreExact` of
 * spec/checker/Wire.tla. Call it before a leader's own commits are added to its promises.
 */
export function meansIndexes({ facts: { servers, logs, leaders } }: Ended): boolean {
  for (const server of servers.values()) {
    for (const [term, { ballots }] of server.tenures) {
      const promise = server.tenures.get(term - 1)?.promise;
      const acknowledged = promise && logs.pointAt(term - 1, promise.index);
      const base =
        leaders.get(term)?.server === server ? logs.stretches.get(term)?.base : undefined;
      for (const { request, candidate } of ballots) {
        const claim = namedBy(request);
        if (isSame(claim, acknowledged)) return true;
        if (candidate === server.name && isSame(claim, base)) return true;
      }
    }
  }
  return false;
}

/**
 * Checks ClaimsOwnLog for each RequestVote that a server has sent.
 *
 * @param isExact the result of `meansIndexes`
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function checkClaims(ended: Ended, server: WireServer, isExact: boolean): void {
  const { facts, members, start } = ended;
  const holdings = ended.holdingsOf(server.name);
  // If a first candidate claims more than the servers began with, lastLogIndex may be a length.
  const excess = (facts.longestCandidate.get(facts.firstTerm) ?? NO_INDEX) > start ? 1 : 0;
  const snapshots = new Map<number, WireRequest>();
  for (const it of server.snapshots)
    if (it.indexTerm > 0) snapshots.getOrInsertComputed(it.index, () => it);
  for (const [term, { ballots }] of server.tenures) {
    const lastOwn = ballots.findLast(({ candidate }) => candidate === server.name);
    for (const { request, candidate, at } of ballots) {
      if (candidate !== server.name) continue;
      const claim = { index: request.index - excess, term: request.indexTerm };
      if (claim.term === 0 && claim.index > start)
        requireSnapshotTerm(ended, server, request, snapshots.get(claim.index));
      requireDiscardedTail(ended, server, request, claim);
      // The server may have had that entry before the trace began.
      if (claim.term < facts.firstTerm || claim.index <= (facts.header.startIndex ?? NO_INDEX))
        continue;
      if (server.missing.findFirst({ ...claim, index: claim.index - 1 }) < at) continue;
      // A single voter writes entries without a message.
      if (members.mayLeadAlone.has(server.name)) continue;
      const isReported = facts.findings.wouldBeFirst({ rule: "ClaimsOwnLog", term, at });
      // A crash may shorten a log, so a later claim replaces an earlier one.
      const isLast = at === lastOwn?.at;
      const disprove = (point: LogPoint) =>
        neverReached(holdings, point, at, isReported) ??
        replaced(holdings, point, request) ??
        (isLast ? ledWithLess(ended, server, point, term) : undefined);
      const disproof = disprove(namedBy(request));
      if (disproof === undefined) continue;
      const below = { index: request.index - 1, term: request.indexTerm };
      const mayBeLength = excess === 1 || (!isExact && below.index > start);
      if (mayBeLength && disprove(below) === undefined) continue;
      const text = `${server.name} claims a log that ends with ${nameOf(namedBy(request))}, but ${disproof.why}`;
      facts.findings.add({
        rule: "ClaimsOwnLog",
        term,
        at,
        evidence: disproof.evidence,
        text,
        indexes: [request.index],
      });
    }
  }
}

/** `KeepsConflictingTail` of spec/checker/Wire.tla. */
function requireDiscardedTail(
  { facts }: Ended,
  { name, installations }: WireServer,
  { term, at }: WireRequest,
  claim: LogPoint,
): void {
  const last = installations[firstPosition(installations, (it) => it.at > at) - 1];
  const snapshot = last?.requests[0];
  if (last === undefined || snapshot === undefined || term <= last.term || claim.term <= 0) return;
  const conflicts = ({ index, indexTerm, shownBefore }: WireRequest) =>
    term > (shownBefore?.term ?? 0) && claim.index > index && claim.term < indexTerm;
  if (!last.requests.every(conflicts)) return;
  const text = `${name} has acknowledged a snapshot up to ${nameOf(namedBy(snapshot))}, and then claims a log that ends with ${nameOf(claim)}. Step 7 of Figure 13 discards such entries. No harm from them alone is known`;
  facts.findings.add({
    rule: "KeepsPromise",
    term,
    at,
    evidence: [snapshot.at, last.at],
    text,
    indexes: [snapshot.index, claim.index],
  });
}

/**
 * The server has never had so late a log.
 *
 * @param isReported whether the best evidence is worth a search
 */
function neverReached(
  holdings: Holdings,
  claim: LogPoint,
  at: At,
  isReported: boolean,
): Disproof | undefined {
  const latest = holdings.latestBefore(at);
  if (claim.term === 0 || (latest !== undefined && !isLater(claim, latest))) return undefined;
  const receipt = isReported ? holdings.receiptOf(claim, at) : undefined;
  if (receipt !== undefined)
    return { why: "it could not accept the request with that entry", evidence: [receipt.at] };
  if (latest?.term === claim.term)
    return { why: `it has received no entry after ${nameOf(latest)}`, evidence: [latest.at] };
  return { why: "it has neither accepted nor written an entry of so late a term", evidence: [] };
}

/** The server has replaced the entry by earlier ones. */
function replaced(
  holdings: Holdings,
  claim: LogPoint,
  { term, at }: WireRequest,
): Disproof | undefined {
  const other = holdings.replacementOf(claim, term, at);
  if (other === undefined || other.point.term >= claim.term) return undefined;
  // With an entry of that later leader, the claim would be less than the server has.
  if ((holdings.latestBefore(at)?.term ?? 0) >= other.inTerm) return undefined;
  const why = `it has replaced that entry: it acknowledged ${nameOf(other.point)} in term ${other.inTerm}`;
  return { why, evidence: eventsOf(other.promise) };
}

/** The server wins, and writes its own entries behind less than it has claimed. */
function ledWithLess(
  { facts }: Ended,
  server: WireServer,
  claim: LogPoint,
  term: number,
): Disproof | undefined {
  const own = facts.logs.stretches.get(term);
  if (!own || facts.leaders.get(term)?.server !== server) return undefined;
  if (claim.term === 0 || claim.term >= term || facts.findings.hasBrokenLog) return undefined;
  if (own.low <= claim.index)
    return { why: `it then leads with ${nameOf({ index: own.low, term })}`, evidence: [own.lowAt] };
  if (own.base === undefined || own.base.term >= claim.term) return undefined;
  return { why: `it then writes its entries behind ${nameOf(own.base)}`, evidence: [own.base.at] };
}

/** Checks KeepsPromise: a server that claims the last entry of a snapshot must know its term. */
function requireSnapshotTerm(
  { facts }: Ended,
  server: WireServer,
  { term, index, at }: WireRequest,
  snapshot: WireRequest | undefined,
): void {
  // SafeRaft lets a candidate claim less than it has, and SafeRaft decides on a handler trace.
  if (snapshot === undefined || snapshot.at > at || facts.header.isByHandler) return;
  const text = `${server.name} has received a snapshot that ends with ${nameOf(namedBy(snapshot))}, and in term ${term} it claims a log that ends with ${nameOf({ index, term: 0 })}`;
  facts.findings.add({
    rule: "KeepsPromise",
    term,
    at,
    evidence: [snapshot.at],
    text,
    indexes: [index],
  });
}
