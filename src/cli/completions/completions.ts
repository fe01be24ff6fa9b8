/** `lockstep completions`: a script that completes commands, options and their values in a shell. */
import { badInput, type Command, EXIT, type ListedCommand } from "../command.ts";
import type { Help } from "../help.ts";
import { jsonText, withoutLayout } from "../io.ts";
import { JSON_OPTION, parseWords } from "../option-table.ts";
import { oneOf } from "../options.ts";
import { bashScript } from "./bash.ts";
import { entryOf } from "./entry.ts";
import { fishScript } from "./fish.ts";
import { zshScript } from "./zsh.ts";

const HELP: Help = {
  summary: [
    `Prints a script with which the Tab key completes commands, options and their values. The program
must be on your PATH. Load the script in your shell's start-up file.`,
  ],
  usages: ["lockstep completions bash|zsh|fish [--json]"],
  examples: [
    "lockstep completions bash > ~/.local/share/bash-completion/completions/lockstep",
    "lockstep completions zsh >> ~/.zshrc",
    "lockstep completions fish > ~/.config/fish/completions/lockstep.fish",
  ],
  exitCodes: "0 printed; 2 there is no script for that shell.",
};

const SHELLS = ["bash", "zsh", "fish"] as const;

/** @param commands all commands of the program */
export function completionsCommand(commands: readonly ListedCommand[]): Command {
  return {
    name: "completions",
    help: HELP,
    options: JSON_OPTION,
    choices: () => ({ words: [{ choices: SHELLS }] }),
    run: async (args, io) => {
      const { values, positionals } = parseWords(args, JSON_OPTION);
      const [name] = positionals;
      if (name === undefined || positionals.length > 1)
        throw badInput("Name one shell: bash, zsh or fish.");
      const shell = oneOf("The shell", name, SHELLS);
      const script = { bash: bashScript, zsh: zshScript, fish: fishScript }[shell];
      const text = script(await Promise.all(commands.map(entryOf)));
      withoutLayout(io).stdout(values.json ? jsonText({ shell, text }) : text);
      return EXIT.holds;
    },
  };
}
