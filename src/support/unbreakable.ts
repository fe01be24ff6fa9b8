/** Finds the words that must stay on one line, because the reader copies them. */

/** The first two words of a command. `node`, `java` and `go` are also ordinary words. */
const COMMAND =
  /^[("]?(?:(?:lockstep|npx|npm|cargo|mvn|pip|pytest|python3?|git|cd|chown|gzip|zcat|tlapm|sudo) \S|node \S*[-./'"]\S|java -|go (?:test|run|build|get|mod|install)\b|[A-Z][A-Z_\d]+=\S* \S)/;

/** Inside a sentence, these many plain words may be a command: `npx lockstep lab new`. */
const MAX_PLAIN_WORDS = 4;
/** A path has at most these many blanks. */
const MAX_BLANKS = 8;
/** A longer text in quotes is prose. */
const MAX_QUOTED_WORDS = 5;

const FILE_NAME = /\.(?:ndjson|jsonl?|log|gz|html|xml|tla|cfg|txt|md|m?[jt]s|py|go|rs|java)\b/;
const ENDS_CLAUSE = /[^.][.,;:]$/;

/**
 * Whether it is an indented line with a comment, for a mapping, a script or the `--expect` file. Two
 * blanks stand before such a comment. A sentence that speaks of a `#` has one.
 */
export function isLineOfFile(line: string): boolean {
  return line.startsWith(" ") && line.includes("  # ");
}

/** The index of the last word that must stay with the word at `start`. An empty word is a blank. */
export function findUnitEnd(words: readonly string[], start: number): number {
  const word = words[start] ?? "";
  const isData = /^(?:\[?\{"|\[")/.test(word);
  if (isData) return findQuoteEnd(words, start, words.length);

  const isFrameOfStack = word === "at" && /:\d+:\d+\)?$/.test(words.at(-1) ?? "") && !words[0];
  if (isFrameOfStack && !words[start - 1]) return words.length - 1;

  if (COMMAND.test(`${word} ${words[start + 1] ?? ""}`)) return findCommandEnd(words, start);
  if (/^\(?`/.test(word)) return findQuoteEnd(words, start, words.length);
  if (/^\(?["']/.test(word)) return findQuoteEnd(words, start, MAX_QUOTED_WORDS);
  return findPathEnd(words, start);
}

function findCommandEnd(words: readonly string[], start: number): number {
  // A command that has its own column, or follows a colon, may have any words.
  const before = words[start - 1] ?? "";
  const standsAlone = before === "" || before.endsWith(":");
  let end = findQuoteEnd(words, start, words.length);
  while (words[end + 1] && !ENDS_CLAUSE.test(words[end] ?? "")) {
    const isJoined = words[end] === "|" || words[end] === "&&";
    if (isJoined && !standsAlone) return findCommandEnd(words, end + 1);

    const isPlain = /^[a-z]+[.,;:]?$/.test(words[end + 1] ?? "") && !words[end]?.startsWith("-");
    if (isPlain && !standsAlone && end + 1 - start >= MAX_PLAIN_WORDS) break;
    end = findQuoteEnd(words, end + 1, words.length);
  }
  return end;
}

/** The word that closes the quotes which the word at `start` opens. `start` if there is none. */
function findQuoteEnd(words: readonly string[], start: number, maxWords: number): number {
  let open = "";
  for (let end = start; end < Math.min(words.length, start + maxWords); end++) {
    // A backslash hides the next character, and an apostrophe between letters is no quote.
    for (const [mark] of (words[end] ?? "").matchAll(/\\.|\w'(?=\w)|["'`]/g))
      if (mark === open) open = "";
      else if (open === "" && mark.length === 1) open = mark;
    if (open === "") return end;
  }
  return start;
}

/** A path has blanks if it is unfinished, and a further folder or a file's name comes soon. */
function findPathEnd(words: readonly string[], start: number): number {
  const isFinished = (word = "") => FILE_NAME.test(word) || /[.,;:)/]$|^$/.test(word);
  if (!/[/\\]/.test(words[start] ?? "") || isFinished(words[start])) return start;

  let end = start;
  for (let next = start + 1; next <= start + MAX_BLANKS && next < words.length; next++) {
    const word = words[next] ?? "";
    if (/[/\\]/.test(word) || FILE_NAME.test(word)) end = next;
    if (isFinished(word)) break;
  }
  return end;
}
