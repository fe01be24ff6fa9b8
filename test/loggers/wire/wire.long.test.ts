import { expect, test } from "vitest";
import { run, withLoggers } from "./folder.ts";

// Linking a test takes seconds.
test("the wrapper for Go makes each fault, and logs nothing of a stopped server", () => {
  const folder = withLoggers("network", "module cases\n\ngo 1.27\n");
  const { status, output } = run("go test -race -count=1 -trimpath ./...", folder);
  expect(status, output).toBe(0);
});
