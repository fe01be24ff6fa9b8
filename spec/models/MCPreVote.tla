------------------------------- MODULE MCPreVote -------------------------------
(***************************************************************************)
(* A partial partition: s1 and s3 do not hear each other, and s2 hears     *)
(* both.  Timing is kind: a timeout strikes only who hears no leader, and  *)
(* once every exchange is over.  With PreVote a server begins an election  *)
(* only if a majority would vote for it (dissertation, 9.6).  Then nobody  *)
(* deposes a leader that a majority follows.  Without PreVote (the model   *)
(* WithoutPreVote) s1 and s3 depose each other again and again.            *)
(* That needs the kind timing: see RaftPreVote.tla for real messages.      *)
(***************************************************************************)
EXTENDS MCRestricted

Linked(s, p) == {s, p} # {s1, s3}

\* For Reaches of MCRestricted.
OverLinks(m) == Linked(m.from, m.to)

HearsLeader(s) ==
  \E p \in Server : role[p] = Leader /\ Linked(s, p) /\ currentTerm[p] >= currentTerm[s]

IsQuiet ==
  /\ messages = {}
  /\ \A s \in Server : ~(role[s] = Candidate /\ IsMajority(votesGranted[s]))

\* For MayTimeOut of MCRestricted.
HearsNobody(s) == currentTerm[s] < MaxTerm /\ IsQuiet /\ ~HearsLeader(s)

\* p says that it would vote for s.
WouldVote(p, s) ==
  /\ Linked(s, p)
  /\ ~HearsLeader(p)
  /\ LogIsUpToDate(p, [lastLogIndex |-> LastIndex(s), lastLogTerm |-> LastTerm(s)])

AsksFirst(s) ==
  HearsNobody(s) /\ IsMajority({s} \cup {p \in Peers(s) : WouldVote(p, s)})

\* A majority follows s.
HasMajority(s) ==
  role[s] = Leader /\ IsMajority({p \in Server : currentTerm[p] = currentTerm[s]})

LeaderKeepsMajority == [][\A s \in Server : HasMajority(s) => HasMajority(s)']_vars

=============================================================================
