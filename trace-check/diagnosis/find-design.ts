/**
 * Finds the safe design that a failed call fits. The broken rule is not enough for that, because
 * most steps that break it are bugs. If the kept calls do not show a condition, nothing is named.
 */
import { type Call, type LoggedMessage, sendsAnything } from "../read/handlers/call.ts";
import type { DesignName } from "../search/calls/cases.ts";
import type { CallChecker, Failure } from "../search/calls/checker.ts";
import type { CheckedCall } from "../search/calls/history.ts";
import type { SpecStep } from "../search/safe-raft/faults.ts";
import {
  configurationOf,
  indexOf,
  NOBODY,
  ServerView,
  voterSets,
} from "../search/safe-raft/state.ts";
import { findContinuedDesign } from "./after-allowed.ts";
import type { DiagnosisDetails } from "./context.ts";
import { diagnosisOf } from "./diagnosis.ts";

/** A step that is not enabled. */
interface Case extends Failure {
  readonly checker: CallChecker;
  readonly step: SpecStep;
  /** The step's last parameter: a term, an index, or the number of entries that stay. */
  readonly value: number;
  readonly details: DiagnosisDetails;
}

type Tests = Partial<Record<DesignName, (failed: Case) => boolean>>;

/** By the name of the false guard. */
const TESTS: Readonly<Record<string, Tests>> = {
  VoteIsRecorded: { voteForKnownLeader: votesForStoredLeader },
  LogIsUpToDate: { voteForKnownLeader: votesForStoredLeader },
  IsCandidate: {
    candidateTakesSnapshot: hasOnlyTakenSnapshot,
    soleVoterSkipsVote: leadsNewTermAlone,
  },
  MayElect: { soleVoterSkipsVote: isSoleVoterWithoutVote, ownVoteNotRecorded: lacksOnlyOwnVote },
  MayFollow: { largeChange: ({ details }) => details.isLargeChange === true },
  HasWholeLog: { resumesWithoutUnsent: hasLostOnlyUnsent },
  TermGrows: { soleVoterInMemory: losesUnseenTerm },
  KeepsPromise: { soleVoterInMemory: losesUnseenEntries, losesUncommitted: losesAssumedCommit },
  RefusedCannotCommit: { rejectsUnsent: rejectsUnsentEntry },
  IsCommitted: { commitOutlivesTerm: keepsCommitOfLostTerm, commitFromPreVote: learnsFromPreVote },
  EntryIsOfThisTerm: { allVotersHold: isHeldByAllVoters },
  MatchIndexIsTrue: { rejectionShowsMatch: matchesByRejection },
  MayCommit: { rejectionShowsMatch: commitsByRejections },
  ReadSeesCommitIndex: { readsBeforeApply: readsOwnTermAsLeader },
};

/** Undefined if the call fits none. */
export function findDesign(checker: CallChecker, failure: Failure): DesignName | undefined {
  const { allowed } = checker.cluster;
  const [design] = listDesigns(checker, failure);
  if (design === undefined) return undefined;

  // If the step is allowed already, the check cannot go on for another reason.
  const [rule] = diagnosisOf(checker, failure);
  return allowed.has(rule) || allowed.has(design) ? undefined : design;
}

/** All designs that the call fits, the narrowest first. */
export function listDesigns(checker: CallChecker, failure: Failure): readonly DesignName[] {
  const { fault } = failure;
  if (fault.kind !== "notEnabled") return [];

  const continued = findContinuedDesign(failure);
  if (continued !== undefined) return [continued];

  const [, , , , details = {}] = diagnosisOf(checker, failure);
  const { step, guard } = fault;
  const last = step.args.at(-1);
  const failed = { ...failure, checker, step, details, value: typeof last === "number" ? last : 0 };
  const tests = TESTS[guard.name] ?? {};
  return (Object.keys(tests) as DesignName[]).filter((name) => tests[name]?.(failed));
}

/** A server that votes twice may hit the leader by chance. But it has not stored that vote before. */
function votesForStoredLeader({ server, call, step }: Case): boolean {
  const leader = server.cluster.nameOf(server.heard.leader?.from ?? NOBODY);
  if (leader === null || server.lastLogged.votedFor !== leader) return false;

  const grants = call.sent.filter(({ voteGranted }) => voteGranted);
  return step.message?.term === server.term && grants.every(({ to }) => to === leader);
}

function hasOnlyTakenSnapshot({ server, call }: Case): boolean {
  const moment = server.past.get(server.term)?.asCandidate;
  if (moment === undefined || server.lastLogged.role !== "Candidate" || call.isRestart)
    return false;

  const asked = new ServerView(moment, server.id);
  return (
    server.snapshotInstalled === server.lastIndex &&
    server.lastIndex > asked.lastIndex &&
    server.termAt(asked.lastIndex) === asked.termAt(asked.lastIndex) &&
    (server.termAt(server.lastIndex) ?? 0) < server.term &&
    indexOf(server.configuration()) <= asked.lastIndex
  );
}

function lacksOnlyOwnVote({ server }: Case): boolean {
  if (server.vote !== NOBODY || server.cluster.header.commitQuorum !== null) return false;

  const votes = [...server.votes, server.id];
  return voterSets(server.configuration()).every(
    (voters) => 2 * voters.filter((id) => votes.includes(id)).length > voters.length,
  );
}

function isSoleVoterWithoutVote(failed: Case): boolean {
  const { server } = failed;
  const voters = voterSets(server.configuration()).flat();
  return voters.every((id) => id === server.id) && lacksOnlyOwnVote(failed);
}

/** A sole voter has nobody to ask, so it may skip the election. It must still begin a new term. */
function leadsNewTermAlone(failed: Case): boolean {
  const { server, before, step, call } = failed;
  const isOwnTerm = server.term > before.term && call.received?.term !== server.term;
  return step.action === "Lead" && isOwnTerm && isSoleVoterWithoutVote(failed);
}

function hasLostOnlyUnsent(failed: Case): boolean {
  const { server } = failed;
  const moment = server.past.get(server.term)?.asLeader;
  const firstLost = server.lastIndex + 1;
  const isOwn = moment && new ServerView(moment, server.id).termAt(firstLost) === server.term;
  return isOwn === true && isUnsent(failed, firstLost, server.term);
}

function losesUnseenTerm(failed: Case): boolean {
  const { server, value: storedTerm } = failed;
  const since = listCallsSince(
    failed,
    ({ seq, lastLogged: { currentTerm } }) =>
      (currentTerm ?? (seq === 1 ? 0 : server.term)) <= storedTerm,
  );
  const kept = since?.[0]?.lastIndex ?? 0;
  return isUnseenSoleVoter(failed, since, kept);
}

function losesUnseenEntries(failed: Case): boolean {
  const { before, value: kept } = failed;
  const since = listCallsSinceEntry(failed, kept + 1, before.termAt(kept + 1));
  return isUnseenSoleVoter(failed, since, kept);
}

/** Whether a sole voter restarts, and these calls have shown nobody an entry after `kept`. */
function isUnseenSoleVoter(failed: Case, since: readonly CheckedCall[] | null, kept: number) {
  const { server, call, before } = failed;
  // The first lost entry may be the change that has removed the last other voter.
  const configurations = [
    server.configuration(Math.min(kept, server.lastIndex)),
    ...(kept < before.lastIndex ? [configurationOf(before.entryAt(kept + 1))] : []),
  ];
  const isAlone = configurations.some((each) =>
    voterSets(each)
      .flat()
      .every((id) => id === server.id),
  );
  if (!call.isRestart || since === null || !isAlone) return false;

  const isSeen = ({ call }: CheckedCall) => sendsAnything(call) || answersAbove(call, kept);
  return before.lastApplied <= kept && !since.some(isSeen);
}

function losesAssumedCommit(failed: Case): boolean {
  const { server, before, call, value: kept } = failed;
  const isOwn = server.hasLed && before.termAt(kept + 1) === server.term;
  if (!call.isRestart || !isOwn || server.lastLogged.commitIndex !== undefined) return false;

  const showsCommit = ({ call }: CheckedCall) =>
    answersAbove(call, kept) ||
    call.sent.some((sent) => (sent.leaderCommit ?? sent.lastIncludedIndex ?? 0) > kept);
  const since = listCallsSinceEntry(failed, kept + 1, server.term);
  const isApplied = server.cluster.servers.some(({ lastApplied }) => lastApplied > kept);
  return since !== null && !isApplied && !since.some(showsCommit);
}

function rejectsUnsentEntry(failed: Case): boolean {
  const { server, checker } = failed;
  const entries = checker.clients.subject?.request?.carriers ?? [];
  const isGone = ({ index, term }: (typeof entries)[number]) =>
    server.past.get(term)?.asLeader !== undefined &&
    server.termAt(index) !== term &&
    isUnsent(failed, index, term);
  return entries.length > 0 && entries.every(isGone);
}

function keepsCommitOfLostTerm({ server, before, call, value: index }: Case): boolean {
  const isKept = index <= before.commitIndex && server.termAt(index) === before.termAt(index);
  return call.isRestart && server.term < before.term && isKept;
}

/** The sender's line has passed, so the entry that the pre-vote names is committed. */
function learnsFromPreVote({ server, call, value: index }: Case): boolean {
  const { type, commit = 0, commitTerm = 0 } = call.received ?? {};
  return type === "PreVote" && index <= commit && server.termAt(commit) === commitTerm;
}

/** A change of members in any log may let another server be elected. */
function isHeldByAllVoters({ server, value: index }: Case): boolean {
  const voters = voterSets(server.configuration()).flat();
  return (
    server.cluster.servers.every((each) => indexOf(each.configuration()) === 0) &&
    voters.every((id) => id === server.id || server.matchOf(id) >= index)
  );
}

function readsOwnTermAsLeader({ server, checker }: Case): boolean {
  const { basis, index = 0 } = checker.clients.subject ?? {};
  const leader = basis?.leader;
  return leader?.server === server.id && server.termAt(index) === leader.term;
}

function matchesByRejection(failed: Case): boolean {
  const [peer] = failed.step.args;
  return isShownByRejection(failed, peer as number);
}

function commitsByRejections(failed: Case): boolean {
  const { server, value: index } = failed;
  const holds = (id: number) =>
    id === server.id || server.matchOf(id) >= index || isShownByRejection(failed, id);
  return voterSets(server.configuration()).every(
    (voters) => 2 * voters.filter(holds).length > voters.length,
  );
}

/** Whether a leader has got a rejection whose sender had an entry of this term, at the step's index or later. */
function isShownByRejection({ server, call, checker, value: index }: Case, peer: number): boolean {
  const { term, name } = server;
  const listEnds = (messages: readonly (LoggedMessage | null)[]) =>
    messages.flatMap((it) => {
      const isBetween = it?.to === name && it.from === server.cluster.nameOf(peer);
      return isBetween && it.success === false && it.term === term ? (it.lastLogIndex ?? []) : [];
    });
  const received = listEnds([call.received, ...checker.history.map((it) => it.call.received)]);
  return checker.history.some(({ call: { sent }, after }) =>
    listEnds(sent).some(
      (end) =>
        end >= index &&
        received.includes(end) &&
        new ServerView({ state: after }, peer).termAt(end) === term,
    ),
  );
}

function answersAbove({ answered = [] }: Call, index: number): boolean {
  return answered.some((answer) => (answer.index ?? 0) > index);
}

/** Whether the leader that made this entry has sent it to nobody. */
function isUnsent(failed: Case, index: number, term: number): boolean {
  if (listCallsSinceEntry(failed, index, term) === null) return false;

  const { showsEntries } = failed.server.cluster;
  const mayCarry = (message: LoggedMessage | null) => {
    if (message?.type !== "AppendEntriesRequest" || message.term !== term) return false;
    return !showsEntries || (message.prevLogIndex ?? 0) + (message.entries?.length ?? 0) >= index;
  };
  // A trace may log a message only where it arrives.
  return !failed.checker.history.some(({ call }) => [call.received, ...call.sent].some(mayCarry));
}

/** The server's calls from the one that appended this entry. */
function listCallsSinceEntry(failed: Case, index: number, term: number | undefined) {
  return listCallsSince(
    failed,
    ({ kept, after }) =>
      kept < index && new ServerView({ state: after }, failed.server.id).termAt(index) === term,
  );
}

/** The server's calls from the last one that passes a test. Null unless all of them are kept. */
function listCallsSince(
  { checker, server }: Case,
  isFirst: (checked: CheckedCall) => boolean,
): readonly CheckedCall[] | null {
  const own = checker.history.filter(({ call }) => call.server === server.name);
  const first = own.findLast(isFirst);
  if (first === undefined) return null;

  const since = own.slice(own.indexOf(first));
  return first.seq + since.length === server.calls ? since : null;
}
