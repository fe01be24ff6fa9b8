------------------------- MODULE SnapshotSituations -------------------------
(***************************************************************************)
(* Situations with snapshots: see Situations.                              *)
(***************************************************************************)
EXTENDS Situations, RaftSnapshots

SnapshotIsInstalled == \E s \in Server : snapshotIndex'[s] > commitIndex[s]

SnapshotReplacesEntry == \E s \in Server : snapshotIndex'[s] > snapshotIndex[s] /\ Erases(s)

SnapshotIsStale == \E m \in messages : m.type = InstallSnapshotRequest /\ TermIsStale(m.to, m)

RestartWithSnapshot ==
  \E s \in Server :
    /\ snapshotIndex[s] > 0 /\ currentTerm'[s] = currentTerm[s]
    /\ commitIndex'[s] < commitIndex[s] \/ (role[s] = Leader /\ role'[s] = Follower)

=============================================================================
