--------------------------- MODULE RaftWithClients ---------------------------
(***************************************************************************)
(* Raft with clients.  proofs/LinearizabilityProof shows that it           *)
(* implements Service.                                                     *)
(*                                                                         *)
(* Raft replicates the log, and RaftReads adds reads without an entry.     *)
(* Clients has the clients, their retries, and the servers' answers.       *)
(* Sessions has the sessions.  This module joins them.  The members are    *)
(* fixed, and there are no snapshots.                                      *)
(***************************************************************************)
EXTENDS Clients

allVars == <<raftVars, clientVars>>

\* A leader makes up no command.  It may append one that was sent at any time, and any number of times.
LeadersAppendRequests ==
  \A s \in Server : role'[s] = Leader =>
    \A index \in (Len(log[s]) + 1) .. Len(log'[s]) : log'[s][index].command \in requests \cup {NoOp}

\* Any step of Raft, such as an election or a restart.
RaftStep == ReadsNext /\ LeadersAppendRequests /\ FollowLog /\ UNCHANGED takenReads

\* The leader s takes the read r of a client.
TakeRead(s, r) ==
  /\ ReadWasSent(r)
  /\ ReadRequest(s)
  /\ takenReads' = takenReads \cup
       {[server |-> s, request |-> r,
         read   |-> [round |-> RoundOfRead(s), index |-> IndexOfRead(s), committedBefore |-> Len(committed)]]}
  /\ UNCHANGED clientVars

\* Raft allows s to answer that read, and the state machine of s has caught up.
ServeRead(s, read) ==
  /\ executed[s] = lastApplied[s]
  /\ AnswerRead(s, read)
  /\ Serve(s, {r \in Request : [server |-> s, request |-> r, read |-> read] \in takenReads})
  /\ UNCHANGED takenReads

RaftWithClientsInit == Init /\ ReadsInit /\ ClientsInit

RaftWithClientsNext ==
  \/ RaftStep
  \/ ClientStep
  \/ \E s \in Server : Execute(s)
  \/ \E s \in Server : \E r \in Request : TakeRead(s, r)
  \/ \E s \in Server : \E read \in reads[s] : ServeRead(s, read)

RaftWithClientsSpec == RaftWithClientsInit /\ [][RaftWithClientsNext]_allVars

=============================================================================
