/** The proof of SafeRaft needs every rule. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { nightly } from "../../nightly.ts";
import { CLIENT_RULES } from "../../spec/client-rules.ts";
import { treeOf, Z3 } from "./tools.ts";

/** By rule, an obligation that is lost without it. */
const LOST = {
  TermGrows: "VotesAreRecorded:RaiseTerm",
  VoteIsFree: "VotesAreTrue:RecordVote",
  VoteIsRecorded: "VotesAreTrue:GrantVote",
  LogIsUpToDate: "CandidateHasWhatVotersHad:GrantVote",
  VoteIsOfThisTerm: "VotesAreTrue:CountVote",
  CampaignsOnce: "LeadersAreRecorded:Campaign",
  IsCandidate: "LeadersAreRecorded:Lead",
  ClaimsOwnLog: "VoteRequestsAreTrue:AskForVoteWith",
  TermOfElection: "WinnerHasNoOwnEntry:follows",
  ContinuesStart: "WinnerHasPast:follows",
  IsLeader: "RequestsAreSlices:SendEntries",
  TakesCommands: "LeaderHasTermLog:Propose",
  MayBeOverwritten: "LeaderAppendOnlyStep:Drop",
  RequestIsOfThisTerm: "AgreedIsTrue:Agree",
  ResponseIsOfThisTerm: "AcknowledgementsAreTrue:CountAck",
  Matches: "AgreedIsTrue:Agree",
  Conflicts: "AcknowledgedIsKept:Release",
  PreviousTermMatches: "AgreedIsTrue:Take",
  KeepsPromise: "AcknowledgedIsKept:Drop",
  AcknowledgedIndex: "AcknowledgedIsKept:Acknowledge",
  EntryIsOfThisTerm: "LaterLeadersHaveCommitted:Commit",
  IsCommitted: "CommitIndexesAreTrue:SendEntries",
  CommitIndexWithin: "StateMachineSafety:LearnCommit",
  MayApply: "StateMachineSafety:Apply",
  AllServersHold: "AllAcknowledged:CommitOnAll",
  KeepsShownTerm: "VotesAreTrue:TakeBack",
  ShownVote: "VotesAreTrue:TakeBack",
  ExtendsLog: "AcknowledgedIsKept:RecoverLog",
  LedThisTerm: "LeadersAreRecorded:Resume",
  HasWholeLog: "LeaderHasTermLog:Resume",
  StoresCommands: "LeadersStoreCommands:Lead",
  CommandIsStored: "SomeHolderStoresCommands:Commit",
  SnapshotMatchesLog: "StateMachineSafety:MatchCommit",
  SnapshotIsNews: "AcknowledgedIsKept:InstallSnapshot",
  SnapshotIsComplete: "StateMachineSafety:InstallSnapshot",
  CommitIsNotAhead: "CommitIndexesAreTrue:MatchCommit",
  IsMajority: "WinnerDecides:follows",
  NewVotersAgree: "WinnerDecides:follows",
  LatestCounts: "LatestIsDecision:follows",
  PreviousElects: "WinnerDecides:follows",
  PreviousCommits: "CounterDecides:follows",
  HoldersOf: "CommitsWereAcknowledged:Commit",
  UsesMajorities: "ChangesStartFromCommitted:ChangeVoterSets",
  LatestChangeIsCommitted: "ChangesStartFromCommitted:ChangeVoterSets",
  MajoritiesMeet: "ChangesWereTested:ChangeVoterSets",
  QuorumsMeet: "ChangesWereTested:ChangeVoterSets",
  IsOneVoterApart: "ChangesWereTested:ChangeVoterSets",
  BeginsJointPhase: "ChangesWereTested:ChangeVoterSets",
  EndsJointPhase: "ChangesWereTested:ChangeVoterSets",
  OwnTermIsCommitted: "ChangesFollowRules:ChangeVoterSets",
  HasOneVoter: "ChangesFollowRules:ChangeVoterSets",
  KeepsLastSet: "ChangesFollowRules:ChangeVoterSets",
  MayGoOn: "ExitsDiffer:ChangeVoterSets",
  MayGoBack: "ChangesFollowRules:ChangeVoterSets",
};

async function isLostWithout(rule: string, obligation: string): Promise<void> {
  const tree = await treeOf("SafeRaft");
  const options = { ...Z3, attempts: 2, only: new RegExp(`^${obligation}$`) };
  expect((await prove(tree, options)).notProved).toEqual([]);
  const { notProved } = await prove(tree, { ...options, forgotten: rule });
  expect(notProved.map(({ lemma, action }) => `${lemma}:${action}`)).toEqual([obligation]);
}

test("each rule of SafeRaft can be forgotten, and names an obligation", () => {
  const sections = readFileSync(specFile("SafeRaft.tla"), "utf8").split(/^-{70,}$/m);
  const rules = sections.find((text) => text.includes("(* The rules."))?.match(/^\w+(?=\()/gm);
  const composed = [
    "MaySendSnapshot",
    "GoesBack",
    "MayFollow",
    "IsQuorum",
    "Elects",
    "Commits",
    "MayElect",
    "MayCommit",
  ];
  expect(rules?.filter((rule) => !composed.includes(rule))).toEqual(Object.keys(LOST));
  const forgotten = readFileSync(specFile("ForgottenSafeRules.tla"), "utf8");
  expect(forgotten.match(/(?<=^Forgotten)\w+/gm)).toEqual(Object.keys(LOST));
});

// `npm test` shows with Raft that a forgotten rule loses its obligation: forgotten-rules.test.ts.
nightly.each(Object.entries(LOST))("without %s, SafeRaft loses %s", isLostWithout);

nightly.each(Object.entries(CLIENT_RULES))(
  "without %s, SafeClients loses an obligation",
  (rule, { lost }) => isLostWithout(rule, lost),
);
