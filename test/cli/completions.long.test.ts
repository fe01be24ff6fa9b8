import { describe, test } from "vitest";
import { findProgram } from "../../src/support/environment.ts";
import { expectCompletions } from "./completions.setup.ts";

for (const shell of ["zsh", "fish"] as const) {
  describe.skipIf(findProgram(shell) === undefined)(shell, () => {
    test("completes commands, options and values", () => expectCompletions(shell));
  });
}
