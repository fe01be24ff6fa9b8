/** Annotations as GitHub shows them: ten of a step, each up to 4,096 characters. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { check, divergingTrace, valid, write } from "./run-check.ts";

const folder = makeTemporaryFolder();
beforeAll(async () => {
  await mkdir(join(folder, ".git"));
});

test("the most informative come first, and the last counts the others", async () => {
  const trace = await divergingTrace();
  const files = ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k"];
  for (const name of files) await write(join(folder, `traces/${name}.ndjson`), trace);
  const [first, ...events] = valid.events;
  if (first === undefined) throw new Error("no events");
  // The receipt of an unsent message. It is the only failure of its kind, in the last file.
  const unsent = { ...first, action: "HandleRequestVoteRequest", received: "n9:1:1" } as const;
  const other = { ...valid, events: [{ ...unsent, received: `${senderFor(first.server)}:1:1` }] };
  expect(events.length).toBeGreaterThan(0);
  await write(join(folder, "traces/z.ndjson"), other);

  const { stdout } = await check("--format", "github", join(folder, "traces"));
  const annotations = stdout.split("\n").filter((line) => line.startsWith("::error "));
  expect(annotations).toHaveLength(10);
  expect(annotations[0]).toMatch(/^::error file=traces\/a\.ndjson,line=\d+,/);
  expect(annotations[1]).toMatch(/^::error file=traces\/z\.ndjson,line=2,/);
  expect(annotations[9]).toMatch(/title=and 3 more::There are 12 failures\./);
  for (const annotation of annotations) {
    const message = decodeURIComponent(annotation.slice(annotation.indexOf("::", 2) + 2));
    expect(message.length).toBeLessThanOrEqual(4096);
  }
});

function senderFor(server: string): string {
  return valid.header.servers.find((other) => other !== server) ?? "";
}

test("two equal runs have the same report, and with --verbose their speed goes to standard error", async () => {
  const file = await write(join(folder, "good.ndjson"), valid);
  const [first, second] = [await check(file, "--verbose"), await check(file, "--verbose")];
  expect(second.stdout).toBe(first.stdout);
  expect(first.stderr).toMatch(/ events a second$/m);
});
