---- MODULE Exercise8 ----
EXTENDS Retries
VARIABLE last

\* Your answer:
IsNew(r) == r # last
\* End of your answer.

ApplyByNumber ==
  /\ HasWork
  /\ IF IsNew(NextRequest) THEN Deposit(1) /\ last' = NextRequest
                           ELSE Deposit(0) /\ UNCHANGED last

ClientStep == Client /\ UNCHANGED last

ExerciseInit == Init /\ last = 0

ExerciseNext == ClientStep \/ ApplyByNumber
====
