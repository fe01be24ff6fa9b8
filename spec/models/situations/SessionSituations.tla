-------------------------- MODULE SessionSituations -------------------------
(***************************************************************************)
(* The situations of models with sessions: see Situations.tla.             *)
(***************************************************************************)
EXTENDS RaftWithClients

IsAnsweredNow(r) == status[r] = "waiting" /\ status'[r] = "answered"

Holds(index, r) == Is("write", committed[index].entry.command) /\ committed[index].entry.command.request = r

\* Two leaders have each committed a copy of the write that is answered in this step.
RetryIsAnsweredUnderNewLeader ==
  \E w \in Request : IsAnsweredNow(w) /\ \E i, j \in 1 .. furthest :
    Holds(i, w) /\ Holds(j, w) /\ committed[i].entry.term < committed[j].entry.term

ReadSeesWrite == \E r \in Read : IsAnsweredNow(r) /\ answer'[r] # {ResultOf[FirstState][r]}

\* A server executes a copy of a write that has taken effect, and its session is in this state.
CopyMeets(IsSuch(_, _)) ==
  \E s \in Server : executed'[s] > executed[s] /\
    LET command == log[s][executed'[s]].command
    IN  /\ Is("write", command) /\ possible[command.request] # {}
        /\ IsSuch(machine[s].sessions[command.session], command)

CopyIsSuperseded == CopyMeets(LAMBDA session, w : w.number < session.lowestUnanswered)
CopyFindsNoSession == CopyMeets(LAMBDA session, w : ~session.isOpen)

\* The client may take the error, although its write has run.
ErrorFollowsEffect == \E w \in Request \ Read : Waits(w) /\ ticket[w] \in errors /\ possible[w] # {}
=============================================================================
