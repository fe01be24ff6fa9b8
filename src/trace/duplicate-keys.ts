const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COLON = 0x3a;

/**
 * Counts the keys of all objects in a line, including duplicates. JSON.parse silently keeps the
 * last of two equal keys, so a lower count in its result reveals a duplicate.
 *
 * In valid JSON an unescaped quote before a colon always ends a key. The count is exact unless a
 * key ends in a backslash, which no name of this format does.
 */
export function countKeys(line: string): number {
  let keys = 0;
  for (let colon = line.indexOf(":"); colon >= 0; colon = line.indexOf(":", colon + 1)) {
    let before = colon - 1;
    while (before > 0 && isSpace(line.charCodeAt(before))) before--;
    if (line.charCodeAt(before) === QUOTE && line.charCodeAt(before - 1) !== BACKSLASH) keys++;
  }
  return keys;
}

function isSpace(code: number): boolean {
  return code === 0x20 || code === 0x09 || code === 0x0d;
}

/** The first key that an object in the line has twice; null if there is none. */
export function duplicateKey(line: string): string | null {
  // The keys so far of each open object, the innermost last.
  const objects: Set<string>[] = [];
  for (let position = 0; position < line.length; position++) {
    const code = line[position];
    if (code === "{") objects.push(new Set());
    if (code === "}") objects.pop();
    if (code !== '"') continue;
    const end = endOfString(line, position);
    if (isKey(line, end)) {
      // Keys are compared after parsing, because escapes can spell one key in several ways.
      const key: unknown = JSON.parse(line.slice(position, end));
      const seen = objects.at(-1);
      if (typeof key === "string" && seen?.has(key)) return key;
      if (typeof key === "string") seen?.add(key);
    }
    // Skips the string, so that braces in it do not count.
    position = end - 1;
  }
  return null;
}

/** The position after the closing quote of the string that opens at `start`. */
function endOfString(line: string, start: number): number {
  let position = start + 1;
  while (position < line.length && line.charCodeAt(position) !== QUOTE) {
    position += line.charCodeAt(position) === BACKSLASH ? 2 : 1;
  }
  return position + 1;
}

function isKey(line: string, end: number): boolean {
  let position = end;
  while (isSpace(line.charCodeAt(position))) position++;
  return line.charCodeAt(position) === COLON;
}
