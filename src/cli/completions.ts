/** `lockstep completions`: a script that completes commands, options and their values in a shell. */
import { badInput, type Command, EXIT, type ListedCommand } from "./command.ts";
import { jsonText } from "./io.ts";
import { JSON_OPTION, optionsIn, parseWords } from "./option-table.ts";
import { oneOf } from "./options.ts";

const HELP = `Prints a script with which the Tab key completes the commands and options of lockstep. The program
must be on your PATH. Load the script in your shell's start-up file.

Usage: lockstep completions bash|zsh|fish [--json]

Examples:
  lockstep completions bash > ~/.local/share/bash-completion/completions/lockstep
  lockstep completions zsh >> ~/.zshrc
  lockstep completions fish > ~/.config/fish/completions/lockstep.fish

Exit codes: 0 printed; 2 there is no script for that shell.
`;

/** A command as a shell needs it. */
type Entry = Awaited<ReturnType<typeof entryOf>>;

async function entryOf({ name, summary, load }: ListedCommand) {
  const table = { ...(await load()).options, help: "what it does, its options, and examples" };
  const options = optionsIn(table).map((option) => {
    const choices = /^[a-z|-]+$/.test(option.value) ? option.value.replaceAll("|", " ") : "";
    return { ...option, choices };
  });
  return { name, summary, options };
}

/** Without a match, the shell completes the names of files. */
function bash(commands: readonly Entry[]): string {
  const cases = commands.flatMap(({ name, options }) => [
    ...options
      .filter(({ value }) => value !== "")
      .map((option) => `"${name} --${option.name} "*) choices="${option.choices}" ;;`),
    `"${name} "*" -"*) choices="${options.map((option) => `--${option.name}`).join(" ")}" ;;`,
  ]);
  return `_lockstep() {
  local word=\${COMP_WORDS[COMP_CWORD]} choices=""
  case "\${COMP_WORDS[1]} \${COMP_WORDS[COMP_CWORD-1]} $word" in
    ${cases.join("\n    ")}
  esac
  if [ "$COMP_CWORD" = 1 ]; then choices="${commands.map(({ name }) => name).join(" ")}"; fi
  COMPREPLY=($(compgen -W "$choices" -- "$word"))
}
complete -o default -F _lockstep lockstep
`;
}

function zsh(commands: readonly Entry[]): string {
  return `autoload -Uz compinit bashcompinit\n(( $+functions[compdef] )) || compinit\nbashcompinit\n${bash(commands)}`;
}

function fish(commands: readonly Entry[]): string {
  const quoted = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`;
  const lines = commands.flatMap(({ name, summary, options }) => [
    `-n __fish_use_subcommand -f -a ${name} -d ${quoted(summary)}`,
    ...options.map(({ name: option, value, choices, help }) => {
      let takes = value === "" ? "" : " -r";
      if (choices !== "") takes = ` -x -a '${choices}'`;
      return `-n '__fish_seen_subcommand_from ${name}' -l ${option}${takes} -d ${quoted(help)}`;
    }),
  ]);
  return lines.map((line) => `complete -c lockstep ${line}\n`).join("");
}

/** @param commands all commands of the program */
export function completionsCommand(commands: readonly ListedCommand[]): Command {
  return {
    name: "completions",
    help: HELP,
    options: JSON_OPTION,
    run: async (args, io) => {
      const { values, positionals } = parseWords(args, JSON_OPTION);
      const [name] = positionals;
      if (name === undefined || positionals.length > 1)
        throw badInput("Name one shell: bash, zsh or fish.");
      const shell = oneOf("The shell", name, ["bash", "zsh", "fish"]);
      const text = { bash, zsh, fish }[shell](await Promise.all(commands.map(entryOf)));
      io.stdout(values.json ? jsonText({ shell, text }) : text);
      return EXIT.holds;
    },
  };
}
