/**
 * The figures of docs/measurements.md. edits.json has a row for each drawn edit, in their order. Its
 * fields `kind` and `why` are model-labelled.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { thin } from "../../sample.ts";
import { KEEPS_TAIL } from "./edits.edits.ts";
import { applyEdit, drawEdits } from "./mechanical-edits.ts";
import { RAFT, searchEdited } from "./search.ts";

interface Row {
  readonly text: string;
  readonly kind: "unsafe" | "safe" | "stalls" | "ill-typed";
  readonly found: string | null;
}

const ROWS: readonly Row[] = JSON.parse(
  readFileSync(new URL("edits.json", import.meta.url), "utf8"),
);
const EDITS = drawEdits(RAFT, 1, 60);
const CASES = EDITS.map((edit, index) => ({ edit, ...(ROWS[index] as Row) }));

test("the rows are those of the seed, and no unsafe edit has passed", () => {
  expect(ROWS.map(({ text }) => text)).toEqual(EDITS.map(({ text }) => text.trim()));
  expect(ROWS.filter(({ kind, found }) => kind === "unsafe" && found === null)).toEqual([]);
});

test.each(thin(CASES, 4))("$kind: $text", { timeout: 900_000 }, async ({ edit, found }) => {
  const result = await searchEdited(applyEdit(RAFT, edit));

  // A new early sign may come before the stored one.
  expect(result?.split(":")[0]).toBe(found?.split(":")[0]);
});

test("a follower that keeps the tail behind a conflict is noticed", {
  timeout: 900_000,
}, async () => {
  expect(await searchEdited(RAFT.replace(...KEEPS_TAIL))).toBe("First: LogTermsGrow");
});
