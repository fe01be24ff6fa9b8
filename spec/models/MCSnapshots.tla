----------------------------- MODULE MCSnapshots ----------------------------
(***************************************************************************)
(* Compaction and snapshots under an election and restarts of the first    *)
(* leader: 3 servers, of which s1 begins the first term and s2 the second. *)
(* s3 hears nothing of the first term. A snapshot may arrive in a later    *)
(* term, and may replace a log that conflicts with it.                     *)
(***************************************************************************)
EXTENDS MCSnapshotsRestricted

OneAfterTheOther == <<{s1}, {s2}>>
OneEach == <<1, 1>>
Overlapping == <<{s1, s2}, Server>>
TheFirstMayRestart(s) == s = s1 /\ role[s] = Leader

\* For Matters: a snapshot may arrive when its term is over.
MattersOrIsSnapshot(m) == m.type = InstallSnapshotRequest \/ MattersWithSnapshots(m)

\* For Reaches: s3 only votes and acknowledges entries, and s1 does not vote.
ReachesSome(m) ==
  /\ {m.from, m.to} \subseteq Connected[m.term]
  /\ <<m.type, m.to>> \notin {<<InstallSnapshotRequest, s3>>, <<RequestVoteRequest, s1>>}

\* For Slices: one exchange at a time with each server, and to s3 only what it lacks.
OneAtATime(s, p) ==
  IF \/ \E m \in messages : {m.from, m.to} = {s, p} /\ m.type # InstallSnapshotRequest
     \/ p = s3 /\ (matchIndex[s][p] = LastIndex(s) \/ LastTerm(s) < currentTerm[s])
  THEN {} ELSE SlicesAfterSnapshot(s, p)

\* For MayRestart.
FirstRestartsWithSnapshot(s) == s = s1 /\ role[s] = Leader /\ snapshotIndex[s] > 0

\* For AppliesEntries.
FirstTwoApply(s) == s # s3

\* For Connected, where a forgotten rule needs no more.
InPairs == <<{s1, s2}, {s2, s3}>>

=============================================================================
