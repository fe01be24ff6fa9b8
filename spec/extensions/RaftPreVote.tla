----------------------------- MODULE RaftPreVote ----------------------------
(***************************************************************************)
(* Pre-votes, followers that stick to their leader, and leaders that check *)
(* their majority (sections 9.6, 4.2.3 and 6.2 of Ongaro's dissertation),  *)
(* on the unchanged actions of Raft and RaftLeadership.                    *)
(*                                                                         *)
(* Before an election, a server asks whether it could win.  Questions and  *)
(* answers may be lost, late and repeated.  Any timer may end at any time. *)
(* One step is new to Raft: a server adopts the term of a rejection.       *)
(*                                                                         *)
(* The members are fixed, all of them ask first, and no leader hands over. *)
(* A follower sticks to its leader only in pre-votes.  It may also ignore  *)
(* a real request for a vote: that is a lost message.                      *)
(***************************************************************************)
EXTENDS RaftLeadership

VARIABLES
  questions,     \* every question that was sent
  answers,       \* every answer that was sent
  preRound,      \* [s]: names the latest question of s.  No name is used again, even after a restart
  preVotes,      \* [s]: who would vote for s; {} while it does not ask
  hearsLeader,   \* [s]: whether s has heard its leader within the shortest election timeout
  heardFrom,     \* [s]: whom the leader s has heard since its last check
  withoutLeader  \* history.  [s]: who has had no leader at some moment since s last asked

preVars == <<questions, answers, preRound, preVotes, hearsLeader, heardFrom, withoutLeader>>

HasLeader(s) == role[s] = Leader \/ hearsLeader[s]
IsAsking(s)  == preVotes[s] # {}

-----------------------------------------------------------------------------
(* Rules.  Without any one of these, a good leader is deposed. *)

\* An election needs the pre-votes of a majority.
MayCampaign(s) == IsAsking(s) /\ IsMajority(preVotes[s])

\* A server that hears its leader says no ...
FollowerRejects(s) == hearsLeader[s]

\* ... and so does the leader, which gets no heartbeats.
LeaderRejects(s) == role[s] = Leader

\* An answer counts only for the question that it answers.
AnswerIsOfThisRound(s, m) == m.round = preRound[s]

\* A server that hears a leader stops asking.
PreVotesUnderLeader(s) == {}

(* Without one of these, an election is begun in vain. *)

\* The logs are compared as for a vote.
LogCouldWin(s, m) == LogIsUpToDate(s, m)

\* The asker's next term is new to s.  So it does not matter how s has voted.
TermCouldWin(s, m) == ~TermIsStale(s, m)

(* Without one of these, a connected majority may never elect. *)

\* Every question is answered, whatever its term, and whatever the role of s.
IsAnswered(s, m) == TRUE

\* A server that is rejected for its term adopts the larger one.
LearnsTerm(s, m) == ~m.granted /\ TermIsLarger(s, m)

\* A silent leader is forgotten, although no new term has begun.
HearsAfterSilence(s) == FALSE

\* A leader that hears no majority steps down, and so frees its followers.
MayGoOnLeading(s) == IsMajority({s} \cup heardFrom[s])

\* A pre-vote costs its giver nothing: it goes on with its own question.
PreVotesAfterYes(s, m) == preVotes[s]

-----------------------------------------------------------------------------
(* Pre-votes *)

NewRound(s) == preRound[s] + 1

WouldVote(s, m) == ~FollowerRejects(s) /\ ~LeaderRejects(s) /\ LogCouldWin(s, m) /\ TermCouldWin(s, m)

Post(asked, given) == questions' = questions \cup asked /\ answers' = answers \cup given

\* The last part of every step.  It keeps the history, which begins anew for the askers.
Watch(askers) ==
  withoutLeader' = [s \in Server |->
    {p \in Server : /\ preVotes'[s] # {}
                    /\ \/ role'[p] # Leader /\ ~hearsLeader'[p]
                       \/ s \notin askers /\ p \in withoutLeader[s]}]

NoRaftStep == Ignore

\* s has not heard its leader for the shortest election timeout.
MissLeader(s) ==
  /\ hearsLeader' = [hearsLeader EXCEPT ![s] = HearsAfterSilence(s)]
  /\ NoRaftStep /\ UNCHANGED <<preRound, preVotes, heardFrom>>
  /\ Post({}, {}) /\ Watch({})

\* The election timeout of s elapses.
Ask(s) ==
  /\ role[s] # Leader
  /\ preRound'    = [preRound EXCEPT ![s] = NewRound(s)]
  /\ preVotes'    = [preVotes EXCEPT ![s] = {s}]
  /\ hearsLeader' = [hearsLeader EXCEPT ![s] = HearsAfterSilence(s)]
  /\ NoRaftStep /\ UNCHANGED heardFrom
  /\ Post({[from |-> s, to |-> p, term |-> currentTerm[s], round |-> NewRound(s),
            lastLogIndex |-> LastIndex(s), lastLogTerm |-> LastTerm(s)] : p \in Peers(s)}, {})
  /\ Watch({s})

\* s answers.  Its term and its vote stay, so it needs no disk.
HandleQuestion(s, m) ==
  /\ m.to = s
  /\ preVotes' = [preVotes EXCEPT ![s] = IF WouldVote(s, m) THEN PreVotesAfterYes(s, m) ELSE @]
  /\ NoRaftStep /\ UNCHANGED <<preRound, hearsLeader, heardFrom>>
  /\ Post({}, IF IsAnswered(s, m)
              THEN {[from |-> s, to |-> m.from, term |-> currentTerm[s], round |-> m.round, granted |-> WouldVote(s, m)]}
              ELSE {})
  /\ Watch({})

\* A pre-vote counts even if its giver is in an earlier term.
HandleAnswer(s, m) ==
  /\ m.to = s
  /\ LET isAwaited == IsAsking(s) /\ AnswerIsOfThisRound(s, m)
     IN  /\ IF isAwaited /\ LearnsTerm(s, m) THEN AdoptTerm(s, m) ELSE NoRaftStep
         /\ preVotes' = [preVotes EXCEPT ![s] =
                           IF ~isAwaited THEN @ ELSE IF LearnsTerm(s, m) THEN {}
                           ELSE IF m.granted THEN @ \cup {m.from} ELSE @]
  /\ UNCHANGED <<preRound, hearsLeader, heardFrom>>
  /\ Post({}, {}) /\ Watch({})

-----------------------------------------------------------------------------
(* Steps of Raft *)

\* What s knows after such a step.
Knows(s, votes, hears, heard) ==
  /\ preVotes'    = [preVotes EXCEPT ![s] = votes]
  /\ hearsLeader' = [hearsLeader EXCEPT ![s] = hears]
  /\ heardFrom'   = [heardFrom EXCEPT ![s] = IF role'[s] = Leader THEN heard ELSE {}]
  /\ UNCHANGED preRound
  /\ Post({}, {}) /\ Watch({})

Forgets(s) == Knows(s, {}, FALSE, {})
Keeps(s)   == Knows(s, preVotes[s], hearsLeader[s], heardFrom[s])

Campaign(s) == MayCampaign(s) /\ Timeout(s) /\ Forgets(s)
Win(s)      == BecomeLeader(s) /\ Forgets(s)
Reboot(s)   == Restart(s) /\ Forgets(s)

\* The election timeout of the leader s elapses.
CheckMajority(s) == role[s] = Leader /\ (IF MayGoOnLeading(s) THEN NoRaftStep ELSE StepDown(s)) /\ Forgets(s)

IsOfLeader(s, m) == m.type = AppendEntriesRequest /\ ~TermIsStale(s, m)
GetsVote(s, m)   == m.type = RequestVoteRequest /\ ~TermIsStale(s, m) /\ votedFor'[s] = m.from

Hear(s, m) ==
  /\ Receive(s, m)
  /\ Knows(s, IF IsOfLeader(s, m) THEN PreVotesUnderLeader(s) ELSE IF GetsVote(s, m) THEN {} ELSE preVotes[s],
           IsOfLeader(s, m) \/ (hearsLeader[s] /\ ~TermIsLarger(s, m)),
           heardFrom[s] \cup {m.from})

OtherStep(s) ==
  /\ \/ \E command \in Command : ClientRequest(s, command)
     \/ AppendNoOp(s) \/ SendSomeEntries(s)
     \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index) \/ Apply(s, index)
  /\ Keeps(s)

-----------------------------------------------------------------------------
(* The protocol *)

NobodyAsks ==
  /\ questions = {} /\ answers = {} /\ preRound = [s \in Server |-> 0]
  /\ preVotes = [s \in Server |-> {}] /\ withoutLeader = [s \in Server |-> {}]

PreVoteInit == Init /\ NobodyAsks /\ hearsLeader = [s \in Server |-> FALSE] /\ heardFrom = [s \in Server |-> {}]

PreVoteNext ==
  \E s \in Server :
    \/ MissLeader(s) \/ Ask(s) \/ Campaign(s) \/ Win(s) \/ CheckMajority(s) \/ Reboot(s) \/ OtherStep(s)
    \/ \E m \in questions : HandleQuestion(s, m)
    \/ \E m \in answers : HandleAnswer(s, m)
    \/ \E m \in messages : Hear(s, m)

PreVoteSpec == PreVoteInit /\ [][PreVoteNext]_<<vars, preVars>>

-----------------------------------------------------------------------------
(* What pre-votes promise, whatever the timing *)

\* s has no leader, and each server of a majority has had none at some moment since s last asked.
HasCause(s) == ~HasLeader(s) /\ IsMajority(withoutLeader[s])

ElectionsHaveCause == \A s \in Server : MayCampaign(s) => HasCause(s)

\* So no question that is asked while a majority keeps its leader ever leads to a new term.
NewTermsHaveCauseStep == \A s \in Server : (\A p \in Server : currentTerm'[s] > currentTerm[p]) => HasCause(s)
NewTermsHaveCause     == [][NewTermsHaveCauseStep]_vars

\* That a connected majority elects needs time.  models/MCPreVoteCalm.tla checks it for three servers.
=============================================================================
