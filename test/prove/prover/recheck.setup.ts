import { join } from "node:path";
import { treeOf, writeModules } from "./tools.ts";

const PROOF = String.raw`EXTENDS Naturals, FiniteSets
CONSTANTS Server, Nil
ASSUME IsFiniteSet(Server) /\ Nil \notin Server
INSTANCE Counting
VARIABLE n
Init == n = 0
Next == n' = n + 1
IsNatural == n >= 0
ProofInit == Init
ProofNext == Next
Shapes == n \in Nat
Types == <<>>
Lemmas == <<IsNatural>>
IsNaturalBy == <<LargeSetsMeet>>
Consequences == <<>>
Steps == <<>>
TwoApartMeet ==
  \A A, B, U, W \in SUBSET Server :
    (/\ 2 * Cardinality(A \cap U) > Cardinality(U) /\ 2 * Cardinality(B \cap W) > Cardinality(W)
     /\ Cardinality((U \ W) \cup (W \ U)) <= 2) => \E s \in A : s \in B
HalvesMeet ==
  \A A, B \in SUBSET Server : Cardinality(A) + Cardinality(B) >= Cardinality(Server) => \E s \in A : s \in B`;

export const counter = () => treeOf(join(writeModules({ Counter: PROOF }), "Counter.tla"));
