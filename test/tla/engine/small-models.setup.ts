import type { Explored } from "./explored.ts";
import { LATE_READS } from "./late-reads.ts";
import type { Case } from "./small-models.ts";

export const INV = "INVARIANT Inv";
const ZERO = "Init == x = 0\n";
export const STILL = `${ZERO}Next == x' = x\n`;
const INNER = "Inner(B) == B /\\ x' = 1\n";
const BOTH = "x = 0 \\/ x < 5";

export const CASES: readonly Case[] = [
  {
    name: "the test of a SortSeq appends to the sequence",
    text: String.raw`Init == x = Append(<<2>>, 1)
      Next == x' = x
      Inv == SortSeq(x, LAMBDA a, b : Len(Append(x, 0)) > 0 /\ a < b) = <<1, 2>>`,
    settings: INV,
    tlc: "pass 2",
  },
  {
    name: "the test of a SelectSeq appends to the sequence",
    text: `Init == x = Append(<<2>>, 1)
      Next == x' = x
      Inv == SelectSeq(x, LAMBDA a : Len(Append(x, 0)) > 0) = <<2, 1>>`,
    settings: INV,
    tlc: "pass 2",
  },
  ...[
    ["an error", String.raw`x' = 1 \div x`],
    ["an error that TLC may not meet", String.raw`x' = [i \in {0} |-> 1 \div x]`],
    ["an unsupported comparison", String.raw`Nat # Int /\ x' = 2`],
    ["an endless recursion", "x' = Endless(x)"],
  ].map(([what, later]) => ({
    name: `${what} follows a violation in the same action`,
    text: String.raw`${ZERO}RECURSIVE Endless(_)
      Endless(n) == 1 + Endless(n)
      Next == x = 0 /\ (x' = 1 \/ (${later}))
      Inv == x = 0`,
    settings: INV,
    tlc: "invariant Inv",
  })),
  {
    name: "an error follows a violation in the next action",
    text: String.raw`${ZERO}Next == x' = 1 \/ x' = 1 \div x
      Inv == x = 0`,
    settings: INV,
    tlc: "invariant Inv",
  },
  {
    name: "an error follows a violation in the initial states",
    text: String.raw`Init == \E i \in {0, 1} : x = 1 \div (1 - i)
      Next == x' = x
      Inv == x = 0`,
    settings: INV,
    tlc: "invariant Inv",
  },
  {
    name: "a recursion drops an operand after five calls",
    text: String.raw`${STILL}RECURSIVE F(_, _, _, _, _, _)
      F(n, a, b, c, d, e) == IF n = 0 THEN a + b + c + d + e ELSE F(n - 1, 0, a, b, c, d)
      Inv == F(5, 1 \div x, 0, 0, 0, 0) = 0`,
    settings: INV,
    tlc: "pass 2",
  },
  {
    name: "a mutual recursion drops an operand",
    text: String.raw`${STILL}RECURSIVE F(_, _), G(_, _)
      F(n, a) == IF n = 0 THEN 0 ELSE G(n - 1, a)
      G(n, a) == F(n, a)
      Inv == F(1, 0) = 0 /\ G(1, 1 \div x) = 0`,
    settings: INV,
    tlc: "pass 2",
  },
  {
    name: "a recursion drops the operand of its own LET",
    text: String.raw`${STILL}RECURSIVE F(_, _)
      F(n, a) == LET G(b) == F(n - 1, b) IN IF n = 0 THEN 0 ELSE G(1 \div x)
      Inv == F(1, 0) = 0`,
    settings: INV,
    tlc: "pass 2",
  },
  {
    name: "a recursive action drops an operand",
    text: String.raw`${ZERO}RECURSIVE Step(_, _)
      Step(n, a) == IF n = 0 THEN x' = 0 ELSE Step(n - 1, a)
      Next == Step(1, 1 \div x)`,
    tlc: "pass 2",
  },
  {
    name: "a recursive action uses an operand that fails",
    text: String.raw`${ZERO}RECURSIVE Step(_, _)
      Step(n, a) == IF n = 0 THEN x' = 0 ELSE x' = a /\ Step(n - 1, a)
      Next == Step(1, 1 \div x)`,
    tlc: "error",
  },
  {
    name: "a definition passes disjuncts on",
    text: `${ZERO}${INNER}Outer(A) == Inner(A)\nNext == Outer(${BOTH})`,
    tlc: "pass 4",
    unsupported: /alternatives that Outer uses more than once/,
  },
  {
    name: "a LET passes disjuncts on",
    text: `${ZERO}${INNER}Next == LET Outer(A) == Inner(A) IN Outer(${BOTH})`,
    tlc: "pass 4",
  },
  {
    name: "a LAMBDA passes disjuncts on",
    text: `${ZERO}${INNER}Do(Op(_)) == Op(${BOTH})\nNext == Do(LAMBDA A : Inner(A))`,
    tlc: "pass 4",
  },
  {
    name: "an initial predicate passes disjuncts on",
    text: String.raw`Inner(B) == B /\ x = 0
      Outer(A) == Inner(A)
      Init == Outer(1 = 1 \/ 2 = 2)
      Next == x' = x`,
    tlc: "pass 3",
  },
  {
    name: "a recursive action gets disjuncts",
    text: String.raw`${ZERO}RECURSIVE Step(_, _)
      Step(n, A) == IF n = 0 THEN A /\ x' = 1 ELSE Step(n - 1, A)
      Next == Step(1, ${BOTH})`,
    tlc: "pass 4",
    engine: "pass 3",
  },
  {
    name: "a recursive action gets an action",
    text: `${ZERO}RECURSIVE Step(_, _)
      Step(n, A) == IF n = 0 THEN A ELSE Step(n - 1, A)
      Next == Step(1, x' = 1)`,
    tlc: "pass 3",
    unsupported: /not certain that TLC meets this error/,
  },
  {
    name: "a recursive action gets a value that a definition chooses",
    text: `${ZERO}Max(a, b) == IF a > b THEN a ELSE b
      RECURSIVE Step(_, _)
      Step(n, a) == IF n = 0 THEN x' = a ELSE Step(n - 1, Max(a, n))
      Next == Step(2, 0)`,
    tlc: "pass 3",
  },
  {
    name: "a LET has a recursive action",
    text: `${ZERO}Next == LET RECURSIVE Step(_) Step(n) == IF n = 0 THEN x' = 1 ELSE Step(n - 1) IN Step(1)`,
    tlc: "pass 3",
    unsupported: /not certain that TLC meets this error/,
  },
  {
    name: "a LET has a recursive guard with disjuncts",
    text: String.raw`${ZERO}Next == LET RECURSIVE Some(_) Some(n) == n >= 0 /\ (x < 5 \/ Some(n - 1)) IN Some(1) /\ x' = 1`,
    tlc: "pass 5",
    engine: "pass 3",
  },
  ...[
    [
      "a disjunction",
      "Even(n) == n = 0 \\/ (n > 1 /\\ Even(n - 2))",
      "Even(x) /\\ x' = 2",
      "pass 3",
    ],
    [
      "the next state",
      "Even(n) == IF n < 2 THEN n = 0 ELSE Even(n - 2)",
      "x' \\in 1..4 /\\ Even(x')",
      "pass 7",
    ],
    [
      "an error",
      "Even(n) == IF n < 2 THEN 1 \\div n = 0 ELSE Even(n - 2)",
      "x' = 2 /\\ Even(x')",
      "error",
    ],
  ].map(([what, even, step, tlc = ""]) => ({
    name: `a LET has a recursive guard with ${what}`,
    text: `${ZERO}Next == LET RECURSIVE Even(_) ${even} IN ${step}`,
    tlc,
  })),
  {
    name: "a LET has a recursive guard that returns its parameter",
    text: String.raw`${ZERO}Next == LET RECURSIVE All(_, _)
      All(i, ok) == IF i = 0 THEN ok ELSE All(i - 1, ok /\ i > 0)
      IN All(x, TRUE) /\ x < 3 /\ x' = x + 1`,
    tlc: "pass 4",
  },
  {
    name: "an initial predicate has a recursive guard in a LET",
    text: String.raw`Init == x \in {<<1, 2>>, <<2, 1>>} /\ LET RECURSIVE Sorted(_)
      Sorted(s) == IF Len(s) < 2 THEN TRUE ELSE s[1] <= s[2] /\ Sorted(Tail(s))
      IN Sorted(x)
      Next == x' = x`,
    tlc: "pass 2",
  },
  ...[String.raw`x = 0 \/ x = 1`, String.raw`\E i \in 0..1 : x = i`].map((condition) => ({
    name: `a recursive action gets the condition ${condition}`,
    text: `${ZERO}RECURSIVE Go(_, _)
      Go(n, up) == IF n > 0 THEN Go(n - 1, up) ELSE IF up THEN x' = x + 1 ELSE x' = 0
      Next == Go(2, ${condition})`,
    tlc: "pass 4",
  })),
  {
    name: "a recursive action gets a formula that a definition returns",
    text: String.raw`${ZERO}RECURSIVE Go(_, _)
      Go(n, v) == IF n = 0 THEN x' = x + 1 /\ v ELSE Go(n - 1, v)
      Id(a) == a
      Next == x < 3 /\ \E b \in BOOLEAN : Go(1, Id(b))`,
    tlc: "pass 4",
  },
  {
    name: "a LET passes disjuncts on to a definition that uses them twice",
    text: String.raw`${ZERO}Twice(B) == B /\ B /\ x' = 1
      Next == LET Outer(A) == Twice(A) IN Outer(x = 0 \/ x = 1)`,
    tlc: "pass 3",
  },
  ...[
    ["has a parameter", String.raw`\E q \in BOOLEAN : I(q)!Implies`, "pass 5"],
    ["gets a literal", "I(TRUE)!Chooses", "pass 3"],
    ["is not used", "Fixed!Chooses", "pass 3"],
    ["gets disjuncts", String.raw`I(x = 0 \/ x = 1)!Named /\ x' = 1`, "pass 3"],
  ].map(([what, next, tlc = ""]) => ({
    name: `an instance with a substituted parameter ${what}`,
    text: `${ZERO}I(p) == INSTANCE Inner WITH On <- p
      Fixed == INSTANCE Inner WITH On <- TRUE
      Next == ${next}`,
    inner: String.raw`VARIABLE On
      Named == On
      Both(b) == (b => x' = 1) /\ (~b => x' = 0)
      Implies == Both(On /\ x = 0)
      Either(b) == IF b THEN x' = 1 ELSE (~b /\ x' = 0)
      Chooses == Either(On /\ x = 0)`,
    tlc,
  })),
  ...[
    [2, "invariant Inv"],
    [1, "pass 3"],
  ].map(([value, tlc]) => ({
    name: `a RECURSIVE definition without parameters follows x' to the value ${value}`,
    text: String.raw`${ZERO}Next == LET RECURSIVE Last Last == x' IN x' \in 1..2 /\ Last = ${value}
      Inv == x # 2`,
    settings: INV,
    tlc: String(tlc),
  })),
  ...LATE_READS,
  {
    name: "a function whose domain is not a set is compared with itself",
    text: String.raw`${ZERO}Next == x' = 1 /\ LET f[i \in <<1>>] == f[i] IN <<f>> = <<f>>`,
    tlc: "error",
    unsupported: /which is not a set/,
  },
  {
    name: "a primed definition reads a variable that has no value yet",
    text: String.raw`${ZERO}Current == x
      Next == Len(<<Current'>>) = 1 /\ x' = 1`,
    tlc: "error",
  },
  {
    name: "a recursive operator of a LET assigns through a definition",
    text: `${ZERO}vars == <<x>>
      Next == LET RECURSIVE Keep(_) Keep(n) == IF n = 0 THEN UNCHANGED vars ELSE Keep(n - 1) IN Keep(1)`,
    tlc: "pass 2",
    unsupported: /not certain that TLC meets this error/,
  },
  {
    name: "a recursive operator of a LET assigns through a parameter from around it",
    text: `${ZERO}Set(v) == LET RECURSIVE Step(_) Step(n) == IF n = 0 THEN v = 1 ELSE Step(n - 1) IN Step(1)
      Next == Set(x')`,
    tlc: "pass 3",
    unsupported: /not certain that TLC meets this error/,
  },
  {
    name: "a LET tests disjuncts, of which one fails, and then passes them on",
    text: String.raw`${ZERO}Use(C) == C /\ x' = 0
      Next == LET Outer(B) == IF B THEN Use(B) ELSE FALSE IN Outer(x = 0 \/ 1 \div x = 1)`,
    tlc: "pass 2",
  },
  {
    name: "an instance replaces an operator by disjuncts",
    text: `${ZERO}I == INSTANCE Inner WITH G <- LAMBDA i : i = 1 \\/ i < 5\nNext == I!Step`,
    inner: "CONSTANT G(_)\nNamed == G(1)\nStep == Named /\\ x' = 1",
    tlc: "pass 5",
  },
  ...[
    ["passes on", "Inner(G)", "pass 4"],
    ["names", String.raw`Named /\ x' = 1`, "pass 4"],
    ["tests last", String.raw`x' = 1 /\ G`, "pass 3"],
    ["quantifies", String.raw`(\A i \in {1} : G) /\ x' = 1`, "pass 4"],
  ].map(([what, step, tlc = ""]) => ({
    name: `an instance ${what} the disjuncts that replace its variable`,
    text: `${ZERO}I == INSTANCE Inner WITH G <- (${BOTH})\nNext == I!Step`,
    inner: `VARIABLE G\n${INNER}Named == G\nStep == ${step}`,
    tlc,
  })),
];

export function textOf({ result, generatedStates }: Explored): string {
  return result === "pass" ? `pass ${generatedStates}` : result;
}
