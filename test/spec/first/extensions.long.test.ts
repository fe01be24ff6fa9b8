/**
 * The figures of docs/measurements.md for the extensions and the safe variants. extension-edits.json
 * has a row for each drawn edit, in their order. Its fields `kind` and `why` are model-labelled.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { thin } from "../../sample.ts";
import { useEditedClone } from "./edited-clone.ts";
import {
  ACKNOWLEDGES_ALL,
  APPLIES_WHEN_ASKED,
  KEEPS_CONFLICT,
  KEEPS_LAST_ENTRY,
  KEEPS_TWO_ENTRIES,
} from "./extensions.edits.ts";
import { applyEdit, drawExtensionEdits } from "./mechanical-edits.ts";
import { REMOVED_RULES } from "./removed-rules.ts";
import { SAFE_VARIANTS } from "./safe-variants.ts";

const { answerFirst } = useEditedClone();
const LONG = { timeout: 1_800_000 };

interface Row {
  readonly text: string;
  readonly kind: "unsafe" | "safe" | "stalls" | "ill-typed";
  /** Of an unsafe edit that passes. */
  readonly isMissed?: true;
}

const ROWS: readonly Row[] = JSON.parse(
  readFileSync(new URL("extension-edits.json", import.meta.url), "utf8"),
);
const EDITS = drawExtensionEdits(
  (module) => readFileSync(specFile(`${module}.tla`), "utf8"),
  1,
  60,
);
const NOTICED = EDITS.map((edit, index) => ({ edit, ...(ROWS[index] as Row) })).filter(
  ({ kind, isMissed }) => kind === "unsafe" && !isMissed,
);

/** An error or a stuck run is red too, but shows no violation of safety. */
function expectNoticed({ answer, broken }: Awaited<ReturnType<typeof answerFirst>>): void {
  expect(answer === "unsafe" || broken.length > 0, answer).toBe(true);
}

test("the rows are those of the seed, and nine of ten unsafe edits are noticed", () => {
  expect(ROWS.map(({ text }) => text)).toEqual(EDITS.map(({ text }) => text.trim()));
  expect(NOTICED.length).toBeGreaterThanOrEqual(
    0.9 * ROWS.filter(({ kind }) => kind === "unsafe").length,
  );
});

test.each(thin(NOTICED, 2))("it notices $text", LONG, async ({ edit }) => {
  expectNoticed(await answerFirst({ [edit.module]: [(text) => applyEdit(text, edit)] }));
});

test.each(Object.entries(REMOVED_RULES))("it notices the loss of %s", LONG, async (_, edit) => {
  expectNoticed(await answerFirst(edit));
});

test("a follower that keeps conflicting entries behind a snapshot is unsafe", LONG, async () => {
  expectNoticed(await answerFirst({ RaftSnapshots: [KEEPS_CONFLICT] }));
});

test("also if each snapshot leaves out the last applied entry", LONG, async () => {
  expectNoticed(await answerFirst({ RaftSnapshots: [KEEPS_CONFLICT, KEEPS_LAST_ENTRY] }));
});

test("to leave out that entry is safe", LONG, async () => {
  expect((await answerFirst({ RaftSnapshots: [KEEPS_LAST_ENTRY] })).answer).toBe("holds");
});

test("to leave out two costs the model a situation", LONG, async () => {
  expect((await answerFirst({ RaftSnapshots: [KEEPS_TWO_ENTRIES] })).answer).toBe("no-verdict");
});

test("to acknowledge the whole log for a snapshot ends in harm", LONG, async () => {
  expect((await answerFirst({ RaftSnapshots: [ACKNOWLEDGES_ALL] })).answer).toBe("unsafe");
});

/** The variants that do not pass at once. */
const ANSWERS: Readonly<Record<string, string>> = {
  "an entry on all servers is committed": "no-harm-found",
  "half of an even cluster commits": "no-harm-found",
  "an election needs pre-votes": "no-verdict",
};

test.each(thin(Object.entries(SAFE_VARIANTS), 2))("safe: %s", LONG, async (name, edit) => {
  expect((await answerFirst(edit)).answer).toBe(ANSWERS[name] ?? "holds");
});

test("a follower may apply when it is asked to confirm the leader", LONG, async () => {
  const { answer } = await answerFirst(APPLIES_WHEN_ASKED);

  expect(answer).toBe("holds");
});
