/**
 * `LosesCommitted` of spec/checker/Wire.tla: a pre-vote or a rejection shows that a server has lost a
 * committed entry which it has acknowledged. No leader can have told it to remove such an entry.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import { type MessageEvent, NO_INDEX, type OtherEvent } from "../../read/wire/format.ts";
import { highestStandingClaim } from "./commit-claims.ts";
import { type Claim, eventsOf, type ShownEnd, type Tenure, type WireServer } from "./facts.ts";
import type { Ended } from "./leaders.ts";

/**
 * Records the end of the log in a sent message. A thread may send it late. So it binds its server
 * only to what that has acknowledged in earlier terms, or before a restart, or before its request.
 */
export function collectLogEnd(server: WireServer, event: MessageEvent | OtherEvent): void {
  const { logEnd, at } = event;
  // Some programs say 0 for a log that a snapshot has emptied.
  if (logEnd === undefined || (logEnd.index <= 0 && server.snapshots.length > 0)) return;
  const { term } = logEnd;
  const restart = server.restarts.at(-1) ?? NO_INDEX;

  // A pre-vote may have the term that its sender would begin.
  if (event.kind === "other") {
    server.logEnds.push({ ...logEnd, at, isPreVote: true, term: term - 1, after: restart });
    return;
  }

  // The rejection of a stale request need not look at the log.
  const { to, id } = event.message;
  const route = server.route(false, to);
  const named = id === undefined ? [route.lastOfLeader ?? []].flat() : route.named(id);
  // Each type of request may count its ids by itself.
  const requests = named.filter(({ kind }) => kind === "entries" || kind === "snapshot");
  if (requests.length === 0 || requests.some((it) => it.term !== term || it.kind !== "entries"))
    return;
  const asked = id === undefined ? NO_INDEX : Math.min(...requests.map((it) => it.at));
  server.logEnds.push({ ...logEnd, at, isPreVote: false, after: Math.max(restart, asked) });
}

/** Checks each end that a server has shown. */
export function checkLosses(ended: Ended, server: WireServer): void {
  const { header, leaders } = ended.facts;
  if (header.isByHandler || server.logEnds.length === 0) return;

  for (const [term, { acknowledgements, ownCounts }] of server.tenures) {
    const leader = leaders.get(term)?.server;
    const commit = leader && findCommit(ended, leader.tenure(term), ownCounts.at(-1));
    const promises = leader === server ? ownCounts : acknowledgements;
    if (commit === undefined || promises.length === 0) continue;

    for (const end of server.logEnds) {
      const lost = findFirstLost(ended, end, term);
      if (lost > commit.index) continue;
      const promise = promises[firstPosition(promises, (it) => it.index >= lost)];
      if (promise !== undefined && promise.at < (term < end.term ? end.at : end.after))
        accuse(ended, server, end, { lost, term, promise, commit });
    }
  }
}

/** @param counted the server's own last commit. A leader may apply more than it calls committed. */
function findCommit({ facts }: Ended, ofLeader: Tenure, counted: Claim | undefined) {
  const claim = highestStandingClaim(facts, ofLeader);
  return counted && counted.index > (claim?.index ?? NO_INDEX) ? counted : claim;
}

/** The first entry of a term's leader that a log with this end lacks. */
function findFirstLost(
  { facts, start }: Ended,
  { index, indexTerm }: ShownEnd,
  term: number,
): number {
  const endsInEarlierTerm = indexTerm > 0 && indexTerm < term;
  const firstOwn = endsInEarlierTerm ? facts.logs.stretches.get(term)?.low : undefined;
  return Math.max(Math.min(index + facts.numbering.voteShift + 1, firstOwn ?? Infinity), start + 1);
}

function accuse(
  { facts }: Ended,
  { name, restarts }: WireServer,
  { index, indexTerm, at, isPreVote, term: lastTerm }: ShownEnd,
  { lost, term, promise, commit }: { lost: number; term: number; promise: Claim; commit: Claim },
): void {
  const restart = restarts.filter((it) => promise.at < it && it < at).slice(-1);
  const did = facts.leaders.get(term)?.server.name === name ? "counted itself for" : "acknowledged";
  const end = index < lost ? `at index ${index}` : `with an entry of term ${indexTerm}`;
  const text = `${name} has ${did} entry ${lost} in term ${term}, and that entry is committed. Its later ${isPreVote ? "pre-vote" : "rejection"} says that its log ends ${end}`;
  const evidence = [...eventsOf(promise), commit.at, ...restart];

  // A leader that lacks the entry removes it from correct servers. Its election is the earlier fault.
  const firstOwn = lastTerm > term ? facts.logs.stretches.get(lastTerm)?.low : undefined;
  const isConsequence = firstOwn !== undefined && firstOwn <= commit.index;
  const place = { term: Math.max(term, lastTerm), isConsequence, at };
  facts.findings.add({ rule: "KeepsPromise", ...place, evidence, text, indexes: [lost], lost });
}
