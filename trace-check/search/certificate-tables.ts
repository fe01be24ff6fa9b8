/** A certificate of format 1 has two tables in place of a mapping. Its reader converts them here. */
import { listFields } from "../kernel/read/canonical.ts";
import { Mapping, type Speller } from "../kernel/read/mapping.ts";
import { NO_TYPE, writeKeys, writePath } from "../kernel/read/notation.ts";
import type { ReadAs } from "../kernel/verdict.ts";
import { normalizeName } from "../read/lenient/spelling.ts";
import { spellMark } from "../read/mapping/marks.ts";
import { KnownSpellings, writePrefix, writeType } from "../read/mapping/spellings.ts";

/** A row of `translations` in a certificate of format 1. */
interface Translation {
  readonly shape: string;
  readonly tags?: readonly string[];
  readonly answers?: string;
  readonly type: string;
  readonly fields: Readonly<Record<string, string>>;
}

function convertShape(shape: string, tags: readonly string[] = []): string {
  const [, name = "", keys = ""] = /^(.*) \{(.*)\}$/s.exec(shape) ?? [];
  const parts = [name === "null" ? NO_TYPE : name, ...tags.map((tag) => tag.replace(/^.*?=/, ""))];
  const object = Object.fromEntries(keys.split(",").map((key) => [key, null]));
  return `${parts.map(writeType).join("/")} {${writeKeys(object)}}`;
}

/** The mapping of a certificate of format 1. Its tables leave out each name that they ignore. */
export function convertTables(
  readAs: readonly ReadAs[],
  translations: readonly Translation[],
): Mapping {
  const stated = translations.flatMap(({ shape, tags, answers, type, fields }) => {
    const selector = convertShape(shape, tags) + (answers ? ` after ${answers}` : "");
    return [
      `${selector}=${type}`,
      ...Object.entries(fields).map((it) => `${selector}:${it.join("=")}`),
    ];
  });
  const known = readAs.flatMap(({ place, logged, name }) => {
    if (place === "type") return `${convertShape(logged)}=${name}`;
    return place === "role" ? `${writeType(logged)}=${name}` : [];
  });
  const usual = new KnownSpellings([], { withoutLibraries: true });
  const speller: Speller = {
    spellMark,
    spellTypeField: (message) => usual.spellTypeField(message),

    spellType: (name, message) => [`${writeType(name)} {${writeKeys(message)}}=ignore`],
    spellField({ place, kind, scope, keepsRest }, path) {
      const fields = listFields(place, kind).filter((it) => it !== "type" && it !== "$types");
      const same = fields.find((it) => normalizeName(it) === normalizeName(`${path}`));
      const listed = readAs.find((it) => it.place === place && it.logged === `${path}`)?.name;
      const other =
        place === "entry" && listed === "command" ? "payload" : fields.find((it) => it === listed);
      const field = same ?? other ?? (keepsRest ? undefined : "ignore");
      return field === undefined ? [] : [`${writePrefix(place, scope)}${field}=${writePath(path)}`];
    },
  };
  return new Mapping(stated, known, speller);
}
