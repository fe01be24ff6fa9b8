/** Makes the edits of docs/change-the-spec.md in a copy of the clone, and runs its commands in order. */
import { expect, test } from "vitest";
import { isLong } from "../sample.ts";
import { useCopiedClone } from "../tools/copied-clone.ts";
import { followGuide } from "./change-the-spec.setup.ts";

const { edit, ...clone } = useCopiedClone();

/** The ideas edit no code that `model` runs. */
const lockstep = (command: string) =>
  command.startsWith("model ") && !isLong ? clone.lockstepAgain(command) : clone.lockstep(command);

/** None of these ideas is proved. */
async function follow(...titles: readonly string[]) {
  const results = await followGuide({ edit, lockstep }, titles);
  for (const { stdout } of results) expect(stdout).not.toMatch(/PASSED|PROVED/);
  return results;
}

test.each([
  "model docs/examples/AddVoter.cfg --engine compiled",
  "fuzz --replay docs/examples/add-voter.schedule.json",
  "fuzz --replay docs/examples/deposed-read.schedule.json",
])("%s passes without the edits", async (command) => {
  expect(await lockstep(command)).toMatchObject({ exitCode: 0 });
});

test("the first model gives an early sign, and then finds the harm", async () => {
  const results = await follow("Break a rule");

  expect(results.map(({ exitCode }) => exitCode)).toEqual([1]);
  expect(results[0]?.stdout).toMatch(/early sign.*UNSAFE/s);
});

test("if half of the servers commit, the model and the core fail when a voter is added", {
  timeout: 900_000,
}, async () => {
  const results = await follow("Try an idea", "Verdicts before the proof");

  expect(results.map(({ exitCode }) => exitCode)).toEqual([1, 1, 1, 3, 1, 1, 1]);
  const [, withFixedMembers, , withStaleCopy, fuzzed, replayed] = results;
  expect(withStaleCopy?.stdout).not.toMatch(/FAILED|is violated/);
  expect(withFixedMembers?.stdout).not.toMatch(/[A-Z]\w+ is violated/);
  // The old spec would reject the commit by its guard. So the idea is at fault, and not the code.
  for (const result of [fuzzed, replayed])
    expect(result?.stdout).toContain("AdvanceCommitIndex: the step violates a property");
});

test.each([
  ["Try a new action", [1, 1, 1]],
  ["Try a new variable", [2, 1, 1, 1]],
])("%s ends with a stale read", { timeout: 900_000 }, async (title, exitCodes) => {
  const results = await follow(title);

  expect(results.map(({ exitCode }) => exitCode)).toEqual(exitCodes);
  expect(results.at(-1)?.stderr).not.toContain("ignored:");
});

/** Each has its type, its first and next value in the spec, and the same two in the core. */
const VARIABLES = {
  tally: ["tally[s] \\in Nat", "1", "0", "1", "0"],
  isNew: ["isNew[s] \\in BOOLEAN", "TRUE", "FALSE", "true", "false"],
  rival: ["rival[s] \\in Server \\cup {Nil}", "Nil", "s", "null", "server.id"],
  polled: [
    "polled[s] \\in SUBSET Server",
    "{}",
    "{s}",
    "new Set()",
    "server.polled.add(server.id)",
  ],
  tries: [
    "\\A p \\in Server : tries[s][p] \\in Nat",
    "[p \\in Server |-> 0]",
    "[p \\in Server |-> 2]",
    "new Map()",
    "new Map([1, 2, 3, 4, 5].map((n) => ['s' + n, 2]))",
  ],
  mood: ['mood[s] \\in {"calm", "busy"}', '"calm"', '"busy"', "undefined", "undefined"],
};

test("a variable of each type is followed, and a wrong value is found", {
  timeout: 900_000,
}, async () => {
  const rows = Object.entries(VARIABLES);
  const names = Object.keys(VARIABLES).join(", ");
  const write = (line: (name: string, texts: string[]) => string) =>
    rows.map(([name, texts]) => line(name, texts)).join("");
  const assign = (at: number) =>
    write((x, texts) => `\n  /\\ ${x}' = [${x} EXCEPT ![s] = ${texts[at]}]`);
  const spec = "spec/RaftComplete.tla";
  edit(
    spec,
    /^(Do(?!Restart|Timeout)\w+\(.*?\)) *==(.*(?:\n .*)*)/gm,
    `$1 == UNCHANGED <<${names}>> /\\ ($2)`,
  );
  edit(spec, /^(DoRestart\(s\)) *==/m, `$1 ==${assign(1)}\n  /\\`);
  edit(spec, /^(DoTimeout\(s\)) *==/m, `$1 ==${assign(2)}\n  /\\`);
  edit(spec, "CompleteInit == ", "$&AddedInit /\\ ");
  const declarations = [
    `VARIABLES ${names}`,
    `AddedTypeOK(s) ==${write((_, [type]) => `\n  /\\ ${type}`)}`,
    `AddedInit ==${write((x, [, first]) => `\n  /\\ ${x} = [s \\in Server |-> ${first}]`)}`,
  ];
  edit(spec, "completeVars ==", `${declarations.join("\n")}\n$&`);
  edit("src/core/types.ts", "currentTerm: 0,", `$&${write((x, texts) => `${x}: ${texts[3]},`)}`);
  const changes = write((x, texts) => `server.${x} = ${texts[4]};`);
  edit("src/core/election.ts", /^export function timeout\(.*\{$/m, `$&${changes}`);

  const right = await lockstep(`fuzz --servers 3,5 --runs ${isLong ? 20 : 4} --out traces`);
  expect(right.stdout, right.stderr).toMatch(/^UNCERTIFIED {2}nothing went wrong/m);
  expect(await lockstep("check traces --allow unprovedSpec")).toMatchObject({ exitCode: 0 });

  edit("src/core/election.ts", changes, "");
  const wrong = await lockstep("fuzz --servers 3 --runs 20 --verbose");
  expect(wrong.exitCode, wrong.stderr).toBe(1);
  for (const name of ["tally", "isNew", "rival", "polled"])
    expect(wrong.stdout).toContain(`differs    ${name}\n`);
  // The shortest failure has one server, for which this has no value.
  expect(wrong.stdout).toContain("tries {}");
});

test("an action without Send is an error, and not a fault of the core", async () => {
  edit("spec/RaftLeadership.tla", "Send({})", "UNCHANGED messages");

  const { exitCode, stderr } = await lockstep("fuzz --runs 1");

  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/StepDown .* must say by Send/);
});

test("a step that the spec lacks is named, with the place for it", async () => {
  edit("src/core/election.ts", 'completeStep(server, "Timeout"', 'completeStep(server, "Wake"');

  expect((await lockstep("fuzz --runs 1")).stdout).toContain("add DoWake to CompleteNext");
});
