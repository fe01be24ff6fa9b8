---------------------------- MODULE MCFigureEight ---------------------------
(***************************************************************************)
(* Figure 8 of the paper, with three servers.  This model fails on purpose:*)
(*                                                                         *)
(*     java -cp tla2tools.jar tlc2.TLC MCFigureEight                       *)
(*                                                                         *)
(* Its .cfg removes one rule, so a leader commits an entry of an earlier   *)
(* term once a majority has it.  TLC then prints these steps:              *)
(*                                                                         *)
(*   (a) s1 leads term 1, and appends an entry.                            *)
(*   (b) s2 leads term 2, and appends another one at the same index.       *)
(*   (c) s1 leads term 3, copies its entry to s3, and commits it.          *)
(*   (d) s2 leads term 4 without that entry.  LeaderCompleteness is false. *)
(*                                                                         *)
(* Delete the line with EntryIsOfThisTerm from the .cfg, and the model     *)
(* passes: s1 may no longer commit in (c).                                 *)
(***************************************************************************)
EXTENDS RaftProperties

CONSTANTS s1, s2, s3

\* For EntryIsOfThisTerm.
EntryIsOfAnyTerm(s, index) == TRUE

\* Only these messages arrive.  TLC names a step after its action only if the action's arguments
\* are constants, so they are listed here.  If you give a message a new field, add it here too.
VoteRequestsOfFigure ==
  [type : {RequestVoteRequest}, from : {s1, s2}, to : {s3}, term : 1 .. 4,
   lastLogIndex : 0 .. 1, lastLogTerm : 0 .. 2]

VotesOfFigure ==
  [type : {RequestVoteResponse}, from : {s3}, to : {s1, s2}, term : 1 .. 4, voteGranted : {TRUE}]

EntriesOfFigure ==
  [type : {AppendEntriesRequest}, from : {s1}, to : {s3}, term : {3}, prevLogIndex : {0},
   prevLogTerm : {0}, entries : {<<[term |-> 1, command |-> command]>> : command \in Command},
   leaderCommit : {0}]

AcknowledgementsOfFigure ==
  [type : {AppendEntriesResponse}, from : {s3}, to : {s1}, term : {3}, success : {TRUE},
   matchIndex : {1}]

\* Each of these is a step of Next.
NextOfFigure ==
  \/ \E s \in {s1, s2} : Timeout(s) \/ BecomeLeader(s) \/ Restart(s)
  \/ \E s \in {s1, s2}, command \in Command : ClientRequest(s, command)
  \/ \E m \in VoteRequestsOfFigure : HandleRequestVoteRequest(s3, m)
  \/ \E m \in VotesOfFigure : HandleRequestVoteResponse(m.to, m)
  \/ SendAppendEntries(s1, s3, 0, 1)
  \/ \E m \in EntriesOfFigure : HandleAppendEntriesRequest(s3, m)
  \/ \E m \in AcknowledgementsOfFigure : HandleAppendEntriesResponse(s1, m)
  \/ AdvanceCommitIndex(s1, 1)

\* s1 and s2 campaign in turn, and each appends at most one entry.  s3 rejects no request.
WithinFigure ==
  LET won == Cardinality(elections)
  IN  /\ currentTerm[s1] <= IF won < 2 THEN 1 ELSE 3
      /\ currentTerm[s2] <= IF won < 1 THEN 0 ELSE IF won < 3 THEN 2 ELSE 4
      /\ votedFor[s3] # Nil => votedFor[s3] = IF currentTerm[s3] % 2 = 1 THEN s1 ELSE s2
      /\ \A s \in Server : Len(log[s]) <= 1
      /\ \A m \in messages : /\ m.type = RequestVoteResponse => m.voteGranted
                             /\ m.type = AppendEntriesResponse => m.success
=============================================================================
