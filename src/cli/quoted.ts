/** Commands that Lockstep prints for the user to run. */

import { isAbsolute, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { keepWhole } from "../support/keep-whole.ts";
import { SINGLE_FILE } from "../support/single-file.ts";

/** How such a command begins. The single file's users have no package that npx could find. */
export const LOCKSTEP = SINGLE_FILE === null ? "npx lockstep" : `node ${quoted(ownPath())}`;

/** Neither way to install Lockstep puts `lockstep` on the PATH. It may also stand behind a pipe. */
export function makeRunnable(command: string): string {
  return keepWhole(command.replace(/(?<=^|\| )lockstep(?= )/, () => LOCKSTEP));
}

function ownPath(): string {
  const absolute = fileURLToPath(import.meta.url);
  const near = relative(".", absolute);
  return isAbsolute(near) || near.length > absolute.length ? absolute : near;
}

/** A text as one word for the system's shell. */
export function quoted(text: string, platform = process.platform): string {
  if (platform !== "win32")
    return /^[\w./:@+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  if (/^[\w./:+\\-]+$/.test(text)) return text;
  // cmd.exe knows only double quotes. A backslash is special only before one.
  return `"${text.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""')}"`;
}

/** Several words, with blanks between. */
export function quotedAll(words: readonly string[]): string {
  return words.map((word) => quoted(word)).join(" ");
}
