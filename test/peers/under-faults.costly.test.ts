import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";

const FROM_ETCD = { from: "etcd-raft" } as const;

const home = mkdtempSync(join(tmpdir(), "lockstep-peers-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

// These stand for the long tests, whose builds take minutes.
test.each([
  ["etcd-tracer", true],
  ["raft-rs", true],
  ["hashicorp", true],
  ["hashicorp-clients", true],
  ["hashicorp-verify-leader", false],
  ["hashicorp-nonvoter", false],
  ["openraft-leader-resumes", false],
  ["hashicorp-old-term", false],
  ["hashicorp-conflict-kept", false],
  ["hashicorp-late-snapshot", false],
])("the recorded run %s passes: %s", async (name, passed) => {
  const file = join(import.meta.dirname, "recorded", `${name}.ndjson.gz`);
  expect(await checkTraces(file, name === "etcd-tracer" ? FROM_ETCD : {})).toMatchObject({
    passed,
    malformed: [],
  });
});

test("openraft passes, but for what recorded/README.md lists", async () => {
  const ruleOf = async (name: string, allow: string[] = []) => {
    const file = join(import.meta.dirname, "recorded", `${name}.ndjson.gz`);
    const { passed, divergences } = await checkTraces(file, { allow });
    return passed ? "passes" : divergences[0]?.property;
  };
  expect(await ruleOf("openraft")).toBe("passes");
  expect(await ruleOf("openraft-stale-read")).toBe("ReadSeesCommitIndex");
  expect(await ruleOf("openraft-stale-read", ["ReadSeesCommitIndex"])).toBe("ReadsAreFresh");
  const resumes = "openraft-resumes-without-entries";
  expect(await ruleOf(resumes)).toBe("HasWholeLog");
  expect(await ruleOf(resumes, ["HasWholeLog"])).toBe("OneEntryPerIndex");
});
