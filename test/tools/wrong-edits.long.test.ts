/** A reader breaks something, and runs the README's commands at once. up-to-date.costly.test.ts is quicker. */
import { expect, test } from "vitest";
import { isSoak } from "../sample.ts";
import { useCopiedClone } from "./copied-clone.ts";
import { EDITS, START, type WrongEdit } from "./wrong-edits.edits.ts";

const { edit, lockstep } = useCopiedClone();
const HALF_AN_HOUR = { timeout: 1_800_000 };

async function expectNoPass(commands: WrongEdit["direct"]): Promise<void> {
  for (const [command, expected] of Object.entries(commands)) {
    const { exitCode, stdout, stderr } = await lockstep(command);
    expect(stdout + stderr, command).toMatch(expected);
    expect(stdout, command).not.toMatch(/^(PASSED|PROVED)/m);
    expect(exitCode, command).not.toBe(0);
  }
}

async function expectPass(command: string): Promise<void> {
  const { exitCode, stdout, stderr } = await lockstep(command);
  expect(exitCode, `${command}\n${stdout}${stderr}`).toBe(0);
}

/** Outside a soak, one pass of a command shows that it does not always fail. */
const passed = new Set<string>();

test.each(EDITS)("nothing passes if $name", HALF_AN_HOUR, async ({ change, direct }) => {
  const undo = edit(...change);
  try {
    await expectNoPass(direct);
  } finally {
    undo();
  }
  // A pass of npm start takes minutes, so the last test runs it once for all edits.
  const commands = Object.keys(direct).filter((each) => each !== START);
  for (const command of commands) {
    if (isSoak || !passed.has(command)) await expectPass(command);
    passed.add(command);
  }
});

test("npm start passes once all edits are undone", HALF_AN_HOUR, () => expectPass(START));
