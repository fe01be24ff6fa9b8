/**
 * The figures of docs/measurements.md for edits on which nothing is tuned. unseen.json has a row
 * for each. Its field `why` is model-labelled.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Answer } from "../../../src/cli/model/first/answer.ts";
import { thin } from "../../sample.ts";
import { useEditedClone } from "./edited-clone.ts";
import { UNSEEN_EDITS } from "./unseen-edits.ts";

interface Row {
  readonly name: string;
  readonly answer: Answer;
  /** If the search has ended without harm: why the edit is safe, or the word `miss`. */
  readonly why?: string;
}

const { answerFirst } = useEditedClone();
const ROWS: readonly Row[] = JSON.parse(
  readFileSync(new URL("unseen.json", import.meta.url), "utf8"),
);
const MEASURED = UNSEEN_EDITS.map(([, edit], at) => ({ edit, ...(ROWS[at] as Row) }));

test("the rows are those of the edits, and each without harm has its argument", () => {
  expect(ROWS.map(({ name }) => name)).toEqual(UNSEEN_EDITS.map(([name]) => name));
  const harmless = ROWS.filter(({ answer }) => answer === "holds" || answer === "no-harm-found");
  expect(harmless.filter(({ why }) => why === undefined)).toEqual([]);
});

test.each(thin(MEASURED, 8))("$answer: $name", { timeout: 1_800_000 }, async ({ edit, answer }) => {
  expect((await answerFirst(edit)).answer).toBe(answer);
});

test("an action that forgets the variables of reads gets advice, and no verdict", async () => {
  const [, edit] = UNSEEN_EDITS.find(([name]) => name.endsWith("THEN AdoptTerm(s, m)")) ?? [];
  expect(edit).toHaveProperty("RaftReads");
  expect((await answerFirst(edit ?? {})).answer).toBe("no-verdict");
});
