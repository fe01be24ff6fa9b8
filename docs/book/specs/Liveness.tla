---- MODULE Liveness ----
EXTENDS Terms

vars == <<term, role, votedFor, votes>>

LeaderIsElected == <>(\E s \in Server : role[s] = "leader")

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ WF_vars(Next)

\* The timers work in the end: at most one server starts an election in the last term.
LastCandidates == {s \in Server : term[s] = MaxTerm /\ votedFor[s] = s}

TimedNext == Next /\ Cardinality(LastCandidates') <= 1

TimedSpec == Init /\ [][TimedNext]_vars /\ WF_vars(TimedNext)
====
