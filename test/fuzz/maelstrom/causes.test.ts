/** Which failures of nodes get a row, and which rule is blamed for harm. */
import { expect, test } from "vitest";
import { describeCause, isHarm } from "../../../src/fuzz/engine/table.ts";
import { groupFailures, type NodeFailure } from "../../../src/fuzz/maelstrom/causes.ts";

/** @param runs the failures of each run, in their order */
function listRows(runs: readonly (readonly string[])[]): string[] {
  const failures = runs.flatMap((names) =>
    names.map((property, position) => {
      const kind = isHarm(property) ? "harm" : "rule";
      const after: readonly string[] = names.slice(0, position);
      return { kind, key: property, property, after, length: 1, summary: "" } as NodeFailure;
    }),
  );
  return groupFailures(failures, runs.length).map(({ row }) => {
    const cause = describeCause({ ...row, schedule: [], replay: "" });
    return [row.kind, row.count, cause, ...row.followedBy].join(" ");
  });
}

test.each([
  [
    "harm comes first",
    [["A"], ["A"], ["B", "Linearizable"]],
    ["harm 1 B, then Linearizable", "rule 2 A (no harm seen)"],
  ],
  ["a consequence gets no row", [["A", "B"], []], ["rule 1 A (no harm seen) B"]],
  [
    "a rule that every run breaks hides no other",
    [["A", "B"], ["A"]],
    ["rule 2 A (no harm seen)", "rule 1 B, after A (no harm seen)"],
  ],
  [
    "harm that needs no rule is blamed on none",
    [["A", "Linearizable"], ["Linearizable"]],
    ["harm 2 Linearizable", "rule 1 A (no harm seen)"],
  ],
  [
    "the harm of a second bug is not that of the first",
    [
      ["A", "B", "Linearizable"],
      ["B", "Linearizable"],
    ],
    ["harm 2 B, then Linearizable", "rule 1 A together with B, then Linearizable"],
  ],
])("%s", (_, runs, rows) => {
  expect(listRows(runs)).toEqual(rows);
});
