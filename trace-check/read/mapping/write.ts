/** Writes a mapping and a canonical trace as text. */
import { truncate } from "../../../src/support/text.ts";
import { EXACT_NUMBER } from "../../kernel/read/json.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson } from "../files/json.ts";
import type { Section } from "../files/sections.ts";
import { BLANK } from "./entries.ts";
import type { Guess } from "./guess/guess.ts";
import type { OfferedEntry } from "./guess/log-end.ts";
import type { Blank, Leftovers } from "./leftovers.ts";

const MAX_EXAMPLE_LENGTH = 160;

/** A proposed mapping, before it becomes text. */
export interface Draft extends Leftovers {
  /** The entries of `--read`, and of another mapping. */
  readonly stated: readonly string[];
  readonly guesses: readonly Guess[];
  /** The entries that would read a known hint as the end of a log. */
  readonly offered: readonly OfferedEntry[];
  /** The spellings that need no entry. */
  readonly known: readonly string[];
  /** Whether neither the header nor the lines show how the log is numbered. */
  readonly needsFirstIndex: boolean;
}

export const NEEDS_FIRST_INDEX =
  'no line shows whether the first entry has index 0 or 1. Write "firstIndex":0 or "firstIndex":1 in the header';

const TITLE = "# A mapping for lockstep check --mapping. docs/mapping.md has the notation.\n";

/** The text of a mapping's file. @param isAddition whether it goes behind the user's entries */
export function writeDraft(draft: Draft, isAddition: boolean): string {
  const { stated, guesses, ignores, blanks, offered, known, needsFirstIndex } = draft;
  const parts: readonly (readonly [heading: string, lines: readonly string[]])[] = [
    [`FILL IN. Replace each ${BLANK} by what your code does.`, blanks.map(writeBlank)],
    ["For the header of the trace.", needsFirstIndex ? [`# ${NEEDS_FIRST_INDEX}.`] : []],
    [
      "GUESSES. Compare each with your code. A wrong one can hide a bug, or fail a correct run.",
      guesses.map((it) => `${it.text}  # guess, as in ${writeExample(it)}`),
    ],
    [
      "Not known, so ignored, unless a line above reads it. If one of these is a field of Raft, say which.",
      ignores.map((it) => `${it.text}  # as in ${writeExample(it)}`),
    ],
    [
      "OPTIONAL. A rejection that shows the end of its log can reveal a lost entry. If a line below is right for every rejection, remove its first #. A mere hint can fail a correct run.",
      isAddition ? [] : offered.map((it) => `# ${it.text}  # if ${it.condition}`),
    ],
    ["From the options.", stated],
    ["Known spellings. They need no setting.", isAddition ? [] : known.map((it) => `# ${it}`)],
  ];
  const texts = parts.flatMap(([heading, lines]) =>
    lines.length === 0 ? [] : `\n# ${heading}\n${lines.join("\n")}\n`,
  );
  return (isAddition ? "" : TITLE) + texts.join("");
}

/** A line to fill in: why, what fits, and an example from the trace. */
export function writeBlank(blank: Blank): string {
  const { left, choices, denial, reason } = blank;
  const fitting = choices.length === 0 ? "its kind" : choices.join(" or ");
  const preVote = choices.includes("RequestVoteRequest")
    ? ", or PreVote for a pre-vote and its reply"
    : "";
  const comment = `${reason}. Write ${fitting} if that is right${preVote}. ${describeDenial(denial)}. An example from your trace: ${writeExample(blank)}`;
  return `${left}=${BLANK}  # ${comment.replace(/\s/g, " ")}`;
}

function describeDenial(denial: string | undefined): string {
  if (denial === undefined) return "Otherwise delete this line";
  if (denial === "ignore") return "Otherwise write ignore";
  return `If you log no such field, write ${denial}`;
}

function writeExample({ example }: { readonly example: unknown }): string {
  return truncate(canonicalJson(example), MAX_EXAMPLE_LENGTH);
}

/**
 * The header and the lines of a section as NDJSON, in batches. The header gets `"canonical":true`,
 * which shows that the file is no original.
 *
 * @throws TraceFormatError
 */
export async function* writeSection({ header, read }: Section): AsyncGenerator<string> {
  yield `${writeJson({ ...fieldsOf(header.value), canonical: true })}\n`;
  for await (const lines of read())
    yield lines.map(({ value }) => `${writeJson(value)}\n`).join("");
}

/** Undoes the marks of `parseLine`. */
function writeJson(value: unknown): string {
  return JSON.stringify(value).replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (token) => {
    if (!token.startsWith('"\\u0000')) return token;
    const text: string = JSON.parse(token);
    return text.startsWith(EXACT_NUMBER)
      ? text.slice(EXACT_NUMBER.length)
      : JSON.stringify(text.slice(1));
  });
}
