/** What completions.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, runProgram } from "./program.ts";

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

export async function expectCompletions(shell: keyof typeof PRESS_TAB): Promise<void> {
  const cwd = makeTemporaryFolder();
  writeFileSync(join(cwd, "script"), (await lockstepAgain(["completions", shell])).stdout);
  writeFileSync(join(cwd, "Smile.cfg"), "");
  const commands = PRESS_TAB[shell](CASES.map(([line]) => line)).join("\n");
  const env = { PATH: process.env.PATH, HOME: cwd, TERM: "xterm" };
  const { stdout, stderr } = await runProgram(shell, ["-c", commands], { cwd, env });
  const offers = stdout.split("\n").map((line) => line.match(/\S+/g)?.sort() ?? []);
  expect(stderr).toBe("");
  expect(CASES.map(([line], place) => [line, offers[place]])).toEqual(CASES);
}
