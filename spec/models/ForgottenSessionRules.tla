------------------------ MODULE ForgottenSessionRules ------------------------
(***************************************************************************)
(* What is left of each rule of Sessions.tla and Clients.tla where an      *)
(* implementation forgets it.  A model MCSessionsWithoutXxx puts           *)
(* ForgottenXxx in the rule's place, and so does `prove --forget Xxx`.     *)
(***************************************************************************)
EXTENDS Clients

\* Each session has the same identifier.  So a late opening empties a session that is in use.
ForgottenIdOfNewSession(index) == 1

\* A write of an unknown session runs, as if that session were new.
ForgottenSessionIsOpen(session) == TRUE

\* Each copy of a write runs.
ForgottenWriteHasRun(session, w) == FALSE

\* A write runs again once its session has forgotten it.
ForgottenWriteIsSuperseded(lowest, w) == FALSE

\* The session believes the latest entry, even if that is a late copy.
ForgottenLowestUnansweredAfter(session, w) == w.lowestUnanswered

\* A copy is not executed, but is answered with the result that it would have now.
ForgottenResultsToSend(before, after, w) == {ResultOf[before.state][w.request]}

\* A client gives each write the same number.
ForgottenNumberOfNewWrite(c, id) == 1

=============================================================================
