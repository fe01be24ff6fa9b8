/**
 * A reader copies a path or a command, so it must stay on one line. The code that writes text for
 * people knows what it is, and marks it. The mark is in the text, so it travels with it. Whatever
 * lets such text out of the program calls `withoutMarks`, as `layOut` does.
 */

/**
 * It stands for a blank at which no line may break, and is as long. It is half of a surrogate pair,
 * which no decoded file, name or argument has. So a user's text is never taken for a mark.
 */
const KEPT_BLANK = "\udbff";
/** With the flag `u`, this does not match the first half of a whole pair. */
const KEPT_BLANKS = /\udbff/gu;

/** Marks a text that no line break may part. The result is for people: do not store or run it. */
export function keepWhole(text: string): string {
  return text.replace(/\S.*\S/s, (whole) => whole.replaceAll(" ", KEPT_BLANK));
}

/** The text as it was before it was marked. */
export function withoutMarks(text: string): string {
  return text.replace(KEPT_BLANKS, " ");
}

/** For `JSON.stringify`, if a document has text for people. */
export function replaceMarks(_key: string, value: unknown): unknown {
  return typeof value === "string" ? withoutMarks(value) : value;
}

/** Makes a function that marks the user's own names, which any sentence of a report may have. */
export function createMarker(names: Iterable<string>): (text: string) => string {
  const known = new Set<string>();
  const lengthsByFirstWord = new Map<string, Set<number>>();
  const firstWordLengths = new Set<number>();
  for (const name of Iterator.from(names).map((each) => each.trim())) {
    const blank = name.indexOf(" ");
    if (blank < 0) continue;
    known.add(name);
    firstWordLengths.add(blank);
    const firstWord = name.slice(0, blank);
    lengthsByFirstWord.getOrInsertComputed(firstWord, () => new Set()).add(name.length);
  }
  if (known.size === 0) return (text) => text;

  /** The end of the longest name that has its first blank here. 0 if none has. */
  const findEnd = (text: string, blank: number): number => {
    let end = 0;
    for (const firstWordLength of firstWordLengths) {
      const start = Math.max(0, blank - firstWordLength);
      for (const length of lengthsByFirstWord.get(text.slice(start, blank)) ?? [])
        if (known.has(text.slice(start, start + length))) end = Math.max(end, start + length);
    }
    return end;
  };
  return (text) => {
    const plain = withoutMarks(text);
    let end = 0;
    return text.replaceAll(" ", (blank, position: number) => {
      end = Math.max(end, findEnd(plain, position));
      return position < end ? KEPT_BLANK : blank;
    });
  };
}

const MARKED_MESSAGE = Symbol("the message with its marks");

/** Lets an error carry the marks of its message. The message itself must be without them. */
export function attachMarks(error: Error, markedMessage: string): void {
  Object.defineProperty(error, MARKED_MESSAGE, { value: markedMessage });
}

/** The message of an error, with the marks that it was written with. */
export function markedMessageOf(error: Error): string {
  const marked: unknown = Reflect.get(error, MARKED_MESSAGE);
  const isCurrent = typeof marked === "string" && withoutMarks(marked) === error.message;
  return isCurrent ? marked : error.message;
}
