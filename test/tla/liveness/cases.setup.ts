import { exploreEachWay } from "../engine/each-way.ts";
import { compileTexts, summarize, type Texts } from "./both-engines.ts";

export const tla = String.raw;

/** x flips between 0 and 1, and may leave from 1 to 2 for good. `$` stands for a value of the case. */
export function makeModel(text: string, settings = "PROPERTY P", value = ""): Texts {
  const root = tla`VARIABLE x
    Flip == x < 2 /\ x' = 1 - x
    Leave == x = 1 /\ x' = 2
    Safe == x = 0 /\ [][Flip \/ Leave]_x
    ${text.includes("Spec ==") ? "" : tla`Spec == Safe /\ WF_x(Flip)`}
    ${text}`;
  const inner = tla`VARIABLES a, b
    None == CHOOSE n : n \notin Nat
    Up == a = 0 /\ a' = 1 /\ UNCHANGED b
    Can(A) == ENABLED A
    CanGoUp == Can(Up)
    Sum == a + b
    Reaches(n) == ENABLED (a' \in 0 .. 1 /\ b' = 5 /\ Sum' = n)
    Fair == SF_<<a, b>>(Up)`;
  const fill = (each: string) => each.replaceAll("$", value).replaceAll(" ; ", "\n");
  return { root: fill(root), inner, settings: fill(`SPECIFICATION Spec ${settings}`) };
}

/** A model, a value with which it holds, one with which it is violated, and its configuration. */
export type Twins = readonly [text: string, holds: string, violated: string, settings?: string];

export const INV = "INVARIANT P";
export const AS_IN_TLC: readonly Twins[] = [
  [tla`Spec == Safe /\ WF_x(Flip) /\ $_x(Leave) ; P == <>(x = 2)`, "SF", "WF"],
  ["P == $_x(Leave)", "WF", "SF"],
  [tla`P == \A n \in {$} : [](x = n => [](x = n))`, "2", "1"],
  ["P == (ENABLED Leave) = (x = $)", "1", "0", INV],
  [tla`P == (ENABLED (Flip /\ ~ENABLED Leave)) = (x = $)`, "0", "1", INV],
  [tla`Can(n) == ENABLED (Flip /\ x' = n) ; P == ~Can($)`, "x", "1 - x", INV],
  [tla`P == [][LET S == x' = 7 IN ~S /\ ENABLED (S /\ x' = $)]_x`, "7", "1"],
  [tla`P == ENABLED (UNCHANGED x /\ x' < $)`, "3", "2", INV],
  ["I == INSTANCE Inner WITH a <- x % 2, b <- x + 1 ; P == I!Reaches($)", "6", "7", INV],
  ["I == INSTANCE Inner WITH a <- x, b <- $ ; P == I!Fair", "x > 1", "x"],
  [
    "I == INSTANCE Inner WITH a <- x, b <- x ; P == I!None # x",
    "3",
    "2",
    `${INV} CONSTANT None = [Inner] $`,
  ],
  ["CONSTANT F(_) ; G(n) == n < $ ; P == F(x)", "3", "2", `${INV} CONSTANT F <- G`],
  ['P == TLCGet("level") = x + $', "0", "1", INV],
  ['C == TLCGet("level") < $ ; P == x < 2', "1", "2", `${INV} CONSTRAINT C`],
  [tla`Spec == x = 0 /\ [][x < 3 /\ x' = TLCGet("level")]_x ; P == x < $`, "4", "3", INV],
  ["ASSUME TLCSet(1, $) ; P == x < TLCGet(1)", "3", "2", INV],
  [
    tla`Some == {s \in SUBSET (0 .. x + 30) : $ \notin s} ; P == {x} \in Some /\ {40} \notin Some`,
    "3",
    "2",
    INV,
  ],
  ["THEOREM T == x < $ ; P == T", "3", "2", INV],
  [
    tla`Up == x' = x + 1 ; Spec == x = 0 /\ [][Up]_x /\ WF_x(Up) ; V == x % 3 ; P == $(V = 0)`,
    "[]<>",
    "<>[]",
    "PROPERTY P VIEW V",
  ],
];

export const makeTwins = ([text, holds, violated, settings]: Twins) =>
  [holds, violated].map((value) => makeModel(text, settings, value));
export const check = (texts: Texts) => summarize(exploreEachWay(compileTexts(texts)));
