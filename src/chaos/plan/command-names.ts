/** Finds the command of a step in an applied value. A test may wrap it, and a logger may encode its bytes. */

/** A command that is no part of a longer word. */
const COMMAND = /(?<![A-Za-z0-9])c\d+(?![A-Za-z0-9])/g;
/** In bytes, a tag or a length may look like a letter. */
const COMMAND_IN_BYTES = /c\d+/g;

/**
 * The proposed commands that a value may have. A client may have such a name too. A whole text counts before a part of one.
 *
 * @param isProposed whether a step has had this command
 */
export function listCommands(
  value: unknown,
  isProposed: (id: string) => boolean,
): readonly string[] {
  if (typeof value === "string" && isProposed(value)) return [value];
  const { texts, bytes } = listLeaves(value);
  const readings = [
    () => [...texts, ...bytes],
    () => texts.flatMap((text) => text.match(COMMAND) ?? []),
    () => bytes.flatMap((text) => text.match(COMMAND) ?? []),
    () => bytes.flatMap((text) => (text.match(COMMAND_IN_BYTES) ?? []).filter(isLast(text))),
  ];
  for (const read of readings) {
    const ids = new Set(read().filter(isProposed));
    if (ids.size > 0) return [...ids];
  }
  return [];
}

const isLast = (text: string) => (id: string) => text.endsWith(id);

/** The texts of a value, and the bytes that each text or list of numbers may stand for. */
function listLeaves(value: unknown, leaves = { texts: [] as string[], bytes: [] as string[] }) {
  if (typeof value === "string") {
    leaves.texts.push(value);
    if (/^(?:[0-9a-f]{2})+$/i.test(value)) leaves.bytes.push(decode(value, "hex"));
    if (/^[\w+/-]+=*$/.test(value)) leaves.bytes.push(decode(value, "base64"));
  } else if (Array.isArray(value) && value.every((it) => typeof it === "number"))
    leaves.bytes.push(Buffer.from(value).toString("latin1"));
  else if (typeof value === "object" && value !== null)
    for (const inner of Object.values(value)) listLeaves(inner, leaves);
  return leaves;
}

function decode(text: string, encoding: "hex" | "base64"): string {
  return Buffer.from(text, encoding).toString("latin1");
}
