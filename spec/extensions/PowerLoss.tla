------------------------------ MODULE PowerLoss ------------------------------
(***************************************************************************)
(* What a disk must hold at every moment, so that a loss of power breaks   *)
(* no promise of its server.  RaftWrites gives one safe order of the       *)
(* writes.  These rules allow any order, and any delay.                    *)
(*                                                                         *)
(* WireDisks checks them after each line of a wire trace.  MCPowerLoss     *)
(* shows that servers which keep them are safe.                            *)
(*                                                                         *)
(* A log is a set of entries [index, term].  It may have gaps.             *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

NoVote == ""
Unset  == -1

EntryAt(i, t) == [index |-> i, term |-> t]
Indexes(log)  == {e.index : e \in log}
LastOf(log)   == {e \in log : \A other \in log : other.index <= e.index}

-----------------------------------------------------------------------------
(* The disk *)

\* `voteTerm` is set only if the store keeps the term of the vote apart.  `oldTail` has the first of
\* some entries that continue another log than the entry or the snapshot before them.
EmptyDisk ==
  [term |-> 0, vote |-> NoVote, voteTerm |-> Unset, snapshot |-> EntryAt(0, 0), log |-> {}, oldTail |-> {}]

TermOfVote(disk) == IF disk.voteTerm = Unset THEN disk.term ELSE disk.voteTerm
VoteIn(disk, t)  == IF TermOfVote(disk) = t THEN disk.vote ELSE NoVote
Holds(disk, e)   == e.index <= disk.snapshot.index \/ e \in disk.log

\* One atomic write.  A field that `write` lacks keeps its value.  `deleted` is a set of indexes.
Written(disk, write) ==
  LET Field(name, old) == IF name \in DOMAIN write THEN write[name] ELSE old
      given    == Field("snapshot", disk.snapshot)
      snapshot == IF given.index > disk.snapshot.index THEN given ELSE disk.snapshot
      added    == {e \in Field("entries", {}) : e.index > snapshot.index}
      kept     == {e \in disk.log : /\ e.index > snapshot.index
                                    /\ e.index \notin Field("deleted", {}) \cup Indexes(added)}
      replaced == {e \in disk.log : \E new \in added \cup {snapshot} : new.index = e.index /\ new # e}
  IN  [term     |-> Field("term", disk.term),
       vote     |-> Field("vote", disk.vote),
       voteTerm |-> Field("voteTerm", disk.voteTerm),
       snapshot |-> snapshot,
       log      |-> kept \cup added,
       oldTail  |-> {e \in kept : e \in disk.oldTail \/ e.index - 1 \in Indexes(replaced)}]

\* A restart finds this term.  So a server may come back below a term that only a rejection has shown.
TermAfterRestart(disk) == disk.term

-----------------------------------------------------------------------------
(* The promises of a server.  A rejection and a pre-vote promise nothing. *)

\* Others rely on `term`, on the `vote` in it, and on the entries of `log`, which it has promised
\* up to the term `logTerm`.  `campaign` is the last term in which it has asked for votes.
NoPromises == [term |-> 0, vote |-> NoVote, log |-> {}, logTerm |-> 0, campaign |-> 0]

Asks(promises, t) == [promises EXCEPT !.campaign = IF t > @ THEN t ELSE @]

\* It grants a vote, or leads.  A winner promises its own vote, unless the others are a quorum.
Shows(promises, t, vote) ==
  IF t > promises.term \/ (t = promises.term /\ vote # NoVote)
  THEN [promises EXCEPT !.term = t, !.vote = vote] ELSE promises

\* It acknowledges these entries in term t, or counts itself for them as the leader.
Keeps(promises, t, entries) ==
  [Shows(promises, t, NoVote) EXCEPT !.log = @ \cup entries, !.logTerm = IF t > @ THEN t ELSE @]

\* It receives a request from the leader of t.  No earlier leader can commit an entry that this one lacks.
Hears(promises, t, leaderLog) ==
  IF t > promises.logTerm THEN [promises EXCEPT !.log = @ \cap leaderLog] ELSE promises

-----------------------------------------------------------------------------
(* The rules *)

\* A candidate may ask before it stores its term.  But it must not store an entry of that term or a
\* later one first: after a crash it could win the term, and append behind that entry.
TermIsStored(disk, promises) ==
  /\ disk.term >= promises.term
  /\ disk.term >= disk.snapshot.term
  /\ disk.term < promises.campaign => \A e \in LastOf(disk.log) : e.term < promises.campaign

\* Some Rafts store the term's leader as their vote.  `leaders` are those that it has heard in that term.
VoteIsStored(disk, promises, leaders) ==
  disk.term = promises.term /\ promises.vote # NoVote => VoteIn(disk, disk.term) \in {promises.vote} \cup leaders

EntryIsStored(disk, promises) == \A e \in promises.log : Holds(disk, e)

\* A leader commits an entry of its term.  `followers` had it on their disks when they replied.
CommitIsStored(leader, disk, e, followers, IsQuorum(_)) ==
  IsQuorum(followers) \/ (Holds(disk, e) /\ IsQuorum(followers \cup {leader}))

\* A leader is elected by a majority of each voter set that the log on its disk names.
VotersAreStored(votes, voterSets) ==
  \A voters \in voterSets : 2 * Cardinality(votes \cap voters) > Cardinality(voters)

-----------------------------------------------------------------------------
(* Doubts.  Such a disk harms some Rafts and not others, so each is an assumption that a user may allow. *)

\* `askers` have sent it a request in the term of that vote.
VoteWasAsked(disk, server, askers) == disk.vote \in {NoVote, server} \cup askers

CampaignIsStored(disk, promises) == disk.term >= promises.campaign

TermCoversLog(disk) == \A e \in LastOf(disk.log) : e.term <= disk.term

LogHasNoGap(disk) == \A i \in Indexes(disk.log) : i - 1 \in Indexes(disk.log) \cup {disk.snapshot.index}

\* A restart can see that the log conflicts with the snapshot.  So that tail may stay until the server
\* acknowledges the snapshot, or asks for votes.
LogHasNoOldTail(disk, isRelied) == \A e \in disk.oldTail : e.index = disk.snapshot.index + 1 /\ ~isRelied
=============================================================================
