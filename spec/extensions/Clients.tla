------------------------------- MODULE Clients -------------------------------
(***************************************************************************)
(* Clients, and the servers that answer them (section 8).  Of Raft, these  *)
(* actions read only AppliedEntries(s): the `applied` of ReplicatedLog.    *)
(*                                                                         *)
(* Each message is in a set that only grows, and any server may take a     *)
(* request from there at any time.  So requests and answers are lost,      *)
(* repeated and late, and a client sends to any server.                    *)
(*                                                                         *)
(* A write of an expired session gets an error.  An earlier copy may have  *)
(* run, so its outcome is unknown.  A client that crashes gives up, and    *)
(* comes back as a new element of Client.                                  *)
(*                                                                         *)
(* `status` and `answer` of Service are the clients' own variables.        *)
(* `state` and `possible` are history: no guard reads them.  A write takes *)
(* effect there when the first server executes it.                         *)
(***************************************************************************)
EXTENDS Sessions, RaftReads, RaftIsReplicatedLog

ASSUME LogsHoldSessionCommands == SessionCommand \subseteq Command

VARIABLES
  \* Of the clients.
  ticket,      \* for each called write its [session, number]
  lastNumber   \* for each client and session the last number that it has used

VARIABLES
  \* The network.
  requests,    \* the commands that were sent
  opened,      \* the answers to openings, each [client, session]
  replies,     \* the answers to writes, each [session, number, result]
  errors,      \* the answers "no such session", each [session, number]
  readReplies  \* the answers to reads, each [request, result]

VARIABLES
  \* Volatile, of each server.
  executed,    \* how many entries it has executed
  machine,     \* its state machine, with the sessions
  takenReads   \* which request waits for which element of `reads`, each [server, request, read]

VARIABLE
  \* History: how many entries any server has executed.
  furthest

numberVars  == <<ticket, lastNumber>>
replyVars   == <<opened, replies, errors, readReplies>>
machineVars == <<executed, machine, furthest>>
clientVars  == <<serviceVars, numberVars, requests, replyVars, machineVars>>
raftVars    == <<vars, readVars, takenReads>>

ClientsInit ==
  /\ ServiceInit
  /\ ticket     = [r \in Request |-> [session |-> 0, number |-> 0]]
  /\ lastNumber = [c \in Client |-> [id \in SessionId |-> 0]]
  /\ requests = {} /\ opened = {} /\ replies = {} /\ errors = {} /\ readReplies = {}
  /\ executed   = [s \in Server |-> 0]
  /\ machine    = [s \in Server |-> FirstMachine]
  /\ takenReads = {}
  /\ furthest   = 0

-----------------------------------------------------------------------------
(***************************************************************************)
(* Clients                                                                 *)
(***************************************************************************)

\* A rule: each write gets a number of its own, and keeps it in each retry.
NumberOfNewWrite(c, id) == lastNumber[c][id] + 1

Waits(r) == status[r] = "waiting"

OnlyTheClientKnows == UNCHANGED <<numberVars, requests, replyVars, machineVars, raftVars>>

Submit(command) ==
  /\ requests' = requests \cup {command}
  /\ UNCHANGED <<serviceVars, numberVars, replyVars, machineVars, raftVars>>

AskForSession(c) == \E command \in SessionCommand : command = [type |-> "open", client |-> c] /\ Submit(command)

\* The client that has got this answer calls the write w.  It may have other writes under way.
CallWrite(opening, w) ==
  LET number == NumberOfNewWrite(opening.client, opening.session)
  IN  /\ w \notin Read
      /\ Call(w)
      /\ ticket'     = [ticket EXCEPT ![w] = [session |-> opening.session, number |-> number]]
      /\ lastNumber' = [lastNumber EXCEPT ![opening.client][opening.session] = number]
      /\ UNCHANGED <<requests, replyVars, machineVars, raftVars>>

\* The client sends w, for the first time or again.
SendWrite(w, lowest) ==
  /\ w \notin Read /\ Waits(w)
  /\ \A r \in Request \ Read : Waits(r) /\ ticket[r].session = ticket[w].session => lowest <= ticket[r].number
  /\ \E command \in SessionCommand :
       /\ command = [type |-> "write", session |-> ticket[w].session, number |-> ticket[w].number,
                     lowestUnanswered |-> lowest, request |-> w]
       /\ Submit(command)

ReceiveResult(w, reply) ==
  /\ w \notin Read /\ ticket[w] = [session |-> reply.session, number |-> reply.number]
  /\ Accept(w, reply.result)
  /\ OnlyTheClientKnows

\* The error does not say that w has had no effect.
ReceiveError(w, error) ==
  /\ w \notin Read /\ ticket[w] = error
  /\ GiveUp(w)
  /\ OnlyTheClientKnows

\* A read needs no session.  From its call on, any server may take it, any number of times.
CallRead(r) == r \in Read /\ Call(r) /\ OnlyTheClientKnows

ReadWasSent(r) == r \in Read /\ status[r] # "new"

ReceiveReadResult(reply) == Accept(reply.request, reply.result) /\ OnlyTheClientKnows

StopWaiting(r) == GiveUp(r) /\ OnlyTheClientKnows

\* Somebody, such as a leader that lacks memory, proposes to end a session or to drop a result.
Evict(id) ==
  \E command \in SessionCommand :
    /\ \/ command = [type |-> "expire", session |-> id]
       \/ \E n \in Number : command = [type |-> "drop", session |-> id, number |-> n]
    /\ Submit(command)

ClientStep ==
  \/ \E c \in Client : AskForSession(c)
  \/ \E r \in Request : \E opening \in opened : CallWrite(opening, r)
  \/ \E r \in Request : \E lowest \in Number : SendWrite(r, lowest)
  \/ \E r \in Request : \E reply \in replies : ReceiveResult(r, reply)
  \/ \E r \in Request : \E error \in errors : ReceiveError(r, error)
  \/ \E r \in Request : CallRead(r)
  \/ \E reply \in readReplies : ReceiveReadResult(reply)
  \/ \E r \in Request : StopWaiting(r)
  \/ \E id \in SessionId : Evict(id)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Servers                                                                 *)
(***************************************************************************)

Is(type, command) == command # NoOp /\ command.type = type

AfterEntry(before, index, command) == IF command = NoOp THEN before ELSE MachineAfter(before, index, command)

\* s executes the next entry that Raft has given it, and answers.  Any server may answer.
Execute(s) ==
  LET index   == executed[s] + 1
      command == AppliedEntries(s)[index].command
      after   == AfterEntry(machine[s], index, command)
  IN  /\ index <= Len(AppliedEntries(s))
      /\ executed' = [executed EXCEPT ![s] = index]
      /\ machine'  = [machine EXCEPT ![s] = after]
      /\ opened'   = IF Is("open", command)
                     THEN opened \cup {[client |-> command.client, session |-> IdOfNewSession(index)]}
                     ELSE opened
      /\ replies'  = IF Is("write", command)
                     THEN replies \cup {[session |-> command.session, number |-> command.number, result |-> result] :
                                          result \in ResultsToSend(machine[s], after, command)}
                     ELSE replies
      /\ errors'   = IF Is("write", command) /\ ~SessionIsOpen(machine[s].sessions[command.session])
                     THEN errors \cup {[session |-> command.session, number |-> command.number]}
                     ELSE errors
      /\ furthest' = IF index > furthest THEN index ELSE furthest
      /\ IF index > furthest /\ Is("write", command) /\ Runs(machine[s], command)
         THEN Effect(command.request)
         ELSE UNCHANGED <<state, possible>>
      /\ UNCHANGED <<status, answer, numberVars, requests, readReplies, raftVars>>

\* s answers these reads from its state machine.
Serve(s, served) ==
  /\ readReplies' = readReplies \cup {[request |-> r, result |-> ResultOf[machine[s].state][r]] : r \in served}
  /\ UNCHANGED <<serviceVars, numberVars, requests, opened, replies, errors, machineVars>>

\* This goes with each step of Raft.  A server that has applied less than it has executed has
\* restarted.  It has lost its state machine and its sessions, and begins again.
FollowLog ==
  LET HasRestarted(s) == Len(AppliedEntries(s)') < executed[s]
  IN  /\ executed' = [s \in Server |-> IF HasRestarted(s) THEN 0 ELSE executed[s]]
      /\ machine'  = [s \in Server |-> IF HasRestarted(s) THEN FirstMachine ELSE machine[s]]
      /\ UNCHANGED <<serviceVars, numberVars, requests, replyVars, furthest>>

=============================================================================
