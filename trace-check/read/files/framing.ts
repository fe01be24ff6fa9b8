/** Finds the JSON object in a line of a log. A logger may put text before it, and behind it. */

const OBJECT_START = /\{\s*"/;

/** A string, also one that is cut off, or a brace. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[{}]/gs;

/** Where the object begins; -1 if there is none. */
export function findObjectStart(text: string): number {
  return text.search(OBJECT_START);
}

/**
 * The line without the text behind its JSON, such as `(raft.py:12)`. Null if there is none. Text
 * with a brace may be another line of the trace, so it is never left out.
 */
export function cutSuffix(text: string): string | null {
  const end = text.lastIndexOf("}") + 1;
  const hasSuffix = end > 0 && end < text.length && !text.includes("{", end);
  return hasSuffix ? text.slice(0, end) : null;
}

/** Whether the first object of a line ends. Then its writer was not stopped inside it. */
export function hasWholeObject(text: string): boolean {
  const start = findObjectStart(text);
  if (start < 0) return false;

  let depth = 0;
  for (const [token] of text.slice(start).matchAll(TOKEN)) {
    if (token === "{") depth++;
    else if (token === "}" && --depth === 0) return true;
  }
  return false;
}

/** About how many objects a line has. A brace inside a string counts too. */
export function countObjects(text: string): number {
  let count = 0;
  for (let at = text.indexOf("{"); at >= 0; at = text.indexOf("{", at + 1)) count++;
  return count;
}
