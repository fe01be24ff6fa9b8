/** The edits of round-trip.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";

export const WEAKER_ASSUMPTIONS = [
  ["age[index] <= 2", "age[index] <= 1", "OneRoundTrip:Tick"],
  ["== IsTrueMajority(Fast)", "== TRUE", "MajorityHasOldEntries:"],
  [" /\\ matchIndex[Chief][p] = LastIndex(Chief)", "", "RequestsAreAccepted:StartClock"],
  [" /\\ (isTimed => StaysSettled)", "", "IsSettled:Timeout"],
  [" /\\ IsInOrder(m)", "", "RequestsAreAccepted:Arrive"],
  [" /\\ IsOnTime", "", "ResponseIsDue:Tick"],
  [" /\\ LeaderIsPrompt", "", "RequestIsDue:Tick"],
] as const;

export const STOPPING_TIME = [
  ["== index <= commitIndex[s]", "== index < commitIndex[s]", "CanApply"],
  ["[lastApplied EXCEPT ![s] = index]", "[lastApplied EXCEPT ![s] = index - 1]", "CanApply"],
  [
    "\\/ \\E s \\in Server : \\E index \\in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index)",
    "",
    "CanCommit",
  ],
  ["prevLogIndex + count <= LastIndex(s)", "prevLogIndex + count < LastIndex(s)", "CanSend"],
  ["/\\ MayBeOverwritten(s, m)", "/\\ MayBeOverwritten(s, m) /\\ Len(m.entries) = 0", "CanArrive"],
] as const;

export const PLANTED: Planted = [
  ...WEAKER_ASSUMPTIONS.map(([find, by]) =>
    inFile("spec/extensions/RaftRoundTrip.tla", [find, by]),
  ),
  ...STOPPING_TIME.map(([find, by]) => inFile("spec/Raft.tla", [find, by])),
];
