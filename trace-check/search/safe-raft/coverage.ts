/** The coverage of a call, in the names of Raft.tla's actions and rules. It decides no verdict. */
import type { TraceAction } from "../../../src/trace/format.ts";
import type { TakenCall } from "./differences.ts";
import { indexOf, NOBODY } from "./state.ts";

const HANDLERS = {
  RequestVoteRequest: "HandleRequestVoteRequest",
  RequestVoteResponse: "HandleRequestVoteResponse",
  AppendEntriesRequest: "HandleAppendEntriesRequest",
  AppendEntriesResponse: "HandleAppendEntriesResponse",
  InstallSnapshotRequest: "HandleInstallSnapshotRequest",
} as const;

/** The actions of the paper that a call consists of. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function actionsOf({
  cluster,
  call,
  server,
  before,
  kept,
}: TakenCall): readonly TraceAction[] {
  const { received, state, sent } = call;
  const actions: TraceAction[] = call.isRestart ? ["Restart"] : [];
  if (received !== null && received.type !== "PreVote") actions.push(HANDLERS[received.type]);
  if (server.vote === server.id && server.term > before.term) actions.push("Timeout");
  if (server.role === "Leader") {
    if (before.role !== "Leader" || server.term > before.term) actions.push("BecomeLeader");
    for (let index = kept + 1; index <= server.lastIndex; index++) {
      // Only the first entry of a term counts as the leader's empty entry.
      const isEmpty =
        server.termAt(index - 1) !== server.term && cluster.commands.maySkip(server.entryAt(index));
      if (indexOf(server.configuration(index)) === index) actions.push("ChangeConfiguration");
      else actions.push(isEmpty ? "AppendNoOp" : "ClientRequest");
    }
    if (server.commitIndex > before.commitIndex) actions.push("AdvanceCommitIndex");
  }
  for (const { type } of sent) {
    if (type === "AppendEntriesRequest") actions.push("SendAppendEntries");
    if (type === "InstallSnapshotRequest") actions.push("SendInstallSnapshot");
  }
  if (server.lastApplied > before.lastApplied) actions.push("Apply");
  // `lastLogged` still has the earlier lines. A snapshot that the server has installed is no
  // compaction.
  const compacted = Math.max(server.lastLogged.snapshotIndex ?? 0, server.snapshotInstalled);
  if ((state.snapshotIndex ?? 0) > compacted) actions.push("CompactLog");
  return actions;
}

type RuleResults = Record<string, boolean>;

/**
 * The results of the rules for one action of a call. `RuleAnswers` in TraceDiagnosis.tla does the
 * same for steps.
 */
export function answersOf(action: TraceAction, taken: TakenCall): RuleResults {
  const { server, before, call } = taken;
  // For a rule that is a condition, the result is its value. For any other rule, it is whether the
  // rule made a difference. True counts as `granted` and false as `refused`. A missing rule is not
  // counted.
  switch (action) {
    case "Timeout":
      return { TermOfElection: true, IsMajority: server.holds("MayElect") };
    case "ClientRequest":
      return { TakesCommands: true, MayApply: server.commitIndex === server.lastIndex };
    case "SendAppendEntries":
      return { NextIndexChoices: true };
    case "AdvanceCommitIndex":
      return { EntryIsOfThisTerm: true };
    case "Apply":
      return { MayApply: true };
    case "CompactLog":
      return { MayCompact: call.state.snapshotIndex === server.lastIndex };
    case "Restart":
      return {
        RecoveredCurrentTerm: before.term > 0,
        RecoveredVotedFor: before.vote !== NOBODY,
        RecoveredLog: before.lastIndex > 0,
        RecoveredSnapshotIndex: (server.lastLogged.snapshotIndex ?? 0) > 0,
      };
  }
  if (!action.startsWith("Handle") || call.received === null) return {};
  const TermIsLarger = call.received.term > before.term;
  const adopted = {
    RoleInLargerTerm: before.role !== "Follower",
    VoteInLargerTerm: before.vote !== NOBODY,
  };
  // A reply of a larger term only makes the server adopt that term. A request is still handled.
  let own: RuleResults = {};
  if (action.endsWith("Request")) own = requestAnswers(taken);
  else if (!TermIsLarger) own = responseAnswers(taken);
  return { TermIsLarger, ...(TermIsLarger ? adopted : {}), ...own };
}

/**
 * The results of the rules that Raft.tla evaluates for a received request, up to the first that
 * rejects it.
 */
function requestAnswers({ cluster, call, server, before, request, kept }: TakenCall): RuleResults {
  if (request === null) return {};
  if (request.term < before.term) return { TermIsStale: true };
  const { index, indexTerm, last } = request;
  const matches = before.termAt(index) === indexTerm;
  const answers: RuleResults = { TermIsStale: false };
  // In SafeRaft, a snapshot has the type "Commit", and RequestVote has "Ask". The rest is for
  // entries.
  if (request.type === "Commit") {
    answers.SnapshotIsNews = index > before.commitIndex;
    return answers.SnapshotIsNews ? { ...answers, SnapshotMatchesLog: matches } : answers;
  }
  if (request.type === "Ask") {
    answers.VoteIsFree =
      server.vote === NOBODY || cluster.nameOf(server.vote) === call.received?.from;
    answers.LogIsUpToDate = server.holds("LogIsUpToDate", request.value);
    answers.LastTermsDiffer = indexTerm !== server.termAt(server.lastIndex);
    return answers.LastTermsDiffer
      ? answers
      : { ...answers, LogIsAtLeastAsLong: index >= server.lastIndex };
  }
  answers.MayBeOverwritten = true;
  answers.RoleUnderLeader = before.role === "Candidate" && request.term === before.term;
  answers.PreviousEntryExists = index <= before.lastIndex;
  if (answers.PreviousEntryExists) answers.PreviousTermMatches = matches;
  if (!matches) return answers;
  return {
    ...answers,
    EntriesAgree: kept === before.lastIndex,
    LogBeforeConflict: kept < before.lastIndex,
    AcknowledgedIndex: last < before.lastIndex,
    CommitIndexWithin: request.leaderCommit > last,
    CommitIndexAfter: Math.min(request.leaderCommit, last) < before.commitIndex,
  };
}

/** The results of the rules that Raft.tla evaluates for a received vote or acknowledgement. */
function responseAnswers({
  cluster,
  call: { received },
  server,
  before,
  request,
}: TakenCall): RuleResults {
  // `request` is the reply as a message of the spec. It is null for a rejection.
  const isOfThisTerm = received?.term === before.term;
  if (received?.type === "RequestVoteResponse") {
    if (before.role !== "Candidate") return {};
    const IsMajority = server.holds("MayElect");
    return { VoteIsOfThisTerm: isOfThisTerm, VoteIsGranted: request !== null, IsMajority };
  }
  if (received === null || server.role !== "Leader") return {};
  const answers = { ResponseIsOfThisTerm: isOfThisTerm, IsAcknowledgement: request !== null };
  if (request === null || !isOfThisTerm) return answers;
  const { index } = request;
  // A quorum has the entry, so only its term keeps the leader from committing it.
  const waitsForOwnTerm =
    index > server.commitIndex &&
    server.termAt(index) !== server.term &&
    cluster.spec.couldCommit(server.id, index);
  return {
    ...answers,
    MatchIndexAfter: index < (before.matches[cluster.idOf(received.from) - 1] ?? 0),
    HoldersOf: cluster.spec.couldCommit(server.id, server.lastIndex),
    ...(waitsForOwnTerm ? { EntryIsOfThisTerm: false } : {}),
  };
}
