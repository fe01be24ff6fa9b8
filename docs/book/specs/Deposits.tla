---- MODULE Deposits ----
\* One client deposits 1 again and again, in one session. An entry is executed when it arrives.
\* The constant Without names the rule that is left out.
EXTENDS Integers, Sequences
CONSTANTS MaxLen, Without
VARIABLES answers, reply, balance, isOpen, lowest, kept

Keeps(rule) == Without # rule

\* kept[n] is the result of the deposit with the number n, or 0.
Nothing == [n \in 1..MaxLen |-> 0]

Init == answers = <<>> /\ reply = 0 /\ balance = 0 /\ isOpen = TRUE /\ lowest = 1 /\ kept = Nothing

WaitingFor == Len(answers) + 1

\* A copy of the deposit r arrives. It tells the session that all earlier ones are answered.
DepositArrives(r) ==
  LET n == IF Keeps("NumberOfNewWrite") THEN r ELSE 1
      low == IF Keeps("LowestUnansweredAfter") /\ lowest > n THEN lowest ELSE n
      runs == /\ Keeps("SessionIsOpen") => isOpen
              /\ Keeps("WriteIsSuperseded") => n >= low
              /\ kept[n] = 0
  IN /\ r <= WaitingFor /\ balance <= MaxLen
     /\ balance' = IF runs THEN balance + 1 ELSE balance
     /\ lowest' = low
     /\ kept' = [k \in 1..MaxLen |-> IF runs /\ k = n THEN balance' ELSE IF k < low THEN 0 ELSE kept[k]]
     /\ reply' = IF r < WaitingFor THEN reply ELSE IF Keeps("ResultsToSend") THEN kept'[n] ELSE balance + 1
     /\ UNCHANGED <<answers, isOpen>>

AnswerArrives ==
  /\ reply # 0
  /\ answers' = Append(answers, reply) /\ reply' = 0
  /\ UNCHANGED <<balance, isOpen, lowest, kept>>

Expire == isOpen /\ isOpen' = FALSE /\ lowest' = 1 /\ kept' = Nothing /\ UNCHANGED <<answers, reply, balance>>

\* With the rule, a late copy of the opening makes another session, and changes nothing here.
OpeningArrives ==
  /\ ~Keeps("IdOfNewSession")
  /\ isOpen' = TRUE /\ lowest' = 1 /\ kept' = Nothing
  /\ UNCHANGED <<answers, reply, balance>>

Next == AnswerArrives \/ Expire \/ OpeningArrives \/ \E r \in 1..MaxLen : DepositArrives(r)

AnswersAreRight == \A n \in 1..Len(answers) : answers[n] = n
====
