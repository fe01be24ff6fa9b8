/** The script for bash, also the version 3.2 of macOS. */
import { type Entry, withValue } from "./entry.ts";

export function bashScript(commands: readonly Entry[]): string {
  const valued = commands.flatMap((command) =>
    withValue(command).map(({ name }) => `"${command.name} --${name}"`),
  );
  return `_lockstep() {
  local command=\${COMP_WORDS[1]} given="" option="" word="" choices="" paths="" i
  # Find the words that are not options, and the option that waits for its value.
  for ((i = 2; i <= COMP_CWORD; i++)); do
    word+=\${COMP_WORDS[i]}
    # bash makes three words of --format=json.
    if ((i == COMP_CWORD)) || [[ \${COMP_WORDS[i]} == = || \${COMP_WORDS[i + 1]} == = ]]; then continue; fi
    if [[ $option ]]; then option=""; else
      case "$command $word" in
        ${valued.join("|")}) option=$word ;;
        "$command -"*) ;;
        *) given+=" $word" ;;
      esac
    fi
    word=""
  done
  if [[ ! $option && $word == --*=* ]]; then option=\${word%%=*} word=\${word#*=}; fi

  if ((COMP_CWORD == 1)); then
    word=$command choices="${commands.map(({ name }) => name).join(" ")}"
  elif [[ $option ]]; then
    case "$command $option" in
      ${commands.flatMap(valueCases).join("\n      ")}
    esac
  elif [[ $word == -* ]]; then
    case $command in
      ${commands.map(optionCase).join("\n      ")}
    esac
  else
    case "$command$given" in
      ${commands.flatMap(wordCases).join("\n      ")}
      *) paths=yes ;;
    esac
  fi

  # A path follows, as in --report junit=FILE.
  if [[ $word == *=* ]]; then choices="" paths=yes; fi
  COMPREPLY=($(compgen -W "$choices" -- "$word"))
  if [[ \${COMPREPLY[0]} == *= ]]; then compopt -o nospace 2> /dev/null; fi
  # Without a reply, bash completes a path by itself.
  if [[ ! $paths ]]; then
    compopt +o default 2> /dev/null
  elif [[ $choices ]]; then
    compopt -o filenames 2> /dev/null
    while IFS= read -r i; do COMPREPLY+=("$i"); done < <(compgen -f -- "$word")
  fi
  return 0
}
complete -o default -F _lockstep lockstep
`;
}

function valueCases(command: Entry): readonly string[] {
  return withValue(command)
    .filter(({ choices, takesPath }) => choices.length > 0 || takesPath)
    .map(({ name, choices, takesPath }) =>
      offer(`"${command.name} --${name}"`, choices, takesPath),
    );
}

function optionCase({ name, options }: Entry): string {
  const flags = options.map((option) => `--${option.name}`);
  return offer(name, flags);
}

function wordCases({ name, words }: Entry): readonly string[] {
  return words.map(({ after, repeats, choices, orPath }) => {
    const before = after === undefined ? name : `${name} ${after}`;
    return offer(`"${before}"${repeats ? "*" : ""}`, choices, orPath);
  });
}

function offer(pattern: string, choices: readonly string[], takesPath = false): string {
  return `${pattern}) choices="${choices.join(" ")}"${takesPath ? " paths=yes" : ""} ;;`;
}
