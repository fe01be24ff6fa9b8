/** The rules for what a server acknowledges, and for what it must remember afterwards. */

import { byKey } from "../../../src/support/collections.ts";
import type { At } from "../../read/wire/format.ts";
import {
  type Acceptance,
  type Ballot,
  type Claim,
  eventsOf,
  type Tenure,
  type WireServer,
} from "./facts.ts";
import type { Ended } from "./leaders.ts";
import { isLater, type LogPoint, nameOf } from "./logs.ts";
import { namedBy, type WireRequest } from "./requests.ts";

/** The last entry that a server must have, and the acknowledgement that says so. */
interface PromisedEntry extends LogPoint {
  readonly promise: Claim;
}

/**
 * Checks that a server has what it claims: the entry before those that it accepts, and each index
 * that it acknowledges.
 *
 * @param committedBy how much may be committed when a term ends
 */
export function checkAcknowledgements(
  ended: Ended,
  server: WireServer,
  committedBy: (term: number) => number,
): void {
  const { facts, members, start } = ended;
  const { findings } = facts;
  const holdings = ended.holdingsOf(server.name);
  for (const acceptance of server.acceptances) {
    const { at, requests } = acceptance;
    const isFounded = (it: WireRequest) =>
      it.index <= start ||
      (holdings.mayHaveHad(namedBy(it), at) && !holdings.replacementOf(namedBy(it), it.term, at));
    if (requests.some(isFounded)) continue;
    // A single voter writes entries without a message.
    if (requests.some((it) => members.mayHaveWritten(server.name, it.indexTerm))) continue;
    accuseOfAccepting(ended, server, acceptance);
  }
  for (const [term, tenure] of server.tenures) {
    const uncompared = tenure.uncompared.findLast(
      ({ index, at }) => index > server.missing.findReceived(term, at),
    );
    // A follower may answer with its commit index. This term must not count: the answer commits in
    // it.
    if (uncompared === undefined || uncompared.index <= committedBy(term - 1)) continue;
    if (members.mayLeadAlone.has(server.name)) continue;
    const text = `${server.name} acknowledges index ${uncompared.index} in term ${term}, but no request of that term has shown it that index`;
    findings.add({
      rule: "AcknowledgedIndex",
      term,
      at: uncompared.at,
      evidence: eventsOf(uncompared),
      indexes: [uncompared.index],
      fits: mayHaveOldEntry(server, term, uncompared) ? "acknowledgesStaleLog" : undefined,
      text,
    });
  }
  checkWithoutIds(ended, server);
}

/** Whether a server may have had an entry at this index before a term. If not, it has only miscounted. */
function mayHaveOldEntry(server: WireServer, term: number, { index }: Claim): boolean {
  const mayHave = ([its, { led, compared }]: [number, Tenure]) =>
    its < term && (led !== undefined || compared >= index);
  return server.missing.isAny || server.tenures.entries().some(mayHave);
}

/** `AcknowledgesUnheld` of spec/checker/Wire.tla. Without an id, only its matchIndex says what a reply accepts. */
function checkWithoutIds(ended: Ended, server: WireServer): void {
  const { facts, members, start } = ended;
  if (facts.header.isByHandler || facts.findings.hasBrokenLog) return;
  const holdings = ended.holdingsOf(server.name);

  for (const [term, { acknowledgements }] of server.tenures) {
    const lacks = ({ index, at, request }: Claim) => {
      const point = request === undefined && index > start && facts.logs.pointAt(term, index);
      return (
        point && !holdings.mayHaveHad(point, at) && !members.mayHaveWritten(server.name, point.term)
      );
    };
    const first = acknowledgements.find(lacks);
    const point = first && facts.logs.pointAt(term, first.index);
    const receipt = first && point && holdings.receiptOf(point, first.at);
    if (!first || !point) continue;

    const why = receipt
      ? `but it could not accept the request with that entry, which follows ${nameOf(namedBy(receipt))}`
      : "which it has never received";
    const text = `${server.name} acknowledges ${nameOf(point)}, ${why}`;
    const rule = receipt ? "PreviousTermMatches" : "AcknowledgedIndex";
    const evidence = receipt ? [receipt.at] : [];
    const indexes = receipt ? [point.index, receipt.index] : [point.index];
    facts.findings.add({ rule, term, at: first.at, evidence, text, indexes });
  }
}

/** Reports an acknowledgement of entries that follow an entry which the server lacks. */
function accuseOfAccepting(ended: Ended, server: WireServer, { at, requests }: Acceptance): void {
  const { findings } = ended.facts;
  const holdings = ended.holdingsOf(server.name);
  const request = requests.reduce((low, each) => (each.index < low.index ? each : low));
  const { term } = request;
  const previous = namedBy(request);
  const accuse = (why: string, evidence: readonly At[]) => {
    const text = `${server.name} accepts entries behind ${nameOf(previous)}, ${why}`;
    const all = [...evidence, request.at];
    findings.add({
      rule: "PreviousTermMatches",
      term,
      at,
      evidence: all,
      text,
      indexes: [previous.index],
    });
  };
  const other = holdings.replacementOf(previous, term, at);
  const isFirst = findings.wouldBeFirst({ rule: "PreviousTermMatches", term, at });
  const receipt = isFirst ? holdings.receiptOf(previous, at) : undefined;
  if (other !== undefined) {
    const why = `but it acknowledged another log in term ${other.inTerm}, up to ${nameOf(other.point)}`;
    accuse(why, eventsOf(other.promise));
  } else if (receipt !== undefined)
    accuse("which came only in a request that it could not accept", [receipt.at]);
  else accuse("which it has never received", []);
}

/**
 * Goes through a server's terms. What it has acknowledged must stay, as far as each later leader
 * that it has heard has the same log.
 */
export function checkPromises(ended: Ended, server: WireServer): void {
  const { logs } = ended.facts;
  // What is left of a promise if the leader of `term` replaces all that it is not known to share.
  // Undefined if nothing is left.
  const cutBy = (kept: PromisedEntry | undefined, term: number): PromisedEntry | undefined => {
    const shared = kept && logs.shared(kept, term);
    return kept && shared && { index: shared.index, term: shared.term, promise: kept.promise };
  };
  // The last entry that the server must have when it enters a term. Undefined if there is none.
  let kept: PromisedEntry | undefined;
  for (const [term, { ballots, heard, promise }] of byKey(server.tenures)) {
    const afterLeader = heard === undefined ? kept : cutBy(kept, term);
    for (const ballot of ballots) {
      // The leader of this term can have cut the log only if the server heard it before the ballot.
      const required = heard !== undefined && heard < ballot.at ? afterLeader : kept;
      if (required === undefined || isKept(ended, ballot, required)) continue;
      // A crash may take back a later term, and leave what that term's leader has done to the log.
      const hidden = listHiddenLeaders(ended, server, ballot, required);
      const rest = [...termsTakenBack(server, ballot), ...hidden].reduce<PromisedEntry | undefined>(
        cutBy,
        required,
      );
      if (rest !== undefined && !isKept(ended, ballot, rest)) accuse(ended, server, ballot, rest);
    }
    // The promise of this term binds only the ballots of later terms, so it is added after the
    // loop.
    kept = afterLeader;
    const promised = promise && logs.pointAt(term, promise.index);
    if (promise && promised && (kept === undefined || isLater(promised, kept)))
      kept = { ...promised, promise };
  }
}

/**
 * The terms after that of a ballot whose leader the server had heard before its last restart. That
 * restart came before the ballot.
 */
function termsTakenBack({ restarts, tenures }: WireServer, { request, at }: Ballot): number[] {
  const restart = restarts.findLast((each) => each < at);
  if (restart === undefined) return [];
  const wasHeard = (heard: At | undefined) => heard !== undefined && heard < restart;
  return [...tenures].flatMap(([term, { heard }]) =>
    term > request.term && wasHeard(heard) ? term : [],
  );
}

/** The later terms whose leaders the server may have heard in missing lines, before a ballot. */
function listHiddenLeaders(
  { facts }: Ended,
  { missing }: WireServer,
  { request, at }: Ballot,
  kept: PromisedEntry,
): number[] {
  const last = Math.min(missing.findLastTerm(at), request.term - 1);
  const terms = last > kept.term ? [...facts.leaders.keys(), ...facts.logs.stretches.keys()] : [];
  return terms.filter((term) => term > kept.term && term <= last);
}

/** Whether the log that a ballot claims is at least as up to date as the promised entry. */
function isKept({ facts, start }: Ended, { request }: Ballot, kept: PromisedEntry): boolean {
  const claimed = { index: request.index + facts.numbering.voteShift, term: request.indexTerm };
  return kept.index <= start || !isLater(kept, claimed);
}

/**
 * Reports a vote, or a request for one, whose log lacks an entry that the server has acknowledged.
 */
function accuse(
  { facts }: Ended,
  server: WireServer,
  { request, at, candidate }: Ballot,
  kept: PromisedEntry,
): void {
  const { term } = request;
  const claimed = { index: request.index, term: request.indexTerm };
  const isOwn = candidate === server.name;
  // SafeRaft lets a candidate claim less than it has, and SafeRaft decides on a handler trace.
  if (isOwn && facts.header.isByHandler) return;
  const isEmpty = claimed.term === 0 && claimed.index <= Math.max(0, facts.numbering.empty);
  const end = isEmpty ? "is empty" : `ends with ${nameOf(claimed)}`;
  const does = isOwn ? "claims a log that" : `votes for ${candidate}, whose log`;
  const isCounted = server.tenures.get(kept.term)?.ownCounts.includes(kept.promise);
  const text = `${server.name} has ${isCounted ? "counted itself for" : "acknowledged"} ${nameOf(kept)}, and in term ${term} it ${does} ${end}`;
  const rule = isOwn ? "KeepsPromise" : "LogIsUpToDate";
  const evidence = [...eventsOf(kept.promise), request.at];
  facts.findings.add({
    rule,
    term,
    at,
    evidence,
    text,
    indexes: [kept.index, claimed.index],
    lost: kept.index,
  });
}
