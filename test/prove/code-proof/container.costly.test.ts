import { expect, test } from "vitest";
import { Container, readContainer } from "../../../src/prove/code-proof/container.ts";
import { BUGS, core, planted } from "./container.setup.ts";
import { subjectOf } from "./translation/tools.ts";

test.each(BUGS)("a bug can be planted in %s: %s", (_, find, by) => {
  expect(planted(find, by)).not.toEqual(readContainer());
});

test("each method that is proved has a bug", async () => {
  const { targets } = new Container(await subjectOf(core), readContainer());
  const proved = targets.map(({ name }) => name);
  const methods = new Set(BUGS.map(([method]) => `PackedEntries.${method}`));
  expect(proved.filter((name) => name.startsWith("PackedEntries."))).toEqual([...methods]);
});
