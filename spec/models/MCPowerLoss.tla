----------------------------- MODULE MCPowerLoss -----------------------------
(***************************************************************************)
(* Servers that keep the rules of PowerLoss are safe after any crash.      *)
(*                                                                         *)
(* A server loses power after each step, so it knows only its disk.  A     *)
(* candidate also knows its campaign, and a leader its log.  A step may    *)
(* leave any mix of the old and the new values on the disk, and may reply  *)
(* or not.  Only the rules restrict that.  No doubt is assumed away, but a *)
(* log has no gap and no old tail, and there are no snapshots.             *)
(*                                                                         *)
(* A leader appends one entry.  Each message may arrive at any later time. *)
(***************************************************************************)
EXTENDS PowerLoss

Server == {"s1", "s2", "s3"}

\* Who may campaign in which term.
CONSTANT Campaigns
Rivals     == {<<"s1", 1>>, <<"s2", 1>>}
Successors == {<<"s1", 1>>, <<"s2", 2>>}

\* Without rivals the stored vote decides nothing.  It is then written with its term, which saves states.
HasRivals == \E a, b \in Campaigns : a # b /\ a[2] = b[2]

VARIABLES
  disk, promises,
  candidates, \* the servers that have taken no step since they asked for votes
  asks,       \* each [from, term, log]
  votes,      \* each [from, to, term]
  elections,  \* each [leader, term, log]
  acks,       \* each [from, term], for the whole log of that term's leader
  committed   \* each [term, log]

vars == <<disk, promises, candidates, asks, votes, elections, acks, committed>>

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)
Prefixes(log)       == {{e \in log : e.index <= n} : n \in 0 .. Cardinality(log)}
IsUpToDate(claimed, own) ==
  \A e \in LastOf(own) : \E c \in LastOf(claimed) : c.term > e.term \/ (c.term = e.term /\ c.index >= e.index)

\* A model replaces one of these four by Anything.
KeepsTerm(d, p)    == TermIsStored(d, p)
KeepsVote(d, p)    == VoteIsStored(d, p, {})
KeepsEntries(d, p) == EntryIsStored(d, p)
MayCommit(e, followers) ==
  \A last \in LastOf(e.log) : CommitIsStored(e.leader, disk[e.leader], last, followers, IsMajority)
Anything(a, b) == TRUE

\* s has the promises p, and has written any part of this term, this vote and this log.
Writes(s, p, term, vote, log) ==
  \E t \in {disk[s].term, term} :
  \E v \in IF HasRivals THEN {disk[s].vote, vote} ELSE {IF t = term THEN vote ELSE disk[s].vote} :
  \E l \in IF log = disk[s].log THEN {log} ELSE Prefixes(disk[s].log) \cup Prefixes(log) :
    LET d == [disk[s] EXCEPT !.term = t, !.vote = v, !.log = l]
    IN  /\ KeepsTerm(d, p) /\ KeepsVote(d, p) /\ KeepsEntries(d, p)
        /\ disk' = [disk EXCEPT ![s] = d]
        /\ promises' = [promises EXCEPT ![s] = p]

Stores(s, p, term, vote, log) == Writes(s, p, term, vote, log) /\ candidates' = candidates \ {s}

VoteAt(s, t) == IF t > disk[s].term THEN NoVote ELSE disk[s].vote

\* The schedule: the election of a term begins when the one before it has a winner.
IsOpen(t) == {e.term : e \in elections} = 1 .. t - 1

Ask(s, t) ==
  /\ IsOpen(t) /\ t > disk[s].term /\ Writes(s, Asks(promises[s], t), t, s, disk[s].log)
  /\ candidates' = candidates \cup {s}
  /\ asks' = asks \cup {[from |-> s, term |-> t, log |-> disk[s].log]}
  /\ UNCHANGED <<votes, elections, acks, committed>>

Vote(s, m) ==
  /\ IsOpen(m.term) /\ s # m.from /\ m.term >= disk[s].term /\ VoteAt(s, m.term) \in {NoVote, m.from}
  /\ IsUpToDate(m.log, disk[s].log)
  /\ \/ Stores(s, promises[s], m.term, m.from, disk[s].log) /\ UNCHANGED votes
     \/ /\ Stores(s, Shows(promises[s], m.term, m.from), m.term, m.from, disk[s].log)
        /\ votes' = votes \cup {[from |-> s, to |-> m.from, term |-> m.term]}
  /\ UNCHANGED <<asks, elections, acks, committed>>

Lead(m) ==
  LET s == m.from
      others == {v.from : v \in {w \in votes : w.to = s /\ w.term = m.term}}
  IN  /\ s \in candidates /\ m.log = disk[s].log /\ IsMajority(others \cup {s})
      /\ Stores(s, Shows(promises[s], m.term, IF IsMajority(others) THEN NoVote ELSE s), m.term, s, m.log)
      /\ elections' = elections \cup {[leader |-> s, term |-> m.term,
                                       log |-> m.log \cup {EntryAt(Cardinality(m.log) + 1, m.term)}]}
      /\ UNCHANGED <<asks, votes, acks, committed>>

\* A leader stores its own entry in the same way, and replies to nobody.
Append(s, e) ==
  LET heard == Hears(promises[s], e.term, e.log)
  IN  /\ e.term >= disk[s].term
      /\ \/ Stores(s, heard, e.term, VoteAt(s, e.term), e.log) /\ UNCHANGED acks
         \/ /\ s # e.leader /\ Stores(s, Keeps(heard, e.term, e.log), e.term, VoteAt(s, e.term), e.log)
            /\ acks' = acks \cup {[from |-> s, term |-> e.term]}
      /\ UNCHANGED <<asks, votes, elections, committed>>

Commit(e) ==
  LET s == e.leader
      followers == {a.from : a \in {b \in acks : b.term = e.term}}
      counts    == ~IsMajority(followers) /\ e.log \subseteq disk[s].log
  IN  /\ disk[s].term <= e.term /\ IsMajority(followers \cup {s}) /\ MayCommit(e, followers)
      /\ promises' = [promises EXCEPT ![s] = IF counts THEN Keeps(@, e.term, e.log) ELSE @]
      /\ committed' = committed \cup {[term |-> e.term, log |-> e.log]}
      /\ UNCHANGED <<disk, candidates, asks, votes, elections, acks>>

Init ==
  /\ disk = [s \in Server |-> EmptyDisk] /\ promises = [s \in Server |-> NoPromises]
  /\ candidates = {} /\ asks = {} /\ votes = {} /\ elections = {} /\ acks = {} /\ committed = {}

Next ==
  \/ \E c \in Campaigns : Ask(c[1], c[2])
  \/ \E m \in asks : Lead(m) \/ \E s \in Server : Vote(s, m)
  \/ \E e \in elections : Commit(e) \/ \E s \in Server : Append(s, e)

Spec == Init /\ [][Next]_vars

ElectionSafety     == \A e, f \in elections : e.term = f.term => e.leader = f.leader
LeaderCompleteness == \A c \in committed, e \in elections : e.term > c.term => c.log \subseteq e.log
=============================================================================
