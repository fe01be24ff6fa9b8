------------------------------- MODULE Outcome -------------------------------
(***************************************************************************)
(* What the invariant check requires of a handler trace.  These properties *)
(* speak only of the logged values.  They know no message and no rule of   *)
(* Raft, so they hold for every safe design, and find only harm that has   *)
(* happened.                                                               *)
(*                                                                         *)
(* A trace t is a sequence of lines in the order of time.  Here each line  *)
(* has every field, and its log begins at index 1:                         *)
(*                                                                         *)
(*   server, term, isLeader, isRestart, isWitness                          *)
(*   isInitial the line logs a state from before the first request         *)
(*   commitIndex, lastApplied                                              *)
(*   digest    of the state machine, after lastApplied                     *)
(*   log       a sequence of [term, commands].  A batch has several        *)
(*             commands.  An empty entry has none, and so has a change of  *)
(*             the members.                                                *)
(*   applied   the `commands` of the entries that the call applied         *)
(*   snapshot  only if the call loads a received snapshot after those      *)
(*             entries: its last index                                     *)
(*   asked     a set of [id, command, hasSerial]; a read has the command   *)
(*             Empty.  A command with a serial number names its client.    *)
(*   answered  a set of [id, index, isRefused]                             *)
(*                                                                         *)
(* trace-check/violations/invariants checks the same line by line.  If a   *)
(* real trace lacks a field, it fails only if no value of that field fits. *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

\* The command of a read.
Empty == ""

Lines(t) == 1 .. Len(t)

\* Since its last start, the server of line k has answered at this index or above, in a term that it
\* has led.  Another server may only pass the leader's answer on, and still have old entries.
IsAnswered(t, k, index) ==
  LET own == {j \in 1 .. k : t[j].server = t[k].server}
  IN  \E j \in own :
        /\ \E a \in t[j].answered : ~a.isRefused /\ index <= a.index
        /\ \E led \in own : led <= j /\ t[led].isLeader /\ t[led].term = t[j].term
        /\ \A later \in own : later > j => ~t[later].isRestart

\* Every [index, entry] that a line shows as committed, applied or answered.  Of a witness only the
\* term counts.
Committed(t) ==
  UNION {{[index |-> i, entry |-> t[k].log[i], isWhole |-> ~t[k].isWitness] :
            i \in {j \in 1 .. Len(t[k].log) :
                     j <= t[k].commitIndex \/ j <= t[k].lastApplied \/ IsAnswered(t, k, j)}} : k \in Lines(t)}

OneLeaderPerTerm(t) ==
  \A j, k \in Lines(t) : t[j].isLeader /\ t[k].isLeader /\ t[j].term = t[k].term => t[j].server = t[k].server

OneEntryPerIndex(t) ==
  \A a, b \in Committed(t) :
    a.index = b.index => a.entry.term = b.entry.term /\ (a.isWhole /\ b.isWhole => a.entry = b.entry)

\* Line j is of a leader, and raises its commitIndex.  Any other server may have learned its
\* commitIndex from a later term than its own.
LeaderCommits(t, j) ==
  LET own == {n \in 1 .. (j - 1) : t[n].server = t[j].server}
  IN  /\ t[j].isLeader
      /\ \A n \in own : (\A other \in own : other <= n) => t[n].commitIndex < t[j].commitIndex

\* The leader of a later term has what a leader has committed.  A stale leader of an earlier term need
\* not.  Nor need the same server: a sole voter may commit in memory, and crash before anybody knows.
\* A safe design may fetch the entries after its election, so a leader counts once it has appended.
LaterLeadersHaveCommitted(t) ==
  \A j \in {n \in Lines(t) : LeaderCommits(t, n)} : \A k \in (j + 1) .. Len(t) :
    (/\ t[k].isLeader /\ ~t[k].isInitial /\ t[k].term > t[j].term /\ t[k].server # t[j].server
     /\ t[k].log # <<>> /\ t[k].log[Len(t[k].log)].term = t[k].term) =>
      \A i \in 1 .. Len(t[j].log) :
        i <= t[j].commitIndex => i <= Len(t[k].log) /\ t[k].log[i].term = t[j].log[i].term

-----------------------------------------------------------------------------
(* State machines *)

\* An entry before i has this command, which has a serial number.  A table of sessions may drop it.
IsRetry(t, log, i, command) ==
  /\ \E j \in 1 .. (i - 1) : \E n \in 1 .. Len(log[j].commands) : log[j].commands[n] = command
  /\ \E k \in Lines(t) : \E a \in t[k].asked : a.hasSerial /\ a.command = command

\* The first n commands of entry i, one by one, with or without each retry.
RECURSIVE OneByOne(_, _, _, _)
OneByOne(t, log, i, n) ==
  IF n = 0 THEN {<<>>}
  ELSE LET before  == OneByOne(t, log, i, n - 1)
           command == log[i].commands[n]
       IN  {Append(list, <<command>>) : list \in before}
             \cup (IF IsRetry(t, log, i, command) THEN before ELSE {})

\* How a list may show an entry: whole, or command by command.
Listings(t, log, i) ==
  LET commands == log[i].commands
  IN  IF commands = <<>> THEN {<<>>}
      ELSE {<<commands>>} \cup OneByOne(t, log, i, Len(commands))

\* The lists that show the entries after `from`, up to `to`.
RECURSIVE Lists(_, _, _, _)
Lists(t, log, from, to) ==
  IF to <= from THEN {<<>>} ELSE {a \o b : a \in Lists(t, log, from, to - 1), b \in Listings(t, log, to)}

\* The lastApplied of the server's line before line k.
AppliedBefore(t, k) ==
  LET own == {j \in 1 .. (k - 1) : t[j].server = t[k].server}
  IN  IF own = {} THEN 0 ELSE t[CHOOSE j \in own : \A other \in own : other <= j].lastApplied

\* No command is skipped, repeated or reordered.  A restart may take a state machine back, never ahead.
\* A call may apply some entries, and then load a snapshot that has the others.
AppliedInOrder(t) ==
  \A k \in {j \in Lines(t) : ~t[j].isWitness} :
    \E from \in (IF t[k].isRestart THEN 0 ELSE AppliedBefore(t, k)) .. AppliedBefore(t, k) :
      \/ t[k].applied \in Lists(t, t[k].log, from, t[k].lastApplied)
      \/ /\ "snapshot" \in DOMAIN t[k] /\ t[k].snapshot = t[k].lastApplied
         /\ \E to \in from .. t[k].lastApplied : t[k].applied \in Lists(t, t[k].log, from, to)

\* This finds a wrong snapshot, and a command that is not deterministic.
\* A program may never set lastApplied.  So index 0 counts only if some line has a higher one.
OneStatePerIndex(t) ==
  LET lines == {n \in Lines(t) : ~t[n].isWitness}
  IN  (\E n \in lines : t[n].lastApplied > 0) =>
        \A j, k \in lines : t[j].lastApplied = t[k].lastApplied => t[j].digest = t[k].digest

-----------------------------------------------------------------------------
(* Clients.  An id that is asked again is a retry of the same request.  So is a command that has *)
(* a serial number, under any id (section 8 of the paper).                                       *)

Asks(t) ==
  UNION {{[line |-> k, id |-> a.id, command |-> a.command, hasSerial |-> a.hasSerial,
           request |-> IF a.hasSerial THEN a.command ELSE a.id] : a \in t[k].asked} : k \in Lines(t)}

\* Each answer, with its request, the command of that, and the line on which it began.
Answers(t) ==
  LET asks == Asks(t)
      Began(request) == LET lines == {a.line : a \in {b \in asks : b.request = request}}
                        IN  CHOOSE k \in lines : \A other \in lines : k <= other
  IN  UNION {{[line |-> k, id |-> p[1].id, index |-> p[1].index, isRefused |-> p[1].isRefused,
               request |-> p[2].request, command |-> p[2].command, began |-> Began(p[2].request)] :
                p \in {q \in t[k].answered \X asks : q[1].id = q[2].id}} : k \in Lines(t)}

Served(t)       == {a \in Answers(t) : ~a.isRefused}
Acknowledged(t) == {a \in Served(t) : a.command # Empty}
Reads(t)        == Served(t) \ Acknowledged(t)

Copies(commands, command) == Cardinality({i \in 1 .. Len(commands) : commands[i] = command})

\* Every [index, commands] that a line logs as committed.
Shown(t) == {[index |-> c.index, commands |-> c.entry.commands] : c \in {w \in Committed(t) : w.isWhole}}

\* Also the commands that were acknowledged to clients, where no line logs the entry.
Decided(t) ==
  LET shown == Shown(t)
  IN  shown \cup {[index |-> a.index, commands |-> <<a.command>>] :
                    a \in {b \in Acknowledged(t) : \A d \in shown : d.index # b.index}}

\* The entry has a copy of the command for each request, and comes after all that was answered before
\* the request began.  Without a serial number each entry runs, so each needs an attempt of its own.
\* But a server that does not lead forwards a request, and a network may repeat that message.
AcknowledgedIsCommitted(t) ==
  LET acknowledged == Acknowledged(t)
      decided      == Decided(t)
      served       == Served(t)
      asks         == Asks(t)
  IN  \A a \in acknowledged :
        LET requests == {b.request : b \in {c \in acknowledged : c.index = a.index /\ c.command = a.command}}
            indexes  == {b.index : b \in {c \in acknowledged : c.request = a.request}}
            attempts == {b \in asks : b.request = a.request}
        IN  /\ (\A b \in attempts : ~b.hasSerial /\ t[b.line].isLeader)
                 => Cardinality(indexes) <= Cardinality(attempts)
            /\ \A d \in decided : d.index = a.index => Cardinality(requests) <= Copies(d.commands, a.command)
            /\ \A b \in served : b.line < a.began => b.index < a.index

\* The entry at a committed index was in a log before the trace began, so no request has caused it.
IsFromBefore(t, i) ==
  \E k \in Lines(t) : /\ t[k].isInitial /\ i <= Len(t[k].log)
                      /\ \E c \in Committed(t) : c.index = i /\ c.entry = t[k].log[i]

\* A rejection is about one attempt.  A command may run as long as another attempt is not rejected.
\* An acknowledged request has run, even if another request has an equal command.
RefusedNeverRuns(t) ==
  LET asks     == Asks(t)
      refusals == {a \in Answers(t) : a.isRefused}
      MayRun(attempts, refused) == refused # {} => Cardinality(refused) < Cardinality(attempts)
  IN  /\ \A d \in Decided(t) : \A i \in 1 .. Len(d.commands) :
           \/ MayRun({a \in asks : a.command = d.commands[i]}, {a \in refusals : a.command = d.commands[i]})
           \/ IsFromBefore(t, d.index)
      /\ \A b \in Acknowledged(t) :
           MayRun({a \in asks : a.request = b.request}, {a \in refusals : a.request = b.request})

HasNoCommand(decided, indexes) == \A d \in decided : d.index \in indexes => d.commands = <<>>

\* A read may be behind an earlier answer only by entries without a command.
ReadsAreFresh(t) ==
  LET decided == Decided(t)
  IN  \A r \in Reads(t), b \in Served(t) : b.line < r.began => HasNoCommand(decided, (r.index + 1) .. b.index)

\* So may its state machine be behind the read.  A witness has applied no command.
ReadsAreApplied(t) ==
  \A r \in Reads(t) :
    LET applied == IF t[r.line].isWitness THEN 0 ELSE t[r.line].lastApplied
    IN  HasNoCommand(Decided(t), (applied + 1) .. r.index)

\* A message may still bring a lost entry back, so this is required only of a whole trace.  A server
\* that has the last acknowledged entry has the earlier ones too, or OneEntryPerIndex is soon false.
AcknowledgedIsKept(t) ==
  LET acknowledged == Acknowledged(t)
      lasts        == {k \in Lines(t) : \A j \in (k + 1) .. Len(t) : t[j].server # t[k].server}
      IsAsShown(entry, i) ==
        /\ \A c \in Committed(t) : c.index = i => c.entry.term = entry.term
        /\ \A d \in Decided(t) : d.index = i => d.commands = entry.commands
  IN  \A a \in acknowledged :
        (\A b \in acknowledged : b.index <= a.index) =>
          \E k \in lasts : ~t[k].isWitness /\ a.index <= Len(t[k].log) /\ IsAsShown(t[k].log[a.index], a.index)

-----------------------------------------------------------------------------
\* The properties that are false.  The check fails at the first line after which there is one.
Violated(t) ==
  LET If(holds, name) == IF holds THEN {} ELSE {name}
  IN  If(OneLeaderPerTerm(t), "OneLeaderPerTerm") \cup If(OneEntryPerIndex(t), "OneEntryPerIndex")
        \cup If(AppliedInOrder(t), "AppliedInOrder") \cup If(AcknowledgedIsCommitted(t), "AcknowledgedIsCommitted")
        \cup If(RefusedNeverRuns(t), "RefusedNeverRuns") \cup If(ReadsAreFresh(t), "ReadsAreFresh")
        \cup If(ReadsAreApplied(t), "ReadsAreApplied") \cup If(OneStatePerIndex(t), "OneStatePerIndex")

\* If no line has failed, these are the properties that are false at the end of the trace.
\* A leader without a committed entry has the name that it has in Wire.tla.  It waits for the end,
\* so that it hides no other harm.
ViolatedAtEnd(t) ==
  (IF AcknowledgedIsKept(t) THEN {} ELSE {"AcknowledgedIsKept"})
    \cup (IF LaterLeadersHaveCommitted(t) THEN {} ELSE {"OneEntryPerIndex"})
=============================================================================
