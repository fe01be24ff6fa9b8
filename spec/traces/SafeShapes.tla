----------------------------- MODULE SafeShapes -----------------------------
(***************************************************************************)
(* The types with which `lockstep compile` writes SafeSteps.  It rejects a *)
(* step that could leave them.  A server is a number here.                 *)
(***************************************************************************)
EXTENDS SafeSteps

ConfigurationShape == [index : Nat, voters : SUBSET Nat, newVoters : SUBSET Nat, middleSets : SUBSET (SUBSET Nat)]
EntryShape         == [term : Nat, command : Nat, configuration : ConfigurationShape]
DialectShape       == [voters : SUBSET Nat, witnesses : SUBSET Nat, goesByApplied : BOOLEAN,
                       electionQuorum : Nat, commitQuorum : Nat]

StartShape ==
  [currentTerm : [Server -> Nat], votedFor : [Server -> Nat], log : [Server -> Seq(EntryShape)],
   commitIndex : [Server -> Nat], committed : Seq(EntryShape), firstTerm : Nat, leader : Nat]

\* A message has some of these fields.
MessageShape ==
  [type : STRING] \cup
  [from : Nat, to : Nat, term : Nat, lastLogIndex : Nat, lastLogTerm : Nat, prevLogIndex : Nat,
   prevLogTerm : Nat, entries : Seq(EntryShape), leaderCommit : Nat, matchIndex : Nat,
   commit : Nat, commitTerm : Nat]

Shapes ==
  /\ Server       \in SUBSET Nat
  /\ Nil          \in Nat
  /\ DialectOf(1) \in DialectShape
  /\ StartOf(1)   \in StartShape
  /\ messages     \in SUBSET MessageShape
  /\ currentTerm  \in [Server -> Nat]
  /\ votedFor     \in [Server -> Nat]
  /\ role         \in [Server -> STRING]
  /\ log          \in [Server -> Seq(EntryShape)]
  /\ campaigned   \in [Server -> Nat]
  /\ promised     \in [Server -> Nat]
  /\ shown        \in [Server -> [term : Nat, vote : Nat]]
  /\ lastLed      \in [Server -> [term : Nat, log : Seq(EntryShape), commitIndex : Nat]]
  /\ agreed       \in [Server -> Nat]
  /\ commitIndex  \in [Server -> Nat]
  /\ lastApplied  \in [Server -> Nat]
  /\ votesGranted \in [Server -> SUBSET Nat]
  /\ matchIndex   \in [Server -> [Server -> Nat]]
  /\ elections    \in SUBSET [term : Nat, leader : Nat]
  /\ committed    \in Seq([term : Nat, entry : EntryShape])
  /\ exits        \in [back : SUBSET Nat, early : SUBSET Nat]

\* The parameters of the definitions that the engine calls.
Operands ==
  [s : Server, p : Nat, m : MessageShape, i : Nat, t : Nat, n : Nat, prev : Nat, last : Nat,
   commit : Nat, done : BOOLEAN, command : Nat, voters : SUBSET Nat, newVoters : SUBSET Nat,
   middleSets : SUBSET (SUBSET Nat)]
=============================================================================
