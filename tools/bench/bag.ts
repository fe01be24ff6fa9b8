/** A spec whose network is a bag of messages, as in most published specs of Raft, beside TLC. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { modelFromFiles } from "../../src/cli/model/custom.ts";
import { locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import type { Benchmark } from "./benchmark.ts";
import { compareEngines } from "./explore.ts";

/** A message stays in the bag with a count of 0, so almost each state has a bag of its own. */
const MODULE = String.raw`---- MODULE BagElections ----
EXTENDS Naturals, FiniteSets, TLC
CONSTANTS Server, Nobody, MaxElections, MaxMessages
VARIABLES messages, term, role, votedFor, votes, elections

Message(type, from, to, value) ==
  [type |-> type, term |-> term[from], from |-> from, to |-> to, value |-> value]
With(m, bag) == IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = @ + 1] ELSE bag @@ (m :> 1)
SendOnce(all) ==
  /\ \A m \in all : m \notin DOMAIN messages
  /\ messages' = messages @@ [m \in all |-> 1]
Discard(m) == messages' = [messages EXCEPT ![m] = @ - 1]
Reply(response, m) == messages' = With(response, [messages EXCEPT ![m] = @ - 1])
Arrives(m, type) == messages[m] > 0 /\ m.type = type /\ m.term = term[m.to]

Init ==
  /\ messages = <<>> /\ elections = 0
  /\ term = [s \in Server |-> 0] /\ role = [s \in Server |-> "follower"]
  /\ votedFor = [s \in Server |-> Nobody] /\ votes = [s \in Server |-> {}]

Campaign(s) ==
  /\ elections < MaxElections /\ role[s] # "leader" /\ elections' = elections + 1
  /\ term' = [term EXCEPT ![s] = @ + 1] /\ role' = [role EXCEPT ![s] = "candidate"]
  /\ votedFor' = [votedFor EXCEPT ![s] = s] /\ votes' = [votes EXCEPT ![s] = {s}]
  /\ SendOnce({[Message("ask", s, p, TRUE) EXCEPT !.term = @ + 1] : p \in Server \ {s}})

Lead(s) ==
  /\ role[s] = "candidate" /\ 2 * Cardinality(votes[s]) > Cardinality(Server)
  /\ role' = [role EXCEPT ![s] = "leader"]
  /\ SendOnce({Message("heartbeat", s, p, TRUE) : p \in Server \ {s}})
  /\ UNCHANGED <<term, votedFor, votes, elections>>

UpdateTerm == \E m \in DOMAIN messages :
  /\ messages[m] > 0 /\ m.term > term[m.to]
  /\ term' = [term EXCEPT ![m.to] = m.term] /\ role' = [role EXCEPT ![m.to] = "follower"]
  /\ votedFor' = [votedFor EXCEPT ![m.to] = Nobody]
  /\ UNCHANGED <<messages, votes, elections>>

Vote == \E m \in DOMAIN messages :
  /\ Arrives(m, "ask")
  /\ LET grants == votedFor[m.to] \in {Nobody, m.from}
     IN /\ votedFor' = [votedFor EXCEPT ![m.to] = IF grants THEN m.from ELSE @]
        /\ Reply(Message("vote", m.to, m.from, grants), m)
  /\ UNCHANGED <<term, role, votes, elections>>

Count == \E m \in DOMAIN messages :
  /\ Arrives(m, "vote") /\ Discard(m)
  /\ votes' = [votes EXCEPT ![m.to] = IF m.value THEN @ \cup {m.from} ELSE @]
  /\ UNCHANGED <<term, role, votedFor, elections>>

Follow == \E m \in DOMAIN messages :
  /\ Arrives(m, "heartbeat") /\ Reply(Message("alive", m.to, m.from, TRUE), m)
  /\ role' = [role EXCEPT ![m.to] = "follower"]
  /\ UNCHANGED <<term, votedFor, votes, elections>>

Hear == \E m \in DOMAIN messages :
  Arrives(m, "alive") /\ Discard(m) /\ UNCHANGED <<term, role, votedFor, votes, elections>>

Next == (\E s \in Server : Campaign(s) \/ Lead(s)) \/ UpdateTerm \/ Vote \/ Count \/ Follow \/ Hear

FewMessages == Cardinality(DOMAIN messages) <= MaxMessages
OneLeader == \A s, p \in Server : role[s] = "leader" /\ role[p] = "leader" /\ term[s] = term[p] => s = p
====
`;

function configurationOf(messages: number): string {
  return `CONSTANTS Server = {s1, s2, s3} Nobody = Nobody MaxElections = 3 MaxMessages = ${messages}
INIT Init NEXT Next CONSTRAINT FewMessages INVARIANT OneLeader CHECK_DEADLOCK FALSE
`;
}

export const bagBenchmark: Benchmark = {
  name: "bag",
  summary: "a spec with a bag of messages, compiled and by TLC with one worker",
  isOnRequest: true,
  async measure(bench) {
    const name = "BagElections";
    const words = [join(bench.folder, `${name}.tla`), join(bench.folder, `${name}.cfg`)] as const;
    writeFileSync(words[0], MODULE);
    writeFileSync(words[1], configurationOf(bench.isSmall ? 6 : 12));
    const checker = await locateModelChecker(process.env, bench.progress);
    return await compareEngines({ ...modelFromFiles(words), name, words }, checker, bench);
  },
};
