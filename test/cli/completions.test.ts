import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { COMMANDS } from "../../src/cli/commands.ts";
import { entryOf } from "../../src/cli/completions/entry.ts";
import { optionsHelp, optionsIn, parseWords } from "../../src/cli/option-table.ts";
import { findProgram } from "../../src/support/environment.ts";
import { nightly } from "../nightly.ts";
import { lockstepAgain, runProgram } from "./program.ts";

const TABLE = { strict: "a flag", "runs N": "a value", "allow RULE...": "word ".repeat(30) };

test("an option's key says whether it takes no value, one, or several", () => {
  expect(parseWords(["a", "--allow=X", "--runs", "3", "--allow", "Y"], TABLE)).toEqual({
    values: { strict: false, runs: "3", allow: ["X", "Y"] },
    positionals: ["a"],
  });
});

test("the help of an option is wrapped, and loses no word", () => {
  const help = optionsHelp(TABLE);
  expect(help.match(/word/g)).toHaveLength(30);
  expect(help.split("\n").filter(({ length }) => length > 100)).toEqual([]);
});

test("the examples of each command use only its options", async () => {
  for (const { name, load } of COMMANDS) {
    const { help, options } = await load();
    const examples = help.match(new RegExp(`^ {2}lockstep ${name} .*`, "gm"))?.join(" ") ?? "";
    const used = [...examples.matchAll(/ --([a-z][\w-]*)/g)].map(([, option]) => option);
    expect(optionsIn(options).map((option) => option.name)).toEqual(expect.arrayContaining(used));
  }
});

test("an option with a fixed set of values offers them", async () => {
  for (const command of await Promise.all(COMMANDS.map(entryOf))) {
    const fixed = command.options.filter(({ value }) => /^(FORMAT|RULE|LIST)|\|/.test(value));
    for (const { name, choices } of fixed)
      expect(choices, `${command.name} ${name}`).not.toEqual([]);
  }
});

/** A line, and what the Tab key offers at its end. The folder has the file Smile.cfg. */
const CASES = [
  ["che", ["check"]],
  ["check --require-co", ["--require-coverage"]],
  ["fuzz --runs 1 --en", ["--engine"]],
  ["check a --engine ", ["both", "compiled", "tlc"]],
  ["check --format s", ["sarif", "shiviz"]],
  ["check --format=j", ["json", "junit"]],
  ["fuzz --format h", ["html"]],
  ["fuzz --report ju", ["junit="]],
  ["check --allow VoteIsFr", ["VoteIsFree"]],
  ["fuzz --forget VoteIsFr", ["VoteIsFree"]],
  ["replay --forget VoteIsFr", ["VoteIsFree"]],
  ["prove --forget EveryChange", ["EveryChangeIsApplied"]],
  ["fuzz --faults pa", ["pause"]],
  ["fuzz --runs ", []],
  ["lab --json ", ["autograder", "grade", "new", "test"]],
  ["lab new ", ["go", "python", "typescript"]],
  ["lab test --stage fig", ["figure-8"]],
  ["client --cluster get re", ["remove", "replace"]],
  ["client --cluster=demo --json ca", ["cas"]],
  ["bench check fai", ["failover"]],
  ["model --workers 2 Smoke Smi", ["Smile.cfg"]],
  ["model ForgetLogIsUp", ["ForgetLogIsUpToDate"]],
  ["prove Cod", ["Code"]],
  ["adapter ru", ["rust"]],
  ["trace-logger java-r", ["java-ratis"]],
  ["exercise 6", ["6", "6b"]],
  ["completions ", ["bash", "fish", "zsh"]],
] as const;

/** Commands that load the file `script`, and print one line with the offers for each case. */
const PRESS_TAB = {
  bash: (lines: readonly string[]) => {
    const presses = lines.map((line) => {
      const words = line.split(/ |(?==)|(?<==)/).map((word) => `'${word}'`);
      return `COMP_WORDS=(lockstep ${words.join(" ")}); COMP_CWORD=${words.length}; _lockstep; echo \${COMPREPLY[*]}`;
    });
    return ["source ./script", ...presses];
  },
  fish: (lines: readonly string[]) => [
    "source ./script",
    // fish repeats the option before an equals sign, and adds a description.
    ...lines.map(
      (line) => `echo (complete -C 'lockstep ${line}' | string replace -ra '^--\\w+=|\\t.*' '')`,
    ),
  ],
  // zsh completes only in a terminal. Its compadd is wrapped, to note the matches.
  zsh: (lines: readonly string[]) => [
    "zmodload zsh/zpty; zpty shell zsh -f",
    `zpty -w shell 'source ./script; compadd() { local -a m; [[ " $* " == *" -"[OAD]" "* ]] || { builtin compadd -O m "$@"; offers+=($m) }; builtin compadd "$@" }'`,
    `zpty -w shell 'tab() { offers=(); zle complete-word; print -r -- \${(u)offers} >> offers.txt; zle kill-buffer }; zle -N tab; bindkey "^I" tab; unsetopt autolist'`,
    ...lines.map((line) => `zpty -w -n shell $'lockstep ${line}\\t\\n'`),
    "zpty -w shell exit; zpty -r shell > /dev/null; cat offers.txt",
  ],
};

async function expectCompletions(shell: keyof typeof PRESS_TAB): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), "lockstep-completions-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "script"), (await lockstepAgain(["completions", shell])).stdout);
  writeFileSync(join(cwd, "Smile.cfg"), "");
  const commands = PRESS_TAB[shell](CASES.map(([line]) => line)).join("\n");
  const env = { PATH: process.env.PATH, HOME: cwd, TERM: "xterm" };
  const { stdout, stderr } = await runProgram(shell, ["-c", commands], { cwd, env });
  const offers = stdout.split("\n").map((line) => line.match(/\S+/g)?.sort() ?? []);
  expect(stderr).toBe("");
  expect(CASES.map(([line], place) => [line, offers[place]])).toEqual(CASES);
}

test.skipIf(process.platform === "win32")("bash completes commands, options and values", () =>
  expectCompletions("bash"),
);

// `npm test` tries bash, which more machines have.
for (const shell of ["zsh", "fish"] as const) {
  describe.skipIf(findProgram(shell) === undefined)(shell, () => {
    nightly("completes commands, options and values", () => expectCompletions(shell));
  });
}
