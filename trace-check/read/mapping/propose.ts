/** The proposer: it writes entries for the names that a mapping leaves unknown. It is not trusted. */

import { closestName } from "../../../src/support/suggest.ts";
import { isObject, nameOf } from "../../kernel/json.ts";
import { isIgnoring } from "../../kernel/mapping.ts";
import { type Rule, readPath, writePath } from "../../kernel/notation.ts";
import { fieldsOf } from "../files/fields.ts";
import { type Guess, isNumber, makeGuess, NEGATIVE, POSITIVE, splitName } from "./guess.ts";
import { guessContent, guessRoles } from "./guess-content.ts";
import { guessDigest } from "./guess-digest.ts";
import { guessFields } from "./guess-fields.ts";
import { guessLines, guessState, guessTypes } from "./guess-types.ts";
import type { SpellingOptions } from "./spellings.ts";
import {
  listFieldsIn,
  listLeaves,
  type Sample,
  type Sighting,
  type Survey,
  survey,
} from "./survey.ts";

/** Each round reads the sample with the guesses so far, and so sees one level deeper. */
const MAX_ROUNDS = 20;

export interface Proposal {
  readonly guesses: readonly Guess[];
  /** Further entries that nothing rules out. */
  readonly possible: readonly Guess[];
  /** The sample, read with the guesses. */
  readonly survey: Survey;
}

/** What trials have shown. */
export interface Findings extends SpellingOptions {
  readonly accepted: readonly Guess[];
  readonly refuted: ReadonlySet<string>;
}

export function propose(sample: Sample, stated: readonly string[], findings: Findings): Proposal {
  const header = fieldsOf(sample[0]?.header);
  const servers = Array.isArray(header.servers) ? header.servers.map(nameOf) : [];
  const guesses = [...findings.accepted];
  for (let round = 1; ; round++) {
    const entries = new Set(guesses.map(({ entry }) => entry));
    const seen = survey(sample, [...entries, ...stated], findings);
    const stages = [
      () => guessLines(seen, servers, header.server !== undefined),
      () => guessState(seen),
      () => guessTypes(seen, entries),
      () => seen.groups.flatMap((group) => guessFields(group, seen, servers, findings.refuted)),
      () => [...guessContent(seen), ...guessRoles(seen)],
      () => [...seen.groups.flatMap(guessDigest), ...guessSnapshots(seen)],
    ];
    const found: Guess[] = [];
    const isNew = ({ entry }: Guess) =>
      !entries.has(entry) && !stated.includes(entry) && !findings.refuted.has(entry);
    const hasEvidence = ({ evidence }: Guess) => evidence !== "none";
    for (const guess of stages) if (!found.some(hasEvidence)) found.push(...guess().filter(isNew));
    if (!found.some(hasEvidence) || round === MAX_ROUNDS)
      return { guesses, possible: found, survey: seen };
    guesses.push(...found.filter(hasEvidence));
  }
}

/** An entry that ignores it for each name that is still unknown. */
export function listUnknown({ groups, mapping }: Survey): readonly Guess[] {
  return groups.flatMap(({ kind, prefix, sightings }) => {
    const other = sightings.find(({ plan }) => mapping.speller.unknown.has(`${plan.scope}=ignore`));
    if (other !== undefined) return makeGuess(`${prefix.slice(0, -1)}=ignore`, other.logged);
    // Another run may have a rejection inside an object of a reply. That must not be ignored too.
    const open = (path: string, value: unknown): (readonly [string, unknown])[] =>
      kind?.endsWith("Response") && isObject(value) && Object.keys(value).length > 0
        ? listFieldsIn(value).map(([key, it]) => [`${path}.${key}`, it])
        : [[path, value]];
    const fields = new Map(
      sightings.flatMap(({ unknown }) => [...unknown].flatMap((it) => open(...it))),
    );
    return [...fields].map(([path, value]) => makeGuess(`${prefix}ignore=${path}`, value));
  });
}

/** In a trace without snapshots, any unknown type with a term and two more numbers may be one. */
function guessSnapshots({ groups }: Survey): readonly Guess[] {
  if (groups.some(({ kind }) => kind === "InstallSnapshotRequest")) return [];
  const mayBeRequest = ({ logged, plan }: Sighting) => {
    const numbers = [...listLeaves(listFieldsIn(logged))].flatMap(([path, it]) =>
      isNumber(it) && !/^(id|from|to|type)$/.test(path) ? splitName(path) : [],
    );
    return plan.scope?.endsWith("}") && numbers.length > 2 && numbers.includes("term");
  };
  return groups.flatMap(({ kind, prefix, sightings }) => {
    const found = kind === "Other" && sightings.find(mayBeRequest);
    return found
      ? makeGuess(`${prefix.slice(0, -1)}=InstallSnapshotRequest`, found.logged, "none")
      : [];
  });
}

/** An entry of the user that fits nothing in the trace. */
export interface IdleEntry {
  readonly entry: string;
  /** The name in the trace that it probably misspells. */
  readonly meant: string | null;
  /** Whether it still changes the trace, as `success=!x` does without any x. */
  readonly hasEffect: boolean;
}

export function findIdleEntries({ groups, mapping }: Survey): readonly IdleEntry[] {
  const all = groups.flatMap(({ sightings }) => sightings);
  const names = new Set(all.map(({ name }) => name));
  const stated = [...mapping.stated];
  const declared = stated.flatMap((it) => (it.field === "kind" ? `${it.selector?.name}` : []));
  const unknownTypes = all.flatMap(({ plan, name }) =>
    plan.scope?.endsWith("}") && !declared.includes(name) ? name : [],
  );
  return stated.flatMap((rule: Rule) => {
    const { text: entry, selector, field, right, source } = rule;
    if (field === "word") {
      const roles = new Set(
        all.flatMap(({ plan, read }) => (plan.place === "state" ? nameOf(read.role) : [])),
      );
      const meant = closestName(
        `${selector?.name}`,
        [...roles].filter((it) => !mapping.findRole(it)),
      );
      return meant === null || roles.has(`${selector?.name}`)
        ? []
        : { entry, meant, hasEffect: false };
    }
    if (field === "type" || field === right) return [];
    if (selector && !names.has(selector.name) && !names.has(selector.text)) {
      const others =
        field === "kind" ? unknownTypes : declared.includes(selector.name) ? [] : names;
      const meant =
        isIgnoring(rule) || selector.name.length < 5
          ? null
          : closestName(selector.name, new Set(others));
      return { entry, meant, hasEffect: false };
    }
    const own = all.filter(({ plan }) =>
      rule.place === "entry" ? plan.place === "entry" : plan.rules.includes(rule),
    );
    if (own.length === 0) return [];
    const absent = source.paths.find((path) =>
      own.every(({ logged }) => (readPath(logged, path) ?? null) === null),
    );
    const [, word] = right.split("=");
    if (absent === undefined) {
      const words = new Set(
        own.map(({ logged }) => String(readPath(logged, source.paths[0] ?? []))),
      );
      // A run may have only rejections, or none.
      const rejects =
        !right.startsWith("!") && [...words].every((it) => NEGATIVE.test(splitName(it)));
      const agrees =
        right.startsWith("!") &&
        [...words].every((it) => POSITIVE.test(splitName(it)) && !NEGATIVE.test(splitName(it)));
      return rejects || agrees || word === undefined || word === "null" || words.has(word)
        ? []
        : {
            entry,
            meant: closestName(word, words),
            hasEffect: field === "success" || field === "voteGranted" || right.startsWith("!"),
          };
    }
    const read = stated.flatMap((it) => it.source.paths.map(writePath));
    const paths = own.flatMap(({ logged }) => [...listLeaves(listFieldsIn(logged)).keys()]);
    const meant = closestName(
      writePath(absent),
      new Set(
        paths.filter(
          (it) => !read.includes(it) && !own[0]?.plan.rules.some((other) => other.right === it),
        ),
      ),
    );
    if (meant === null && own.some(({ logged }) => readPath(logged, absent) === null)) return [];
    const hasUnknown = own.some(({ unknown }) => unknown.size > 0);
    const dropsContent =
      (field === "command" || field === "empty") &&
      own.every(({ logged }) => readPath(logged, absent) === undefined) &&
      paths.some((it) => !/^(term|index|type)$/i.test(it) && !read.includes(it));
    return { entry, meant, hasEffect: dropsContent || (source.fallback === true && hasUnknown) };
  });
}
