/** The shapes that known faults of libraries have in a wire trace. A name changes no verdict. */
import type { At, MessageEvent, WireEvent } from "../../read/wire/format.ts";
import type { KnownFault } from "../../verdict/known-faults.ts";
import { eventsOf, type Facts, type Tenure, type WireServer } from "./facts.ts";
import { isJoint, isSameVoters } from "./members.ts";
import { isQuorum } from "./quorums.ts";
import { endOf, type WireRequest } from "./requests.ts";

interface Shape {
  readonly fault: KnownFault;
  /** Whether the event that breaks a rule, or stops the search, has this shape. */
  readonly fits: (facts: Facts, event: WireEvent) => boolean;
  /** The rules that it may break. Any other one is a bug of its own. */
  readonly rules: readonly string[];
}

/** The types of the requests that a leader sends. */
export const OF_LEADER: readonly string[] = ["AppendEntriesRequest", "InstallSnapshotRequest"];

const SHAPES: readonly Shape[] = [
  {
    fault: "replacedLeaderSends",
    fits: isOfReplacedLeader,
    rules: ["IsLeader", "IsCommitted", "EntryIsOfThisTerm", "LogMatching", "LeaderAppendOnly"],
  },
  { fault: "replacedLeaderSends", fits: storesReplacedLeaders, rules: ["TermIsStored"] },
  {
    fault: "keepsConflictingTail",
    fits: claimsConflictingTail,
    rules: ["KeepsPromise", "ClaimsOwnLog"],
  },
  // A vote that breaks LogIsUpToDate looks like that of a server which does not compare logs.
  { fault: "keepsConflictingTail", fits: votesByConflictingTail, rules: [] },
  {
    fault: "lateSnapshotResetsMembers",
    fits: leadsAfterLateSnapshot,
    rules: [
      "IsMajority",
      "IsCommitted",
      "OwnTermIsCommitted",
      "IsOneVoterApart",
      "SnapshotHasVoters",
      "VotersAreStored",
    ],
  },
  { fault: "lateSnapshotResetsMembers", fits: storesLateVoters, rules: ["SnapshotHasVoters"] },
  { fault: "grantsTornVote", fits: grantsTornVote, rules: ["LogIsUpToDate"] },
  // If the joint entry is not committed by any count, the rule itself names this bug.
  { fault: "jointPhaseEndsEarly", fits: endsJointPhaseAtOnce, rules: [] },
];

/**
 * The known fault whose shape this event has.
 *
 * @param rule the rule that it breaks; none if it only stops the search for a certificate
 */
export function fitKnownFault(
  facts: Facts,
  event: WireEvent,
  rule?: string,
): KnownFault | undefined {
  const mayBreak = ({ rules }: Shape) => rule === undefined || rules.includes(rule);
  return SHAPES.find((shape) => mayBreak(shape) && shape.fits(facts, event))?.fault;
}

/** Records what tells a known bug from one that only looks like it. No rule reads this. */
export function noteSigns(server: WireServer, { kind, message, at }: MessageEvent): void {
  const { type, to, term, id, success } = message;
  if (kind === "received") {
    if (message.done === false) server.uninstalled.add(at);
    return;
  }
  const signs = server.signs.getOrInsertComputed(term, () => ({ firstSent: at }));
  if (type.endsWith("Request") || type === "RequestVoteResponse") return;
  const route = server.route(false, to);
  const request = id === undefined ? route.lastOfLeader : route.named(id).at(-1);
  if (request?.kind !== "entries" && request?.kind !== "snapshot") return;
  if (request.term > term) signs.ignoresLater ??= at;
  if (request.kind === "snapshot" && success === false) server.uninstalled.add(request.at);
}

/**
 * For a leader's request: the reply that shows that its sender has never adopted a later term. One
 * such reply alone does not, because a handler may fill it in before it adopts the term.
 */
export function findIgnoredTerm(facts: Facts, event: WireEvent): At | undefined {
  if (event.kind !== "sent" || !OF_LEADER.includes(event.message.type)) return undefined;
  const { signs } = facts.server(event.server);
  const { term } = event.message;
  const reply = signs.get(term)?.ignoresLater;
  if (reply === undefined || reply > event.at) return undefined;
  const hasAdopted = signs
    .entries()
    .some(([it, { firstSent }]) => it > term && firstSent < event.at);
  return hasAdopted ? undefined : reply;
}

/** The snapshots that a server has got since its last restart before an event. */
export function listSnapshotsSinceStart({ snapshots, restarts }: WireServer, at: At) {
  const startedAt = restarts.findLast((it) => it < at) ?? -1;
  return snapshots.filter((it) => startedAt < it.at && it.at < at);
}

/** The snapshots that a server may have installed before an event. */
function listInstalled({ snapshots, uninstalled }: WireServer, at: At): readonly WireRequest[] {
  return snapshots.filter((it) => it.at < at && !uninstalled.has(it.at));
}

/** Whether a leader sends a request after it has led or followed in a later term, with no restart since. */
function isOfReplacedLeader(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "sent") return false;
  const { type, from, term, entries, lastIncludedTerm, prevLogTerm } = event.message;
  const leader = facts.leaders.get(term)?.server.name ?? from;
  if (!OF_LEADER.includes(type) || leader !== from) return false;
  if (findIgnoredTerm(facts, event) !== undefined) return false;
  // A wrapper may log the receipt of a request that a partition then drops. So it needs its reply.
  const listSigns = ({ led, acknowledgements: [first] }: Tenure) => [
    led,
    ...(first ? eventsOf(first) : []),
  ];
  // An entry of the later term shows too that such a request has arrived.
  const lastTerm = entries?.at(-1)?.term ?? lastIncludedTerm ?? prevLogTerm ?? 0;
  // The late thread ends with its process. A server that goes back after a restart has lost its term.
  const startedAt = facts.server(from).restarts.findLast((at) => at < event.at) ?? -1;
  const isBefore = (at: At | undefined) => at !== undefined && startedAt < at && at < event.at;
  return [...facts.server(from).tenures].some(
    ([later, tenure]) =>
      later > term &&
      (listSigns(tenure).some(isBefore) || (lastTerm > term && isBefore(tenure.heard))),
  );
}

/** Whether a server stores a snapshot that has a later term than the request that brought it. That request has its own finding. */
function storesReplacedLeaders(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "stored") return false;
  const isStored = ({ index, indexTerm }: WireRequest) =>
    event.changes.some((it) => it.snapshot === index && it.snapshotTerm === indexTerm);
  const last = listSnapshotsSinceStart(facts.server(event.server), event.at).findLast(isStored);
  return last !== undefined && last.indexTerm > last.term;
}

/**
 * Whether a request of an old term calls an entry committed that its sender has from a later term.
 * If it had called that index committed before it left the old term, it has lost an entry instead.
 *
 * @param leaving an earlier request of that sender, in the later term
 */
export function commitsLaterEntry(facts: Facts, late: WireEvent, leaving: WireEvent): boolean {
  if (late.kind !== "sent" || leaving.kind !== "sent") return false;
  const { from, term, leaderCommit = 0 } = late.message;
  const isLater = (index: number) =>
    (facts.logs.pointAt(leaving.message.term, index)?.term ?? 0) > term;
  const { commits = [] } = facts.server(from).tenures.get(term) ?? {};
  const before = commits.filter(({ at }) => at < leaving.at);
  return (
    isLater(leaderCommit) && !before.some(({ index }) => index >= leaderCommit || isLater(index))
  );
}

/** Whether a candidate claims an entry at or behind the end of a snapshot that it has installed, and of an earlier term. */
function claimsConflictingTail(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "sent" || event.message.type !== "RequestVoteRequest") return false;
  const { lastLogIndex = 0, lastLogTerm = 0 } = event.message;
  const conflicts = ({ index, indexTerm }: WireRequest) =>
    lastLogIndex >= index && lastLogTerm > 0 && lastLogTerm < indexTerm;
  return listInstalled(facts.server(event.server), event.at).some(conflicts);
}

/** Whether a server votes for a log that is older than its snapshot, and had such a log itself. */
function votesByConflictingTail(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "sent" || event.message.voteGranted !== true) return false;
  const server = facts.server(event.server);
  const { tenures, receipts } = server;
  const ballot = tenures.get(event.message.term)?.ballots.find(({ at }) => at === event.at);
  if (ballot === undefined) return false;

  // The lines do not show how far a leader's own entries reach.
  const hadTail = ({ at, index, indexTerm }: WireRequest) =>
    [...tenures].some(([term, { led }]) => term < indexTerm && led !== undefined) ||
    receipts.some(
      ({ request, runs }) =>
        request.at < at && runs.some((end) => end.index >= index && end.term < indexTerm),
    );
  return listInstalled(server, event.at).some(
    (snapshot) => ballot.request.indexTerm < snapshot.indexTerm && hadTail(snapshot),
  );
}

/** Whether a leader is elected by the voters of a snapshot that ends before a change which it had already got. */
function leadsAfterLateSnapshot(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "sent" || !OF_LEADER.includes(event.message.type)) return false;
  const server = facts.server(event.server);
  const votes = [server.name, ...(server.tenures.get(event.message.term)?.voters.keys() ?? [])];
  return listLateVoters(facts, event).some((voters) => isQuorum(votes, voters));
}

/** Whether a server's own snapshot has the voters of such a late one. */
function storesLateVoters(facts: Facts, event: WireEvent): boolean {
  const stored = facts.server(event.server).storedSnapshots.get(event.at);
  return (
    stored !== undefined && listLateVoters(facts, event).some((it) => isSameVoters(it, stored))
  );
}

/** The voters of each snapshot before an event that ends before a change which its receiver had already got. */
function listLateVoters(facts: Facts, event: WireEvent) {
  const server = facts.server(event.server);
  const hasChangeAfter = (request: WireRequest, after: number) => {
    for (let index = Math.max(after, request.index) + 1; index <= endOf(request); index++) {
      const point = facts.logs.pointAt(request.term, index);
      if (point && facts.logs.entryAt(point)?.entry.configuration !== undefined) return true;
    }
    return false;
  };
  const isLate = ({ at, index }: WireRequest) =>
    server.receipts.some(({ request }) => request.at < at && hasChangeAfter(request, index));
  // A restart reads the members from the log again.
  return listSnapshotsSinceStart(server, event.at)
    .filter(isLate)
    .flatMap(
      ({ at }) => facts.snapshotVoters.find((it) => it.at === at)?.message.configuration ?? [],
    );
}

function grantsTornVote(facts: Facts, { server, at }: WireEvent): boolean {
  return facts.server(server).tornVotes.has(at);
}

/** Whether a leader's first entry ends the joint phase of an earlier term, which it does not call committed. */
function endsJointPhaseAtOnce(facts: Facts, event: WireEvent): boolean {
  if (event.kind !== "sent" || event.message.type !== "AppendEntriesRequest") return false;
  const { term, prevLogIndex = 0, prevLogTerm, entries = [], leaderCommit = 0 } = event.message;
  const place = entries.findIndex((entry) => entry.term === term);
  const next = entries[place]?.configuration;
  if (prevLogTerm === term || !next || isJoint(next)) return false;

  for (let index = prevLogIndex + place; index > leaderCommit; index--) {
    const point = facts.logs.pointAt(term, index);
    const earlier = point && facts.logs.entryAt(point)?.entry.configuration;
    if (earlier) return earlier.newVoters.toSorted().join() === next.voters.toSorted().join();
  }
  return false;
}
