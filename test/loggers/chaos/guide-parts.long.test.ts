/** A chaos test with a part missing is red, or says what it has not tried. */
import { expect, test } from "vitest";
import { run } from "../wire/folder.ts";
import { NEEDED, OPTIONAL } from "./guide-parts.edits.ts";
import { createFolder, EXAMPLES, edit } from "./project.ts";

function playWithout(file: string, old: string, edited: string) {
  const folder = createFolder();
  edit(folder, file, [old, edited]);
  const { command } = EXAMPLES[file.endsWith(".py") ? "python" : "javascript"];
  return run(command, folder, { LOCKSTEP_SEEDS: "1-6", LOCKSTEP_COLUMNS: "0" });
}

test.for(NEEDED)("%s is red without %s", ([file, old, edited]) => {
  const { status, output } = playWithout(file, old, edited);
  const [verdict] = /(FAILED|NO VERDICT) {2}.*|UNCERTIFIED.*/.exec(output) ?? [];
  console.log(`${file}, ${old}: ${verdict}`);
  expect([status, verdict], output).toEqual([1, expect.any(String)]);
});

test.for(OPTIONAL)("%s is green without %s, and says so", ([file, old, edited, says]) => {
  const { status, output } = playWithout(file, old, edited);
  expect([status, output]).toEqual([0, expect.stringMatching(says)]);
});
