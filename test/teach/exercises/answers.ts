/** Answers to the exercises besides the book's. Those in TLA+ are the text after the given `==`. */
import type { Fault } from "../../../src/teach/exercises/judge.ts";

export interface Answers {
  readonly right: readonly string[];
  /** With its fault, and a part of what the reader is told. */
  readonly wrong: readonly (readonly [answer: string, fault: Fault, says?: string])[];
}

const tla = String.raw;

export const OTHER_ANSWERS: Readonly<Record<string, Answers>> = {
  "1a": {
    right: [" 8 "],
    wrong: [
      ["7", "different", "more than 7"],
      ["25", "different", "fewer than 25"],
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
      ["LeaderVotedForItself", "different"],
    ],
  },
  4: {
    right: [],
    wrong: [
      ["TermsInOrder", "different"],
      ["NoEntryFromTheFuture", "different"],
    ],
  },
  5: {
    right: [
      "IF LastTerm(v) = LastTerm(c) THEN Len(log[c]) < Len(log[v]) ELSE LastTerm(c) < LastTerm(v)",
      tla`LET voter == v IN \E s \in {c} : LastTerm(voter) > LastTerm(s) \/ (LastTerm(voter) >= LastTerm(s) /\ Len(log[voter]) > Len(log[s]))`,
    ],
    wrong: [
      [
        tla`LastTerm(v) > LastTerm(c) \/ Len(log[v]) > Len(log[c])`,
        "too-strict",
        "A voter with the log <<1, 1>> refuses a candidate with the log <<2>>.",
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
    ],
  },
  6: {
    right: [
      tla`log[l][i] < term[l] /\ Holders(l, i) = Server`,
      "Acknowledgers(l, i) = Server",
      tla`\A s \in Server : Has(s, i, log[l][i])`,
    ],
    wrong: [
      ["FALSE", "too-strict", "does not let"],
      ["log[l][i] = term[l]", "too-strict"],
      ["IsMajority(Acknowledgers(l, i))", "unsafe"],
      ["Cardinality(Holders(l, i)) >= 3", "unsafe", "s5"],
      [tla`IsMajority(Holders(l, i)) /\ term[l] = MaxTerm`, "forbidden", "bound of the model"],
      [tla`Holders(l, i) = Server /\ Len(committed) < i`, "forbidden"],
    ],
  },
  "6b": {
    right: [
      "matchIndex[l][f] + 1",
      "IF lastLogIndex < matchIndex[l][f] THEN nextIndex[l][f] ELSE Min(OneBack(l, f), lastLogIndex + 1)",
    ],
    wrong: [
      ["OneBack(l, f)", "different", "refuses again"],
      ["1", "too-weak", "must stay above matchIndex"],
      ["Min(nextIndex[l][f] - 1, lastLogIndex + 1)", "too-weak"],
      [
        "Max(matchIndex[l][f] + 1, Min(nextIndex[l][f], lastLogIndex + 1))",
        "different",
        "for ever",
      ],
      ["Min(OneBack(l, f), Len(log[f]) + 1)", "forbidden", "reads log of other servers"],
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
    ],
  },
  9: {
    right: [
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
      [tla`MayRead(l) /\ commitIndex[f] > commitIndex[l]`, "too-strict", "wait"],
      ["FALSE", "too-strict"],
    ],
  },
  10: {
    right: [
      tla`(Cardinality(a) \div 2 + 1) + (Cardinality(b) \div 2 + 1) > Cardinality(a \cup b)`,
      tla`Cardinality((a \cup b) \ (a \cap b)) = 1`,
    ],
    wrong: [
      ["a = b", "too-strict", "refuses the change"],
      ["FALSE", "too-strict"],
      [tla`a \subseteq b /\ Cardinality(b \ a) <= 1`, "too-strict"],
      [tla`Cardinality(a \ b) + Cardinality(b \ a) <= 2`, "unsafe"],
      [
        tla`Cardinality(a \ b) + Cardinality(b \ a) <= (IF Cardinality(a \cap b) >= 5 THEN 2 ELSE 1)`,
        "unsafe",
        "s7",
      ],
      ["old = new", "forbidden"],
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
    ],
  },
  12: {
    right: [],
    wrong: [
      ["VoteIsFree", "different", "line 5"],
      ["TermIsStale", "different"],
      ["IsMajority", "different"],
    ],
  },
};
