----------------------------- MODULE CodeLemmas -----------------------------
(***************************************************************************)
(* The facts that Code.tla takes from the spec hold in every reachable     *)
(* state.  `lockstep prove Code` proves the claims of this module, and     *)
(* `lockstep prove RaftComplete` those on which they rest.                 *)
(***************************************************************************)
EXTENDS RaftCompleteProof, Code

FactsOfServers  == \A s \in Server : ServerFacts(s)
FactsOfMessages == \A m \in messages : MessageFacts(m)
FactsOfReads    == \A s \in Server : \A read \in reads[s] : ReadFacts(s, read)

ReadsAreBehind == \A s \in Server : \A read \in reads[s] : read.index <= read.committedBefore

FactsOfServersBy == <<OnlyLeadersHaveReads, CandidatesAreAhead>>
FactsOfMessagesBy ==
  <<CompactedEntriesAgree, SnapshotsArePrefixes, RequestsAreSlices, AcknowledgementsAreTrue,
    LeaderHasTermLog, Commits>>
FactsOfReadsBy ==
  <<ReadsAreBehind, EnoughConfirmersDecide, ConfirmedReadsAreFresh, LargerSetHasMore, OnlyLeadersHaveReads>>
ReadsAreBehindBy == <<CommitIndexesAreTrue>>

\* The two lists of RaftCompleteProof, with these at their ends.
LemmasInstead ==
  <<RaftInvariant, MembershipInvariant, SnapshotsArePrefixes, ReadsTypeOK, OnlyLeadersHaveReads,
    SuccessorsAreRecorded, NoRoundIsAhead, StaleReadsStayUnconfirmed, ReadsSeeWhatWasCommitted,
    ReadsAreBehind>>

ConsequencesInstead ==
  <<MembershipConsequences, UnknownCommitsAreLater, SuccessorIsNear, EnoughConfirmersDecide,
    ConfirmedReadsAreFresh, ElectionSafety, LogMatching, LeaderCompleteness, AppliedEntriesAgree,
    AppliedIsCommitted, CommitIndexWithinLog, MatchIndexIsTrue, NextIndexAboveMatchIndex,
    CompactedEntriesAgree, SnapshotIsCommitted, FactsOfServers, FactsOfMessages, FactsOfReads>>
=============================================================================
