/** Formats lists and long values for messages. */

/** "a, b and c". */
export function joined(parts: readonly unknown[], word = "and"): string {
  return parts.length < 2
    ? parts.join()
    : `${parts.slice(0, -1).join(", ")} ${word} ${parts.at(-1)}`;
}

/** "a, b, c and 5 more". */
export function someOf(names: readonly string[], most = 3): string {
  // "and 1 more" is no shorter than the name.
  if (names.length <= most + 1) return names.join(", ");
  return `${names.slice(0, most).join(", ")} and ${names.length - most} more`;
}

/** The text, with an ellipsis in place of its end if it is too long. */
export function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

/** In characters: for an explanation or a stack, which need more than one line. */
export const LONG_EXCERPT = 2000;

/** The start of a text from the user's program, without terminal control characters. */
export function excerpt(text: string, length = 300): string {
  const start = text.length > length ? `${text.slice(0, length)}…` : text;
  return start.replace(/[^\P{Cc}\n\t]/gu, "");
}
