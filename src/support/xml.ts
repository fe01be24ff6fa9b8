import { withoutMarks } from "./keep-whole.ts";
import { withoutRunnerCommands } from "./runner-commands.ts";

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/**
 * Escapes any text for XML and HTML, also in attributes. Characters that XML forbids are replaced.
 */
export function escapeXml(text: string): string {
  const escaped = withoutMarks(text)
    .replaceAll(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd")
    .replaceAll(/[&<>"']/g, (letter) => ENTITIES[letter] ?? letter);
  return withoutRunnerCommands(escaped, (character) => `&#${character.charCodeAt(0)};`);
}
