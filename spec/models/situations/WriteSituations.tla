--------------------------- MODULE WriteSituations ---------------------------
(***************************************************************************)
(* Crashes between two writes: see Situations.  No step of RaftSnapshots   *)
(* is in one of these.                                                     *)
(***************************************************************************)
EXTENDS Situations, RaftSnapshots

\* The new term is stored, and the vote is still that of the old term.
CrashAfterTerm ==
  \E s \in Server : currentTerm'[s] > currentTerm[s] /\ role'[s] = Follower /\ votedFor'[s] = s

\* An entry is stored, and its term is not.
CrashBeforeTerm == \E s \in Server : LastTerm(s)' > currentTerm'[s]

\* A request for a vote is sent, and its term is not stored.
CrashAfterRequest == \E m \in messages' : m.type = RequestVoteRequest /\ m.term > currentTerm'[m.from]

\* Entries are deleted, and nothing has taken their place.
CrashAfterDelete ==
  \E s \in Server : Len(log'[s]) < LastIndex(s) /\ log'[s] = SubSeq(log[s], 1, Len(log'[s]))

\* A leader has stored its snapshot, and has crashed before the cut.
CrashAfterSnapshot ==
  \E s \in Server :
    /\ snapshotIndex'[s] > snapshotIndex[s] /\ currentTerm'[s] = currentTerm[s]
    /\ role[s] = Leader /\ role'[s] = Follower

=============================================================================
