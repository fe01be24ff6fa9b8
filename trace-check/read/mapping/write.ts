/** Writes a mapping and a canonical trace as text. */
import { EXACT_NUMBER } from "../../kernel/json.ts";
import type { Section } from "../files/sections.ts";
import { listUnknown, type Proposal } from "./propose.ts";

const HEADINGS = {
  trial: "This proposal does not pass. The cause is a fault of your Raft, or a line below.",
  stated: "From --read and from the header.",
  guessed:
    "GUESSES. Compare each with your code. A wrong one can hide a fault, or fail a correct run.",
  unknown: "Not known, so ignored. If one of these is a field of Raft, say which.",
  known: "Known spellings. They need no entry.",
};

/** Collects the proposals for several traces in one file. */
export class MappingFile {
  traces = 0;
  readonly #lines = new Map<string, readonly [part: keyof typeof HEADINGS, text: string]>();

  /** @param remarks by a possible entry: what a trial with it has shown */
  add(
    {
      guesses,
      possible,
      survey,
      trial,
    }: Proposal & { trial?: { verdict: string; finding: string } },
    remarks: ReadonlyMap<string, string>,
  ): void {
    this.traces++;
    const { statedTexts, known, speller } = survey.mapping;
    const put = (part: keyof typeof HEADINGS, entry: string, text = entry) =>
      this.#lines.has(entry) || this.#lines.set(entry, [part, text]);
    for (const { entry, sample } of guesses)
      put("guessed", entry, `${entry}  # guess, as in ${sample}`);
    for (const text of statedTexts) put("stated", text);
    const fails = trial?.verdict === "failed" || trial?.verdict === "invalid";
    if (fails) put("trial", "# trial", `# With it, ${trial.finding.replace(/\s/g, " ")}.`);
    for (const { entry, sample } of listUnknown(survey))
      put("unknown", entry, `${entry}  # as in ${sample}`);
    for (const { entry } of possible)
      if (remarks.has(entry))
        put("unknown", `# ${entry}`, `# Not proposed: with ${entry}, ${remarks.get(entry)}`);
    for (const entry of known.keys())
      if (!speller.unknown.has(entry) && !/^Other:|=seq$/.test(entry)) put("known", `# ${entry}`);
  }

  /** @param present the entries that the file has already */
  write(present?: readonly string[]): string {
    const types = new Set(
      [...this.#lines].flatMap(([entry, [part]]) =>
        part === "guessed" ? entry.replace(/=.*/, "=ignore") : [],
      ),
    );
    const parts = Object.entries(HEADINGS).flatMap(([part, heading]) => {
      const lines = [...this.#lines].filter(
        ([entry, [it]]) => it === part && !present?.includes(entry) && !types.has(entry),
      );
      if (lines.length === 0 || (present && part === "known")) return [];
      return `\n# ${heading}\n${lines.map(([, [, text]]) => `${text}\n`).join("")}`;
    });
    const title = "# A mapping for lockstep check --mapping. docs/mapping.md has the notation.\n";
    return (present ? "" : title) + parts.join("");
  }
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
