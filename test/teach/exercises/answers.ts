/** Answers to the exercises besides the book's. Those in TLA+ are the text after the given `==`. */
import type { Fault } from "../../../src/teach/exercises/check.ts";
import { ALIAS, WITH_RETRIES } from "./own-specs.ts";

export interface Answers {
  readonly right: readonly string[];
  /** With its fault, and a part of the message for the reader. */
  readonly wrong: readonly (readonly [answer: string, fault: Fault, says?: string])[];
}

const tla = String.raw;

export const OTHER_ANSWERS: Readonly<Record<string, Answers>> = {
  // own-spec.test.ts has more.
  13: { right: [WITH_RETRIES], wrong: [[ALIAS, "forbidden", "does not follow from its log"]] },
  "1a": {
    right: [" 8 "],
    wrong: [
      ["7", "different", "more than 7"],
      ["25", "different", "fewer than 25"],
      ["0", "different", "can be {}."],
      ["4", "different", "{s1, s2}, or {s3}."],
    ],
  },
  "1b": {
    right: [
      tla`~\E t \in Server : copy[t] # None`,
      tla`Cardinality({t \in Server : copy[t] \in Value}) = 0`,
      "Init",
    ],
    wrong: [
      ["FALSE", "too-strict", "nothing is ever stored"],
      [tla`\E t \in Server : copy[t] = None`, "unsafe", "Agreement is violated"],
      [tla`Cardinality({t \in Server : copy[t] = None}) = 3`, "too-strict"],
      ["copy' = copy", "forbidden", "describes a step"],
      [tla`Init \/ Cardinality(Server) = 4`, "unsafe"],
      [tla`Init /\ Cardinality(Value) = 2`, "too-strict"],
    ],
  },
  2: {
    right: [
      tla`Cardinality(voters) >= 3 \/ (Big \in voters /\ Cardinality(voters) >= 2)`,
      tla`LET n == Cardinality(voters) IN (IF Big \in voters THEN n + 1 ELSE n) > 2`,
    ],
    wrong: [
      ["Cardinality(voters) >= 3", "too-strict", "hold 3 of the 5 votes"],
      // Each gives the second vote to some server, and so reaches as many states as the right answer.
      [
        tla`Cardinality(voters) + Cardinality(voters \cap {CHOOSE s \in Server : s # Big}) > 2`,
        "too-strict",
      ],
      [
        tla`Cardinality(voters) + Cardinality(voters \cap {CHOOSE s \in Server : TRUE}) > 2`,
        "too-strict",
        "Big is s3",
      ],
      [tla`Big \in voters`, "too-strict"],
      [tla`Big \in voters \/ Cardinality(voters) >= 3`, "unsafe", "OneLeader"],
      ["FALSE", "too-strict"],
      [tla`\A s \in Server : role[s] # "leader"`, "forbidden", "reads role"],
    ],
  },
  3: {
    right: [],
    wrong: [
      ["OneVotePerTerm", "different", "holds in all 939 states"],
      ["OneVotePerTerm", "different", "A server votes only"],
      ["LeaderVotedForItself", "different", "A candidate votes for itself"],
    ],
  },
  4: {
    right: [],
    wrong: [
      ["TermsInOrder", "different", "A leader appends"],
      ["NoEntryFromTheFuture", "different", "A leader writes"],
    ],
  },
  5: {
    right: [
      tla`LET By(F(_)) == F(v) - F(c)  Size(s) == Len(log[s]) IN By(LastTerm) > 0 \/ (By(LastTerm) = 0 /\ By(Size) > 0)`,
      tla`LET last == [s \in Server |-> LastTerm(s)] IN last[v] > last[c] \/ (last[v] = last[c] /\ Len(log[v]) > Len(log[c]))`,
      tla`LET Size(logs, s) == Len(logs[s]) IN LastTerm(v) > LastTerm(c) \/ (LastTerm(v) = LastTerm(c) /\ Size(log, v) > Size(log, c))`,
      "IF LastTerm(v) = LastTerm(c) THEN Len(log[c]) < Len(log[v]) ELSE LastTerm(c) < LastTerm(v)",
      tla`LET best == IF LastTerm(v) > LastTerm(c) THEN v ELSE c IN IF LastTerm(v) # LastTerm(c) THEN LastTerm(best) = LastTerm(v) ELSE Len(log[v]) > Len(log[c])`,
      tla`LET voter == v IN \E s \in {c} : LastTerm(voter) > LastTerm(s) \/ (LastTerm(voter) >= LastTerm(s) /\ Len(log[voter]) > Len(log[s]))`,
    ],
    wrong: [
      [
        tla`LastTerm(v) > LastTerm(c) \/ Len(log[v]) > Len(log[c])`,
        "too-strict",
        "A voter with the log <<1, 1>> rejects a candidate with the log <<2>>.",
      ],
      ["TRUE", "too-strict"],
      ["Len(log[v]) > Len(log[c])", "unsafe"],
      [
        tla`LastTerm(v) > LastTerm(c) \/ (LastTerm(v) = LastTerm(c) /\ Len(log[v]) = Len(log[c]) + 1)`,
        "too-weak",
        "<<1, 1, 1>> accepts a candidate with the log <<1>>",
      ],
      ["~IsUpToDate(c, v)", "forbidden", "uses IsUpToDate"],
      ["Len(log[c]) < Len(committed)", "forbidden", "reads committed"],
      [tla`\E s \in Server : LastTerm(s) > LastTerm(c)`, "forbidden", "reads log of other servers"],
      [
        "3 * LastTerm(v) + Len(log[v]) > 3 * LastTerm(c) + Len(log[c])",
        "too-strict",
        "the last index 5 and the last term 1",
      ],
      ["10 * LastTerm(v) + Len(log[v]) > 10 * LastTerm(c) + Len(log[c])", "too-strict", "made up"],
      [
        tla`LastTerm(v) > LastTerm(c) \/ (LastTerm(v) = LastTerm(c) /\ Len(log[v]) - Len(log[c]) \in 1..3)`,
        "too-weak",
        "the last index 5",
      ],
      [
        tla`LET Some(F(_)) == \E s \in Server : F(s) > F(c) IN Some(LastTerm)`,
        "forbidden",
        "of other servers",
      ],
      [
        tla`LET last == [s \in Server |-> LastTerm(s)] IN \E s \in Server : last[s] > last[c]`,
        "forbidden",
        "of other servers",
      ],
      [tla`LET all == [s \in Server |-> log] IN all[v][v] # all[c][c]`, "too-strict"],
      [
        tla`LET RECURSIVE R(_, _) R(s, n) == IF n = 0 THEN LastTerm(s) ELSE R(CHOOSE x \in Server : TRUE, n - 1) IN R(v, 1) > 0`,
        "forbidden",
        "of other servers",
      ],
    ],
  },
  6: {
    right: [
      tla`IsMajority(Acknowledgers(l, i)) /\ log[l][i] = term[l] - 1`,
      tla`log[l][i] < term[l] /\ Holders(l, i) = Server`,
      "Acknowledgers(l, i) = Server",
      tla`\A s \in Server : Has(s, i, log[l][i])`,
      "Holders(l, Len(log[l])) = Server",
      tla`\A s \in Server : log[s] = log[l]`,
      tla`Holders(l, i) = Server \/ \E j \in (i + 1)..Len(log[l]) : log[l][j] = term[l] /\ IsMajority(Acknowledgers(l, j))`,
    ],
    wrong: [
      ["FALSE", "too-strict", "does not let"],
      ["log[l][i] = term[l]", "too-strict"],
      ["IsMajority(Acknowledgers(l, i))", "unsafe"],
      ["Cardinality(Holders(l, i)) >= 3", "unsafe", "s5"],
      [tla`IsMajority(Holders(l, i)) /\ term[l] = MaxTerm`, "forbidden", "bound of the model"],
      [tla`Holders(l, i) = Server /\ Len(committed) < i`, "forbidden"],
      [tla`IsMajority(Holders(l, i)) /\ log[l][i] = term[l] - 1`, "unsafe", "s5"],
      [tla`IsMajority(Acknowledgers(l, i)) /\ term[l] # 3`, "unsafe"],
      ["5 * Cardinality(Holders(l, i)) > 4 * Cardinality(Server)", "unsafe", "s7"],
      [tla`Holders(l, i) = Server \/ (i > 2 /\ IsMajority(Holders(l, i)))`, "unsafe"],
      [tla`Holders(l, i) = Server /\ Cardinality(Server) % 2 = 1`, "too-strict"],
      [
        tla`Holders(l, i) = Server \/ \E j \in (i + 1)..Len(log[l]) : log[l][j] = term[l] /\ IsMajority(Holders(l, j))`,
        "unsafe",
      ],
      [
        tla`IsMajority(Holders(l, i)) /\ \A s \in Server \ Holders(l, i) : term[s] = term[l] /\ Len(log[s]) < i`,
        "unsafe",
      ],
    ],
  },
  "6b": {
    right: [
      tla`IF role[l] = "leader" THEN Min(OneBack(l, f), Max(lastLogIndex, matchIndex[l][f]) + 1) ELSE nextIndex[l][f]`,
      "matchIndex[l][f] + 1",
      "IF lastLogIndex < matchIndex[l][f] THEN nextIndex[l][f] ELSE Min(OneBack(l, f), lastLogIndex + 1)",
    ],
    wrong: [
      ["OneBack(l, f)", "different", "rejects again"],
      ["1", "too-weak", "must stay above matchIndex"],
      ["Min(nextIndex[l][f] - 1, lastLogIndex + 1)", "too-weak"],
      [
        "Max(matchIndex[l][f] + 1, Min(nextIndex[l][f], lastLogIndex + 1))",
        "different",
        "for ever",
      ],
      ["Min(OneBack(l, f), Len(log[f]) + 1)", "forbidden", "reads log of other servers"],
      [
        "Max(Max(matchIndex[l][f], commitIndex[l]) + 1, Min(nextIndex[l][f] - 1, lastLogIndex + 1))",
        "different",
        "made up",
      ],
      ["Max(matchIndex[l][f], commitIndex[l]) + 1", "different"],
      [
        "Max(matchIndex[l][f] + 1, Min(nextIndex[l][f] - 1, lastLogIndex + 1)) + commitIndex[l] * 1000",
        "too-weak",
      ],
      [
        tla`1 + CHOOSE n \in {matchIndex[l][s] : s \in Server} : \A s \in Server : matchIndex[l][s] <= n`,
        "different",
      ],
      [tla`1 + Cardinality({i \in 1..Len(log[l]) : log[l][i] < term[l] - 1})`, "different"],
      ["Max(matchIndex[l][f] + 1, nextIndex[l][f] - 10)", "different", "rejects again"],
    ],
  },
  7: {
    right: [
      tla`UNCHANGED <<log, term, committed>> /\ role' = [t \in Server |-> IF t = s THEN "follower" ELSE role[t]]`,
      tla`role[s] = "leader" /\ role' = [role EXCEPT ![s] = "follower"] /\ UNCHANGED <<term, log, committed>>`,
    ],
    wrong: [
      ["UNCHANGED <<term, role, log, committed>>", "too-strict", "loses its role"],
      ["FALSE", "too-strict"],
      [
        tla`role' = [t \in Server |-> "follower"] /\ UNCHANGED <<term, log, committed>>`,
        "different",
      ],
      [
        tla`role' = [role EXCEPT ![s] = "follower"] /\ term' = [term EXCEPT ![s] = 0] /\ UNCHANGED <<log, committed>>`,
        "unsafe",
      ],
      [
        tla`role' = [role EXCEPT ![s] = "follower"] /\ log' = [log EXCEPT ![s] = <<>>] /\ committed' = <<>> /\ UNCHANGED term`,
        "different",
      ],
      [
        tla`role' = [role EXCEPT ![s] = "follower"] /\ term' = [term EXCEPT ![s] = @ + 1] /\ UNCHANGED <<log, committed>>`,
        "different",
      ],
      [
        tla`role' = [role EXCEPT ![s] = "follower"] /\ log' = [log EXCEPT ![s] = SubSeq(@, 1, IF Len(@) > 7 THEN 7 ELSE Len(@))] /\ UNCHANGED <<term, committed>>`,
        "different",
      ],
      [
        tla`term[s] < 7 /\ role' = [role EXCEPT ![s] = "follower"] /\ UNCHANGED <<term, log, committed>>`,
        "too-strict",
      ],
    ],
  },
  "7b": {
    right: [
      "next - 1 < snapshotIndex[l]",
      tla`next \in 1..snapshotIndex[l]`,
      "LastIndex(l) - next + 1 > Len(Kept(l))",
      tla`role[l] = "leader" /\ snapshotIndex[l] > 0 /\ ~(next > snapshotIndex[l])`,
    ],
    wrong: [
      ["FALSE", "too-weak", "has deleted"],
      ["next = snapshotIndex[l]", "too-weak"],
      ["next - 1 <= snapshotIndex[l]", "different", "can build"],
      ["next <= commitIndex[l]", "different"],
      ["snapshotIndex[l] > 0", "different"],
      [tla`next <= snapshotIndex[l] \/ Kept(l) = <<>>`, "different"],
      [tla`next <= snapshotIndex[l] /\ next > snapshotIndex[l] - 10`, "too-weak"],
      [tla`\E s \in Server : next <= snapshotIndex[s]`, "forbidden"],
    ],
  },
  "7c": {
    right: [
      "Max(snapshotIndex[f], lastIncludedIndex)",
      "IF lastIncludedIndex <= commitIndex[f] THEN commitIndex[f] ELSE lastIncludedIndex",
      "Min(LastIndex(f), Max(lastIncludedIndex, Max(snapshotIndex[f], commitIndex[f])))",
    ],
    wrong: [
      ["Len(log[f])", "unsafe", "differs from the leader's"],
      ["lastIncludedIndex", "too-strict", "own snapshot"],
      ["commitIndex[f]", "too-strict"],
      ["Max(lastIncludedIndex, commitIndex[f]) + 1", "unsafe"],
      ["lastIncludedIndex + snapshotIndex[f]", "unsafe"],
      [
        "IF LastTerm(f) = term[f] THEN LastIndex(f) ELSE Max(lastIncludedIndex, commitIndex[f])",
        "unsafe",
      ],
      [
        "IF LastTerm(f) = log[f][lastIncludedIndex] THEN LastIndex(f) ELSE Max(lastIncludedIndex, commitIndex[f])",
        "unsafe",
      ],
      [
        'IF role[f] = "leader" THEN LastIndex(f) ELSE Max(lastIncludedIndex, commitIndex[f])',
        "unsafe",
      ],
      ["Max(lastIncludedIndex, Len(committed))", "forbidden"],
      ["Max(lastIncludedIndex, acked[f])", "forbidden"],
    ],
  },
  8: {
    right: ["r = last + 1", "~(r <= last)"],
    wrong: [
      ["FALSE", "unsafe", "ExactlyOnce"],
      ["r >= last", "unsafe"],
      [tla`r > last /\ r < 5`, "unsafe"],
      [tla`r \notin done`, "forbidden", "reads done"],
      ["r = waitingFor", "forbidden"],
      [tla`r \notin (last - 4)..last`, "unsafe", "executed twice"],
      [tla`r > last /\ r < 10`, "unsafe", "never executed"],
    ],
  },
  9: {
    right: [
      tla`MayRead(l) /\ commitIndex[f] >= Len(log[l])`,
      tla`MayRead(l) /\ f \in Holders(l, commitIndex[l]) /\ commitIndex[f] >= commitIndex[l]`,
      tla`MayRead(l) /\ commitIndex[f] = commitIndex[l] /\ term[f] = term[l]`,
      tla`role[l] = "leader" /\ HasCommittedInTerm(l) /\ IsConfirmed(l) /\ ~(commitIndex[f] < commitIndex[l])`,
    ],
    wrong: [
      [tla`MayRead(l) /\ commitIndex[f] >= Len(committed)`, "forbidden", "No server has committed"],
      [
        tla`MayRead(l) /\ \A s \in Server : commitIndex[f] >= commitIndex[s]`,
        "forbidden",
        "of other servers",
      ],
      ["commitIndex[f] >= commitIndex[l]", "unsafe"],
      [tla`MayRead(l) /\ log[f] = log[l]`, "unsafe"],
      [
        tla`role[l] = "leader" /\ IsConfirmed(l) /\ commitIndex[l] > 0 /\ LastTerm(l) = term[l] /\ commitIndex[f] >= commitIndex[l]`,
        "unsafe",
      ],
      [tla`MayRead(l) /\ commitIndex[f] > commitIndex[l]`, "too-strict", "wait"],
      ["FALSE", "too-strict"],
      [tla`MayRead(l) /\ 2 * commitIndex[f] > commitIndex[l]`, "unsafe"],
      [
        tla`role[l] = "leader" /\ HasCommittedInTerm(l) /\ commitIndex[f] >= commitIndex[l] /\ (IsConfirmed(l) \/ Cardinality({s \in Server : term[s] <= term[l]}) >= 3)`,
        "unsafe",
        "s7",
      ],
    ],
  },
  "9b": {
    right: [
      tla`HasLease(l) /\ handedOver[l] < term[l]`,
      tla`lease[l] > 0 /\ ~(handedOver[l] = term[l])`,
    ],
    wrong: [
      ["lease[l] > 0", "unsafe", "NoStaleRead is violated"],
      [tla`role[l] = "leader" /\ handedOver[l] # term[l]`, "unsafe"],
      [tla`HasLease(l) /\ handedOver[l] = 0`, "too-strict", "a lease in term 2"],
      [tla`HasLease(l) /\ (handedOver[l] = 0 \/ term[l] > 1)`, "unsafe"],
      ["FALSE", "too-strict"],
      [tla`HasLease(l) /\ ~IsReplaced(l)`, "forbidden"],
    ],
  },
  10: {
    right: [
      tla`(Cardinality(a) \div 2 + 1) + (Cardinality(b) \div 2 + 1) > Cardinality(a \cup b)`,
      tla`Cardinality((a \cup b) \ (a \cap b)) = 1`,
      tla`Cardinality(a \ b) + Cardinality(b \ a) <= 1 /\ \A p \in Majorities(a), q \in Majorities(b) : p \cap q # {}`,
    ],
    wrong: [
      ["a = b", "too-strict", "does not allow the change"],
      ["FALSE", "too-strict"],
      [tla`a \subseteq b /\ Cardinality(b \ a) <= 1`, "too-strict"],
      [tla`Cardinality(a \ b) + Cardinality(b \ a) <= 2`, "unsafe"],
      [
        tla`Cardinality(a \ b) + Cardinality(b \ a) <= (IF Cardinality(a \cap b) >= 5 THEN 2 ELSE 1)`,
        "unsafe",
        "s7",
      ],
      ["old = new", "forbidden"],
      [
        tla`Cardinality(a \ b) + Cardinality(b \ a) <= 1 /\ Cardinality(b) <= 5`,
        "too-strict",
        "s6",
      ],
      [
        tla`LET d == Cardinality(a \ b) + Cardinality(b \ a) IN d <= 1 \/ 4 * d <= Cardinality(a)`,
        "unsafe",
        "{s1, s2, s3, s4, s5} and the new majority {s6, s7, s8, s9}",
      ],
    ],
  },
  "10b": {
    right: [
      "m.round >= round[c]",
      tla`m.term = term[c] /\ m.round = round[c] /\ m.from \notin preVotes[c]`,
    ],
    wrong: [
      ["TRUE", "unsafe", "ElectionHasCause is violated"],
      ["m.round >= round[c] - 1", "unsafe"],
      [tla`m.round > 1 \/ round[c] = 1`, "unsafe"],
      ["round[c] = 1", "too-strict", "has said yes since s3 last asked"],
      ["FALSE", "too-strict"],
      ["~hasLeader[m.from]", "too-strict"],
      [tla`m.from \in lacked`, "forbidden"],
    ],
  },
  11: {
    right: [
      tla`Agreement /\ (copy[Leader] = None => \A s \in Server : copy[s] = None)`,
      tla`Cardinality(down) <= 1 /\ \A s \in Server : copy[s] \in {None, copy[Leader]}`,
    ],
    wrong: [
      ["TRUE", "too-weak", "does not imply Agreement"],
      ["FALSE", "too-strict"],
      [tla`\A s \in Server : copy[s] = None`, "too-strict", "a state that the design reaches"],
      [tla`\A s \in Server : copy[s] # None => copy[Leader] # None`, "too-weak"],
      [
        tla`Agreement /\ (down = {} => \A s \in Server : copy[s] \in {None, copy[Leader]})`,
        "too-weak",
        "not inductive",
      ],
      [
        tla`Cardinality(down) <= 1 => \A s \in Server : copy[s] \in {None, copy[Leader]}`,
        "too-weak",
        "does not imply Agreement",
      ],
    ],
  },
  12: {
    right: [],
    wrong: [
      ["VoteIsFree", "different", "line 5"],
      ["TermIsStale", "different"],
      ["IsMajority", "different"],
      ["ResponseIsOfThisTerm", "different", 'votesGranted[s1] is ["s1","s2"] in the trace'],
    ],
  },
};
