-------------------------- MODULE SafeQuorumLemmas --------------------------
(***************************************************************************)
(* The second part of the proof of SafeRaft: why quorums meet, in every    *)
(* dialect.  An election or a commit is a *decision*.  It counts by a      *)
(* configuration, and relies on a committed index, its *basis*:            *)
(*                                                                         *)
(*   by append  the commit index of the leader that appended the change;   *)
(*   by apply   an index at which that configuration is the committed one. *)
(*                                                                         *)
(* If the logs of two decisions each hold the other's basis, then their    *)
(* configurations are at most one change apart, and their quorums meet.    *)
(***************************************************************************)
EXTENDS SafeLogLemmas

VARIABLES
  changeAt,  \* [t][n]: the latest change in a log that ends with term t at index n: the configurations
             \* `now` and `before`, and the `term` and commit index (`base`) of the leader that made it
  winOf,     \* [t]: the decision that elected the leader of t
  commitOf   \* [k]: the decision that committed k, the `index` that it counted, and the `holders`;
             \* `onAll` if all servers held it, which needs no decision

First == FirstConfiguration(Dialect)
ByApply == Dialect.goesByApplied
NoChange == [now |-> First, before |-> First, term |-> 0, base |-> 0]
ConfigurationIn(x, i) == IF i = 0 THEN First ELSE x[i].configuration
CommittedConfiguration(k) == IF k = 0 THEN First ELSE committed[k].entry.configuration
CommittedTerm(k) == IF k = 0 THEN 0 ELSE committed[k].entry.term
ChangeIn(x, n) == changeAt[TermAt(x, n)][n]
LastChange(s) == ChangeIn(log[s], LastIndex(s))

\* A decision names a prefix of a log by its last term and its length.
Decision(s, n, basis) == [term |-> TermAt(log[s], n), length |-> n, basis |-> basis]
ChangeOf(d) == changeAt[d.term][d.length]
CountsBy(d) == IF ByApply /\ d.basis = ChangeOf(d).base THEN ChangeOf(d).before ELSE ChangeOf(d).now

ByLatest(s) == Decision(s, LastIndex(s), IF ByApply THEN LastChange(s).now.index ELSE LastChange(s).base)
ByPrevious(s) ==
  LET n == IF ByApply THEN LastIndex(s) ELSE Max(LastChange(s).now.index, 1) - 1
  IN  Decision(s, n, ChangeIn(log[s], n).base)

Win(s)      == IF LatestCounts(s) /\ Elects(s, Latest(s)) THEN ByLatest(s) ELSE ByPrevious(s)
Count(s, i) == IF LatestCounts(s) /\ Commits(s, Latest(s), i) THEN ByLatest(s) ELSE ByPrevious(s)

AlsoNoteInit ==
  LET none == [term |-> 0, length |-> 0, basis |-> 0]
  IN  /\ changeAt = [t \in Terms |-> [n \in Indexes |-> NoChange]]
      /\ winOf    = [t \in Terms |-> none]
      /\ commitOf = [k \in Indexes |-> [decision |-> none, index |-> 0, holders |-> {}, onAll |-> FALSE]]

AlsoNotePropose(s, command) == changeAt' = [changeAt EXCEPT ![currentTerm[s]][LastIndex(s) + 1] = LastChange(s)]

AlsoNoteChangeVoterSets(s, command, voters, newVoters, middleSets) ==
  changeAt' = [changeAt EXCEPT ![currentTerm[s]][LastIndex(s) + 1] =
                 [now |-> NextVoterSets(s, voters, newVoters, middleSets),
                  before |-> Latest(s), term |-> currentTerm[s], base |-> commitIndex[s]]]

AlsoNoteLead(s) == winOf' = [winOf EXCEPT ![currentTerm[s]] = Win(s)]

RecordCommit(s, i, onAll) ==
  commitOf' = [k \in Indexes |->
                 IF k \in 1 .. i /\ ~CommittedBy(k, currentTerm[s])
                 THEN [decision |-> Count(s, i), index |-> i, holders |-> HoldersOf(s, i), onAll |-> onAll]
                 ELSE commitOf[k]]

NoteCommit(s, i)      == RecordCommit(s, i, FALSE)
NoteCommitOnAll(s, i) == RecordCommit(s, i, TRUE)

IsInRange(d) == d.term \in Terms /\ d.length \in Indexes /\ d.basis \in Indexes

\* The numbers in these ghosts are in range.
DecisionTypes ==
  /\ \A t \in Terms : IsInRange(winOf[t])
  /\ \A k \in Indexes : IsInRange(commitOf[k].decision) /\ commitOf[k].index \in Indexes
  /\ \A t \in Terms, n \in Indexes :
       LET c == changeAt[t][n]
       IN  c.term \in 0 .. t /\ c.before.index \in 0 .. c.base /\ c.now.index \in c.base .. n /\ c.base <= Len(committed)

-----------------------------------------------------------------------------
(* Changes *)

\* An empty log has no change.
EmptyLogHasNoChange == changeAt[0][0] = NoChange

\* changeAt describes the last two configurations of every prefix of a log.
ChangesAreTrue ==
  \A x \in Logs : \A n \in 1 .. Len(x) :
    LET c == changeAt[x[n].term][n]
    IN  /\ x[n].configuration = c.now
        /\ \A j \in 1 .. n :
             IF j >= c.now.index THEN x[j].configuration = c.now
             ELSE x[j].term <= c.term /\ (j >= c.before.index => x[j].configuration = c.before)

\* The proof has its own words for counting, so that they stay true when a rule is forgotten.
MostOf(servers, v) == 2 * Cardinality(servers \cap v) > Cardinality(v)
Decide(servers, c, size) ==
  IF size = 0
  THEN MostOf(servers, c.voters) /\ (IsJoint(c) => MostOf(servers, c.newVoters) /\ \A v \in c.middleSets : MostOf(servers, v))
  ELSE Cardinality(servers \cap c.voters) >= size
Meet(a, b) == \A A, B \in SUBSET Server : Decide(A, a, 0) /\ Decide(B, b, 0) => \E s \in A : s \in B

\* A change starts from a committed configuration.
ChangesStartFromCommitted ==
  \A t \in Terms, n \in Indexes :
    LET c == changeAt[t][n]
    IN  /\ CommittedBy(c.base, c.term) /\ c.before = CommittedConfiguration(c.base)
        /\ c.before.index = 0 => c.before = First
        /\ IF c.now.index = 0 THEN c.now = First ELSE c.base < c.now.index /\ Dialect.electionQuorum = 0

\* The two tests of QuorumsMeet.
Overlap(v, w)  == (Cardinality(v) \div 2 + 1) + (Cardinality(w) \div 2 + 1) > Cardinality(v \cup w)
SetsOverlap(c) == \E v \in SetsOf(c.before), w \in SetsOf(c.now) : Overlap(v, w)
NoSplit(c)     == \A q \in SUBSET Server : Decide(q, c.before, 0) => ~Decide(Server \ q, c.now, 0)

\* One of them held for each change.
ChangesWereTested ==
  \A t \in Terms, n \in Indexes : LET c == changeAt[t][n] IN c.now.index > 0 => SetsOverlap(c) \/ NoSplit(c)

\* The first is enough.
OverlapIsEnough ==
  \A A, B, v, w \in SUBSET Server : MostOf(A, v) /\ MostOf(B, w) /\ Overlap(v, w) => \E s \in A : s \in B

\* So is the second: if two quorums do not meet, the servers outside one are a quorum too.
RestDecides ==
  \A t \in Terms, n \in Indexes, A, B \in SUBSET Server :
    LET c == changeAt[t][n]
    IN  Decide(A, c.before, 0) /\ Decide(B, c.now, 0) /\ (\A s \in A : s \notin B) => Decide(Server \ A, c.now, 0)

\* So the quorums before and after a change meet.
ChangesMeet == \A t \in Terms, n \in Indexes : LET c == changeAt[t][n] IN c.now.index > 0 => Meet(c.before, c.now)

IsSettled(c) == ByApply \/ CommittedTerm(c.base) = c.term

\* A change waits for a commit in its term, or keeps the last voter set, or starts from a single voter.
ChangesFollowRules ==
  \A t \in Terms, n \in Indexes :
    LET c == changeAt[t][n]
        keepsLastSet == LastSet(c.before) \in SetsOf(c.now)
    IN  c.now.index > 0 =>
          IF IsJoint(c.before)
          THEN \/ keepsLastSet /\ (IsSettled(c) \/ c.before.index \in exits.early)
               \/ IsSettled(c) /\ c.before.index \in exits.back
          ELSE IsSettled(c) \/ keepsLastSet \/ Cardinality(c.before.voters) = 1

\* No joint phase was left both ways.
ExitsDiffer == \A i \in Indexes : ~(i \in exits.back /\ i \in exits.early)

\* A change is in the log of the leader that made it.
ChangesWereProposed ==
  \A t \in Terms, n \in Indexes :
    LET c == changeAt[t][n]
    IN  c.now.index > 0 => Proposed(t, n) /\ Proposed(c.term, c.now.index) /\ changeAt[c.term][c.now.index] = c

\* changeAt knows the two configurations by which a server may count.
LastChangeIsTrue == \A s \in Server : Latest(s) = LastChange(s).now /\ Previous(s) = LastChange(s).before

\* If a server has committed its latest change, that is the committed configuration.
CommittedChangeIsKnown ==
  \A s \in Server : Latest(s).index <= commitIndex[s] /\ commitIndex[s] <= Len(committed) =>
    CommittedConfiguration(commitIndex[s]) = Latest(s) /\ CommittedConfiguration(Latest(s).index) = Latest(s)

\* One leader makes at most one change from a configuration.
OneChangeInATerm ==
  \A t, u \in Terms, n, m \in Indexes :
    LET c == changeAt[t][n]  d == changeAt[u][m]
    IN  c.now.index > 0 /\ d.now.index > 0 /\ c.term = d.term /\ c.before.index = d.before.index => c.now = d.now

\* After a change that did not wait, each quorum has a majority of the last set from before.
EarlyChangeNeedsLastSet ==
  \A t \in Terms, n \in Indexes, A \in SUBSET Server :
    LET c == changeAt[t][n]
    IN  c.now.index > 0 /\ ~IsSettled(c) /\ Decide(A, c.now, 0) => MostOf(A, LastSet(c.before))

\* c did not wait, and d starts from the same configuration.
Competes(c, d) == c.now.index > 0 /\ d.now.index > 0 /\ c.before = d.before /\ ~IsSettled(c)

\* Then their quorums meet.
CompetingChangesMeet ==
  \A t, u \in Terms, n, m \in Indexes :
    LET c == changeAt[t][n]  d == changeAt[u][m] IN Competes(c, d) => Meet(c.now, d.now)

\* The log x has the committed entries up to k.
Holds(x, k) == k \in 0 .. Min(Len(x), Len(committed)) /\ TermAt(x, k) = CommittedTerm(k)

\* The change c gave the configuration that is committed at k, or came after k.
Sees(c, k) ==
  /\ k \in 0 .. Len(committed)
  /\ \/ c.now = CommittedConfiguration(k)
     \/ /\ k < c.now.index /\ CommittedTerm(k) <= c.term
        /\ c.before = CommittedConfiguration(k) \/ k < c.before.index

\* A log holds what was committed when its changes were made.
LogsHoldTheirBase == \A x \in Logs : \A n \in 1 .. Len(x) : Holds(x, changeAt[x[n].term][n].base)

-----------------------------------------------------------------------------
(* Decisions.  "\A d \in {e}" is LET d == e, but the prover translates e only once. *)

\* d is a decision on the log x, with a basis that term t or an earlier one committed.
IsDecision(d, x, t) ==
  /\ d.length <= Len(x) /\ TermAt(x, d.length) = d.term
  /\ CommittedBy(d.basis, t) /\ Holds(x, d.basis)
  /\ \/ d.basis = ChangeOf(d).base
     \/ ByApply /\ d.basis = ChangeOf(d).now.index /\ CommittedConfiguration(d.basis) = ChangeOf(d).now

Wins(s) == role[s] = Candidate /\ MayElect(s) /\ TermOfElection(s) /\ ContinuesStart(s)
Counts(s, i) == role[s] = Leader /\ i > commitIndex[s] /\ log[s][i].term = currentTerm[s] /\ MayCommit(s, i)

\* After a restart, a log may be ahead of its server's term.  Such a server decides nothing.
IsNotAhead(s) == IsNew(LastTerm(s), LastIndex(s)) => LastTerm(s) <= currentTerm[s]

\* Counting by the latest configuration is a decision, where the dialect allows it.
LatestIsDecision ==
  \A s \in Server : IsNotAhead(s) /\ LatestCounts(s) => \A d \in {ByLatest(s)} :
    IsDecision(d, log[s], currentTerm[s]) /\ CountsBy(d) = Latest(s)

\* So is counting by the previous one.
PreviousIsDecision ==
  \A s \in Server : IsNotAhead(s) => \A d \in {ByPrevious(s)} :
    IsDecision(d, log[s], currentTerm[s]) /\ CountsBy(d) = Previous(s)

\* A candidate that may lead has a quorum of a decision on its whole log.
WinnerDecides ==
  \A s \in Server : Wins(s) => \A d \in {Win(s)} :
    /\ IsInRange(d) /\ IsDecision(d, log[s], currentTerm[s]) /\ d.length = LastIndex(s)
    /\ Decide(votesGranted[s], CountsBy(d), Dialect.electionQuorum)

\* A leader that may commit i has a quorum of a decision on at least the entries before i.
CounterDecides ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : Counts(s, i) => \A d \in {Count(s, i)} :
    /\ IsInRange(d) /\ IsDecision(d, log[s], currentTerm[s]) /\ i <= d.length + 1
    /\ Decide(HoldersOf(s, i), CountsBy(d), Dialect.commitQuorum)

\* Every election since the start was such a decision.  The entries after it are the leader's own.
WinsWereDecisions ==
  \A t \in Terms : Elected(t) /\ ~WonBefore(t) =>
    /\ IsDecision(winOf[t], termLog[t], t - 1) /\ Past <= winOf[t].length
    /\ \A i \in (winOf[t].length + 1) .. Len(termLog[t]) : termLog[t][i].term = t

\* Its electors were a quorum.
ElectorsDecided ==
  \A t \in Terms : Elected(t) /\ ~WonBefore(t) => Decide(electors[t], CountsBy(winOf[t]), Dialect.electionQuorum)

NewCommits   == {k \in (Past + 1) .. Len(committed) : ~commitOf[k].onAll}
CommitsOnAll == {k \in (Past + 1) .. Len(committed) : commitOf[k].onAll}

\* Every commit by a quorum was such a decision, on a basis that was committed before it.
CommitsWereDecisions ==
  \A k \in NewCommits :
    LET d == commitOf[k].decision  t == committed[k].term
    IN  IsDecision(d, termLog[t], t) /\ d.basis < k /\ commitOf[k].index <= d.length + 1

\* Its holders acknowledged an entry of the leader's term.
CommitsWereAcknowledged ==
  \A k \in NewCommits :
    LET i == commitOf[k].index  t == committed[k].term
    IN  k <= i /\ Proposed(t, i) /\ CommittedBy(i, t) /\ \A v \in commitOf[k].holders : i <= acked[v][t]

\* One of them stores commands.
SomeHolderStoresCommands == \A k \in NewCommits : \E v \in commitOf[k].holders : v \notin WitnessesIn(Dialect)

\* All servers acknowledged each of the other commits.
AllAcknowledged == \A k \in CommitsOnAll, v \in Server : k <= acked[v][committed[k].term]

\* They were a quorum.
HoldersDecided == \A k \in NewCommits : Decide(commitOf[k].holders, CountsBy(commitOf[k].decision), Dialect.commitQuorum)

-----------------------------------------------------------------------------
(* Three pairs of decisions must meet.  Each pair takes the same steps: the two logs hold each  *)
(* other's basis, so the changes see each other, so the configurations are near.               *)

HoldEachOther(d, x, e, y) == Holds(x, e.basis) /\ e.basis <= d.length /\ Holds(y, d.basis) /\ d.basis <= e.length
SeeEachOther(d, e) == \A a \in {ChangeOf(d)}, b \in {ChangeOf(e)} : Sees(a, e.basis) /\ Sees(b, d.basis)

Links(c, a, b) == c.now.index > 0 /\ ((a = c.before /\ b = c.now) \/ (b = c.before /\ a = c.now))

Near(d, e) ==
  \A a \in {CountsBy(d)}, b \in {CountsBy(e)}, x \in {ChangeOf(d)}, y \in {ChangeOf(e)} :
      IF Dialect.electionQuorum # 0 THEN a.voters = Dialect.voters /\ b.voters = Dialect.voters
      ELSE \/ a.voters = b.voters \/ Links(x, a, b) \/ Links(y, a, b)
           \/ a = x.now /\ b = y.now /\ (Competes(x, y) \/ Competes(y, x))

\* If the holders commit by d, and the voters elect by e, then a server is among both.
Share(holders, d, voters, e) ==
  \A a \in {CountsBy(d)}, b \in {CountsBy(e)} :
    Decide(holders, a, Dialect.commitQuorum) /\ Decide(voters, b, Dialect.electionQuorum) => \E v \in voters : v \in holders

\* A leader had what earlier terms committed when it was elected.
WinsHoldCommitted ==
  \A k \in 1 .. Len(committed), u \in Terms :
    committed[k].term < u /\ Elected(u) /\ ~WonBefore(u) => Holds(termLog[u], k) /\ k <= winOf[u].length

(* 1. A leader that may commit an entry, and the first later leader that lacks it *)

\* What that leader relied on was committed by t, or by a leader that still had the entry.
LoserReliedOnKept ==
  \A t \in Terms, i \in Indexes : IsLost(t, i) /\ IsNew(t, i) => \A k \in {winOf[lostIn[t][i]].basis} :
    CommittedBy(k, t) \/ (Proposed(t, i) /\ k < i /\ Holds(termLog[t], k))

\* This will be true of the next one.
WinnerReliesOnKept ==
  \A s \in Server, t \in Terms, i \in Indexes, k \in 1 .. Len(committed) :
    ~IsLost(t, i) /\ ~Has(log[s], t, i) /\ Holds(log[s], k) /\ t >= Start.firstTerm /\ i > Past =>
      CommittedBy(k, t) \/ (Proposed(t, i) /\ k < i /\ Holds(termLog[t], k))

Loser(s, i) == lostIn[currentTerm[s]][i]
CountsLost(s, i) == Counts(s, i) /\ Loser(s, i) # 0

\* The later leader lacks the entry, so its basis comes before that entry.
LoserHolds ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : CountsLost(s, i) => \A d \in {Count(s, i)}, e \in {winOf[Loser(s, i)]} :
    HoldEachOther(d, log[s], e, termLog[Loser(s, i)])

\* So their changes see each other.
LoserSees ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : CountsLost(s, i) => \A d \in {Count(s, i)}, e \in {winOf[Loser(s, i)]} :
    SeeEachOther(d, e)

\* So their configurations are near.
LoserIsNear ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : CountsLost(s, i) => \A d \in {Count(s, i)}, e \in {winOf[Loser(s, i)]} :
    Near(d, e)

\* So their quorums meet.
LoserMeets ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : CountsLost(s, i) => \A d \in {Count(s, i)}, e \in {winOf[Loser(s, i)]} :
    Share(HoldersOf(s, i), d, electors[Loser(s, i)], e)

\* Then an elector acknowledged the entry, which is impossible.
CountedIsNotLost == \A s \in Server : \A i \in 1 .. LastIndex(s) : ~CountsLost(s, i)

\* So all later leaders have what a leader may commit.
LaterLeadersHaveCounted ==
  \A s \in Server, u \in Terms : \A i \in 1 .. LastIndex(s) :
    Counts(s, i) /\ currentTerm[s] <= u /\ Elected(u) => AgreesUpTo(s, u, i)

\* And it does not conflict with what is committed.
CountedFitsCommitted ==
  \A s \in Server : \A i \in 1 .. LastIndex(s) : Counts(s, i) =>
    \A k \in 1 .. Min(i, Len(committed)) : log[s][k] = committed[k].entry

CountsAll(s, i) == role[s] = Leader /\ (refuser[currentTerm[s]] # Nil => i <= matchIndex[s][refuser[currentTerm[s]]])

\* All later leaders also have an entry that all servers hold.
LaterLeadersHaveHeldByAll ==
  \A s \in Server, u \in Terms : \A i \in 1 .. LastIndex(s) :
    CountsAll(s, i) /\ currentTerm[s] <= u /\ Elected(u) => AgreesUpTo(s, u, i)

\* So it does not conflict with what is committed.
HeldByAllFitsCommitted ==
  \A s \in Server : \A i \in 1 .. Min(LastIndex(s), Len(committed)) :
    CountsAll(s, i) => log[s][i] = committed[i].entry

\* Once it is committed, every server keeps it.
AllKeepCommitted == \A k \in CommitsOnAll, v \in Server : HoldsCommitted(v, k)

(* 2. A commit, and a later candidate that may lead, has the commit's basis and lacks its entry *)

Lacks(s, k) == Wins(s) /\ committed[k].term < currentTerm[s] /\ ~Holds(log[s], k)
LacksFirst(s, k) == Lacks(s, k) /\ Holds(log[s], commitOf[k].decision.basis)

\* No leader lacks an entry that was counted.
CommitsAreNotLost == \A k \in NewCommits : lostIn[committed[k].term][commitOf[k].index] = 0

\* So no holder voted for that candidate.
LackerHasNoHolder ==
  \A s \in Server, k \in NewCommits : Lacks(s, k) => \A v \in commitOf[k].holders : v \notin votesGranted[s]

\* The candidate's basis comes before the entry that it lacks.
LackerHolds ==
  \A s \in Server, k \in NewCommits : LacksFirst(s, k) => \A d \in {Win(s)}, e \in {commitOf[k].decision} :
    HoldEachOther(d, log[s], e, termLog[committed[k].term])

\* So their changes see each other.
LackerSees ==
  \A s \in Server, k \in NewCommits : LacksFirst(s, k) => \A d \in {Win(s)}, e \in {commitOf[k].decision} :
    SeeEachOther(d, e)

\* So their configurations are near.
LackerIsNear ==
  \A s \in Server, k \in NewCommits : LacksFirst(s, k) => \A d \in {Win(s)}, e \in {commitOf[k].decision} :
    Near(d, e)

\* So their quorums meet.
LackerMeets ==
  \A s \in Server, k \in NewCommits : LacksFirst(s, k) => \A d \in {Win(s)}, e \in {commitOf[k].decision} :
    Share(commitOf[k].holders, e, votesGranted[s], d)

\* Then a holder voted for it, which is impossible.
WinnerLacksNothingFirst == \A s \in Server, k \in NewCommits : ~LacksFirst(s, k)

\* A candidate that may lead has what was committed at the start.
WinnerHasPast == \A s \in Server : Wins(s) => \A k \in 1 .. Past : Holds(log[s], k)

\* By induction, it lacks nothing that an earlier term committed.
WinnerLacksNothing == \A k \in Indexes : \A s \in Server : k \in 1 .. Len(committed) => ~Lacks(s, k)

(* 3. A candidate that may lead, and a leader of the same term *)

IsRival(s) == Wins(s) /\ Elected(currentTerm[s])

\* The candidate has no new entry of its term.
WinnerHasNoOwnEntry ==
  \A s \in Server : Wins(s) => \A i \in (Past + 1) .. LastIndex(s) : log[s][i].term < currentTerm[s]

\* So each had the other's basis.
RivalHolds ==
  \A s \in Server : IsRival(s) => \A d \in {Win(s)}, e \in {winOf[currentTerm[s]]} :
    HoldEachOther(d, log[s], e, termLog[currentTerm[s]])

\* So their changes see each other.
RivalSees ==
  \A s \in Server : IsRival(s) => \A d \in {Win(s)}, e \in {winOf[currentTerm[s]]} :
    SeeEachOther(d, e)

\* So their configurations are near.
RivalIsNear ==
  \A s \in Server : IsRival(s) => \A d \in {Win(s)}, e \in {winOf[currentTerm[s]]} :
    Near(d, e)

\* Then a server voted for both, which is impossible.
WinnerIsFirst == \A s \in Server : ~IsRival(s)

\* So a new leader has all that is committed up to its term.
WinnerHasCommitted ==
  \A s \in Server, k \in 1 .. Len(committed) :
    Wins(s) /\ committed[k].term <= currentTerm[s] => committed[k].term < currentTerm[s] /\ HoldsCommitted(s, k)

\* The servers that were counted for a commit keep its entry.
HoldersKeepCommitted == \A k \in NewCommits : \A v \in commitOf[k].holders : HoldsCommitted(v, k)
=============================================================================
