/** An idea needs only edits of the spec and the core. Its function is proved, and a mistake in it is red. */
import { expect, test } from "vitest";
import { reviewEdits } from "../../src/cli/model/review-edits.ts";
import { acceptEdits } from "../../src/tla/edits/accepted.ts";
import { useCopiedClone } from "../tools/copied-clone.ts";
import { addPing, FIELD, NEGATIVE_HINT, NO_VOTE_IS_GRANTED } from "./safe-ideas.edits.ts";
import { SAFE_IDEAS } from "./safe-ideas.ts";

const { edit, locate, lockstep } = useCopiedClone();
const SLOW = { timeout: 1_800_000 };

async function expectExit(command: string, exitCode: number): Promise<string> {
  const { stdout, stderr, ...result } = await lockstep(command);
  expect(result.exitCode, `${command}\n${stderr}${stdout}`).toBe(exitCode);
  return stdout + stderr;
}

test.each(Object.entries(SAFE_IDEAS))("%s", SLOW, async (_, idea) => {
  const fuzz = "fuzz --runs 100 --workers 1";
  const prove = `prove Code --workers 1 --attempts 1 --only ^${idea.wrongFunction}$`;
  for (const each of idea.edits) {
    expect(each[0]).toMatch(/^spec\/Raft\.tla$|^src\/core\//);
    edit(...each);
  }

  // The edit is not accepted yet, so the runs cannot be green.
  expect(await expectExit(fuzz, 1)).toMatch(
    /^UNCERTIFIED {2}nothing went wrong.*model --accept spec\n$/ms,
  );
  expect(reviewEdits(locate("spec")).uncovered.length > 0).toBe(idea.needsTrust);
  // The guide accepts the edit before it proves the code. Here that leaves out the spec's proofs.
  edit("spec/data/accepted.json", /[\s\S]+/, acceptEdits(locate("spec")).text);
  await expectExit(prove, 0);

  edit(...idea.mistake);
  expect(await expectExit(fuzz, 1)).toContain(idea.named);
  expect(await expectExit(prove, 1)).toMatch(new RegExp(`What differs:.*${idea.named}`, "s"));
});

test("the proof names a message that lacks a declared field", SLOW, async () => {
  edit(...FIELD);

  expect(await expectExit("prove Raft --only Message", 2)).toMatch(
    /Add the field hint to this AppendEntriesResponse, because MessageTypeOK .*line \d+/,
  );
});

test("a new field must have its declared type", SLOW, async () => {
  edit(...FIELD);
  edit(...NEGATIVE_HINT);

  expect(
    await expectExit("prove Raft --attempts 1 --only MessageTypes:HandleAppendEntriesRequest", 1),
  ).toContain("NOT PROVED");
});

test.each([
  ["commitIndex[s]", 0],
  ["commitIndex[s] - 1", 1],
])(
  "a new type of message in Raft.tla with the number %s exits with %i",
  SLOW,
  async (number, code) => {
    for (const each of addPing(number)) edit(...each);

    await expectExit("prove Raft --attempts 1 --only :Send$|^TypeOK", code);
  },
);

test("npm start fails where only the full types are violated", SLOW, async () => {
  edit(...NO_VOTE_IS_GRANTED);

  expect(await expectExit("start --runs 20", 1)).toMatch(/Plain: .*TypeInvariant/);
});
