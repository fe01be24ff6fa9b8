---- MODULE LostMembers ----
EXTENDS Writes
CONSTANT Founder

\* The founder begins as the only member. Its first entry makes all servers members.
ElectAlone ==
  /\ log[Founder] = <<>> /\ term[Founder] < MaxTerm
  /\ term' = [term EXCEPT ![Founder] = @ + 1]
  /\ role' = [role EXCEPT ![Founder] = "leader"]
  /\ acked' = Each(0)
  /\ UNCHANGED <<log, committed, snapshotIndex>>

ElectMember == NewLeader /\ \A s \in Server : role'[s] = "leader" /\ term'[s] > term[s] => log[s] # <<>>

DeleteBeforeSnapshot(l, f, n) == SendsSnapshot(l, f, n) /\ CrashWith(l, f, <<>>)

MembersNext ==
  \/ ElectAlone
  \/ ElectMember
  \/ \E l \in Server : LeaderWrites(l)
  \/ \E l \in Server, i \in 1..MaxLen : LeaderCommits(l, i)
  \/ \E l, f \in Server, n \in 1..MaxLen : FollowerAppends(l, f, n)

LostMembersNext ==
  MembersNext \/ \E l, f \in Server, n \in 1..MaxLen : DeleteBeforeSnapshot(l, f, n)

\* The same servers, with crashes in the safe order.
KeptMembersNext ==
  MembersNext \/ \E l, f \in Server, n \in 1..MaxLen : CrashInSafeOrder(l, f, n)
====
