---- MODULE CopyFirst ----
EXTENDS Integers
VARIABLES phase, atA, atB

Init == phase = "start" /\ atA = 0 /\ atB = 0

WriteAtA == phase \in {"start", "copied"} /\ atA < 2 /\ atA' = atA + 1 /\ UNCHANGED <<phase, atB>>

Copy == phase = "start" /\ phase' = "copied" /\ atB' = atA /\ UNCHANGED atA

StopA == phase = "copied" /\ phase' = "stopped" /\ UNCHANGED <<atA, atB>>

StartB == phase = "stopped" /\ phase' = "moved" /\ UNCHANGED <<atA, atB>>

Next == WriteAtA \/ Copy \/ StopA \/ StartB

Owners == IF phase = "moved" THEN {"B"} ELSE IF phase = "stopped" THEN {} ELSE {"A"}

Counter == IF phase = "moved" THEN atB ELSE atA

Abstract == INSTANCE Shard WITH owners <- Owners, counter <- Counter

RefinesShard == Abstract!Spec
====
