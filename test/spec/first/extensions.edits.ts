/** The edits of extensions.long.test.ts. */

import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import type { Planted } from "../../planted.ts";
import { DESIGNS } from "./designs.ts";
import { REMOVED_RULES } from "./removed-rules.ts";
import { REPORTED_BUGS } from "./reported-bugs.ts";
import { SAFE_VARIANTS } from "./safe-variants.ts";
import { applyAll, type SpecEdit, swap, within } from "./text-edits.ts";
import { UNSEEN_EDITS } from "./unseen-edits.ts";

const tla = String.raw;

export const KEEPS_CONFLICT = swap(
  "= LogOfSnapshot(m)]",
  String.raw`= LogOfSnapshot(m) \o SubSeq(@, m.lastIncludedIndex + 1, Len(@))]`,
);

export const KEEPS_LAST_ENTRY = within("MayCompact", swap("<=", "<"));

export const KEEPS_TWO_ENTRIES = within("MayCompact", swap("index <=", "index + 1 <"));

export const ACKNOWLEDGES_ALL = swap(
  "matchIndex |-> m.lastIncludedIndex]",
  "matchIndex |-> Len(log'[s])]",
);

const QUESTION = "round |-> round[s] + 1";

const LEARNS = tla`commitIndex' = [commitIndex EXCEPT ![s] =
       IF TermIsStale(s, m) THEN @ ELSE Max(@, Min(m.leaderCommit, LastIndex(s)))]
  /\ UNCHANGED <<log,`;

export const APPLIES_WHEN_ASKED = {
  RaftReads: [
    swap(`${QUESTION}]`, `${QUESTION}, leaderCommit |-> Min(commitIndex[s], matchIndex[s][p])]`),
    swap("UNCHANGED <<log, commitIndex,", LEARNS),
  ],
};

/** Also those of the other long tests of `model First`. */
const ALL: readonly SpecEdit[] = [
  { RaftSnapshots: [KEEPS_CONFLICT, KEEPS_LAST_ENTRY] },
  { RaftSnapshots: [KEEPS_TWO_ENTRIES, ACKNOWLEDGES_ALL] },
  APPLIES_WHEN_ASKED,
  ...[REMOVED_RULES, REPORTED_BUGS, SAFE_VARIANTS].flatMap((table) => Object.values(table)),
  ...Object.values(DESIGNS).flatMap(({ safe, twin, proof = {} }) => [safe, twin, proof]),
  ...UNSEEN_EDITS.map(([, edit]) => edit),
];

export const PLANTED: Planted = ALL.map((edit) =>
  Object.entries(edit).map(([module, steps]) => [
    specFile(`${module}.tla`),
    (text) => applyAll(text, steps),
  ]),
);
