------------------------------ MODULE WireDisks ------------------------------
(***************************************************************************)
(* The rules of PowerLoss, after each event of a wire trace.  This module  *)
(* says what each message promises.  One more kind of event is             *)
(*                                                                         *)
(*   "stored"   write: as for Written; changes: a set of [index, term,     *)
(*              voters, newVoters, middleSets], for its entries that       *)
(*              change the voters                                          *)
(*                                                                         *)
(* Here the trace logs all four kinds of writes, each message has an id    *)
(* or a matchIndex, and no line is missing.  Where a write may be missing, *)
(* the checker drops each accusation that it could explain.                *)
(***************************************************************************)
EXTENDS Wire

Disk == INSTANCE PowerLoss

Stored       == {n \in Events : E[n].kind = "stored"}
Own(n)       == Before(n, Events) \cup {n}
UpTo(log, i) == {p \in log : p.index <= i}

\* The disk of the event's server, after that event.
RECURSIVE DiskAfter(_)
DiskAfter(writes) ==
  IF writes = {} THEN Disk!EmptyDisk ELSE Disk!Written(DiskAfter(writes \ {Max(writes)}), E[Max(writes)].write)
DiskAt == [n \in Events |-> DiskAfter(Own(n) \cap Stored)]

Senders(n, t, types) == {E[k].from : k \in InTerm(t, Own(n) \cap Logged("received", types))}
HeardAfter(n, t)     == {u \in Terms : u > t /\ Log[u] # {} /\ Senders(n, u, OfLeader) # {}}

-----------------------------------------------------------------------------
(* Acknowledgements *)

TermOf(n)  == CHOOSE t \in TermsOf(n) : TRUE
IndexOf(n) == IF E[n].matchIndex >= 0 THEN E[n].matchIndex ELSE Min({End(k) : k \in Answers[n]})

\* The reply to a heartbeat may come from memory.  It promises only what the disk has already.
IsForHeartbeat(n) == E[n].ids # {} /\ \E k \in Answers[n] : E[k].type = "Entries" /\ E[k].entries = <<>>
IsBacked(n) ==
  DiskAt[n].term >= TermOf(n) /\ \A p \in At(Log[TermOf(n)], IndexOf(n)) : Disk!Holds(DiskAt[n], p)
Binds(n) == n \in SentAcks /\ IndexOf(n) > 0 /\ (IsForHeartbeat(n) => IsBacked(n))

\* A thread may log a reply after a later leader has ended its promise.
AcknowledgedBy(n) == {p \in UpTo(Log[TermOf(n)], IndexOf(n)) : \A u \in HeardAfter(n, TermOf(n)) : p \in Log[u]}

\* The followers whose disks had entry i of the leader of t when they replied, before its event n.
Backers(t, n, i) ==
  LET sends(k) == {j \in By(E[k].from, SentAcks) : E[j].to = E[k].to /\ E[j].ids = E[k].ids}
      counts(k) == /\ TermOf(k) = t /\ IndexOf(k) >= i
                   /\ IsForHeartbeat(k) /\ sends(k) # {} => \E j \in sends(k) : IsBacked(j)
  IN  {E[k].from : k \in {j \in Before(n, Logged("received", {"Ack"})) : counts(j)}}

-----------------------------------------------------------------------------
(* Leaders *)

Leads(n)   == n \in Logged("sent", {"Entries"}) /\ InTerm(E[n].term, Before(n, Logged("sent", {"Entries"}))) = {}
VotesAt(n) == {E[k].from : k \in {j \in Before(n, Logged("received", {"Vote"})) : E[n].term \in TermsOf(j)}}

\* The voters by the last change that the server has stored, and still has on its disk.
VotersOnDisk(n) ==
  LET all  == {c \in UNION {E[k].changes : k \in Own(n) \cap Stored} :
                 c.term < E[n].term /\ Disk!Holds(DiskAt[n], Point(c.index, c.term))}
  IN  IF all = {} THEN First ELSE VotersIn(CHOOSE c \in all : \A other \in all : other.index <= c.index)

Elects(n, votes) == Disk!VotersAreStored(votes, SetsOf(VotersOnDisk(n)))
OwnVote(n) == IF Elects(n, VotesAt(n) \cup {E[n].server}) /\ ~Elects(n, VotesAt(n)) THEN E[n].server ELSE Disk!NoVote

\* The entries of its own term that a leader calls committed, or applies before anybody has told it to.
Committed(n) ==
  LET led == LedBefore(n) \cup (IF n \in Logged("sent", {"Entries"}) THEN {E[n].term} ELSE {})
      t   == Max({0} \cup led)
      i   == IF n \in Logged("sent", {"Entries"}) /\ E[n].term = t THEN E[n].commit
             ELSE IF n \in Applied /\ ~IsTold(n, E[n].index) THEN E[n].index ELSE 0
  IN  IF HeardAfter(n, t) # {} THEN {} ELSE {p \in At(Log[t], i) : p.term = t}

CommitIsStoredAt(n, p) ==
  LET Commits(servers) == Commit(servers, p.term, p.index)
  IN  Disk!CommitIsStored(E[n].server, DiskAt[n], p, Backers(p.term, n, p.index), Commits)
NeedsItself(n, p) == CommitIsStoredAt(n, p) /\ ~Commit(Backers(p.term, n, p.index), p.term, p.index)

-----------------------------------------------------------------------------
(* Promises *)

PromisesAfter(old, n) ==
  LET led     == IF Leads(n) THEN Disk!Shows(old, E[n].term, OwnVote(n)) ELSE old
      counted == {p \in Committed(n) : NeedsItself(n, p)}
  IN  CASE n \in Logged("sent", {"Ask"})  -> Disk!Asks(old, E[n].term)
        [] n \in Logged("sent", {"Vote"}) -> Disk!Shows(old, TermOf(n), E[n].to)
        [] Binds(n)                       -> Disk!Keeps(old, TermOf(n), AcknowledgedBy(n))
        [] n \in Logged("received", OfLeader) ->
             IF Log[E[n].term] = {} THEN old ELSE Disk!Hears(old, E[n].term, Log[E[n].term])
        [] counted # {} -> LET p == CHOOSE q \in counted : TRUE IN Disk!Keeps(led, p.term, UpTo(Log[p.term], p.index))
        [] OTHER -> led

-----------------------------------------------------------------------------
\* The rules and the doubts that are false after event n, with these promises.
FalseAt(n, promises) ==
  LET disk == DiskAt[n]
      s    == E[n].server
      isRelied == n \in Logged("sent", {"Ask"}) \/ (Binds(n) /\ IndexOf(n) >= disk.snapshot.index)
  IN  False([TermIsStored     |-> Disk!TermIsStored(disk, promises),
             VoteIsStored     |-> Disk!VoteIsStored(disk, promises, Senders(n, disk.term, OfLeader)),
             EntryIsStored    |-> Disk!EntryIsStored(disk, promises),
             CommitIsStored   |-> \A p \in Committed(n) : CommitIsStoredAt(n, p),
             VotersAreStored  |-> Leads(n) /\ Elect(VotesAt(n) \cup {s}, E[n].term) => Elects(n, VotesAt(n) \cup {s}),
             VoteWasAsked     |-> Disk!VoteWasAsked(disk, s, Senders(n, Disk!TermOfVote(disk), {"Ask"} \cup OfLeader)),
             CampaignIsStored |-> Disk!CampaignIsStored(disk, promises),
             TermCoversLog    |-> Disk!TermCoversLog(disk),
             LogHasNoGap      |-> Disk!LogHasNoGap(disk),
             LogHasNoOldTail  |-> Disk!LogHasNoOldTail(disk, isRelied)])

RECURSIVE FalseFrom(_, _)
FalseFrom(events, old) ==
  IF events = {} THEN {}
  ELSE UNION {FalseAt(Min(events), new) \cup FalseFrom(events \ {Min(events)}, new) :
                new \in {PromisesAfter(old, Min(events))}}

\* The trace keeps the rules for disks, and needs no assumption for them, if this set is empty.
Faults == UNION {FalseFrom(By(s, Events), Disk!NoPromises) : s \in Trace.servers}
=============================================================================
