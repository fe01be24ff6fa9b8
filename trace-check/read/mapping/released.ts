/** Converts what release 0.6.0 has written or proposed into entries of a mapping. */

import { listFields } from "../../kernel/canonical.ts";
import { Mapping, type Speller } from "../../kernel/mapping.ts";
import { NO_TYPE, parseRule, writeKeys, writePath } from "../../kernel/notation.ts";
import type { ReadAs } from "../../kernel/verdict.ts";
import { normalizeName } from "../lenient/spelling.ts";
import { spellMark } from "./marks.ts";
import { KnownSpellings, writePrefix, writeType } from "./spellings.ts";
import { listFieldsIn, listLeaves, type Sample, survey } from "./survey.ts";

/** A row of `translations` in a certificate of format 1. */
export interface Translation {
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

/** Whether an entry names a type as `Vote/reply` or as `Ok/Vote/reply`. */
export function namesReply(entry: string): boolean {
  return parseRule(entry)?.selector?.tags.at(-1) === "reply";
}

/** Gives such an entry the kind of its request, or the keys of each reply in the sample. */
export function convertReplyNames(entries: readonly string[], sample: Sample): readonly string[] {
  const { groups } = survey(
    sample,
    entries.filter((it) => !namesReply(it)),
  );
  const messages = groups.flatMap(({ kind, sightings }) => (kind ? sightings : []));
  const hasPlace = (logged: object) =>
    [...listLeaves(listFieldsIn(logged)).keys()].some((it) =>
      /(prev?|last|log).*term|entries/i.test(it),
    );
  return entries.flatMap((entry) => {
    const selector = namesReply(entry) ? parseRule(entry)?.selector : undefined;
    if (selector === undefined) return entry;
    const [head, rest] = [selector.text.replace(/\/reply$/, ""), entry.slice(selector.text.length)];
    const selectors = messages.flatMap(({ name, logged, plan: { kind = "", scope = "" } }) => {
      const request = `/${scope.replace(/ \{.*/, "")}`;
      if (kind.endsWith("Request") && head.endsWith(request))
        return `${head.slice(0, -request.length)} after ${kind}`;
      return name === selector.name && !hasPlace(logged) ? `${head} {${writeKeys(logged)}}` : [];
    });
    return [entry, ...[...new Set(selectors)].map((it) => it + rest)];
  });
}
