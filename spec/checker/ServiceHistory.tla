--------------------------- MODULE ServiceHistory ---------------------------
(***************************************************************************)
(* What the clients of a chaos test must not see.  The state machine is    *)
(* the list of its commands, and each command is proposed once.  A command *)
(* may run twice, because the network may repeat a forwarded one.  A       *)
(* request without an answer says nothing.                                 *)
(***************************************************************************)
EXTENDS Integers, Sequences

(***************************************************************************)
(* The lines "chaos" of one file, in the order of time.  Each has an id    *)
(* and a kind.  The id of a proposal is its command.                       *)
(*                                                                         *)
(*   "propose", "read", "inspect"   a request                              *)
(*   "answered"                     its success, with a state              *)
(*   "refused"                      the command will never run             *)
(*                                                                         *)
(* The state of a proposal is empty.  An inspection may show an old state. *)
(***************************************************************************)
CONSTANT History

Line == DOMAIN History
Lines(kinds) == {i \in Line : History[i].kind \in kinds}

\* The first answers to the requests of these kinds.
Answers(kinds) ==
    {a \in Lines({"answered"}) :
        /\ \E r \in Lines(kinds) : History[r].id = History[a].id
        /\ \A b \in Lines({"answered"}) : History[b].id = History[a].id => a <= b}

Views == Answers({"read", "inspect"})
Commands(state) == {state[k] : k \in DOMAIN state}
IsPrefix(one, other) == Len(one) <= Len(other) /\ one = SubSeq(other, 1, Len(one))

OneHistory ==
    \A a \in Views :
        /\ \A b \in Views : \/ IsPrefix(History[a].state, History[b].state)
                            \/ IsPrefix(History[b].state, History[a].state)
        /\ \A command \in Commands(History[a].state) :
              \E p \in Lines({"propose"}) : p < a /\ History[p].id = command

KeepsAnswer ==
    \A a \in Answers({"propose"}), later \in Lines({"propose"}), v \in Views :
        \A k \in DOMAIN History[v].state :
            a < later /\ History[v].state[k] = History[later].id
                => History[a].id \in Commands(SubSeq(History[v].state, 1, k))

RefusedNeverRuns ==
    \A r \in Lines({"refused"}) :
        /\ \A v \in Views : History[r].id \notin Commands(History[v].state)
        /\ \A a \in Lines({"answered"}) : History[a].id # History[r].id

ReadIsFresh ==
    \A r \in Lines({"read"}), v \in Views :
        History[v].id = History[r].id =>
            /\ \A a \in Answers({"propose"}) :
                  a < r => History[a].id \in Commands(History[v].state)
            /\ \A a \in Answers({"read"}) :
                  a < r => Len(History[a].state) <= Len(History[v].state)

\* The names of the false rules.  Without one history, the others mean nothing.
Broken ==
    LET IfNot(holds, name) == IF holds THEN {} ELSE {name}
    IN  IF ~OneHistory THEN {"OneHistory"}
        ELSE IfNot(KeepsAnswer, "KeepsAnswer")
             \cup IfNot(RefusedNeverRuns, "RefusedNeverRuns")
             \cup IfNot(ReadIsFresh, "ReadIsFresh")
=============================================================================
