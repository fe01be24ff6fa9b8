------------------------------ MODULE Sessions -------------------------------
(***************************************************************************)
(* Sessions (section 8 of the paper; section 6.3 of the dissertation):     *)
(* what a server does with one entry of the log.  A write may be in the    *)
(* log many times, and runs at most once.                                  *)
(*                                                                         *)
(* A *machine* is the state machine together with its sessions.  The next  *)
(* machine depends only on the machine and the entry, so all servers agree *)
(* on it.  src/store/sessions.ts is tested against MachineAfter.           *)
(***************************************************************************)
EXTENDS Naturals, Service

CONSTANTS
  Client,       \* any set of clients
  MaxUnderWay   \* the most writes of a session whose results are kept

ASSUME HasClients == Client # {} /\ MaxUnderWay \in Nat

\* Models replace these two by finite sets.
SessionId == Nat
Number    == Nat

Opening == [type : {"open"}, client : Client]

\* The client numbers its writes.  It no longer waits for any below lowestUnanswered.
Write == [type : {"write"}, session : SessionId, number : Number, lowestUnanswered : Number,
          request : Request]

\* To save memory, the service may end a session, or drop a result, at any time.  Entries say so.
Expiry   == [type : {"expire"}, session : SessionId]
Dropping == [type : {"drop"}, session : SessionId, number : Number]

SessionCommand == Opening \cup Write \cup Expiry \cup Dropping

\* results[n] is the set with the result of the write n, or {} if none is kept.
Session == [isOpen : BOOLEAN, lowestUnanswered : Number, hasRun : [Number -> BOOLEAN],
            results : [Number -> SUBSET Result]]

Machine == [state : State, sessions : [SessionId -> Session]]

NoSession == [isOpen |-> FALSE, lowestUnanswered |-> 1, hasRun |-> [n \in Number |-> FALSE],
              results |-> [n \in Number |-> {}]]

FirstMachine == [state |-> FirstState, sessions |-> [id \in SessionId |-> NoSession]]

-----------------------------------------------------------------------------
(***************************************************************************)
(* Rules.  Without any one of them, a client gets a wrong answer.          *)
(***************************************************************************)

\* A new session gets an identifier that no session has had: the index of its entry.
IdOfNewSession(index) == index

\* A write of an expired session does not run.  Nobody knows any more whether it has run.
SessionIsOpen(session) == session.isOpen

\* A write that has run does not run again.
WriteHasRun(session, w) == session.hasRun[w.number]

\* Nor does a write below lowestUnanswered.  The session has forgotten whether that one has run.
WriteIsSuperseded(lowest, w) == w.number < lowest

\* A late copy of a write does not take lowestUnanswered back.
LowestUnansweredAfter(session, w) ==
  IF w.lowestUnanswered > session.lowestUnanswered THEN w.lowestUnanswered ELSE session.lowestUnanswered

\* Each copy of a write is answered with the result that its session keeps.  The arguments are
\* the machines before and after that entry.
ResultsToSend(before, after, w) == after.sessions[w.session].results[w.number]

-----------------------------------------------------------------------------

\* Whether the state machine executes the write w.
Runs(machine, w) ==
  LET session == machine.sessions[w.session]
      lowest  == LowestUnansweredAfter(session, w)
  IN  /\ SessionIsOpen(session)
      /\ ~WriteIsSuperseded(lowest, w)
      /\ ~WriteHasRun(session, w)
      /\ w.number < lowest + MaxUnderWay

\* The session notes the write if that runs.  It forgets all below lowestUnanswered.
SessionAfter(machine, w) ==
  LET session  == machine.sessions[w.session]
      lowest   == LowestUnansweredAfter(session, w)
      IsNew(n) == n = w.number /\ Runs(machine, w)
  IN  [isOpen           |-> session.isOpen,
       lowestUnanswered |-> lowest,
       hasRun           |-> [n \in Number |-> IsNew(n) \/ (n >= lowest /\ session.hasRun[n])],
       results          |-> [n \in Number |-> IF IsNew(n) THEN {ResultOf[machine.state][w.request]}
                                              ELSE IF n >= lowest THEN session.results[n] ELSE {}]]

\* The machine after the command at this index of the log.
MachineAfter(machine, index, command) ==
  IF command.type = "open"
  THEN [machine EXCEPT !.sessions[IdOfNewSession(index)] = [NoSession EXCEPT !.isOpen = TRUE]]
  ELSE IF command.type = "expire"
  THEN [machine EXCEPT !.sessions[command.session] = NoSession]
  ELSE IF command.type = "drop"
  THEN [machine EXCEPT !.sessions[command.session].results[command.number] = {}]
  ELSE IF command.type = "write" /\ SessionIsOpen(machine.sessions[command.session])
  THEN [machine EXCEPT !.state = IF Runs(machine, command) THEN StateAfter[@][command.request] ELSE @,
                       !.sessions[command.session] = SessionAfter(machine, command)]
  ELSE machine

=============================================================================
