/** `lockstep replay` on traces. `trace-forms.costly.test.ts` covers the forms that it reads. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain, ROOT } from "./program.ts";

test("a handler trace is unsupported, and the error names its header", async () => {
  const file = join(ROOT, "docs/examples/votes-twice.ndjson");
  const { exitCode, stdout } = await lockstepAgain(["replay", "--json", file]);
  expect(exitCode).toBe(2);
  expect(JSON.parse(stdout).malformed).toMatchObject([{ line: 1 }]);
});
