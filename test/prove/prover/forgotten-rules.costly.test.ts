/** A proof that survived the loss of a safety rule would prove nothing. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { isLong, thinned } from "../../sample.ts";
import { treeOf, Z3 } from "./tools.ts";

/** For each rule an obligation that is false without it, as LEMMA:ACTION. */
const LOST = {
  Raft: {
    RoleInLargerTerm: "LeadersAreRecorded:HandleRequestVoteRequest",
    TermIsStale: "AcknowledgementsAreTrue:HandleAppendEntriesRequest",
    TermOfElection: "OneVoteATermStep:Timeout",
    VoteIsFree: "OneVoteATermStep:HandleRequestVoteRequest",
    VoteIsOfThisTerm: "VotesAreTrue:HandleRequestVoteResponse",
    VoteIsGranted: "VotesAreTrue:HandleRequestVoteResponse",
    IsMajority: "ElectorsAreMajority:BecomeLeader",
    TakesCommands: "LeaderHasTermLog:ClientRequest",
    PreviousEntryExists: "LogsFollowLeaders:HandleAppendEntriesRequest",
    PreviousTermMatches: "LogsFollowLeaders:HandleAppendEntriesRequest",
    EntriesAgree: "AcknowledgedIsHeld:HandleAppendEntriesRequest",
    LogBeforeConflict: "LogsFollowLeaders:HandleAppendEntriesRequest",
    AcknowledgedIndex: "AcknowledgementsAreTrue:HandleAppendEntriesRequest",
    ResponseIsOfThisTerm: "AcknowledgementsAreTrue:HandleAppendEntriesResponse",
    IsAcknowledgement: "AcknowledgementsAreTrue:HandleAppendEntriesResponse",
    HoldersOf: "CommitsWereAcknowledged:AdvanceCommitIndex",
    EntryIsOfThisTerm: "CommitsWereAcknowledged:AdvanceCommitIndex",
    CommitIndexWithin: "StateMachineSafety:HandleAppendEntriesRequest",
    CommitIndexAfter: "CommitIndexGrowsStep:HandleAppendEntriesRequest",
    MayApply: "ServerTypes:Apply",
    LastTermsDiffer: "CandidateHasWhatVotersHad:HandleRequestVoteRequest",
    LogIsAtLeastAsLong: "CandidateHasWhatVotersHad:HandleRequestVoteRequest",
    LogIsUpToDate: "CandidateHasWhatVotersHad:HandleRequestVoteRequest",
    RecoveredCurrentTerm: "TermGrowsStep:Restart",
    RecoveredVotedFor: "OneVoteATermStep:Restart",
    RecoveredLog: "AcknowledgedIsKept:Restart",
  },
  RaftComplete: {
    MayCompact: "SnapshotIsApplied:CompactLog",
    SnapshotIsNews: "SnapshotGrowsStep:HandleInstallSnapshotRequest",
    SnapshotMatchesLog: "AcknowledgedIsHeld:HandleInstallSnapshotRequest",
    RecoveredSnapshotIndex: "AcknowledgedIsKept:RestartFromSnapshot",
    HasCommittedInTerm: "StaleReadsStayUnconfirmed:ReadRequest",
    RoundOfRead: "StaleReadsStayUnconfirmed:ReadRequest",
    IndexOfRead: "StaleReadsStayUnconfirmed:ReadRequest",
    ConfirmationIsOfThisTerm: "StaleReadsStayUnconfirmed:HandleConfirmLeadershipResponse",
    ConfirmersOf: "ConfirmedReadsAreFresh:follows",
    MayAnswer: "ReadsSeeWhatWasCommitted:DoAnswerRead",
    ConfigurationOf: "InForceIsAt:follows",
    VoterSets: "EnoughVotesDecide:follows",
    CountsPeer: "EnoughVotesDecide:follows",
    CountsItself: "EnoughHoldersDecide:follows",
    LatestChangeIsCommitted: "ViewTypes:ChangeConfiguration",
    IsOneVoterApart: "ChangesFollowRules:ChangeConfiguration",
    OwnTermIsCommitted: "ChangesFollowRules:ChangeConfiguration",
    AtMostOneChangeIsUnapplied: "GuardsBoundTheLag:follows",
    EveryChangeIsApplied: "GuardsBoundTheLag:follows",
  },
  Linearizability: {
    IdOfNewSession: "EffectIsRemembered:Execute",
    SessionIsOpen: "ServiceNext:Execute",
    WriteHasRun: "ServiceNext:Execute",
    WriteIsSuperseded: "ServiceNext:Execute",
    LowestUnansweredAfter: "EffectIsRemembered:Execute",
    ResultsToSend: "RepliesArePossible:Execute",
    NumberOfNewWrite: "TicketsDiffer:Call",
  },
};

const CASES = Object.entries(LOST).flatMap(([proof, rules]) =>
  Object.entries(rules).map(([rule, obligation]) => ({ proof, rule, obligation })),
);

test("every safety rule has its obligation here", () => {
  const text = readFileSync(new URL("../../../spec/data/rules.json", import.meta.url), "utf8");
  const { rules }: { rules: { name: string; kind: string }[] } = JSON.parse(text);
  const safety = rules.filter(({ kind }) => kind === "safety").map(({ name }) => name);
  expect(CASES.map(({ rule }) => rule)).toEqual(expect.arrayContaining(safety));
});

thinned(
  CASES,
  ({ rule }) => rule === "EntryIsOfThisTerm",
  15,
)("$proof loses $obligation without $rule", async ({ proof, rule, obligation }) => {
  const tree = await treeOf(proof);
  const options = { ...Z3, only: new RegExp(`^${obligation}$`), attempts: isLong ? 3 : 1 };
  // With the rule the same effort is enough, so it is the rule that is missing, and not time.
  expect((await prove(tree, options)).notProved).toEqual([]);
  expect((await prove(tree, { ...options, forgotten: rule })).notProved).toHaveLength(1);
});
