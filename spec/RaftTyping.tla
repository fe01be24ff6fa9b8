----------------------------- MODULE RaftTyping -----------------------------
(***************************************************************************)
(* The full type of each variable of Raft.tla.  TypeOK has the bounds that *)
(* relate the variables, but says nothing of domains, or of which fields a *)
(* record has.                                                             *)
(***************************************************************************)
EXTENDS Raft

VoteRequest ==
  [type : {RequestVoteRequest}, from : Server, to : Server, term : Nat, lastLogIndex : Nat, lastLogTerm : Nat]
VoteResponse ==
  [type : {RequestVoteResponse}, from : Server, to : Server, term : Nat, voteGranted : BOOLEAN]
AppendRequest ==
  [type : {AppendEntriesRequest}, from : Server, to : Server, term : Nat,
   prevLogIndex : Nat, prevLogTerm : Nat, entries : Seq(Entry), leaderCommit : Nat]
AppendSuccess ==
  [type : {AppendEntriesResponse}, from : Server, to : Server, term : Nat, success : {TRUE}, matchIndex : Nat]
AppendFailure ==
  [type : {AppendEntriesResponse}, from : Server, to : Server, term : Nat,
   success : {FALSE}, prevLogIndex : Nat, lastLogIndex : Nat]

Message == VoteRequest \cup VoteResponse \cup AppendRequest \cup AppendSuccess \cup AppendFailure

TypeInvariant ==
  /\ messages     \subseteq Message
  /\ currentTerm  \in [Server -> Nat]
  /\ votedFor     \in [Server -> Server \cup {Nil}]
  /\ log          \in [Server -> Seq(Entry)]
  /\ role         \in [Server -> {Follower, Candidate, Leader}]
  /\ commitIndex  \in [Server -> Nat]
  /\ lastApplied  \in [Server -> Nat]
  /\ votesGranted \in [Server -> SUBSET Server]
  /\ nextIndex    \in [Server -> [Server -> Nat]]
  /\ matchIndex   \in [Server -> [Server -> Nat]]
  /\ elections    \subseteq [term : Nat, leader : Server]
  /\ committed    \in Seq([term : Nat, entry : Entry])
=============================================================================
