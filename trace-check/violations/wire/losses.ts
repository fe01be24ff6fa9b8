/**
 * `LosesCommitted` of spec/Wire.tla: a pre-vote or a rejection shows that a server has lost a
 * committed entry which it has acknowledged. No leader can have told it to remove such an entry.
 */
import { type At, type MessageEvent, NO_INDEX, type OtherEvent } from "../../read/wire/format.ts";
import { firstPosition } from "./collections.ts";
import { type Claim, eventsOf, type ShownEnd, type WireServer } from "./facts.ts";
import { type Ended, highestClaim } from "./leaders.ts";

/**
 * Records the end of the log in a sent message. A thread may send it late. So it binds its server
 * only to what that has acknowledged in earlier terms, or before a restart, or before its request.
 */
export function collectLogEnd(server: WireServer, event: MessageEvent | OtherEvent): void {
  const { logEnd, at } = event;
  // Some programs say 0 for a log that a snapshot has emptied.
  if (logEnd === undefined || (logEnd.index <= 0 && server.snapshots.length > 0)) return;
  const { index, term } = logEnd;
  const restart = server.restarts.at(-1) ?? NO_INDEX;

  // A pre-vote may have the term that its sender would begin.
  if (event.kind === "other") {
    server.logEnds.push({ index, at, isPreVote: true, term: term - 1, after: restart });
    return;
  }

  // The rejection of a stale request need not look at the log.
  const { to, id } = event.message;
  const route = server.route(false, to);
  const requests = id === undefined ? [route.lastOfLeader ?? []].flat() : route.named(id);
  if (requests.length === 0 || requests.some((it) => it.term !== term || it.kind !== "entries"))
    return;
  const asked = id === undefined ? NO_INDEX : Math.min(...requests.map((it) => it.at));
  server.logEnds.push({ index, at, isPreVote: false, term, after: Math.max(restart, asked) });
}

/** Checks each end that a server has shown. */
export function checkLosses(ended: Ended, server: WireServer): void {
  const { header, leaders, numbering } = ended.facts;
  if (header.isByHandler || server.logEnds.length === 0) return;

  for (const [term, { acknowledgements }] of server.tenures) {
    const leader = leaders.get(term)?.server;
    const commit = leader && highestClaim(ended, leader.tenure(term));
    if (commit === undefined || acknowledgements.length === 0) continue;

    for (const end of server.logEnds) {
      const lost = Math.max(end.index + numbering.voteShift, ended.start) + 1;
      if (lost > commit.index) continue;
      const promise = acknowledgements[firstPosition(acknowledgements, (it) => it.index >= lost)];
      if (promise !== undefined && promise.at < (term < end.term ? end.at : end.after))
        accuse(ended, server, end, { lost, term, promise, commit: commit.at });
    }
  }
}

function accuse(
  { facts }: Ended,
  { name, restarts }: WireServer,
  { index, at, isPreVote, term: lastTerm }: ShownEnd,
  { lost, term, promise, commit }: { lost: number; term: number; promise: Claim; commit: At },
): void {
  const restart = restarts.filter((it) => promise.at < it && it < at).slice(-1);
  const text = `${name} has acknowledged entry ${lost} in term ${term}, and that entry is committed. Its later ${isPreVote ? "pre-vote" : "rejection"} says that its log ends at index ${index}`;
  const evidence = [...eventsOf(promise), commit, ...restart];
  facts.findings.add({ rule: "KeepsPromise", term: Math.max(term, lastTerm), at, evidence, text });
}
