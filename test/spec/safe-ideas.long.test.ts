/** An idea needs only edits of the spec and the core. Its function is proved, and a mistake in it is red. */
import { expect, test } from "vitest";
import { reviewEdits } from "../../src/cli/model/review-edits.ts";
import { acceptEdits } from "../../src/tla/edits/accepted.ts";
import { useCopiedClone } from "../tools/copied-clone.ts";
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

const tla = String.raw;
const FIELD = [
  "spec/Raft.tla",
  "ELSE m.prevLogIndex",
  tla`ELSE m.hint \in Nat /\ m.prevLogIndex`,
] as const;
const REJECTION = "prevLogIndex |-> m.prevLogIndex,";

test("the proof names a message that lacks a declared field", SLOW, async () => {
  edit(...FIELD);

  expect(await expectExit("prove Raft --only Message", 2)).toMatch(
    /Add the field hint to this AppendEntriesResponse, because MessageTypeOK .*line \d+/,
  );
});

test("a new field must have its declared type", SLOW, async () => {
  edit(...FIELD);
  edit("spec/Raft.tla", REJECTION, "$& hint |-> m.prevLogIndex - 1,");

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
    const action = tla`SendPing(s, p) == role[s] = Leader /\ Send({[type |-> Ping, from |-> s, to |-> p, term |-> currentTerm[s], n |-> ${number}]}) /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>`;
    edit("spec/Raft.tla", "persistentVars ==", 'Ping == "Ping"\n$&');
    edit(
      "spec/Raft.tla",
      "[] m.type = RequestVoteResponse",
      `${tla`[] m.type = Ping -> m.n \in Nat`}\n       $&`,
    );
    edit(
      "spec/Raft.tla",
      /^Next ==\n.*/m,
      `${action}\n$&\n${tla`  \/ \E s \in Server : \E p \in Peers(s) : SendPing(s, p)`}`,
    );

    await expectExit("prove Raft --attempts 1 --only :Send$|^TypeOK", code);
  },
);

test("npm start fails where only the full types are violated", SLOW, async () => {
  edit("spec/RaftTyping.tla", "voteGranted : BOOLEAN", "voteGranted : {FALSE}");

  expect(await expectExit("start --runs 20", 1)).toMatch(/Plain: .*TypeInvariant/);
});
