---------------------------- MODULE MCRandomCalm ----------------------------
(***************************************************************************)
(* The moves of the random behaviors that `lockstep model First` takes     *)
(* after an edit of Raft.tla.  They have no budget.  Before each step, the *)
(* command writes a move into randomMove, and this module says what the    *)
(* move does.  So TLC cannot search this module by itself.  TLC gets each  *)
(* behavior that violates a property, and checks it against Next.          *)
(***************************************************************************)
EXTENDS MCFirst

\* A record [kind, server, peer, index, count, voters, message].  Each kind reads only some fields.
VARIABLE randomMove

RandomMoveIs(kind) == randomMove.kind = kind

\* The slice after `previous`, as far as the log has it.
RandomMoveSends(s, p, previous) ==
  SendAppendEntries(s, p, previous, Min(randomMove.count, LastIndex(s) - previous))

RandomMoveOf(s, p) ==
  \/ RandomMoveIs("deliver") /\ randomMove.message \in messages /\ Receive(s, randomMove.message)
  \/ RandomMoveIs("react") /\ Reaction(s) /\ vars' # vars
  \/ RandomMoveIs("timeout") /\ Timeout(s)
  \/ RandomMoveIs("restart") /\ Restart(s)
  \/ RandomMoveIs("command") /\ (AppendNoOp(s) \/ \E command \in Command : ClientRequest(s, command))
  \/ /\ RandomMoveIs("replicate")
     /\ \/ matchIndex[s][p] < LastIndex(s)
        \/ commitIndex[p] < commitIndex[s]
        \/ currentTerm[p] # currentTerm[s]
     /\ RandomMoveSends(s, p, 0)
  \/ RandomMoveIs("slice") /\ RandomMoveSends(s, p, Min(randomMove.index, LastIndex(s)))
  \/ RandomMoveIs("resume") /\ RandomMoveSends(s, p, Max(0, Min(nextIndex[s][p] - 1, LastIndex(s))))

\* What the spec allows.  A behavior that is reported consists of these steps.
RandomCalmAnyStep == Next

RandomCalmInit == Init /\ left = IdealBudget /\ inFlight = {} /\ isIdeal = FALSE /\ randomMove = 0

\* The two ends of a move.  The command writes a move for each new action between them.
RandomCalmRests   == UNCHANGED <<left, inFlight, isIdeal, randomMove>>
RandomCalmWatches == TRUE

RandomCalmNext ==
  /\ RandomCalmRests
  /\ IF RandomMoveIs("surprise") THEN RandomCalmAnyStep
     ELSE RandomMoveOf(randomMove.server, randomMove.peer) /\ CalmStepIsAllowed
=============================================================================
