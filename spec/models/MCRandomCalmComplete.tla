------------------------ MODULE MCRandomCalmComplete ------------------------
(***************************************************************************)
(* MCRandomCalm for an edit of an extension.  It also has snapshots,       *)
(* reads, changes of members and transfer of leadership.                   *)
(***************************************************************************)
EXTENDS MCFirstComplete

\* A record [kind, server, peer, index, count, voters, message].  Each kind reads only some fields.
VARIABLE randomMove

RandomMoveIs(kind) == randomMove.kind = kind

\* The slice after `previous`, as far as the log has it.
RandomMoveSends(s, p, previous) ==
  DoSendAppendEntries(s, p, previous, Min(randomMove.count, LastIndex(s) - previous))

\* By the voters that they lead to.  Five servers have a thousand configurations.
RandomMoveConfigurations ==
  [voters \in SUBSET Server |->
     {next \in Configurations :
        next.voters # next.newVoters /\ voters = IF IsJoint(next) THEN next.newVoters ELSE next.voters}]

\* In a joint phase, the leader tries to end it.
RandomMoveChanges(s, voters) ==
  \E next \in RandomMoveConfigurations[IF IsJoint(ConfigurationOf(s))
                                       THEN ConfigurationOf(s).newVoters ELSE voters] :
    DoChangeConfiguration(s, next)

RandomMoveOf(s, p) ==
  \/ RandomMoveIs("deliver") /\ randomMove.message \in messages /\ ReceiveAny(s, randomMove.message)
  \/ RandomMoveIs("react") /\ Reaction(s) /\ completeVars' # completeVars
  \/ RandomMoveIs("timeout") /\ DoTimeout(s)
  \/ RandomMoveIs("restart") /\ DoRestart(s)
  \/ RandomMoveIs("command") /\ \E command \in ClientCommands : DoClientRequest(s, command)
  \/ /\ RandomMoveIs("replicate") /\ HasNewsFor(s, p)
     /\ RandomMoveSends(s, p, snapshotIndex[s]) \/ DoSendInstallSnapshot(s, p)
  \/ /\ RandomMoveIs("slice")
     /\ RandomMoveSends(s, p, Min(Max(randomMove.index, snapshotIndex[s]), LastIndex(s)))
  \/ RandomMoveIs("resume") /\ RandomMoveSends(s, p, Max(0, Min(nextIndex[s][p] - 1, LastIndex(s))))
  \/ RandomMoveIs("compact") /\ \E index \in 1 .. LastIndex(s) : DoCompactLog(s, index)
  \/ RandomMoveIs("read") /\ DoReadRequest(s)
  \/ RandomMoveIs("handover") /\ (DoSendTimeoutNow(s, p) \/ DoStepDown(s))
  \/ RandomMoveIs("change") /\ role[s] = Leader /\ RandomMoveChanges(s, randomMove.voters)
  \/ /\ RandomMoveIs("toggle") /\ role[s] = Leader
     /\ \E voters \in {ConfigurationOf(s).voters} :
          RandomMoveChanges(s, IF p \in voters THEN voters \ {p} ELSE voters \cup {p})

\* What the spec allows.  A behavior that is reported consists of these steps.
RandomCalmAnyStep ==
  /\ CompleteNext \/ MoreOfSnapshots \/ MoreOfReads \/ MoreOfMembership \/ MoreOfLeadership
  /\ ClientsWatch

RandomCalmInit ==
  CompleteInit /\ left = Nothing /\ waiting = {} /\ latest = {} /\ ClientsSawNothing /\ randomMove = 0

\* For ClientsWatch, if a new action answers reads.  Those need not wait in `reads`.  But a read
\* with committedBefore = n has begun after the step that committed the entry n.
ClientsWatchAnyRead ==
  LET shown == {clientsSaw.upTo} \cup AnsweredIndexes'
      grown == (Len(committed) + 1) .. Len(committed')
  IN  clientsSaw' = [upTo   |-> CHOOSE index \in shown : \A other \in shown : other <= index,
                     atRead |-> clientsSaw.atRead \cup {<<n, clientsSaw.upTo>> : n \in grown}]

\* The two ends of a move.  The command writes a move for each new action between them.
RandomCalmRests   == UNCHANGED <<left, waiting, latest, randomMove>>
RandomCalmWatches == ClientsWatch

RandomCalmNext ==
  /\ RandomCalmRests
  /\ IF RandomMoveIs("surprise") THEN RandomCalmAnyStep
     ELSE RandomMoveOf(randomMove.server, randomMove.peer) /\ CalmStepIsAllowed /\ ClientsWatch
=============================================================================
