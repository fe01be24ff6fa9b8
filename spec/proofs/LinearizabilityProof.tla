------------------------- MODULE LinearizabilityProof ------------------------
(***************************************************************************)
(* Why Raft with clients implements Service.                               *)
(*                                                                         *)
(* All servers execute one log, so they go through the same machines.  The *)
(* service is the machine of the server that is furthest.  Its sessions    *)
(* run each write once.  A server that is behind sends the same results    *)
(* later.  A read sees a machine between its call and the furthest one.    *)
(*                                                                         *)
(* RaftLemmas has the invariant of Raft, which is proved here again.       *)
(***************************************************************************)
EXTENDS RaftWithClients, RaftLemmas, ForgottenReadRules, ForgottenSessionRules

\* For any deterministic state machine, and any number of servers, clients and retries.
THEOREM Linearizability == RaftWithClientsSpec => ServiceSpec

VARIABLES
  successor,  \* [t]: the term after t that was the first in time to be won, or 0
  commandAt,  \* [i]: the command that was executed at the index i
  beforeAt,   \* [i]: the machine before it
  machineAt,  \* [i]: the machine after it
  issued,     \* [id]: the last number that was used in that session
  calledAt    \* [r]: `furthest` when the read r was called

NoteClientsInit ==
  /\ successor = [t \in Terms |-> 0]
  /\ commandAt = [i \in Indexes |-> NoOp]
  /\ beforeAt  = [i \in Indexes |-> FirstMachine]
  /\ machineAt = [i \in Indexes |-> FirstMachine]
  /\ issued    = [id \in SessionId |-> 0]
  /\ calledAt  = [r \in Request |-> 0]

NoteBecomeLeader(s) ==
  successor' = [t \in Terms |-> IF t < currentTerm[s] /\ successor[t] = 0 THEN currentTerm[s] ELSE successor[t]]

\* What is noted beyond `furthest` means nothing, and is overwritten.
NoteExecute(s) ==
  LET command == log[s][executed[s] + 1].command
  IN  /\ commandAt' = [commandAt EXCEPT ![furthest + 1] = command]
      /\ beforeAt'  = [beforeAt EXCEPT ![furthest + 1] = machineAt[furthest]]
      /\ machineAt' = [machineAt EXCEPT ![furthest + 1] = AfterEntry(machineAt[furthest], furthest + 1, command)]

NoteCallWrite(opening, w) == issued' = [issued EXCEPT ![opening.session] = ticket'[w].number]

NoteCallRead(r) == calledAt' = [calledAt EXCEPT ![r] = furthest]

-----------------------------------------------------------------------------
(* Types *)

Confirmations == {m \in messages : m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse}}

ReadTypes ==
  /\ \A m \in messages : m.from \in Server
  /\ \A m \in Confirmations : "round" \in DOMAIN m /\ ReadMessageTypeOK(m)
  /\ \A t \in Terms : successor[t] \in Terms

\* The EXCEPT changes nothing.  It tells the prover that the command is a record.
HasItsFields(command) == [command EXCEPT !.type = @] \in Opening \cup Write \cup Expiry \cup Dropping

RequestsHaveFields == \A command \in requests : command \in SessionCommand /\ HasItsFields(command)

WasSent(command) == command = NoOp \/ command \in requests
WereSent(entries) == \A i \in 1 .. Len(entries) : WasSent(entries[i].command)

\* Raft makes up no command.
CommandsWereSent ==
  /\ \A s \in Server : WereSent(log[s])
  /\ \A m \in Sent(AppendEntriesRequest) : WereSent(m.entries)
  /\ \A i \in Indexes : WasSent(commandAt[i])

ClientTypes ==
  /\ furthest \in Nat
  /\ \A s \in Server : executed[s] \in 0 .. lastApplied[s] /\ executed[s] <= furthest
  /\ \A r \in Request : /\ ticket[r].session \in SessionId /\ ticket[r].number \in Number
                        /\ calledAt[r] \in 0 .. furthest
  /\ \A c \in Client, id \in SessionId : lastNumber[c][id] \in Number
  /\ \A opening \in opened : opening.session \in SessionId
  /\ \A reply \in replies : reply.session \in SessionId

-----------------------------------------------------------------------------
(* A read that would miss an entry is never confirmed.  RaftCompleteProof has the same for changing members. *)

\* A term has a successor once a later term is won.
SuccessorsAreRecorded ==
  /\ \A t, u \in Terms : t < u /\ Elected(u) => successor[t] # 0
  /\ \A t \in Terms : successor[t] # 0 => t < successor[t] /\ Elected(successor[t])

\* No message and no confirmation is of a round that the leader has not begun.
NoRoundIsAhead ==
  /\ \A s, p \in Server : confirmedRound[s][p] <= round[s]
  /\ \A m \in Confirmations : m.round > 0 =>
       /\ Elected(m.term)
       /\ \A s \in Server : role[s] = Leader /\ currentTerm[s] = m.term => m.round <= round[s]

\* A leader that has committed in its term knows all that is committed, unless it has a successor.
UnknownCommitsAreLater ==
  \A s \in Server :
    role[s] = Leader /\ TermAt(log[s], commitIndex[s]) = currentTerm[s] /\ commitIndex[s] < Len(committed)
      => committed[Len(committed)].term > currentTerm[s] /\ successor[currentTerm[s]] # 0

IsStale(read) == read.index < read.committedBefore

\* So a stale read was asked after the successor was elected, and none of its electors confirms it.
StaleReadsStayUnconfirmed ==
  \A s \in Server : \A read \in reads[s] : IsStale(read) =>
    LET u == successor[currentTerm[s]]
    IN  /\ u # 0
        /\ \A v \in electors[u] : confirmedRound[s][v] < read.round
        /\ \A m \in Sent(ConfirmLeadershipResponse) :
             m.from \in electors[u] /\ m.term = currentTerm[s] => m.round < read.round

ConfirmedReadsAreFresh ==
  \A s \in Server : \A read \in reads[s] : IsTrueMajority(ConfirmersOf(s, read)) => ~IsStale(read)

-----------------------------------------------------------------------------
(* All servers go through the same machines *)

\* What ReplicatedLog promises of `applied`.  The lemmas below use nothing else of Raft's logs.
AppliedIsChosen ==
  \A s \in Server : \A i \in 1 .. lastApplied[s] : i <= Len(ChosenEntries) /\ log[s][i] = ChosenEntries[i]

ExecutedIsChosen ==
  /\ furthest <= Len(ChosenEntries)
  /\ \A i \in 1 .. furthest : commandAt[i] = ChosenEntries[i].command

NextCommandIsKnown ==
  \A s \in Server : executed[s] < lastApplied[s] /\ executed[s] < furthest =>
    log[s][executed[s] + 1].command = commandAt[executed[s] + 1]

\* a = b, part by part.  z3 then finds each part where it needs it.
AreEqual(a, b) ==
  /\ a.state = b.state
  /\ \A id \in SessionId :
       /\ a.sessions[id].isOpen = b.sessions[id].isOpen
       /\ a.sessions[id].lowestUnanswered = b.sessions[id].lowestUnanswered
       /\ \A n \in Number : /\ a.sessions[id].hasRun[n] = b.sessions[id].hasRun[n]
                            /\ a.sessions[id].results[n] = b.sessions[id].results[n]

MachinesFollowCommands ==
  \A i \in 1 .. furthest : AreEqual(machineAt[i], AfterEntry(beforeAt[i], i, commandAt[i]))

\* It has two indexes, so that z3 does not go on from i to i - 1 for ever.
MachinesFormChain == \A i, j \in 0 .. furthest : j = i + 1 => AreEqual(beforeAt[j], machineAt[i])

ServersHaveThoseMachines ==
  /\ AreEqual(machineAt[0], FirstMachine)
  /\ \A s \in Server : AreEqual(machine[s], machineAt[executed[s]])

\* So a server that is behind does just what the first one did.
NextMachineIsKnown ==
  \A s \in Server : executed[s] < lastApplied[s] /\ executed[s] < furthest =>
    LET index == executed[s] + 1
    IN  AreEqual(machineAt[index], AfterEntry(machine[s], index, log[s][index].command))

ServiceIsFurthest == state = machineAt[furthest].state

-----------------------------------------------------------------------------
(* A session and a number name one write *)

IsCalledWrite(w) == w \notin Read /\ status[w] # "new"

\* Only the client of its opening hears of a session.
SessionsHaveOneClient ==
  \A opening \in opened :
    /\ opening.session \in 1 .. furthest
    /\ Is("open", commandAt[opening.session]) /\ commandAt[opening.session].client = opening.client

\* So only that client counts its writes.
NumbersAreCounted ==
  /\ \A id \in 1 .. furthest : Is("open", commandAt[id]) => lastNumber[commandAt[id].client][id] = issued[id]
  /\ \A id \in SessionId : id > furthest => issued[id] = 0
  /\ \A c \in Client, id \in SessionId : id > furthest => lastNumber[c][id] = 0

TicketsAreIssued ==
  \A w \in Request : IsCalledWrite(w) => ticket[w].session <= furthest /\ ticket[w].number <= issued[ticket[w].session]

TicketsDiffer == \A v, w \in Request : IsCalledWrite(v) /\ IsCalledWrite(w) /\ ticket[v] = ticket[w] => v = w

WritesHaveTickets ==
  \A w \in requests : w.type = "write" =>
    IsCalledWrite(w.request) /\ ticket[w.request] = [session |-> w.session, number |-> w.number]

-----------------------------------------------------------------------------
(* A write runs once, and each answer has a possible result *)

NewRequestsHaveNoResult == \A r \in Request : status[r] = "new" => possible[r] = {}

\* Once a write has taken effect, its session stops each copy.  An identifier is never opened again.
EffectIsRemembered ==
  \A w \in Request : \A result \in possible[w] : w \notin Read =>
    LET session == machineAt[furthest].sessions[ticket[w].session]
    IN  ~session.isOpen \/ ticket[w].number < session.lowestUnanswered \/ session.hasRun[ticket[w].number]

IsResultOf(id, n, result) ==
  /\ id <= furthest /\ n <= issued[id]
  /\ \A w \in Request : IsCalledWrite(w) /\ ticket[w] = [session |-> id, number |-> n] => result \in possible[w]

KeptResultsArePossible ==
  \A i \in 0 .. furthest, id \in SessionId, n \in Number :
    \A result \in machineAt[i].sessions[id].results[n] : IsResultOf(id, n, result)

RepliesArePossible == \A reply \in replies : IsResultOf(reply.session, reply.number, reply.result)

\* A waiting read may see each machine since its call.
ReadsMaySeeLaterMachines ==
  \A r \in Read : Waits(r) => \A i \in calledAt[r] .. furthest : ResultOf[machineAt[i].state][r] \in possible[r]

\* All that was executed at its call was committed when a leader took it.
ReadsAreTakenAfterCall ==
  \A taken \in takenReads : ReadWasSent(taken.request) /\ calledAt[taken.request] <= taken.read.committedBefore

ReadRepliesArePossible ==
  \A reply \in readReplies :
    ReadWasSent(reply.request) /\ (Waits(reply.request) => reply.result \in possible[reply.request])

-----------------------------------------------------------------------------
(* The outline, and the proof hints for z3 *)

ProofInit == RaftWithClientsInit
ProofNext == RaftWithClientsNext

ReadRecord == [round : Nat, index : Nat, committedBefore : Nat]

Shapes ==
  /\ RaftShapes
  /\ messages \in SUBSET (RaftFields \cup [type : STRING, from : Server, to : Server, term : Nat, round : Nat])
  /\ round          \in [Server -> Nat]
  /\ confirmedRound \in [Server -> [Server -> Nat]]
  /\ reads          \in [Server -> SUBSET ReadRecord]
  /\ answered       \in SUBSET [committedBefore : Nat, lastApplied : Nat]
  /\ status         \in [Request -> STRING]
  /\ answer         \in [Request -> SUBSET Result]
  /\ state          \in State
  /\ possible       \in [Request -> SUBSET Result]
  /\ ticket         \in [Request -> [session : Nat, number : Nat]]
  /\ lastNumber     \in [Client -> [Nat -> Nat]]
  /\ requests       \in SUBSET Command
  /\ opened         \in SUBSET [client : Client, session : Nat]
  /\ replies        \in SUBSET [session : Nat, number : Nat, result : Result]
  /\ errors         \in SUBSET [session : Nat, number : Nat]
  /\ readReplies    \in SUBSET [request : Request, result : Result]
  /\ executed       \in [Server -> Nat]
  /\ machine        \in [Server -> Machine]
  /\ furthest       \in Nat
  /\ takenReads     \in SUBSET [server : Server, request : Request, read : ReadRecord]
  /\ successor      \in [Terms -> Nat]
  /\ commandAt      \in [Indexes -> Command]
  /\ beforeAt       \in [Indexes -> Machine]
  /\ machineAt      \in [Indexes -> Machine]
  /\ issued         \in [Nat -> Nat]
  /\ calledAt       \in [Request -> Nat]

Types == <<RaftTypes, ReadTypes, RequestsHaveFields, CommandsWereSent, ClientTypes>>

ReadLemmas == <<ReadsTypeOK, OnlyLeadersHaveReads, SuccessorsAreRecorded, NoRoundIsAhead, StaleReadsStayUnconfirmed>>

ClientLemmas ==
  <<ExecutedIsChosen, MachinesFollowCommands, MachinesFormChain, ServersHaveThoseMachines, ServiceIsFurthest,
    SessionsHaveOneClient, NumbersAreCounted, TicketsAreIssued, TicketsDiffer, WritesHaveTickets,
    NewRequestsHaveNoResult, EffectIsRemembered, KeptResultsArePossible, RepliesArePossible,
    ReadsMaySeeLaterMachines, ReadsAreTakenAfterCall, ReadRepliesArePossible>>

Lemmas == <<RaftInvariant, MajorityLemmas, ReadLemmas, ClientLemmas>>

ClientConsequences == <<AppliedIsChosen, NextCommandIsKnown, NextMachineIsKnown>>

Consequences ==
  <<WinnerIsFirst, CommitsAreNotLost, CountedIsNotLost, LaterLeadersHaveCommits, LaterLeadersHaveCommitted,
    UnknownCommitsAreLater, ConfirmedReadsAreFresh, ClientConsequences>>

Steps == <<ServiceNext>>

Machines == <<ServersHaveThoseMachines, ServiceIsFurthest>>
Numbers  == <<SessionsHaveOneClient, NumbersAreCounted, TicketsAreIssued>>
Effects  == <<Machines, WritesHaveTickets, EffectIsRemembered>>

ReadsTypeOKBy == <<OnlyLeadersHaveReads>>
ReadTypesBy == <<ReadsTypeOK>>
SuccessorsAreRecordedBy == <<WinnerIsFirst>>
NoRoundIsAheadBy == <<Leaders, ReadsTypeOK, OnlyLeadersHaveReads>>
UnknownCommitsAreLaterBy ==
  <<LeadersAreRecorded, LeaderHasTermLog, CommittedWasCounted, StateMachineSafety, TermLogsFollowLeaders,
    LaterLeadersHaveCommitted, NoEntryIsAhead, SuccessorsAreRecorded>>
StaleReadsStayUnconfirmedBy ==
  <<WinnerIsFirst, NoRoundIsAhead, ElectorsVoted, UnknownCommitsAreLater, SuccessorsAreRecorded,
    ReadsTypeOK, OnlyLeadersHaveReads>>
ConfirmedReadsAreFreshBy ==
  <<LargeSetsMeet, StaleReadsStayUnconfirmed, SuccessorsAreRecorded, ElectorsVoted, ElectorsAreMajority>>
AppliedIsChosenBy == <<StateMachineSafety>>
ExecutedIsChosenBy == <<AppliedIsChosen>>
NextCommandIsKnownBy == <<AppliedIsChosen, ExecutedIsChosen>>
NextMachineIsKnownBy == <<NextCommandIsKnown, MachinesFollowCommands, MachinesFormChain, ServersHaveThoseMachines>>
ServersHaveThoseMachinesBy == <<NextMachineIsKnown>>
ServiceIsFurthestBy == <<ServersHaveThoseMachines>>
SessionsHaveOneClientBy == <<NextCommandIsKnown>>
NumbersAreCountedBy == <<SessionsHaveOneClient>>
TicketsAreIssuedBy == <<Numbers>>
TicketsDifferBy == <<Numbers>>
NewRequestsHaveNoResultBy == <<WritesHaveTickets>>
EffectIsRememberedBy == <<Machines, WritesHaveTickets, TicketsAreIssued, NewRequestsHaveNoResult>>
KeptResultsArePossibleBy == <<Effects, Numbers, TicketsDiffer>>
RepliesArePossibleBy == <<Effects, Numbers, TicketsDiffer, KeptResultsArePossible, NextMachineIsKnown>>
ReadsMaySeeLaterMachinesBy == <<Machines, WritesHaveTickets>>
ReadsAreTakenAfterCallBy == <<ExecutedIsChosen>>
ReadRepliesArePossibleBy ==
  <<Machines, WritesHaveTickets, ReadsMaySeeLaterMachines, ReadsAreTakenAfterCall, ConfirmedReadsAreFresh>>
ServiceNextBy == <<Effects, RepliesArePossible, ReadRepliesArePossible>>
=============================================================================
