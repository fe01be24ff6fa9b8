/** A reader breaks something, and runs the README's commands at once. up-to-date.costly.test.ts is quicker. */
import { expect, test } from "vitest";
import { isSoak } from "../sample.ts";
import { useCopiedClone } from "./copied-clone.ts";

const { edit, lockstep } = useCopiedClone();

const START = "start";
const CHECK = "check spec/examples/election.ndjson";
const FORGET = "model ForgetVoteIsFree";
const SMOKE = "model Smoke --engine compiled";
const HALF_AN_HOUR = { timeout: 1_800_000 };

const FAILS = /FAILED|✗/;

interface WrongEdit {
  readonly name: string;
  readonly change: Parameters<typeof edit>;
  /** What each command must print. */
  readonly direct: Readonly<Record<string, RegExp>>;
}

const EDITS: readonly WrongEdit[] = [
  {
    name: "the core votes twice",
    change: ["src/core/rules.ts", "vote === message.from", "message.term > 0"],
    direct: { [START]: /✗ the code's proof/, fuzz: FAILS },
  },
  {
    name: "the core forgets its vote",
    change: ["src/core/rules.ts", "(stored) => stored.votedFor", "() => null"],
    direct: { fuzz: FAILS },
  },
  {
    name: "the core needs no majority",
    change: ["src/core/rules.ts", "2 * servers > voters.length", "3 * servers > voters.length"],
    direct: { fuzz: FAILS },
  },
  {
    name: "the spec votes twice",
    change: ["spec/Raft.tla", "vote \\in {Nil, m.from}", "TRUE"],
    direct: {
      [CHECK]: /edited: VoteIsFree/,
      fuzz: FAILS,
      [SMOKE]: FAILS,
      "prove Raft --only Vote.*:HandleRequestVoteRequest --attempts 1": /NOT PROVED/,
    },
  },
  {
    name: "the spec gets an unsafe action",
    change: [
      "spec/Raft.tla",
      ": Restart(s)",
      "$&\n  \\/ \\E s \\in Server : role[s] = Candidate /\\ Lead(s)",
    ],
    direct: { [CHECK]: /^UNCERTIFIED.*ignored: Next /ms, [SMOKE]: /✗|Lead\b/ },
  },
  {
    name: "SafeRaft allows no vote",
    change: ["spec/checker/SafeRaft.tla", "== votedFor[s] = Nil", "== votedFor[s] # Nil"],
    direct: {
      "check docs/examples/one-write.ndjson": /FAILED|UNCERTIFIED/,
    },
  },
  {
    name: "a model has too few terms",
    change: ["spec/models/MCSmoke.cfg", "MaxTerm = 2", "MaxTerm = 1"],
    direct: { [SMOKE]: FAILS },
  },
  {
    name: "a model keeps the rule that it must forget",
    change: ["spec/models/MCForgetVoteIsFree.cfg", /VoteIsFree +<- .*/, ""],
    direct: { [FORGET]: FAILS },
  },
  {
    name: "a property is false",
    change: ["spec/RaftProperties.tla", "e.term = f.term => e = f", "e = f"],
    direct: {
      "model Smoke": FAILS,
      [CHECK]: /ElectionSafety .* has its own version/,
    },
  },
  {
    name: "a false property is added",
    change: [
      "spec/RaftProperties.tla",
      /^LogMatching ==/m,
      "NobodyLeads == \\A s \\in Server : role[s] # Leader\n\n$&",
    ],
    direct: { [START]: /✗ the spec/, [CHECK]: /ignored: NobodyLeads/, [SMOKE]: /NobodyLeads/ },
  },
];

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
