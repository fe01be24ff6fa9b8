---------------------------- MODULE TraceShapes -----------------------------
(***************************************************************************)
(* The types with which `lockstep compile` writes TraceRaft.  It rejects   *)
(* a step that could leave them.  They say only how a value is built:      *)
(* TypeOK says more, and is still checked on every step.                   *)
(***************************************************************************)
EXTENDS TraceFields

\* A variable that is not named here has no known type.  That only costs time.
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
  /\ LoggedShapes
  /\ reads           \in [Server -> SUBSET [round : Nat, index : Nat, committedBefore : Nat]]
  /\ answered        \in SUBSET [committedBefore : Nat, lastApplied : Nat]
  /\ elections       \in SUBSET [term : Nat, leader : Name]
  /\ committed       \in Seq([term : Nat, entry : EntryShape])
  /\ configurations  \in SUBSET [index : Nat, entry : EntryShape, configuration : ConfigurationShape]

\* The parameters of the definitions that the engine calls.
Operands == [e : EventShape, s : Server]
=============================================================================
