----------------------------- MODULE CodeLemmas -----------------------------
(***************************************************************************)
(* The facts that Code.tla takes from the spec hold in every reachable     *)
(* state.  `lockstep prove Code` proves the claims of this module, and     *)
(* `lockstep prove RaftComplete` those on which they rest.                 *)
(***************************************************************************)
EXTENDS RaftCompleteProof, Code

\* The types that the spec declares for a message.  Code.tla has those of the other extensions.
HasDeclaredTypes(m) ==
  /\ m.type \in RaftMessageTypes => MessageTypeOK(m)
  /\ m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse} => ReadMessageTypeOK(m)

FactsOfServers  == \A s \in Server : ServerFacts(s)
FactsOfMessages == \A m \in messages : MessageFacts(m) /\ HasDeclaredTypes(m)
FactsOfReads    == \A s \in Server : \A read \in reads[s] : ReadFacts(s, read)

ReadsAreBehind == \A s \in Server : \A read \in reads[s] : read.index <= read.committedBefore

-----------------------------------------------------------------------------
(***************************************************************************)
(* A command that is reported as executed is the committed command at its  *)
(* index.  termLog[t] is the log of the leader of t when it last led.      *)
(*                                                                         *)
(* 1. What `propose` ensures makes WereProposed true: ReceiptIsTrue.       *)
(* 2. It stays true in every step: ProposalsStayStep.                      *)
(* 3. Then `positionIn` gives an entry that any server has executed only   *)
(*    to the committed command at its index: AnswersItsCommand.            *)
(***************************************************************************)

WasProposed(term, index, command) == index \in 1 .. Len(termLog[term]) /\ termLog[term][index].command = command

WereProposed(term, first, commands) ==
  \A i \in first .. (first + Len(commands) - 1) : WasProposed(term, i, commands[i - first + 1])

\* The part about the two logs gives z3 the terms from which it starts.
ReceiptIsTrue(s, c, d, commands) ==
  AppendsOnly(c, d, commands) =>
    \A i \in (EndOf(c) + 1) .. (EndOf(c) + Len(commands)) :
      EntryOf(d, i) = log[s][i] /\ WasProposed(c.currentTerm, i, commands[i - EndOf(c)])

ProposalsStayStep ==
  \A t \in Terms : /\ Len(termLog[t]) <= Len(termLog'[t])
                   /\ \A i \in 1 .. Len(termLog[t]) : termLog'[t][i] = termLog[t][i]

\* `position` counts from 0.
AnswersItsCommand(s, receipt, commands, index, entry, position) ==
  /\ receipt.count = Len(commands) /\ WereProposed(receipt.term, receipt.first, commands)
  /\ index \in 1 .. lastApplied[s] /\ entry = log[s][index]
  => /\ position \in 0 .. (Len(commands) - 1) /\ index = receipt.first + position
     /\ index <= Len(committed) /\ committed[index].entry.command = commands[position + 1]

ClientFacts(s) ==
  /\ \A i \in 1 .. LastIndex(s) : i <= Len(termLog[log[s][i].term]) /\ termLog[log[s][i].term][i] = log[s][i]
  /\ \A i \in 1 .. lastApplied[s] : i <= Len(committed) /\ committed[i].entry = log[s][i]

FactsOfClients == \A s \in Server : ClientFacts(s)

-----------------------------------------------------------------------------
FactsOfClientsBy    == <<LogsFollowLeaders, StateMachineSafety>>
ProposalsStayStepBy == <<Leaders>>
FactsOfServersBy == <<OnlyLeadersHaveReads, CandidatesAreAhead>>
FactsOfMessagesBy ==
  <<CompactedEntriesAgree, SnapshotsArePrefixes, RequestsAreSlices, AcknowledgementsAreTrue,
    LeaderHasTermLog, Commits>>
FactsOfReadsBy ==
  <<ReadsAreBehind, EnoughConfirmersDecide, ConfirmedReadsAreFresh, LargerSetHasMore, OnlyLeadersHaveReads>>
ReadsAreBehindBy == <<CommitIndexesAreTrue>>

\* These follow the lists of RaftCompleteProof.
MoreLemmas       == <<ReadsAreBehind>>
MoreConsequences == <<FactsOfServers, FactsOfMessages, FactsOfReads, FactsOfClients>>
MoreSteps        == <<ProposalsStayStep>>
=============================================================================
