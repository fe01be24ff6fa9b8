/** The explorer gives a trace the verdict that `check` gives it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { checkForViewer, recordingOfChecked } from "../../trace-check/index.ts";

const ASSUMING = "test/trace-check/assumptions/samples/voteForRival.ndjson";

async function showVerdict(...paths: string[]): Promise<string | undefined> {
  const { checked } = await checkForViewer(paths);
  return checked && recordingOfChecked(checked)?.verdict;
}

test("a trace that needs an assumption is UNCERTIFIED, and is shown in place of a pass", async () => {
  const verdict = await showVerdict("docs/examples/three-servers.ndjson", ASSUMING);
  expect(verdict).toMatch(/^UNCERTIFIED: .* It has assumed: voteForRival/);
});

test("it passes if its header accepts that assumption", () =>
  withScratchFolder("lockstep-viewer-", async (folder) => {
    const file = join(folder, "accepted.ndjson");
    writeFileSync(file, readFileSync(ASSUMING, "utf8").replace("{", '{"allow":["voteForRival"],'));
    expect(await showVerdict(file)).toMatch(/^PASSED, certified.* It has assumed: voteForRival/);
  }));
