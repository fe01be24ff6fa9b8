/** Holds a JSON Schema against a reader, on every small edit of lines that have all fields. */
import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";

const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");

const ajv = new Ajv2020({ strict: true, allowUnionTypes: true });
for (const name of ["handler-trace.schema.json", "adapter.schema.json"])
  ajv.addSchema(JSON.parse(read(`spec/${name}`)), name);

/** Whether a value is valid by a schema of spec/, or by a part of one. */
export function isValid(schema: string, value: unknown): boolean {
  return ajv.validate(schema, value);
}

const VALUES: readonly unknown[] = [
  null,
  true,
  false,
  0,
  1,
  -1,
  -2,
  0.5,
  1001,
  2 ** 31,
  "",
  "1",
  "a",
  "? ?",
  "Leader",
  "lease",
  [],
  [1],
  ["a"],
  ["a", "a"],
  [{}],
  [1, []],
  {},
  { a: 1 },
  { a: true },
  { term: 1 },
];

/** Every word of these files, so that a field that a reader gains is tried too. */
export function wordsOf(...files: readonly string[]): readonly string[] {
  return [...new Set(files.flatMap((file) => read(file).match(/\b[a-z][A-Za-z]+\b/g) ?? []))];
}

/** A line after one edit, and what was edited: `state.log.0.term = null`. */
export type Edit = readonly [what: string, line: unknown];

/** Each part of a value replaced by a value of each kind, or dropped; and each word added as a field. */
export function* editsOf(value: unknown, words: readonly string[], path = ""): Iterable<Edit> {
  if (typeof value !== "object" || value === null) return;
  const isList = Array.isArray(value);
  const withPart = (key: string, part: unknown) =>
    isList ? value.with(Number(key), part) : { ...value, [key]: part };
  for (const [key, part] of Object.entries(value)) {
    for (const other of VALUES)
      yield [`${path}${key} = ${JSON.stringify(other)}`, withPart(key, other)];
    const rest = Object.entries(value).filter(([each]) => each !== key);
    yield [
      `${path}${key} dropped`,
      isList ? rest.map(([, each]) => each) : Object.fromEntries(rest),
    ];
    for (const [what, edited] of editsOf(part, words, `${path}${key}.`))
      yield [what, withPart(key, edited)];
  }
  for (const word of isList ? [] : words)
    if (!(word in value)) yield [`${path}${word} added`, withPart(word, null)];
}

/** What a reader does with a line. It is lenient where it ignores or guesses a part of it. */
export type Reading = "reads" | "is lenient" | "rejects";

/** The edits that the schema accepts and the reader rejects, and the other way round. */
export function disagreements(
  schema: string,
  edits: Iterable<Edit>,
  reading: (line: unknown) => Reading,
): { readonly tooWide: readonly string[]; readonly tooNarrow: readonly string[] } {
  const [tooWide, tooNarrow]: [string[], string[]] = [[], []];
  for (const [what, line] of edits) {
    const [byReader, bySchema] = [reading(line), isValid(schema, line)];
    if (bySchema && byReader === "rejects") tooWide.push(what);
    if (!bySchema && byReader === "reads") tooNarrow.push(what);
  }
  return { tooWide, tooNarrow };
}
