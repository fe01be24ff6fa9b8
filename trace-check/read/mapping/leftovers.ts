/** What a proposed mapping says about the names that no guess explains: it ignores them, or asks. */
import { type Fields, isObject } from "../../kernel/read/json.ts";
import { NO_TYPE, type Rule, writeKeys } from "../../kernel/read/notation.ts";
import {
  BASIC_KINDS,
  type Census,
  hasKind,
  hasUnknownType,
  listSightings,
  type Sighting,
} from "./census.ts";
import { listUnfilled } from "./guess/fields.ts";
import { type Guess, makeGuess } from "./guess/guess.ts";
import { findTopic } from "./guess/kind.ts";
import { listLogEnds } from "./guess/log-end.ts";
import type { Proposal } from "./guess/propose.ts";
import { writeType } from "./spellings.ts";
import { isNumber, listFieldsIn, listValuesIn } from "./values.ts";
import { NEGATIVE, POSITIVE, saysNo, saysYes, splitName } from "./words.ts";

/** An entry whose right side only the user can give. */
export interface Blank {
  readonly left: string;
  /** The right sides that fit the trace, the likeliest first. */
  readonly choices: readonly string[];
  /** The right side that says "none of these". Without one, the user deletes the line. */
  readonly denial: string | undefined;
  readonly example: unknown;
  /** Why it is not guessed, as a clause. */
  readonly reason: string;
}

export interface Leftovers {
  readonly ignores: readonly Guess[];
  readonly blanks: readonly Blank[];
}

const ENVELOPE = /^(type|from|to|id|term)$/;
const OF_LOGS = /\b(index|term|commit|match\w*|next|last|prev|log|entry|entries|vote\w*|ack\w*)\b/;
/** Such a message may have an index or a flag, and no rule reads it. */
const OTHER_TRAFFIC = /\b(client|forward\w*|propos\w*|read|transfer|timeout)\b/;
const WORD = /^[\w:.$-]+$/;

/** What a field must mean, if a program may log a similar number that means something else. */
const MEANINGS: Readonly<Record<string, string>> = {
  matchIndex:
    "the last index up to which the follower has the leader's entries, not the end of its log",
  leaderCommit: "the leader's commit index",
  prevLogIndex: "the index before the first entry of the request",
  prevLogTerm: "the term of the entry before the first one of the request",
  lastLogIndex: "the index of the last entry of the log",
  lastLogTerm: "the term of the last entry of the log",
};

function describeLack(field = ""): string {
  const meaning = Object.hasOwn(MEANINGS, field) ? `. It must be ${MEANINGS[field]}` : "";
  return `no known name has this field${meaning}`;
}

/** The text of an entry before its `=`. */
export function writeLeft({ text }: Pick<Rule, "text">): string {
  return text.slice(0, text.indexOf("="));
}

/** Asks which of these entries is right. They have the same left side. */
export function makeBlank(guesses: readonly Guess[], reason: string): Blank {
  const [first] = guesses;
  if (first === undefined) throw new RangeError("a blank has no entry");

  const { place, field, inner, example } = first;
  const choices = guesses.map(({ text }) => text.slice(text.indexOf("=") + 1));
  const canDeny = inner === undefined && field !== "word" && place !== "entry";
  const denial = field === "kind" ? "ignore" : canDeny ? field : undefined;
  const others = [...new Set(choices)].filter((it) => it !== denial);
  return { left: writeLeft(first), choices: others, denial, example, reason };
}

/** Covers each unknown name of the census. It ignores no message that may matter to a rule. */
export function listLeftovers({ census, possible }: Proposal): Leftovers {
  const ignores = [...ignoreFields(census)];
  const blanks = [
    ...askAboutParts(census),
    ...census.groups
      .flatMap((group) => [...listUnfilled(group, census), listLogEnds(group, census)])
      .filter((guesses) => guesses.length > 0)
      .map((guesses) => makeBlank(guesses, describeLack(guesses[0]?.field))),
  ];

  for (const [selector, all] of groupUnknownTypes(census)) {
    const ignore = makeGuess(`${selector.text}=ignore`, all[0]?.logged);
    const kinds = possible.filter(
      (it) => it.field === "kind" && it.right !== "Other" && isAbout(it, all),
    );
    if (selector.isApart && kinds.length === 0 && !all.some((it) => mayMatter(it, census))) {
      ignores.push(ignore);
      continue;
    }
    const named = kinds.map(({ right }) => right);
    const lacking = BASIC_KINDS.filter((kind) => !hasKind(census, kind));
    blanks.push({
      ...makeBlank([ignore], "it may carry a vote, an entry or an acknowledgement"),
      choices: [...new Set([...named.filter((it) => lacking.includes(it)), ...lacking, ...named])],
    });
  }
  return { ignores, blanks };
}

function isAbout({ example }: Guess, messages: readonly Sighting[]): boolean {
  return messages.some(({ logged }) => logged === example);
}

/** Whether a message of an unknown type may carry a vote, an entry or an acknowledgement. */
function mayMatter({ name, logged, request }: Sighting, census: Census): boolean {
  const leaves = listValuesIn(logged).filter(([path]) => !ENVELOPE.test(path));
  const tags = [name, ...listTags(logged)];
  if (BASIC_KINDS.some((kind) => !hasKind(census, kind))) return true;
  if (OTHER_TRAFFIC.test(splitName(name))) return false;
  if (request !== undefined && request !== "Other" && request !== "PreVote") return true;

  const isTelling = (tag: string) =>
    findTopic(tag) !== undefined || POSITIVE.test(splitName(tag)) || NEGATIVE.test(splitName(tag));
  const isEvidence = ([path, value]: readonly [string, unknown]) =>
    typeof value === "boolean" ||
    saysYes(value) ||
    saysNo(value) ||
    (Array.isArray(value) && typeof value[0] === "object") ||
    (isNumber(value) && OF_LOGS.test(splitName(path)) && !/(^|\.)term$/i.test(path));
  return tags.some(isTelling) || leaves.some(isEvidence);
}

/** The names and the words that a selector can ask for, the outer ones first. */
function listTags(object: Fields): readonly string[] {
  const own = Object.entries(object).filter(([key, it]) => it !== null && !ENVELOPE.test(key));
  return [
    ...own.flatMap(([, it]) => (typeof it === "string" && WORD.test(it) ? it : [])),
    ...own.map(([key]) => key),
    ...own.flatMap(([, it]) => (isObject(it) ? listTags(it) : [])),
  ];
}

interface Choice {
  readonly text: string;
  /** Whether it selects no message that has a kind. */
  readonly isApart: boolean;
}

/** An envelope gives all messages one type and the same keys. Then a tag must tell them apart. */
function groupUnknownTypes(census: Census): readonly (readonly [Choice, readonly Sighting[]])[] {
  return [...Map.groupBy(listSightings(census, "message"), ({ name }) => name)].flatMap(
    ([name, all]) => {
      const type = writeType(name);
      const known = all.filter((it) => !hasUnknownType(it, census));
      const usedTags = new Set([...census.servers, ...known.flatMap((it) => listTags(it.logged))]);
      const common = all
        .map(({ logged }) => listTags(logged))
        .reduce((shared, own) => shared.filter((it) => own.includes(it)));
      const usedKeys = new Set(known.map(({ logged }) => writeKeys(logged)));

      const choose = ({ logged }: Sighting): Choice => {
        if (known.length === 0 && name !== NO_TYPE) return { text: type, isApart: true };
        const tags = listTags(logged).filter((it) => !common.includes(it));
        const tag = tags.find((it) => !usedTags.has(it));
        if (tag !== undefined) return { text: `${type}/${writeType(tag)}`, isApart: true };

        const keys = writeKeys(logged);
        if (!usedKeys.has(keys)) return { text: `${type} {${keys}}`, isApart: true };
        const variant = tags.filter((it) => !census.servers.includes(it)).slice(0, 1);
        return { text: [type, ...variant.map(writeType)].join("/"), isApart: false };
      };
      const unknown = all.filter((it) => hasUnknownType(it, census));
      return [...Map.groupBy(unknown, (it) => choose(it).text).values()].map(
        (some) => [choose(some[0] as Sighting), some] as const,
      );
    },
  );
}

/** An unknown object in a line may be its messages, its state, or what it applies. */
function askAboutParts(census: Census): readonly Blank[] {
  const lines = listSightings(census, "line");
  const objects = new Map(
    lines.flatMap(({ unknown }) => [...unknown].filter(([, it]) => isObject([it].flat()[0]))),
  );
  const isLacking = (part: string) => lines.every(({ read }) => read[part] === undefined);
  const isDenied = (part: string) => census.mapping.statedTexts.includes(`line.${part}=${part}`);
  const hasTerm = (value: unknown) =>
    listValuesIn([value].flat()[0] as Fields).some(([path]) => /\bterm\b/.test(splitName(path)));

  return ["sent", "received", ...(census.isWire ? [] : ["state"]), "applied"].flatMap((part) => {
    const guesses = [...objects]
      .filter(([, value]) => isLacking(part) || (part === "sent" && hasTerm(value)))
      .map(([path, value]) => makeGuess(`line.${part}=${path}`, value));
    return guesses.length === 0 || isDenied(part)
      ? []
      : makeBlank(guesses, "an unknown object in a line may be this part");
  });
}

/** For each field that is still unknown, an entry that ignores it. */
function ignoreFields(census: Census): readonly Guess[] {
  return census.groups.flatMap(({ kind, prefix, sightings }) => {
    // Another run may have a rejection inside an object of a reply. That must not be ignored too.
    const open = ([path, value]: [string, unknown]): (readonly [string, unknown])[] =>
      kind?.endsWith("Response") && isObject(value) && Object.keys(value).length > 0
        ? listFieldsIn(value).map(([key, it]) => [`${path}.${key}`, it])
        : [[path, value]];

    const fields = new Map(sightings.flatMap(({ unknown }) => [...unknown].flatMap(open)));
    return [...fields].map(([path, value]) => makeGuess(`${prefix}ignore=${path}`, value));
  });
}
