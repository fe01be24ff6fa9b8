/** Writes a mapping and a canonical trace as text. */
import { truncate } from "../../../src/support/text.ts";
import { EXACT_NUMBER, isObject } from "../../kernel/json.ts";
import { canonicalJson } from "../files/json.ts";
import type { Section } from "../files/sections.ts";
import { type Census, hasUnknownType } from "./census.ts";
import { type Guess, makeGuess } from "./guess/guess.ts";
import type { Proposal } from "./guess/propose.ts";
import { listFieldsIn } from "./values.ts";

const MAX_EXAMPLE_LENGTH = 100;

/** A proposal, with what its trials have shown. */
export interface ReviewedProposal extends Proposal {
  /** Why the trace does not pass with it, as a clause. */
  readonly failure: string | null;
  /** The same for each possible entry that was tried, by its text. */
  readonly remarks: ReadonlyMap<string, string>;
  /** Whether neither the header nor the lines show how the log is numbered. */
  readonly needsFirstIndex?: boolean;
}

const NEEDS_FIRST_INDEX =
  'no line shows whether the first entry has index 0 or 1. Write "firstIndex":0 or "firstIndex":1 in the header';

const HEADINGS = {
  trial:
    "The traces do not pass with this mapping. The cause is a fault of your Raft, or a wrong line below.",
  header: "For the header of the trace.",
  stated: "From --read and from the header.",
  guessed:
    "GUESSES. Compare each with your code. A wrong one can hide a fault, or fail a correct run.",
  unknown: "Not known, so ignored. If one of these is a field of Raft, say which.",
  known: "Known spellings. They need no entry.",
};

/** Collects the proposals for several traces in one file. */
export class MappingFile {
  traces = 0;
  /** What no entry can say. */
  advice: string | undefined;
  readonly #lines = new Map<string, readonly [part: keyof typeof HEADINGS, text: string]>();
  /** The entries that would ignore a type which another trace has explained. */
  readonly #outdated = new Set<string>();

  add({ guesses, possible, census, failure, remarks, needsFirstIndex }: ReviewedProposal): void {
    this.traces++;
    if (needsFirstIndex) this.advice = NEEDS_FIRST_INDEX;
    if (needsFirstIndex) this.#put("header", `# ${NEEDS_FIRST_INDEX}.`);
    const { statedTexts, known, speller } = census.mapping;
    if (failure !== null)
      this.#put("trial", "# trial", `# With it, ${failure.replace(/\s/g, " ")}.`);

    for (const guess of guesses) {
      this.#put("guessed", guess.text, `${guess.text}  # guess, as in ${writeExample(guess)}`);
      if (guess.field === "kind") this.#outdated.add(`${guess.selector?.text}=ignore`);
    }
    for (const text of statedTexts) this.#put("stated", text);

    for (const it of ignoreUnknown(census))
      this.#put("unknown", it.text, `${it.text}  # as in ${writeExample(it)}`);
    for (const { text } of possible)
      if (remarks.has(text))
        this.#put("unknown", `# ${text}`, `# Not proposed: with ${text}, ${remarks.get(text)}`);

    for (const { text, selector, right } of known.values()) {
      const isOurs = selector?.text === "Other" || right === "seq";
      if (!speller.unknown.has(text) && !isOurs) this.#put("known", `# ${text}`);
    }
  }

  #put(part: keyof typeof HEADINGS, entry: string, text = entry): void {
    if (!this.#lines.has(entry)) this.#lines.set(entry, [part, text]);
  }

  /** @param present the entries that the file has already */
  write(present?: readonly string[]): string {
    const parts = Object.entries(HEADINGS).flatMap(([part, heading]) => {
      const lines = [...this.#lines].filter(
        ([entry, [it]]) => it === part && !present?.includes(entry) && !this.#outdated.has(entry),
      );
      if (lines.length === 0 || (present && part === "known")) return [];
      return `\n# ${heading}\n${lines.map(([, [, text]]) => `${text}\n`).join("")}`;
    });
    const title = "# A mapping for lockstep check --mapping. docs/mapping.md has the notation.\n";
    return (present ? "" : title) + parts.join("");
  }
}

function writeExample({ example }: Guess): string {
  return truncate(canonicalJson(example), MAX_EXAMPLE_LENGTH);
}

/** For each name that is still unknown, an entry that ignores it. */
function ignoreUnknown(census: Census): readonly Guess[] {
  return census.groups.flatMap(({ kind, prefix, sightings }) => {
    const other = sightings.find((it) => hasUnknownType(it, census));
    if (other !== undefined) return makeGuess(`${prefix.slice(0, -1)}=ignore`, other.logged);

    // Another run may have a rejection inside an object of a reply. That must not be ignored too.
    const open = ([path, value]: [string, unknown]): (readonly [string, unknown])[] =>
      kind?.endsWith("Response") && isObject(value) && Object.keys(value).length > 0
        ? listFieldsIn(value).map(([key, it]) => [`${path}.${key}`, it])
        : [[path, value]];

    const fields = new Map(sightings.flatMap(({ unknown }) => [...unknown].flatMap(open)));
    return [...fields].map(([path, value]) => makeGuess(`${prefix}ignore=${path}`, value));
  });
}

/** The header and the lines of a section as NDJSON, in batches. @throws TraceFormatError */
export async function* writeSection({ header, read }: Section): AsyncGenerator<string> {
  yield `${writeJson(header.value)}\n`;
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
