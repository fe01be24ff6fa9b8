/** What custom-models.costly.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { runHere } from "./run-here.ts";

/** Two jugs of 5 and 3 litres; the invariant is that none ever holds 4. */
const JUGS = `---- MODULE Jugs ----
EXTENDS Naturals
CONSTANT Size
VARIABLES big, small
ASSUME Size > 3
Least(a, b) == IF a < b THEN a ELSE b
Init == big = 0 /\\ small = 0
Fill == (big' = Size /\\ small' = small) \\/ (small' = 3 /\\ big' = big)
Empty == (big' = 0 /\\ small' = small) \\/ (small' = 0 /\\ big' = big)
Pour == LET p == Least(small, Size - big) IN big' = big + p /\\ small' = small - p
PourBack == LET p == Least(big, 3 - small) IN big' = big - p /\\ small' = small + p
Spill == big > Size /\\ big' = 0 /\\ small' = 0
Next == Fill \\/ Empty \\/ Pour \\/ PourBack \\/ Spill
OnlyFill == big = 0 /\\ big' = Size /\\ small' = small
Spec == Init /\\ [][Next]_<<big, small>>
FairSpec == Spec /\\ WF_<<big, small>>(Next)
NotFour ==
  big # 4
Rests == <>[](big = 0)
THEOREM Fits == big <= Size
====
`;

const SPEC = "SPECIFICATION Spec\nCONSTANT Size = 5\n";

/** TLC crashes if it is asked to count the actions of this model. */
const STEPS = `---- MODULE Steps ----
EXTENDS Integers
VARIABLE x
Init == x = 0
RECURSIVE Go(_, _)
Go(n, v) == IF n = 0 THEN x' = 1 - v ELSE Go(n - 1, v)
Next == Go(1, x)
====
`;

/** A model directly on Raft.tla. Its states do not record their steps. */
const LEAD = `---- MODULE Lead ----
EXTENDS MCRaft
CONSTANTS s1, s2, c1
NobodyLeads == \\A s \\in Server : role[s] # Leader
====
`;
const LEAD_CFG = `SPECIFICATION Spec
CONSTANTS
  s1 = s1  s2 = s2  Server = {s1, s2}  c1 = c1  Command = {c1}
  NoOp = NoOp  Nil = Nil  MaxTerm = 1  MaxLog = 0
CONSTRAINT WithinBounds
INVARIANT NobodyLeads
CHECK_DEADLOCK FALSE
`;

const FILES: Readonly<Record<string, string>> = {
  "Jugs.tla": JUGS,
  "Jugs.cfg": `${SPEC}INVARIANT NotFour\n`,
  "Theorem.cfg": `${SPEC}INVARIANT Fits\n`,
  "Holds.cfg": SPEC,
  "NoSize.cfg": "SPECIFICATION Spec\n",
  "Assumes.cfg": SPEC.replace("5", "2"),
  "Deadlock.cfg": "INIT Init\nNEXT OnlyFill\nCONSTANT Size = 5\n",
  "Rests.cfg": "SPECIFICATION FairSpec\nCONSTANT Size = 5\nPROPERTY Rests\n",
  "Broken.tla": "---- MODULE Broken ----\nVARIABLE x\nInit == x = (1 +\n====\n",
  "Broken.cfg": "INIT Init\nNEXT Init\n",
  "Steps.tla": STEPS,
  "Steps.cfg": "INIT Init\nNEXT Next\n",
  "Lead.tla": LEAD,
  "Lead.cfg": LEAD_CFG,
  "Unknown.tla": "---- MODULE Unknown ----\nVARIABLE x\nInit == x = y\n====\n",
  "Unknown.cfg": "INIT Init\nNEXT Init\n",
};

export const folder = makeTemporaryFolder();

beforeAll(() => {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
});

export const model = (...words: readonly string[]): ReturnType<typeof runHere> =>
  runHere(folder, words);
