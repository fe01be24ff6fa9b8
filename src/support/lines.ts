/**
 * Splits text into lines. Only a newline ends one. Node's `readline` also splits at U+2028 and
 * U+2029, which JSON allows inside a string.
 */
import type { Readable } from "node:stream";

/** `push` takes the next piece of a text, and gives the lines that it ends. */
function createSplitter() {
  let rest = "";
  return {
    push(text: string): readonly string[] {
      const lines = text.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      return lines.map((line) => (line.endsWith("\r") ? line.slice(0, -1) : line));
    },
    end: (): readonly string[] => (rest === "" ? [] : [rest]),
  };
}

/** Calls `take` for each line of a stream of UTF-8. `hasEnd` is false for a last one without a newline. */
export function onLines(input: Readable, take: (line: string, hasEnd: boolean) => void): Readable {
  const splitter = createSplitter();
  return input
    .setEncoding("utf8")
    .on("data", (text: string) => {
      for (const line of splitter.push(text)) take(line, true);
    })
    .on("end", () => {
      for (const line of splitter.end()) take(line, false);
    });
}

/** The lines of a stream of UTF-8. @throws the stream's error */
export async function* readLines(input: Readable): AsyncGenerator<string> {
  const splitter = createSplitter();
  for await (const text of input.setEncoding("utf8")) yield* splitter.push(text);
  yield* splitter.end();
}

/**
 * The same JSON, for a program that we have not written. Python's `splitlines` and Java's `Scanner`
 * split at these characters too.
 */
export function escapeSeparators(json: string): string {
  const write = (it: string) => `\\u${it.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return json.replace(/[\u0085\u2028\u2029]/g, write);
}
