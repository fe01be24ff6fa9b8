----------------------------- MODULE MCComplete -----------------------------
(***************************************************************************)
(* Random behaviors of RaftComplete, without a schedule: any server may    *)
(* take any action, and any message may be lost, late or repeated.         *)
(*                                                                         *)
(* If all steps were equally likely, servers would only time out and       *)
(* restart. So a die makes some steps rare. It is a variable, so that a    *)
(* behavior can be printed and repeated.                                   *)
(***************************************************************************)
EXTENDS RaftComplete, MCRaft

CONSTANT c1  \* the command of clients

VARIABLES
  die,     \* a pseudo-random number
  unread,  \* the messages that are under way for the first time
  cutOff   \* the server that is cut off for a while, or Nil

Commands == Configurations \cup {c1}

\* For IsConfiguration: the same, but faster.
IsNoCommand(command) == command \notin {c1, NoOp}

\* For GoesByApplied.
AllServers(s) == TRUE

OnceIn(n) == die % n = 0
OneOf(low, high) == IF low > high THEN {} ELSE {low + ((die \div 64) % (high - low + 1))}

HasLeader ==
  \E s \in Server \ {cutOff} :
    role[s] = Leader /\ \A p \in Server \ {cutOff} : currentTerm[p] <= currentTerm[s]

HasRoom(s) == role[s] = Leader /\ LastIndex(s) < MaxLog

RandomStep(s) ==
  \/ OnceIn(IF HasLeader THEN 67 ELSE 11) /\ currentTerm[s] < MaxTerm /\ DoTimeout(s)
  \/ DoBecomeLeader(s)
  \/ OnceIn(9) /\ HasRoom(s) /\ DoClientRequest(s, c1)
  \/ HasRoom(s) /\ DoAppendNoOp(s)
  \/ /\ OnceIn(3)
     /\ \E p \in Peers(s) :
          \E previous \in IF OnceIn(4) THEN OneOf(0, LastIndex(s)) ELSE {snapshotIndex[s]} :
            \E last \in IF OnceIn(5) THEN OneOf(previous, LastIndex(s)) ELSE {LastIndex(s)} :
              DoSendAppendEntries(s, p, previous, last - previous)
  \/ \E index \in (commitIndex[s] + 1) .. LastIndex(s) : DoAdvanceCommitIndex(s, index)
  \/ \E index \in OneOf(lastApplied[s] + 1, LastIndex(s)) : DoApply(s, index)
  \/ OnceIn(41) /\ DoRestart(s)
  \/ OnceIn(7) /\ \E index \in OneOf(snapshotIndex[s] + 1, LastIndex(s)) : DoCompactLog(s, index)
  \/ OnceIn(10) /\ \E p \in Peers(s) : DoSendInstallSnapshot(s, p)
  \/ OnceIn(8) /\ DoReadRequest(s)
  \/ (OnceIn(59) \/ \E read \in reads[s] : read.round > round[s]) /\ DoConfirmLeadership(s)
  \/ \E read \in reads[s] : DoAnswerRead(s, read)
  \/ OnceIn(101) /\ \E p \in Peers(s) : DoSendTimeoutNow(s, p)
  \/ OnceIn(83) /\ DoStepDown(s)
  \/ /\ OnceIn(19) /\ HasRoom(s) /\ LatestChangeIsCommitted(s)
     /\ \E next \in Configurations :
          (IsJoint(next) => OnceIn(2)) /\ DoChangeConfiguration(s, next)

Arriving == {m \in IF OnceIn(53) THEN messages ELSE unread : cutOff \notin {m.from, m.to}}

RandomInit == CompleteInit /\ die \in 1 .. 100 /\ unread = {} /\ cutOff = Nil

RandomNext ==
  /\ die' = (75 * die + 74 + Cardinality(unread)) % 65537
  /\ cutOff' \in IF OnceIn(89) THEN {Nil} \cup {s \in Server : role[s] = Leader \/ OnceIn(3)}
               ELSE {cutOff}
  /\ \/ \E s \in Server : RandomStep(s) /\ unread' = unread \cup (messages' \ messages)
     \/ \E m \in Arriving :
          ReceiveAny(m.to, m) /\ unread' = (unread \ {m}) \cup (messages' \ messages)
     \/ UNCHANGED completeVars /\ unread' = IF OnceIn(13) THEN {} ELSE unread

RandomSpec == RandomInit /\ [][RandomNext]_<<completeVars, die, unread, cutOff>>

=============================================================================
