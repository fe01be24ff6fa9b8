----------------------- MODULE ServerAvailabilityProof -----------------------
(***************************************************************************)
(* Raft is available with pre-votes and with leaders that step down, under *)
(* the hypotheses of RaftServerAvailability.tla.  The stages are those of  *)
(* AvailabilityLemmas.  Before the one that needs an election, more stages *)
(* show that a server can win its pre-vote.                                *)
(***************************************************************************)
EXTENDS AvailabilityLemmas, RaftServerAvailability

THEOREM ElectionsEnd == ServerHypotheses => <>[]HasLeader /\ <>[][NoRoleChanges]_vars

THEOREM Availability == ServerHypotheses => <>[]IsAvailable

THEOREM CommittedEntriesAreExecuted == ServerHypotheses => <>[]CommittedIsApplied

ProofInit == TrackedInit
ProofNext == TrackedServerNext

-----------------------------------------------------------------------------
(* A term is won only once.  So an outsider that has stepped down does not come back. *)

IsInWonTerm(p) == \E e \in elections : e.term = currentTerm[p]

WinsSettle(p)     == IsInWonTerm(p)' = IsInWonTerm(p)
WinsSettleRank(p) == Flag(~IsInWonTerm(p))
WinsSettleBy      == <<NoRoleChanges>>

NoOutsiderLeads(p)     == \A l \in Server \ Working : currentTerm[l] = currentTerm[p] => role[l] # Leader
NoOutsiderLeadsHelp(p) == OutsiderStepsDown(p)
NoOutsiderLeadsBy      == <<NoRoleChanges, "WinsSettle", Leaders>>

-----------------------------------------------------------------------------
(* Some working server has the best log: it has the greatest last term, and is the longest with it *)

BestTerm(limit) == Greatest({0} \cup {t \in 1 .. limit : \E p \in Working : LastTerm(p) = t})

BestEnd(t) ==
  Greatest({0} \cup ({LastIndex(q) : q \in {r \in Working : LastTerm(r) = t}} \cap (1 .. Len(termLog[t]))))

Ceiling(c) == Max(Bound, currentTerm[c])

NoTermIsBetter(c, p) == currentTerm[p] <= Ceiling(c) => LastTerm(p) <= BestTerm(Ceiling(c))
NoTermIsBetterBy     == <<NoEntryIsAhead>>

BestTermIsReached(c) == \E p \in Working : LastTerm(p) = BestTerm(Ceiling(c))
BestTermIsReachedBy  == <<"NoTermIsBetter">>

SomeCeilingHolds   == \E c \in Working : \A p \in Working : currentTerm[p] <= Ceiling(c)
SomeCeilingHoldsBy == <<TopIsActive, LargeSetsMeet>>

SomeTermIsBest   == \E c \in Working : \A p \in Working : LastTerm(p) <= LastTerm(c)
SomeTermIsBestBy == <<"NoTermIsBetter", "BestTermIsReached", SomeCeilingHolds>>

\* These four hold in every state.  They are not stages, because a stage cannot use termLog.
LogsFitTheirTerm   == \A p \in Working : LastIndex(p) <= Len(termLog[LastTerm(p)])
LogsFitTheirTermBy == <<LogsFollowLeaders>>

NoLogIsLonger   == \A p, q \in Working : LastTerm(q) = LastTerm(p) => LastIndex(q) <= BestEnd(LastTerm(p))
NoLogIsLongerBy == <<LogsFitTheirTerm>>

BestEndIsReached ==
  \A p \in Working : \E c \in Working : LastTerm(c) = LastTerm(p) /\ LastIndex(c) = BestEnd(LastTerm(p))
BestEndIsReachedBy == <<NoLogIsLonger>>

SomeLogIsLongest ==
  \A p \in Working : \E c \in Working :
    LastTerm(c) = LastTerm(p) /\ \A q \in Working : LastTerm(q) = LastTerm(p) => LastIndex(q) <= LastIndex(c)
SomeLogIsLongestBy == <<NoLogIsLonger, BestEndIsReached>>

ConsequencesInstead ==
  <<RaftConsequences, AcknowledgedFits, LogsFitTheirTerm, NoLogIsLonger, BestEndIsReached, SomeLogIsLongest>>

\* The theorems about one round are in AvailabilityProof.
StepsInstead == <<>>

SomeLogIsBest   == \E c \in Working : HasBestLog(c)
SomeLogIsBestBy == <<SomeTermIsBest, SomeLogIsLongest>>

PreVoteIsWon   == (\A c \in Working : role[c] # Leader) => \E c \in Working : WinsPreVote(c)
PreVoteIsWonBy == <<SomeLogIsBest, "NoOutsiderLeads">>

SomeoneLeadsHelp   == ElectionBeginsAfterPreVote
SomeoneLeadsAlsoBy == <<PreVoteIsWon>>

Stages ==
  <<StagesBeforeLeader, "WinsSettle", "NoOutsiderLeads", "NoTermIsBetter", "BestTermIsReached",
    SomeCeilingHolds, SomeTermIsBest, SomeLogIsBest, PreVoteIsWon, SomeoneLeads, StagesWithLeader>>
=============================================================================
