---------------------------- MODULE MCPreVoteCalm ---------------------------
(***************************************************************************)
(* Does a connected majority get a leader?  Three servers begin with any   *)
(* roles, in term 2 or 3, and with or without one entry.  s2 and s3 work   *)
(* and reach each other.  s1 is the outsider: any of its four one-way      *)
(* links may be broken.                                                    *)
(*                                                                         *)
(* Messages and heartbeats are faster than timers, so timers end one at a  *)
(* time.  Time is counted in laps.  A lap is over when each timer has      *)
(* ended or has been restarted.  Within a lap, a timer may end any number  *)
(* of times, so the timeouts may differ.                                   *)
(*                                                                         *)
(* The model has no late messages and no split votes, and its leaders      *)
(* append nothing.  Its first states are listed, and Raft may not reach    *)
(* some of them.                                                           *)
(***************************************************************************)
EXTENDS PreVoteVariants

CONSTANT Laps  \* the promised time

Outsider == s1

VARIABLES
  links,    \* the pairs <<from, to>> that work
  lap,
  due,      \* the servers whose timer must still end in this lap
  beats,    \* the pairs <<leader, peer>> whose heartbeat comes before the next timer
  waiting,  \* who began an election less than half a timeout ago; only if CandidatesWait
  fresh,    \* who began an election since the last timer ended, and has not won it
  taken     \* the message that the last step received

modelVars == <<vars, preVars, links, lap, due, beats, waiting, fresh, taken>>

-----------------------------------------------------------------------------
(* Rules that need timers or links *)

\* Only a leader's message and a real vote restart the election timer.
YesRestartsTimer == FALSE

\* An answer goes the way that the vote will go.
AnswerArrives(m) == <<m.from, m.to>> \in links

-----------------------------------------------------------------------------
(* What a model may replace *)

OutsiderInterrupts == FALSE  \* whether the outsider may ask while a question of another is on its way
CandidatesWait     == FALSE

Pairs        == {pair \in Server \X Server : pair[1] # pair[2]}
OutsideLinks == {pair \in Pairs : Outsider \in {pair[1], pair[2]}}
Faults       == SUBSET OutsideLinks

Down == {OutsideLinks}
Deaf == {{pair \in Pairs : pair[2] = Outsider}}
Yes  == TRUE

\* A link is a connection here, and an answer returns on that of its question.
OnAskersConnection(m) == <<m.to, m.from>> \in links

\* Lockstep's server also says no while it waits for its own votes.
LeadsOrWaits(s) == role[s] = Leader \/ s \in waiting

-----------------------------------------------------------------------------
(* The network.  A message is received once, so rounds need no names. *)

OverLinks(sent) == {m \in sent : <<m.from, m.to>> \in links}

SendOnce(sent) == messages' = (messages \ taken') \cup OverLinks(sent)
PostOnce(asked, given) ==
  /\ questions' = (questions \ taken') \cup OverLinks(asked)
  /\ answers'   = (answers \ taken') \cup {m \in given : AnswerArrives(m)}
NoHistory(askers) == UNCHANGED withoutLeader
SameRound(s)      == 0

BeatsOf(roles) == {pair \in links : roles[pair[1]] = Leader}

\* A leader is alone in its term, and another server may have voted for it.
CouldLead(l) ==
  /\ \A p \in Peers(l) : role[p] = Leader => currentTerm[p] # currentTerm[l]
  /\ \E p \in Peers(l) : /\ currentTerm[p] > currentTerm[l] \/ (currentTerm[p] = currentTerm[l] /\ role[p] = Follower)
                         /\ LastIndex(p) <= LastIndex(l)

\* Equal terms are 2, and equal logs are empty.
CalmInit ==
  /\ NetworkInit /\ NobodyAsks
  /\ \E broken \in Faults : links = Pairs \ broken
  /\ currentTerm \in [Server -> 2 .. 3]
  /\ \E s \in Server : currentTerm[s] = 2
  /\ role \in [Server -> {Follower, Candidate, Leader}]
  /\ log \in [Server -> {<<>>, <<[term |-> 1, command |-> NoOp]>>}]
  /\ \E s \in Server : log[s] = <<>>
  /\ \A l \in Server : role[l] = Leader => CouldLead(l)
  /\ votedFor = [s \in Server |->
       LET leaders == {l \in Server : role[l] = Leader /\ currentTerm[l] = currentTerm[s]}
       IN  IF role[s] # Follower THEN s ELSE IF leaders = {} THEN Nil ELSE CHOOSE l \in leaders : TRUE]
  /\ votesGranted = [s \in Server |-> IF role[s] = Candidate THEN {s} ELSE {}]
  /\ hearsLeader = [s \in Server |-> role[s] = Follower]
  /\ heardFrom = [s \in Server |-> IF role[s] = Leader THEN Peers(s) ELSE {}]
  /\ commitIndex = [s \in Server |-> 0] /\ lastApplied = commitIndex
  /\ nextIndex = [s \in Server |-> [p \in Server |-> 1]] /\ matchIndex = [s \in Server |-> commitIndex]
  /\ elections = {} /\ committed = <<>>
  /\ lap = 0 /\ due = Server /\ beats = BeatsOf(role) /\ waiting = {} /\ fresh = {} /\ taken = {}

-----------------------------------------------------------------------------
(* The steps *)

CanWin(s)    == role[s] = Candidate /\ IsMajority(votesGranted[s])
MustAct      == \E s \in Server : CanWin(s) \/ MayCampaign(s)
IsQuiet      == ~MustAct /\ messages = {} /\ questions = {} /\ answers = {}
GetsBeats(s) == \E l \in Server : <<l, s>> \in BeatsOf(role) /\ currentTerm[l] >= currentTerm[s]

\* The timers of `restarted` begin anew.  A leader beats again when any term, role or check has changed.
Ends(restarted, beaten, checked, begun) ==
  /\ due'     = due \ restarted
  /\ beats'   = IF checked \/ role' # role \/ currentTerm' # currentTerm THEN BeatsOf(role') ELSE beats \ beaten
  /\ waiting' = {s \in waiting \cup begun : CandidatesWait /\ role'[s] = Candidate /\ preVotes'[s] = {}}
  /\ fresh'   = IF IsQuiet THEN {} ELSE {s \in fresh \cup begun : role'[s] # Leader}
  /\ UNCHANGED <<links, lap>>

Restarts(restarted) == Ends(restarted, {}, FALSE, {})

Begins(s)   == taken' = {} /\ Campaign(s) /\ Ends({s}, {}, FALSE, {s})
Wins(s)     == taken' = {} /\ Win(s) /\ Restarts({s})
Hears(m)    == taken' = {m} /\ Hear(m.to, m) /\ Restarts({s \in {m.to} : IsOfLeader(s, m) \/ GetsVote(s, m)})
Answers(m)  == taken' = {m} /\ HandleQuestion(m.to, m) /\ Restarts({s \in {m.to} : YesRestartsTimer /\ WouldVote(s, m)})
Counts(m)   == taken' = {m} /\ HandleAnswer(m.to, m) /\ Restarts({})
Beats(s, p) == taken' = {} /\ SendAppendEntries(s, p, 0, 0) /\ Keeps(s) /\ Ends({}, {<<s, p>>}, FALSE, {})
Checks(s)   == taken' = {} /\ CheckMajority(s) /\ Ends({s}, {}, TRUE, {})
Misses(s)   == taken' = {} /\ ~GetsBeats(s) /\ hearsLeader[s] /\ MissLeader(s) /\ Restarts({})
TimesOut(s) == taken' = {} /\ ~GetsBeats(s) /\ role[s] # Leader /\ Ask(s) /\ Restarts({s})

StopsWaiting == waiting # {} /\ waiting' = {} /\ UNCHANGED <<vars, preVars, links, lap, due, beats, fresh, taken>>

NextLap ==
  /\ due = {} /\ lap < Laps
  /\ lap' = lap + 1 /\ due' = Server /\ beats' = BeatsOf(role)
  /\ UNCHANGED <<vars, preVars, links, waiting, fresh, taken>>

\* Servers take their turns by name.  Each takes its own messages in any order.
ForFirst(sent) == {m \in sent : \A other \in sent : Rank(m.to) <= Rank(other.to)}
FirstBeats     == {pair \in beats : \A other \in beats : Rank(pair[2]) <= Rank(other[2])}

\* The first that can: a server acts on its votes, a message arrives, a heartbeat leaves, a timer ends.
CalmNext ==
  IF MustAct THEN \E s \in Server : Begins(s) \/ Wins(s)
  ELSE IF questions # {}
  THEN \/ \E m \in ForFirst(questions) : Answers(m)
       \/ OutsiderInterrupts /\ Outsider \in due /\ TimesOut(Outsider)
  ELSE IF answers # {} THEN \E m \in ForFirst(answers) : Counts(m)
  ELSE IF messages # {} THEN \E m \in ForFirst(messages) : Hears(m)
  ELSE IF beats # {} THEN \E pair \in FirstBeats : Beats(pair[1], pair[2])
  ELSE IF due = {} /\ lap < Laps THEN NextLap
  ELSE StopsWaiting \/ \E s \in Server : Checks(s) \/ Misses(s) \/ TimesOut(s)

\* Pre-votes matter only while their answers can come, and the history does not matter.
\* Old pre-votes show again while another server asks.  So the counts depend on the order of a search.
View ==
  <<currentTerm, votedFor, role, log, votesGranted, messages, questions, answers,
    IF questions = {} /\ answers = {} /\ ~MustAct THEN [s \in Server |-> {}] ELSE preVotes,
    hearsLeader, heardFrom, links, lap, due, beats, waiting, fresh>>

CalmSpec == CalmInit /\ [][CalmNext]_modelVars

-----------------------------------------------------------------------------
(* The promises *)

Serves(l) ==
  /\ role[l] = Leader
  /\ IsMajority({l} \cup {p \in Peers(l) : {<<l, p>>, <<p, l>>} \subseteq links /\ currentTerm[p] = currentTerm[l]})

\* From that lap on, for ever, a leader has a majority.  It may be the outsider.
ElectsInTime == lap = Laps => \E l \in Server : Serves(l)

\* That is no empty promise: there is no deadlock, and each timer that a lap waits for can end.
LapsCanEnd == IsQuiet /\ beats = {} => \A s \in due : role[s] = Leader \/ ~GetsBeats(s)

\* Each election that begins is won.
NoElectionInVain == IsQuiet => fresh = {}
=============================================================================
