/** The core may use its EntryArray only in the ways in which PackedEntries is proved to be alike. */
import { expect, test } from "vitest";
import { Container, readContainer } from "../../../src/prove/code-proof/container.ts";
import { targetsOf } from "../../../src/prove/code-proof/targets.ts";
import { type Edit, edited, subjectOf } from "./translation/tools.ts";

/** What the proof of a function must show to be unreachable. */
async function unsupportedIn(name: string, ...edits: Edit[]): Promise<string> {
  const subject = await subjectOf(edited(...edits));
  const targets = [...targetsOf(subject), ...new Container(subject, readContainer()).targets];
  const executions = targets.find((each) => each.name === name)?.execute() ?? [];
  expect(executions).not.toEqual([]);
  const unsupported = executions
    .flatMap((each) => each.obligations)
    .filter((each) => each.isRefusal);
  return unsupported.map((each) => each.name).join("\n");
}

test.each([
  ["", "this number of arguments for EntryArray.dropFirst"],
  ["0, 1", "this number of arguments for EntryArray.dropFirst"],
  ["undefined", "undefined given to EntryArray.dropFirst"],
])("dropFirst(%s) is unsupported", async (args, reason) => {
  const unsupported = await unsupportedIn(
    "compactLog",
    ["entries.ts", "dropFirst(count: number): void {", "dropFirst(count = 0): void {"],
    ["log.ts", "dropFirst(index - this.#snapshotIndex)", `dropFirst(${args})`],
  );
  expect(unsupported).toContain(reason);
});

test("an EntryArray that sometimes returns its own array is unsupported", async () => {
  const copy = "return this.#entries.slice(begin, end);";
  const own = `if (begin === 0 && end === this.length) return this.#entries;\n${copy}`;
  const shared = "the array of EntryArray is also the result";
  expect(await unsupportedIn("PackedEntries.slice", ["entries.ts", copy, own])).toContain(shared);
  expect(await unsupportedIn("PackedEntries.slice")).not.toContain(shared);
});
