/** A bounded sample of a trace that has all its names: the first lines, and each line of a new form. */
import type { Fields } from "../../kernel/read/json.ts";
import type { ParsedLine, Section } from "../files/sections.ts";
import { receive, type Work } from "../files/work.ts";
import { remember } from "./remember.ts";
import { MAX_DEPTH, MAX_TUPLE } from "./values.ts";

/** After so many lines of a file, only a line of a new form goes into the sample. */
const FIRST_LINES = 400;
const MAX_FORMS = 5000;

/** For each file: its header, and some of its lines as they are logged. */
export type Sample = readonly {
  readonly file: string;
  readonly header: unknown;
  readonly lines: readonly ParsedLine[];
}[];

/**
 * Reads the files to their ends. Their order does not change the sample.
 *
 * @param forms those that other samples have already
 */
export function* takeSample(
  sections: readonly Section[],
  forms = new Forms(),
  firstLines = FIRST_LINES,
): Work<Sample> {
  const byName = sections.toSorted((a, b) => Number(a.file > b.file) - Number(a.file < b.file));

  const sample = [];
  for (const { file, header, read } of byName) {
    const lines: ParsedLine[] = [];
    for (const batch of read(() => {}))
      for (const line of yield* receive(batch))
        if (forms.add(line) || lines.length < firstLines) lines.push(line);
    sample.push({ file, header: header.value, lines });
  }
  return sample;
}

const holdsWord = remember((key: string) =>
  /type|kind|tag|method|stat|role|result|event|dir/i.test(key),
);

const isCommand = remember((key: string) => /^(command|cmd)$/i.test(key));

/** The form of a part of a line is its keys, its flags, its words, and which numbers are 0. */
export class Forms {
  readonly #seen = new Set<string>();

  get size(): number {
    return this.#seen.size;
  }

  /** Returns whether some part of the line has a new form. */
  add({ value }: ParsedLine): boolean {
    const { size } = this.#seen;
    if (size < MAX_FORMS) this.#describe(value, "", 0);
    return this.#seen.size > size;
  }

  #describe(value: unknown, key: string, depth: number): string {
    if (!value || value === true) return String(value);
    if (typeof value !== "object")
      return holdsWord(key) ? String(value).slice(0, 40) : typeof value;
    if (depth > MAX_DEPTH || isCommand(key)) return "…";

    // The items of a list are parts of their own, so that their combinations do not count.
    if (Array.isArray(value)) {
      for (const item of value) this.#seen.add(this.#describe(item, key, depth + 1));
      return `[${Math.min(value.length, MAX_TUPLE)}]`;
    }

    let form = key;
    for (const name in value)
      form += ` ${name}:${this.#describe((value as Fields)[name], name, depth + 1)}`;
    if (depth > 1) return `{${form}}`;

    this.#seen.add(form);
    return "{}";
  }
}
