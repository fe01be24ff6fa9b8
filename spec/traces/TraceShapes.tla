---------------------------- MODULE TraceShapes -----------------------------
(***************************************************************************)
(* The types with which `lockstep compile` writes TraceRaft.  It rejects   *)
(* a step that could leave them.  They say only how a value is built:      *)
(* TypeOK says more, and is still checked on every step.                   *)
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
  [from : Name, to : Name, term : Nat, lastLogIndex : Nat, lastLogTerm : Nat, voteGranted : BOOLEAN,
   prevLogIndex : Nat, prevLogTerm : Nat, entries : Seq(EntryShape), leaderCommit : Nat,
   success : BOOLEAN, matchIndex : Nat, round : Nat,
   lastIncludedIndex : Nat, lastIncludedTerm : Nat, included : Seq(EntryShape)]

\* TraceData.tla describes the fields.
EventShape ==
  [action : STRING, server : Name, command : Nat, index : Nat, readRound : Nat, to : Name,
   prevLogIndex : Nat, count : Nat, notSent : BOOLEAN, isLast : BOOLEAN,
   configuration : Seq(ConfigurationShape), applied : Seq(Seq([command : Nat])),
   received : Seq(MessageShape), sent : SUBSET MessageShape, kept : SUBSET MessageShape,
   currentTerm : Seq(Nat), votedFor : Seq(Name), log : Seq(Anything), role : Seq(STRING),
   commitIndex : Seq(Nat), lastApplied : Seq(Nat), votesGranted : Seq(SUBSET Name),
   nextIndex : Seq(ByPeer), matchIndex : Seq(ByPeer), snapshotIndex : Seq(Nat),
   round : Seq(Nat), confirmedRound : Seq(ByPeer)]

Shapes ==
  /\ Server          \in SUBSET STRING
  /\ InitialVoters   \in SUBSET Name
  /\ Nil             \in Name
  /\ NoOp            \in Nat
  /\ MembersChange   \in BOOLEAN
  /\ WholeProperties \in BOOLEAN
  /\ EventAt(1, 1)   \in EventShape
  /\ LoggedVariables(1, Nil) \in SUBSET STRING
  /\ trace           \in Nat
  /\ position        \in Nat
  /\ messages        \in SUBSET MessageShape
  /\ sent            \in SUBSET MessageShape
  /\ currentTerm     \in [Server -> Nat]
  /\ votedFor        \in [Server -> Name]
  /\ log             \in [Server -> Seq(EntryShape)]
  /\ role            \in [Server -> STRING]
  /\ commitIndex     \in [Server -> Nat]
  /\ lastApplied     \in [Server -> Nat]
  /\ votesGranted    \in [Server -> SUBSET Name]
  /\ nextIndex       \in [Server -> [Server -> Nat]]
  /\ matchIndex      \in [Server -> [Server -> Nat]]
  /\ snapshotIndex   \in [Server -> Nat]
  /\ round           \in [Server -> Nat]
  /\ confirmedRound  \in [Server -> [Server -> Nat]]
  /\ reads           \in [Server -> SUBSET [round : Nat, index : Nat, committedBefore : Nat]]
  /\ answered        \in SUBSET [committedBefore : Nat, lastApplied : Nat]
  /\ elections       \in SUBSET [term : Nat, leader : Name]
  /\ committed       \in Seq([term : Nat, entry : EntryShape])
  /\ configurations  \in SUBSET [index : Nat, entry : EntryShape, configuration : ConfigurationShape]

\* The parameters of the definitions that the engine calls.
Operands == [e : EventShape, s : Server]
=============================================================================
