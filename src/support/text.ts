/** Formats lists and long values for messages. */

/** "a, b and c". */
export function joined(parts: readonly unknown[], word = "and"): string {
  return parts.length < 2
    ? parts.join()
    : `${parts.slice(0, -1).join(", ")} ${word} ${parts.at(-1)}`;
}

/** The text, with an ellipsis in place of its end if it is too long. */
export function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}
