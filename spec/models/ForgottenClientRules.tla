------------------------ MODULE ForgottenClientRules ------------------------
(* What is left of each rule of SafeClients when it is forgotten.  With    *)
(* any of these in place of its rule, the proof loses an obligation, and   *)
(* MCSafeClients has a behavior in which a client gets a wrong answer.     *)
EXTENDS SafeClients

ForgottenAnswerIsCommitted(s, i)            == TRUE
ForgottenAnswerHoldsCommand(s, command, i)  == i > 0
ForgottenRefusedStaysOut(request)           == TRUE

\* The server rejects any command that its own log does not hold.
ForgottenRefusedCannotCommit(s, request) ==
  \A c \in carriers : c.request = request => ~HasEntry(s, c.index, c.term)

ForgottenEarlierTermsEndAt(s, n)            == TRUE
ForgottenPreviousConfirms(s, n)             == TRUE

ForgottenFollowsRead(a, r)                  == TRUE
ForgottenIsInNoLaterTerm(a, t)              == TRUE
ForgottenReadHasLeader(s, r, leader)        == leader \in Evidence(s, r)
ForgottenLeaderIsConfirmed(s, r, leader)    == TRUE
ForgottenReadSeesCommitIndex(leader, i)     == TRUE
ForgottenReadSeesEarlierTerms(leader, i)    == TRUE

\* Any entry that is committed at the index of the read's own entry will do.
ForgottenReadEntryIsCommitted(s, leader, i) == leader.lastIndex <= i /\ leader.lastIndex < commitIndex[s]
=============================================================================
