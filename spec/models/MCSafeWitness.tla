---------------------------- MODULE MCSafeWitness ---------------------------
(***************************************************************************)
(* MCSafe, where s3 is a witness: it stores no commands.                   *)
(***************************************************************************)
EXTENDS MCSafe

OneWitness == [voters |-> Server, witnesses |-> {s3}, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]
=============================================================================
