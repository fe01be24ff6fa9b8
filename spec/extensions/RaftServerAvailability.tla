----------------------- MODULE RaftServerAvailability -----------------------
(***************************************************************************)
(* When Raft is available with the two additions of Lockstep's server:     *)
(* pre-votes, and a leader that steps down when it hears no majority       *)
(* (sections 9.6 and 6.2 of Ongaro's dissertation).  The promises and      *)
(* hypotheses 1, 3 and 4 are those of RaftAvailability.tla.  The theorems  *)
(* are in proofs/ServerAvailabilityProof.tla.                              *)
(*                                                                         *)
(* A pre-vote changes no variable.  It only keeps a server from an         *)
(* election.  So every Timeout stays possible here, and fairness asks for  *)
(* fewer of them.                                                          *)
(***************************************************************************)
EXTENDS RaftAvailability, RaftLeadership

\* At first, any leader may step down at any moment.
ServerNext        == Next \/ \E s \in Server : StepDown(s)
TrackedServerNext == ServerNext /\ TrackWentBack
ServerSpec        == TrackedInit /\ [][TrackedServerNext]_allVars

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 2 also covers the answers to heartbeats.  The working        *)
(* servers are a majority, so a working leader hears a majority in time,   *)
(* and does not step down.  Any other leader still may.                    *)
(***************************************************************************)

\* Hypothesis 2: a working leader does not step down.
StableServerNext ==
  /\ \E s \in Server : StableStep(s) \/ (s \notin Working /\ StepDown(s))
  /\ TrackWentBack

ServerBecomesStable == <>(TermsAreBounded /\ [][StableServerNext]_allVars)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 5 asks for an election only while a server can win its       *)
(* pre-vote among the working servers.                                     *)
(***************************************************************************)

\* p leads, or it may hear the leader of its term.  That leader need not be a working server.
MayHearLeader(p) == \E l \in Server : role[l] = Leader /\ currentTerm[l] = currentTerm[p]

WouldVote(p, c) == ~MayHearLeader(p) /\ KnowsAsMuch(c, p)

WinsPreVote(c) == \A p \in Working : WouldVote(p, c)

ElectionBeginsAfterPreVote == ElectionBegins /\ \E c \in Working : WinsPreVote(c)

\* Hypothesis 5: working servers do what they can do, and what they keep sending arrives.
ServerFairness ==
  /\ Fair(ElectionBeginsAfterPreVote)
  /\ \A s \in Working :
       Fair(BecomeLeader(s)) /\ Fair(AppendNoOp(s)) /\ Fair(Advances(s)) /\ Fair(Applies(s))
  /\ \A c, p \in Working :
       /\ Fair(SendsNext(c, p))
       /\ Fair(RequestArrives(c, p)) /\ Fair(LaterTermArrives(c, p)) /\ Fair(VoteArrives(c, p))
       /\ Fair(ProbeArrives(c, p)) /\ Fair(AnswerArrives(c, p)) /\ Fair(CommitNewsArrives(c, p))

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 6: a leader that is not a working server does not lead a     *)
(* working one for ever.  It hears no majority and steps down, or it has   *)
(* crashed, which looks the same to the others.                            *)
(*                                                                         *)
(* Without this, the promises are false with pre-votes.  Such a leader can *)
(* reach one working server, which then rejects every pre-vote.  If that   *)
(* leader does hear a majority, it goes on to commit entries, but a        *)
(* working server that it cannot reach never gets them.                    *)
(***************************************************************************)

OutsiderStepsDown(p) == \E l \in Server \ Working : currentTerm[l] = currentTerm[p] /\ StepDown(l)

\* Hypothesis 6: a leader that is not a working server does not lead a working one for ever.
OutsidersStepDown == \A p \in Working : Fair(OutsiderStepsDown(p))

ServerHypotheses ==
  ServerSpec /\ ServerBecomesStable /\ TimeoutsAreRandom /\ ServerFairness /\ OutsidersStepDown
=============================================================================
