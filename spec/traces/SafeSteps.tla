----------------------------- MODULE SafeSteps ------------------------------
(***************************************************************************)
(* What a line of a handler trace can become: the actions of SafeRaft,     *)
(* and claims.  Both engines take these steps with SafeSteps.cfg.  Every   *)
(* step here is a step of SafeRaft or stutters, so its proof holds.        *)
(***************************************************************************)
EXTENDS SafeRaft

\* A command is a number: a new one for each entry that a leader appends.
ASSUME Command \subseteq Nat

\* A logged variable may be lower than the specification's value, but never higher.
MatchIndexIsTrue(s, p, i) == i <= matchIndex[s][p]
VoteIsGranted(s, p)       == p \in votesGranted[s]
LastAppliedGrows(s, i)    == lastApplied[s] <= i

ClaimCommit(s, i)   == IsCommitted(s, i) /\ UNCHANGED vars
ClaimMatch(s, p, i) == MatchIndexIsTrue(s, p, i) /\ UNCHANGED vars
ClaimVote(s, p)     == VoteIsGranted(s, p) /\ UNCHANGED vars

\* votedFor may name the leader of the term.  The vote itself stays, so s can grant no other.
ClaimLeader(s, m, p) == Receives(s, m, "Entries") /\ RequestIsOfThisTerm(s, m) /\ m.from = p /\ UNCHANGED vars

\* Without a restart, no entry is applied twice.
ApplyMore(s, i) == LastAppliedGrows(s, i) /\ Apply(s, i)

\* A snapshot replaces the state machine, also if it is older.  The entries after it are applied anew.
LoadSnapshot(s, m) == Receives(s, m, "Commit") /\ SnapshotIsComplete(m) /\ Apply(s, m.commit)

\* For a note: whether the latest configuration commits i, as the paper has it.
LatestCommits(s, i) == IsQuorum(HoldersOf(s, i) \cup {s}, Latest(s), DialectOf(s).commitQuorum)

\* For a report: whether a change that is not enabled keeps the rule QuorumsMeet.
ChangeMeets(s, voters, newVoters, middleSets) == QuorumsMeet(Latest(s), NextVoterSets(s, voters, newVoters, middleSets))

-----------------------------------------------------------------------------
(* Replacements, so that a step costs the same however long the trace is *)

\* `messages` holds what the last step sent.  The engine keeps it, and hands it to the step that receives it.
SendToEngine(sent) == messages' = sent
WasHandedOver(m)   == TRUE

\* It keeps the first term that committed an entry, not the lowest.  That only makes CommitIsNotAhead stricter.
AppendCommitted(s, index) ==
  IF index <= Len(committed) THEN committed
  ELSE committed \o [k \in 1 .. (index - Len(committed)) |->
                       [term |-> currentTerm[s], entry |-> log[s][Len(committed) + k]]]

\* The same as LogsMatch, by induction on i.
LogsMatchStepwise(a, b) ==
  \A i \in 1 .. Min(Len(a), Len(b)) :
    a[i].term = b[i].term => a[i] = b[i] /\ TermAt(a, i - 1) = TermAt(b, i - 1)

\* The compiled engine supplies DialectOf and StartOf.  Like every guard, they may name any server.
StepsInit == InitWith(StartOf(1))
=============================================================================
