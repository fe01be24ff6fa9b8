---- MODULE TermLast ----
EXTENDS Writes
VARIABLE early

TermLastInit == WritesInit /\ early = {}

\* c asks for votes in term 1, and crashes before it writes that term. v votes for it.
AskBeforeTerm(c, v) ==
  /\ c # v /\ term = Each(0) /\ IsMajority({c, v})
  /\ term' = [term EXCEPT ![v] = 1]
  /\ early' = {c}
  /\ UNCHANGED <<role, log, committed, snapshotIndex, acked>>

\* Later c begins term 1 again, and the old vote arrives.
WinWithEarlyVote(c) ==
  /\ c \in early /\ term[c] = 0
  /\ term' = [term EXCEPT ![c] = 1]
  /\ role' = [role EXCEPT ![c] = "leader"]
  /\ early' = {}
  /\ UNCHANGED <<log, committed, snapshotIndex, acked>>

\* f writes the entries, and crashes before it writes their term.
EntriesBeforeTerm(l, f, n) ==
  /\ f \in early /\ Sends(l, f, n)
  /\ Disk(f, term[f], Merged(l, f, n), snapshotIndex[f])
  /\ UNCHANGED <<acked, early>>

\* One entry a term keeps the model small.
WriteOnce(l) == LastTerm(l) # term[l] /\ LeaderWrites(l) /\ UNCHANGED early

Elects == term # Each(0) /\ NewLeader /\ UNCHANGED early

Counts(l, i) == LeaderCommits(l, i) /\ UNCHANGED early

Appends(l, f, n) == FollowerAppends(l, f, n) /\ UNCHANGED early

TermLastNext ==
  \/ Elects
  \/ \E c, v \in Server : AskBeforeTerm(c, v)
  \/ \E s \in Server : WinWithEarlyVote(s) \/ WriteOnce(s)
  \/ \E l \in Server, i \in 1..MaxLen : Counts(l, i)
  \/ \E l, f \in Server, n \in 1..MaxLen : Appends(l, f, n) \/ EntriesBeforeTerm(l, f, n)
====
