----------------------- MODULE RaftMembershipHistory ------------------------
(***************************************************************************)
(* The configurations that leaders appended, beside the logs.  A trace has *)
(* numbers in place of commands, also of those that are configurations:    *)
(* here is what each of them says.                                         *)
(***************************************************************************)
EXTENDS RaftMembership

VARIABLE
  configurations  \* the set of all [index, entry, configuration]

HistoryInit == configurations = {}

\* For ConfigurationIndexes and ConfigurationAt: an entry is known by its index and its term, so
\* that only those are looked at which are known to be configurations, and not the whole log.
StandsIn(entries, appended) ==
  appended.index <= Len(entries) /\ entries[appended.index] = appended.entry

KnownConfigurationIndexes(entries) ==
  {appended.index : appended \in {each \in configurations : StandsIn(entries, each)}}

KnownConfigurationAt(entries, index) ==
  IF index = 0 THEN InitialConfiguration
  ELSE (CHOOSE appended \in configurations :
          appended.index = index /\ appended.entry = entries[index]).configuration

\* The history, once the leader s has appended the command, which is a configuration.
ConfigurationsAfter(s, command, configuration) ==
  configurations \cup {[index         |-> LastIndex(s) + 1,
                        entry         |-> [term |-> currentTerm[s], command |-> command],
                        configuration |-> configuration]}

\* What is left of the rule ConfigurationOf where it is forgotten: a configuration survives the
\* truncation of its entry.  Which ones s has had no state says: it is the latest of all.
ForgottenConfigurationOf(s) ==
  IF configurations = {} THEN InitialConfiguration
  ELSE (CHOOSE last \in configurations :
          \A each \in configurations :
            \/ each.entry.term < last.entry.term
            \/ each.entry.term = last.entry.term /\ each.index <= last.index).configuration

=============================================================================
