/** `--read`: the user corrects how messages are read. */
import { parseSource } from "../../../../../trace-check/index.ts";
import { suggestion } from "../../../../support/suggest.ts";
import { FIELDS, FIELDS_OF, type Kind } from "./fields.ts";

export interface Corrections {
  /** By the name of a type. */
  readonly kinds: ReadonlyMap<string, Kind | "ignore">;
  /** By `FIELD` or `TYPE:FIELD`. */
  readonly fields: ReadonlyMap<string, string>;
}

const KINDS = [...Object.keys(FIELDS_OF), "ignore"];
const ALL_FIELDS = [...FIELDS, "preVote", "entry.term", "entry.command"];

/** @returns the corrections, or a sentence that says what is wrong */
export function parseCorrections(texts: readonly string[]): Corrections | string {
  const kinds = new Map<string, Kind | "ignore">();
  const fields = new Map<string, string>();
  for (const text of texts) {
    const [, left = "", right = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
    // The left side may be `TYPE:FIELD`. The key keeps the type, and only the field is checked.
    const field = left.slice(left.lastIndexOf(":") + 1);
    if (left === "") return `${text} is not FIELD=PATH or TYPE=KIND, as in prevLogIndex=prev`;
    if (KINDS.includes(right)) kinds.set(left, right as Kind | "ignore");
    else if (ALL_FIELDS.includes(field)) fields.set(left, right);
    else {
      const hint = suggestion(field, ALL_FIELDS) || suggestion(right, KINDS);
      return `${text} names no field and no kind${hint}. The fields are ${ALL_FIELDS.join(", ")}. The kinds are ${KINDS.join(", ")}`;
    }
  }
  return { kinds, fields };
}

/** Adds guesses of the form FIELD=PATH. What the user has given stays. */
export function addGuesses(
  { kinds, fields }: Corrections,
  guesses: readonly string[],
): Corrections {
  const guessed = parseCorrections(guesses);
  if (typeof guessed === "string") return { kinds, fields };
  const isOpen = ([key]: [string, string]) => !fields.has(key.slice(key.lastIndexOf(":") + 1));
  const added = [...guessed.fields].filter(isOpen);
  return { kinds, fields: new Map([...added, ...fields]) };
}

/** Where the value of a field comes from. */
export type Source = ReturnType<typeof sourceOf>;

export function sourceOf(text: string) {
  const { paths, read, fallback } = parseSource(text);
  return {
    text,
    path: paths[0]?.join(".") ?? null,
    read: (body: unknown) => read(body) ?? fallback,
  };
}
