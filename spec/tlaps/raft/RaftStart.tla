------------------------------ MODULE RaftStart -----------------------------
(***************************************************************************)
(* The invariant holds at first.  Only this module uses library theorems.  *)
(***************************************************************************)
EXTENDS RaftGhosts, FiniteSetTheorems

LEMMA TheyMeet == MajoritiesMeet
<1> SUFFICES ASSUME NEW A \in SUBSET Server, NEW B \in SUBSET Server, IsTrueMajority(A), IsTrueMajority(B)
             PROVE  A \cap B # {}
  BY DEF MajoritiesMeet
<1>1. Cardinality(A) \in Nat /\ Cardinality(B) \in Nat /\ Cardinality(Server) \in Nat
  BY ServersAreFinite, FS_Subset, FS_CardinalityType
<1>2. Cardinality(A) + Cardinality(B) > Cardinality(Server)  BY <1>1 DEF IsTrueMajority
<1> QED BY <1>2, ServersAreFinite, FS_MajoritiesIntersect

LEMMA MoreSuffice == MoreIsMajority
<1> SUFFICES ASSUME NEW B \in SUBSET Server, NEW A \in SUBSET B, IsTrueMajority(A)
             PROVE  IsTrueMajority(B)
  BY DEF MoreIsMajority
<1>1. IsFiniteSet(B)  BY ServersAreFinite, FS_Subset
<1>2. IsFiniteSet(A) /\ Cardinality(A) <= Cardinality(B)  BY <1>1, FS_Subset
<1> QED BY <1>1, <1>2, ServersAreFinite, FS_CardinalityType DEF IsTrueMajority

THEOREM InitGivesInv == Init /\ NoteInit => Inv
<1> HAVE Init /\ NoteInit
<1>1. /\ messages = {} /\ elections = {} /\ committed = <<>>
      /\ \A s \in Server : /\ currentTerm[s] = 0 /\ votedFor[s] = Nil /\ log[s] = <<>> /\ role[s] = Follower
                           /\ commitIndex[s] = 0 /\ lastApplied[s] = 0 /\ votesGranted[s] = {}
      /\ \A s, p \in Server : nextIndex[s][p] = 1 /\ matchIndex[s][p] = 0
  BY DEF Init, NetworkInit
<1>2. /\ \A s \in Server, t \in Nat : voteOf[s][t] = Nil /\ acked[s][t] = 0
      /\ \A t \in Nat : /\ leaderOf[t] = Nil /\ electors[t] = {} /\ termLog[t] = <<>>
                        /\ commitOf[t] = 0 /\ holders[t] = {}
      /\ \A t, i \in Nat : lostIn[t][i] = 0
  BY DEF NoteInit, Terms, Indexes
<1>3. Domains  BY DEF Domains, Init, NoteInit, Terms
<1> QED
  BY <1>1, <1>2, <1>3, TheyMeet, MoreSuffice, NilIsNoServer
  DEF Inv, Typed, Names, Contents, MessageShapes, ServerBounds, GhostBounds,
      NoMessageIsAhead, VotesAreRecorded, VoteRequestsAreTrue, VotesAreTrue, ElectorsVoted,
      ElectorsAreMajority, LeadersAreRecorded, LeaderVotedForItself, LeaderHasTermLog,
      NoEntryIsAhead, RequestsAreSlices, LogsFollowLeaders, TermLogsFollowLeaders,
      AcknowledgementsAreTrue, AcknowledgedIsHeld, LossIsRecorded, AcknowledgedIsKept,
      CandidateHasWhatVotersHad, LostWasNotAcknowledged, CommitsWereAcknowledged,
      HoldersAreMajority, CommittedWasCounted, CommitIndexesAreTrue, StateMachineSafety,
      IsNat, HasTerms, Entries, Terms, Indexes, Follower, Candidate, Leader, Sent, Elected,
      FollowsLeaders, Acknowledged, Has, CommittedBy, ServerIsSafe
=============================================================================
