------------------------- MODULE PowerLossSituations -------------------------
(***************************************************************************)
(* Steps that the rules for disks allow, and the book's order does not.    *)
(***************************************************************************)
EXTENDS MCPowerLoss

\* A server asks for votes in a term that is not on its disk.
AsksBeforeItsWrite == \E s \in Server : ~CampaignIsStored(disk'[s], promises'[s])

\* A disk has an entry of a later term than its own.
StoresEntryBeforeTerm == \E s \in Server : ~TermCoversLog(disk'[s])

\* A leader commits an entry that is not on its own disk.
CommitsBeforeOwnWrite ==
  \E c \in committed' \ committed, e \in elections : e.term = c.term /\ ~(c.log \subseteq disk[e.leader].log)

\* A later leader ends a promise.
PromiseEnds == \E s \in Server : ~(promises[s].log \subseteq promises'[s].log)

=============================================================================
