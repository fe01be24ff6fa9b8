---- MODULE Acks ----
EXTENDS OwnTerm

Acknowledgers(l, i) == {s \in Holders(l, i) : term[s] = term[l]}

CommitAcknowledged(l, i) ==
  /\ IsPending(l, i)
  /\ log[l][i] = term[l]
  /\ IsMajority(Acknowledgers(l, i))
  /\ MarkCommitted(l, i)

AcksNext ==
  \/ Election
  \/ Spread
  \/ \E l \in Server, i \in 1..MaxLen : CommitAcknowledged(l, i)
====
