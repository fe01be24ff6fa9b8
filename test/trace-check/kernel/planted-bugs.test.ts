/** No bug outside the kernel gets an unsafe trace certified. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type Edit, ROOT, withEdits } from "./changed-copy.ts";
import { GULLIBLE } from "./gullible.ts";
import { editOf } from "./planted-bugs.setup.ts";
import { BEFORE_THE_VERDICT, IN_THE_SEARCH } from "./planted-bugs.ts";

test("each of at least 50 bugs has its place in the source", () => {
  const bugs = [...BEFORE_THE_VERDICT, ...IN_THE_SEARCH];
  expect(bugs.length).toBeGreaterThanOrEqual(50);
  for (const edit of [...bugs.map(editOf), ...Object.values(GULLIBLE).flat()]) {
    const file = `trace-check/${edit[0]}`;
    const source = readFileSync(join(ROOT, file), "utf8");
    expect.soft(() => withEdits(file, source, [edit])).not.toThrow();
  }
});

test("an edit of an unknown file is an error", () => {
  const edit: Edit = ["gone.ts", "«true»", "false"];
  expect(() => withEdits("trace-check/checks/wire.ts", "", [edit])).toThrow("does not exist");
});
