------------------------------- MODULE Account -------------------------------
(* Sessions.tla around an account, with operators that a test can call. A request is an amount. *)
EXTENDS Sessions

Amounts == 1 .. 3
Sum     == [balance \in Nat |-> [amount \in Amounts |-> balance + amount]]

SomeSessionIds == 1 .. 40
SomeNumbers    == 1 .. 300

Start == FirstMachine

Deposit(id, number, lowest, amount) ==
  [type |-> "write", session |-> id, number |-> number, lowestUnanswered |-> lowest, request |-> amount]

AfterOpening(machine, index)  == MachineAfter(machine, index, [type |-> "open"])
AfterExpiry(machine, id)      == MachineAfter(machine, 0, [type |-> "expire", session |-> id])
AfterDropping(machine, id, n) == MachineAfter(machine, 0, [type |-> "drop", session |-> id, number |-> n])
AfterWrite(machine, w)        == MachineAfter(machine, 0, w)

\* The balance, and each open session with the writes that have run and their kept results.
Listed(machine) ==
  <<machine.state,
    {LET session == machine.sessions[id]
     IN  <<id, session.lowestUnanswered, {<<n, session.results[n]>> : n \in {k \in Number : session.hasRun[k]}}>> :
     id \in {k \in SessionId : machine.sessions[k].isOpen}}>>
=============================================================================
