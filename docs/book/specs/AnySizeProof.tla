---- MODULE AnySizeProof ----
EXTENDS AnySize
INSTANCE Counting

THEOREM Safety == Spec => []OneLeader

ProofInit == Init
ProofNext == Next

Shapes ==
  /\ role \in [Server -> {"follower", "candidate", "leader"}]
  /\ votedFor \in [Server -> Server \cup {Nil}]

LeadersHaveVotes ==
  \A s \in Server : role[s] = "leader" => IsMajority(Voters(s))

Lemmas == <<LeadersHaveVotes>>

Consequences == <<OneLeader>>

OneLeaderBy == <<LeadersHaveVotes, LargeSetsMeet>>

LeadersHaveVotesBy == <<LargerSetHasMore>>

Types == <<>>
Steps == <<>>

\* `--forget IsMajority` puts this in the place of IsMajority.
ForgottenIsMajority(servers) == 2 * Cardinality(servers) >= Cardinality(Server)
====
