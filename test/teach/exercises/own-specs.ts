/** Right answers to exercise 13 that share only the chapter's names with the book's answer. */
const tla = String.raw;

/** State in variables, a network that consumes and loses messages, retries, and a clean-up at A. */
export const WITH_RETRIES = tla`------------- MODULE Handover -------------
EXTENDS Naturals, Sequences
VARIABLES entries, status, store, network
vars == <<entries, status, store, network>>
Groups == {"A", "B"}
MaxWrites == 3

Init ==
  /\ entries = [g \in Groups |-> <<>>]
  /\ status = [A |-> "serving", B |-> "absent"]
  /\ store = [g \in Groups |-> 0]
  /\ network = {}

Propose(g, e) == entries' = [entries EXCEPT ![g] = Append(@, e)]

Put(g) ==
  /\ status[g] = "serving"
  /\ store[g] < MaxWrites
  /\ Propose(g, [op |-> "put"])
  /\ store' = [store EXCEPT ![g] = @ + 1]
  /\ UNCHANGED <<status, network>>

Seal ==
  /\ status["A"] = "serving"
  /\ Propose("A", [op |-> "seal"])
  /\ status' = [status EXCEPT !["A"] = "sealed"]
  /\ UNCHANGED <<store, network>>

Offer ==
  /\ status["A"] = "sealed"
  /\ network' = network \cup {[kind |-> "offer", from |-> "A", to |-> "B", n |-> store["A"]]}
  /\ UNCHANGED <<entries, status, store>>

Adopt(m) ==
  /\ m.kind = "offer"
  /\ IF status["B"] = "absent"
     THEN /\ Propose("B", [op |-> "adopt", n |-> m.n])
          /\ status' = [status EXCEPT !["B"] = "serving"]
          /\ store' = [store EXCEPT !["B"] = m.n]
     ELSE UNCHANGED <<entries, status, store>>
  /\ network' = (network \ {m}) \cup {[kind |-> "ack", from |-> "B", to |-> "A"]}

Drop(m) ==
  /\ m.kind = "ack" /\ status["A"] = "sealed"
  /\ Propose("A", [op |-> "drop"])
  /\ status' = [status EXCEPT !["A"] = "absent"]
  /\ store' = [store EXCEPT !["A"] = 0]
  /\ network' = network \ {m}

Lose(m) == network' = network \ {m} /\ UNCHANGED <<entries, status, store>>

Next == Seal \/ Offer \/ (\E g \in Groups : Put(g)) \/ \E m \in network : Adopt(m) \/ Drop(m) \/ Lose(m)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

Log(g) == entries[g]
Serves(g) == status[g] = "serving"
Data(g) == store[g]
===========================================
`;

/** B pulls each entry of A's log while A still serves. A recursion gives the state. */
export const STREAMING = tla`---- MODULE Shard ----
EXTENDS Integers, Sequences
VARIABLES source, target, network

RECURSIVE Count(_, _)
Count(q, x) == IF q = <<>> THEN 0 ELSE (IF Head(q) = x THEN 1 ELSE 0) + Count(Tail(q), x)

Log(group) == IF group = "A" THEN source ELSE target
Data(group) == Count(Log(group), "inc")
Serves(group) == Count(Log(group), "switch") = IF group = "A" THEN 0 ELSE 1

Init == source = <<>> /\ target = <<>> /\ network = {}

IncA == Serves("A") /\ Data("A") < 3 /\ source' = Append(source, "inc") /\ UNCHANGED <<target, network>>
IncB == Serves("B") /\ Data("B") < 3 /\ target' = Append(target, "inc") /\ UNCHANGED <<source, network>>
Switch == Serves("A") /\ source' = Append(source, "switch") /\ UNCHANGED <<target, network>>
Pull == ~Serves("B") /\ network' = network \cup {<<"pull", Len(target) + 1, "">>} /\ UNCHANGED <<source, target>>
Answer ==
  \E m \in network :
    /\ m[1] = "pull" /\ m[2] <= Len(source)
    /\ network' = network \cup {<<"entry", m[2], source[m[2]]>>}
    /\ UNCHANGED <<source, target>>
Store ==
  \E m \in network :
    /\ m[1] = "entry" /\ m[2] = Len(target) + 1
    /\ target' = Append(target, m[3])
    /\ UNCHANGED <<source, network>>

Next == IncA \/ IncB \/ Switch \/ Pull \/ Answer \/ Store
====`;

/** Shard.tla with the chapter's names around it. */
export const ALIAS = tla`---- MODULE Move ----
EXTENDS Integers
VARIABLES owners, counter, network
S == INSTANCE Shard
Init == S!Init /\ network = {}
Next == S!Next /\ counter' <= 2 /\ UNCHANGED network
Log(g) == <<>>
Serves(g) == g \in owners
Data(g) == counter
====`;
