---------------------------- MODULE TraceFields ----------------------------
(***************************************************************************)
(* Written by `lockstep compile` from the type invariants: change those.   *)
(*                                                                         *)
(* The types of messages, of events and of the variables that they log.    *)
(***************************************************************************)
EXTENDS TraceDiagnosis

\* To the compiler, a value of two types has none.
Anything == Nat \cup STRING

\* A trace may name a server that is not in the cluster.
Name == STRING

ByPeer             == [Name -> Nat]
EntryShape         == [term : Nat, command : Nat]
ConfigurationShape == [voters : SUBSET Name, newVoters : SUBSET Name, learners : SUBSET Name]

\* A message has some of these fields.
MessageShape ==
  [type : STRING] \cup
  [included : Seq(EntryShape),
   from : Name,
   to : Name,
   term : Nat,
   lastLogIndex : Nat,
   lastLogTerm : Nat,
   voteGranted : BOOLEAN,
   prevLogIndex : Nat,
   prevLogTerm : Nat,
   entries : Seq(EntryShape),
   leaderCommit : Nat,
   success : BOOLEAN,
   matchIndex : Nat,
   lastIncludedIndex : Nat,
   lastIncludedTerm : Nat,
   round : Nat]

EventShape ==
  [action : STRING,
   server : Name,
   command : Nat,
   index : Nat,
   readRound : Nat,
   to : Name,
   prevLogIndex : Nat,
   count : Nat,
   notSent : BOOLEAN,
   isLast : BOOLEAN,
   configuration : Seq(ConfigurationShape),
   applied : Seq(Seq([command : Nat])),
   received : Seq(MessageShape),
   sent : SUBSET MessageShape,
   kept : SUBSET MessageShape,
   currentTerm : Seq(Nat),
   votedFor : Seq(Name),
   log : Seq(Anything),
   role : Seq(STRING),
   commitIndex : Seq(Nat),
   lastApplied : Seq(Nat),
   votesGranted : Seq(SUBSET Name),
   nextIndex : Seq(ByPeer),
   matchIndex : Seq(ByPeer),
   snapshotIndex : Seq(Nat),
   round : Seq(Nat),
   confirmedRound : Seq(ByPeer)]

LoggedShapes ==
  /\ currentTerm \in [Server -> Nat]
  /\ votedFor \in [Server -> Name]
  /\ log \in [Server -> Seq(EntryShape)]
  /\ role \in [Server -> STRING]
  /\ commitIndex \in [Server -> Nat]
  /\ lastApplied \in [Server -> Nat]
  /\ votesGranted \in [Server -> SUBSET Name]
  /\ nextIndex \in [Server -> [Server -> Nat]]
  /\ matchIndex \in [Server -> [Server -> Nat]]
  /\ snapshotIndex \in [Server -> Nat]
  /\ round \in [Server -> Nat]
  /\ confirmedRound \in [Server -> [Server -> Nat]]
=============================================================================
