---- MODULE VoteWrites ----
EXTENDS Restarts

Crash(s) == role' = [role EXCEPT ![s] = "follower"]

\* s sees the later term of t. It clears its vote, and crashes before it writes the term.
VoteBeforeTerm(s, t) ==
  /\ term[t] > term[s] /\ Crash(s)
  /\ votedFor' = [votedFor EXCEPT ![s] = None]
  /\ UNCHANGED <<term, votes>>

VoteBeforeTermNext == Next \/ \E s, t \in Server : VoteBeforeTerm(s, t)

\* v sends its vote, and crashes before it writes it.
ReplyBeforeVote(v, c) ==
  /\ role[c] = "candidate" /\ term[v] = term[c] /\ votedFor[v] = None /\ Crash(v)
  /\ votes' = votes \cup {[from |-> v, to |-> c, term |-> term[v]]}
  /\ UNCHANGED <<term, votedFor>>

ReplyBeforeVoteNext == Next \/ \E v, c \in Server : ReplyBeforeVote(v, c)

\* A winner may have crashed since, so this counts the votes that were sent.
HasWon(c, t) == IsMajority({c} \cup {v \in Server : [from |-> v, to |-> c, term |-> t] \in votes})

OneWinnerPerTerm == \A t \in 1..MaxTerm, c, d \in Server : (HasWon(c, t) /\ HasWon(d, t)) => c = d
====
