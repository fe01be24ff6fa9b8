/** Makes the edits of docs/change-the-spec.md in a copy of the clone, and runs its commands in order. */
import { expect, test } from "vitest";
import { useCopiedClone } from "../tools/copied-clone.ts";
import { ELLIPSIS, readDocument } from "./documents.ts";

const { edit, lockstep } = useCopiedClone();

const BLOCKS = [
  ...readDocument("docs/change-the-spec.md").matchAll(/^```(diff|console)\n(.*?)\n```$/gms),
].map(([, kind, text = ""]) => ({ kind, lines: text.split("\n") }));

function applyDiff([header = "", ...lines]: readonly string[]): void {
  const side = (sign: string) =>
    lines.flatMap((line) => (line.startsWith(sign) ? line.slice(1) : [])).join("\n");
  edit(header.replace("--- ", ""), side("-"), side("+"));
}

/** Runs the command of a block, which must print each piece that the block shows. */
async function runBlock([command = "", ...shown]: readonly string[]) {
  const result = await lockstep(command.replace("$ npx lockstep ", ""));
  for (const piece of shown.flatMap((line) => line.split(ELLIPSIS)))
    expect(result.stderr + result.stdout, command).toContain(piece);
  expect(result.stdout, command).not.toMatch(/PASSED|PROVED/);
  return result;
}

test.each([
  "model docs/examples/AddVoter.cfg --engine compiled",
  "fuzz --replay docs/examples/add-voter.schedule.json",
])("%s passes without the edits", async (command) => {
  expect(await lockstep(command)).toMatchObject({ exitCode: 0 });
});

test("if half of the servers commit, the model and the core fail when a voter is added", {
  timeout: 900_000,
}, async () => {
  const results = [];
  for (const { kind, lines } of BLOCKS) {
    if (kind === "diff") applyDiff(lines);
    else results.push(await runBlock(lines));
  }

  expect(results.map(({ exitCode }) => exitCode)).toEqual([1, 1, 1, 1, 1, 0]);
  const [, withFixedMembers, , fuzzed, replayed] = results;
  expect(withFixedMembers?.stdout).not.toMatch(/[A-Z]\w+ is violated/);
  // The old spec would reject the commit by its guard. So the idea is at fault, and not the code.
  for (const result of [fuzzed, replayed])
    expect(result?.stdout).toContain("AdvanceCommitIndex: the step violates a property");
});
