/** The messages of hashicorp/raft, whose goroutines run freely. See hashicorp-raft/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";

const home = mkdtempSync(join(tmpdir(), "lockstep-hashicorp-wire-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

// These stand for the long tests.
test.each([
  ["hashicorp-wire", true],
  ["hashicorp-wire-old-term", false],
])("the recorded run %s passes: %s", async (name, passed) => {
  const file = join(import.meta.dirname, "recorded", `${name}.ndjson.gz`);
  expect(await checkTraces(file)).toMatchObject({ passed, malformed: [] });
});
