--------------------------- MODULE MCReplacements ---------------------------
(***************************************************************************)
(* Values that meet the assumptions of SafeReplacements.  An engine has    *)
(* recorded a commit in term 3 that SafeRaft records in term 2.            *)
(***************************************************************************)
EXTENDS SafeReplacements

AllVote    == [index |-> 0, voters |-> Server, newVoters |-> {}, middleSets |-> {}]
EntryOf(t) == [term |-> t, command |-> CHOOSE c \in Command : TRUE, configuration |-> AllVote]

LogOfTwo    == <<EntryOf(1), EntryOf(2)>>
LogOfThree  == <<EntryOf(1), EntryOf(3)>>
SameTerms   == [s \in Server |-> 2]
SameLogs    == [s \in Server |-> LogOfTwo]
InTermTwo   == <<[term |-> 2, entry |-> EntryOf(1)]>>
InTermThree == <<[term |-> 3, entry |-> EntryOf(1)]>>

AreTheSame == ReceivesTheSame /\ CommitKeepsCover /\ MatchesTheSame
SendsAlike == [][SendsTheSame]_kept
=============================================================================
