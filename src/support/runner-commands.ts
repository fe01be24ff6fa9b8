/**
 * A CI runner reads the output of a job, and obeys some lines. GitHub's takes a line that begins with
 * `::name::` after any blanks, and `##[name]` anywhere in a line (actions/runner, ActionCommand.cs).
 * Azure's takes `##vso[name]`. Text from a trace or an adapter must never be obeyed.
 */

/** The one character of each such command that is replaced. */
const TRIGGER = /:(?<=^(?:[^\S\r\n]|\x85)*:)(?=:[^\r\n]*::)|#(?<=##)(?=(?:vso)?\[)/gm;

/** Escapes as JSON does, so that a JSON document keeps its meaning. */
function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Escapes one character wherever a runner would see a command. */
export function withoutRunnerCommands(text: string, escaped = unicodeEscape): string {
  return text.replace(TRIGGER, (character) => escaped(character));
}
