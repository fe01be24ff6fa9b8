/**
 * Users keep certificates of format 1, and `--read` entries such as `Vote/reply`. Both must still
 * work, so this file converts them into entries of a mapping.
 */

import { listFields } from "../../kernel/canonical.ts";
import { Mapping, requireRule, type Speller } from "../../kernel/mapping.ts";
import { NO_TYPE, type Rule, writeKeys, writePath } from "../../kernel/notation.ts";
import type { ReadAs } from "../../kernel/verdict.ts";
import { normalizeName } from "../lenient/spelling.ts";
import { listSightings, takeCensus } from "./census.ts";
import { spellMark } from "./marks.ts";
import type { Sample } from "./sample.ts";
import { KnownSpellings, writeLabel, writePrefix, writeType } from "./spellings.ts";
import { listValuesIn } from "./values.ts";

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
export function namesReply({ selector }: Rule): boolean {
  return selector?.tags.at(-1) === "reply";
}

/** Gives such an entry the kind of its request, or the keys of each reply in the sample. */
export function convertReplyNames(entries: readonly Rule[], sample: Sample): readonly Rule[] {
  const others = entries.filter((it) => !namesReply(it));
  const messages = listSightings(takeCensus(sample, others), "message");
  const hasPlace = (logged: object) =>
    listValuesIn(logged).some(([path]) => /(prev?|last|log).*term|entries/i.test(path));

  return entries.flatMap((entry) => {
    const { selector, text } = entry;
    if (selector === undefined || !namesReply(entry)) return entry;

    const head = selector.label.slice(0, -"/reply".length);
    const selectors = messages.flatMap(({ name, logged, plan }) => {
      const request = `/${writeLabel(plan)}`;
      if (plan.kind?.endsWith("Request") && head.endsWith(request))
        return `${head.slice(0, -request.length)} after ${plan.kind}`;
      return name === selector.name && !hasPlace(logged) ? `${head} {${writeKeys(logged)}}` : [];
    });

    const rest = text.slice(selector.text.length);
    return [entry, ...[...new Set(selectors)].map((it) => requireRule(it + rest))];
  });
}
