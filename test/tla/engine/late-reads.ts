/**
 * Models in which an operand uses the state that is being generated, but only after the call. In most,
 * x takes the values 1 and 2, and only 2 is allowed. An engine that keeps the first value finds no
 * violation.
 */
import type { Case } from "./small-models.ts";

const UNCERTAIN = /not certain that TLC meets this error/;

/** Operands that read `X` on demand, each with a formula in `f` that is true if `X` is 2. */
const LAZY_VALUES = [
  ["a defined function", String.raw`LET g[i \in Nat] == X IN g`, "f[1] = 2"],
  ["a function", String.raw`[i \in Nat |-> X]`, "f[1] = 2"],
  ["a function in a tuple", String.raw`<<[i \in Nat |-> X]>>`, "f[1][1] = 2"],
  ["a set", String.raw`{i \in Nat : i = X}`, String.raw`2 \in f`],
  ["a function that calls a recursive operator", String.raw`[i \in Nat |-> Read(i)]`, "f[1] = 2"],
] as const;

const READ = "LET RECURSIVE Read(_) Read(k) == IF k = 0 THEN X ELSE Read(k - 1) IN";

/** A recursive action that chooses x, and then tests a formula that a LET has named before. */
function choosing(parameter: "f" | "f(_)", formula: string): string {
  return String.raw`RECURSIVE Go(_, _)
    Go(${parameter}, n) == IF n > 0 THEN Go(f, n - 1) ELSE LET v == ${formula} IN X \in 1..2 /\ v`;
}

/** One model in which `Step` is the action, and one in which it is the initial predicate. */
function inNextAndInit(name: string, definitions: string, unsupported?: RegExp): Case[] {
  return [
    ["Next", "x'", "Init == x = 0\nNext == Step"],
    ["Init", "x", "Init == Step\nNext == x' = x"],
  ].map(([where, variable = "", spec]) => ({
    name: `${name}, in ${where}`,
    text: `${definitions.replaceAll(/\bX\b/g, variable)}\n${spec}\nInv == x # 2`,
    settings: "INVARIANT Inv",
    tlc: "invariant Inv",
    ...(unsupported && { unsupported }),
  }));
}

export const LATE_READS: readonly Case[] = [
  ...LAZY_VALUES.flatMap(([what, operand, formula]) => [
    ...inNextAndInit(
      `a recursive action gets ${what}, which reads x later`,
      `${choosing("f", formula)}\nStep == ${READ} Go(${operand}, 1)`,
      UNCERTAIN,
    ),
    ...inNextAndInit(
      `a recursive action gets ${what}, after x has its value`,
      `${choosing("f", formula)}\nStep == ${READ} X \\in 1..2 /\\ Go(${operand}, 1)`,
    ),
  ]),
  ...inNextAndInit(
    "a recursive action gets an operator that reads x later",
    `${choosing("f(_)", "f(2)")}\nStep == Go(LAMBDA i : X = i, 1)`,
  ),
  ...inNextAndInit(
    "a recursive action gets an operator that assigns x",
    `RECURSIVE Go(_, _)
      Go(f(_), n) == IF n > 0 THEN Go(f, n - 1) ELSE f(2)
      Step == Go(LAMBDA i : X = i, 1)`,
    UNCERTAIN,
  ),
  ...inNextAndInit(
    "an operator of a LET assigns its operand",
    String.raw`Step == LET Pick(v, S) == v \in S IN Pick(X, 1..2) /\ X = 2`,
  ),
  ...inNextAndInit(
    "an operator of a LET passes its operand to one that assigns it",
    String.raw`Step == LET Pick(v) == v \in 1..2  Outer(w) == Pick(w) IN Outer(X) /\ X = 2`,
  ),
  ...["\\E", "\\A"]
    .flatMap((quantifier) =>
      inNextAndInit(
        `${quantifier} binds a function that reads x later`,
        String.raw`G[i \in Nat] == X
          Step == ${quantifier} f \in {G} : X \in 1..2 /\ f[1] = 2`,
      ),
    )
    .map((model) => ({ ...model, tlc: "error" })),
  ...["y' = G", String.raw`y' \in {G}`].map((assignment) => ({
    name: `${assignment} assigns a function that reads x later`,
    text: String.raw`VARIABLE y
      G[i \in Nat] == x'
      Init == x = 0 /\ y = 0
      Next == ${assignment} /\ x' \in 1..2 /\ y'[1] = 3`,
    tlc: "error",
  })),
  {
    name: "a long \\A only tests the operand of a LET",
    text: String.raw`Init == x = 0
      Next == LET T(v) == v > 0 /\ \A k \in 1..20000 : k + v > 0 /\ k # -v IN x' = 1 /\ T(x')`,
    tlc: "pass 3",
  },
  {
    name: "a constant operator gives disjuncts that a recursive action uses twice",
    text: String.raw`Init == x = 0
      Twice(A) == IF A THEN A /\ x' = 0 ELSE x' = 1
      RECURSIVE Go(_, _)
      Go(f(_), n) == IF n > 0 THEN Go(f, n - 1) ELSE Twice(f(1) = 1 \/ f(1) > 0)
      Next == Go(LAMBDA i : i, 1)`,
    tlc: "pass 2",
    unsupported: /uses more than once/,
  },
];
