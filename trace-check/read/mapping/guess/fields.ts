/** Guesses which unknown path is a missing field: by its name, or else by its values. */

import { KINDS, listFields } from "../../../kernel/read/canonical.ts";
import { REQUEST_TERM, type Rule } from "../../../kernel/read/notation.ts";
import { typeNamed } from "../../lenient/messages.ts";
import type { Census, Group } from "../census.ts";
import { writeLabel } from "../spellings.ts";
import { measure } from "../values.ts";
import { NEGATIVE, POSITIVE, splitName } from "../words.ts";
import {
  type Candidate,
  hasField,
  isPlausible,
  listCandidates,
  listOpenObjects,
} from "./candidates.ts";
import { mayBeCommitIndex } from "./commit.ts";
import { FIELD_NAMES } from "./field-names.ts";
import { guessFlag } from "./flags.ts";
import { type Evidence, type Guess, isAnswer, makeGuess } from "./guess.ts";
import { writeSource } from "./source.ts";

/** If these are missing, the check takes them as 0, false or empty, or cannot read the object. */
const NEEDED = `term voteGranted success entries leaderCommit prevLogIndex prevLogTerm
  lastLogIndex lastLogTerm lastIncludedIndex lastIncludedTerm`.split(/\s+/);

/** A trace need not have these. But if it has one that is not read, a correct server looks wrong. */
const WORTH_A_TRIAL = ["snapshotIndex", "log", "command"];

/** A trace need not have these either. But if it has one that is not read, a fault may stay unseen. */
const MAY_SHOW_FAULT = "matchIndex currentTerm votedFor role log commitIndex lastApplied".split(
  " ",
);

/** With learners and pre-candidates. */
const MAX_ROLES = 6;

/** A field that some objects of a group may have under another name. */
interface Gap extends Group {
  readonly field: string;
  /** For the words of its path, the best first. */
  readonly patterns: readonly RegExp[];
  /** Whether some objects have it under a known name. */
  readonly isLogged: boolean;
  /** Whether it is needed, and no object has it. */
  readonly isLacking: boolean;
  /** Whether it has a meaning that an object lacks it. That is so only in a wire trace. */
  readonly hasDefault: boolean;
}

/** A candidate whose values have the form of the field. */
interface Option extends Candidate {
  /** The first pattern that its name fits; -1 for none. */
  readonly rank: number;
  readonly guess: Guess;
}

/** @param refuted entries that a trial has spoken against */
export function guessFields(
  group: Group,
  census: Census,
  refuted: readonly string[],
): readonly Guess[] {
  if (group.kind === "Other" || group.kind === "PreVote") return [];
  const objects = listOpenObjects(group.sightings);
  const isAllowed = ({ text }: Guess) => !refuted.includes(text);

  const guesses: Guess[] = [];
  const byValues: Guess[] = [];
  const taken = new Set<string>();
  for (const gap of listGaps(group, census)) {
    const candidates = listCandidates(gap.field, objects).filter(({ path }) => !taken.has(path));
    const options = candidates
      .flatMap((candidate) => makeOption(gap, candidate, census) ?? [])
      .filter(({ guess }) => isAllowed(guess));

    const named = chooseByName(gap, options);
    if (named !== undefined) {
      // A field `peer` is `to` in a sent message, and `from` in a received one.
      if (gap.field !== "to") taken.add(named.path);
      guesses.push(guessByName(gap, named, options));
      continue;
    }

    const flag = candidates.flatMap((it) => guessFlag(gap.field, it, group) ?? []).find(isAllowed);
    if (flag !== undefined) guesses.push(flag);

    for (const guess of guessByValues(gap, options, census))
      (guess.evidence === "none" ? guesses : byValues).push(guess);
    byValues.unshift(...guessConstant(gap, options).filter(isAllowed));
  }

  // Each guess narrows the next one by values. So that waits for the names, and comes alone.
  const hasNamed = guesses.some(({ evidence }) => evidence === "name");
  return hasNamed ? guesses : [...guesses, ...byValues.slice(0, 1)];
}

/** The fields that no object of a group has, each with the unknown paths that have its form. */
export function listUnfilled(group: Group, census: Census): readonly (readonly Guess[])[] {
  if (group.kind === "Other" || group.kind === "PreVote") return [];
  const objects = listOpenObjects(group.sightings);
  const matters = ({ field, isLacking, isLogged }: Gap) =>
    isLacking || (!isLogged && MAY_SHOW_FAULT.includes(field));

  return listGaps(group, census)
    .filter(matters)
    .map((gap) =>
      listCandidates(gap.field, objects)
        .filter((it) => mayBe(gap, it))
        .flatMap((it) => makeOption(gap, it, census)?.guess ?? guessCodedRole(gap, it)),
    )
    .filter((guesses) => guesses.length > 0);
}

/** A run may have only rejections. But a number that is always 0 claims nothing. */
function mayBe({ field, place }: Gap, candidate: Candidate): boolean {
  if (isAnswer(field) || field === "role") return true;
  const isOfPeer = /\b(port|addr\w*|host)\b/.test(candidate.words);
  const isZero = field !== "votedFor" && isAlwaysZero(candidate);
  return !isOfPeer && !isZero && (place !== "state" || isPlausible(field, candidate));
}

/** A role may be a number, or a word of the program's own. */
function guessCodedRole({ field, prefix }: Gap, { path, values }: Candidate): readonly Guess[] {
  const codes = new Set(values.map(([value]) => value));
  const isCode = (it: unknown) => typeof it === "string" || typeof it === "number";
  const fits = field === "role" && codes.size <= MAX_ROLES && [...codes].every(isCode);
  return fits ? [makeGuess(`${prefix}role=${path}`, values[0]?.[0], "none")] : [];
}

function listGaps(group: Group, census: Census): readonly Gap[] {
  const { place, kind, sightings } = group;
  const fields = kind ? KINDS[kind] : listFields(place);

  return Object.entries(FIELD_NAMES[place] ?? {}).flatMap(([field, patterns]) => {
    if (!fields.includes(field)) return [];

    // In the paper, the reply to a snapshot has only a term.
    const isOptional =
      place === "state" || (kind === "InstallSnapshotResponse" && field !== "term");
    const isNeeded = NEEDED.includes(field) && !isOptional;
    const hasDefault = census.isWire && kind !== undefined && (isNeeded || field === "matchIndex");
    // No entry can lack its term. But a program may log its entries in two forms.
    const isInAll = place === "entry" && field === "term";
    const isLogged = sightings[isInAll ? "every" : "some"]((it) => hasField(it, field));

    if ((isLogged && !hasDefault) || isEndKnown(field, group) || isStated(field, group, census))
      return [];
    return { ...group, field, patterns, isLogged, hasDefault, isLacking: isNeeded && !isLogged };
  });
}

/** A message needs only the end that is not its own server. */
function isEndKnown(field: string, { sightings }: Group): boolean {
  if (field !== "to" && field !== "from") return false;
  if (!sightings.every((it) => hasField(it, "to") || hasField(it, "from"))) return false;
  return field === "from" || sightings.some((it) => !hasField(it, "from"));
}

/** Whether an entry gives the field a value. `a=a` says that it has no other name. */
export function isStated(
  field: string,
  { sightings }: Pick<Group, "sightings">,
  { mapping }: Census,
): boolean {
  const settles = (rule: Rule) => {
    const needsNoValue = rule.right === field || rule.source.paths.length === 0;
    return sightings.some(
      ({ plan, logged }) =>
        plan.rules.includes(rule) && (needsNoValue || rule.source.read(logged) !== undefined),
    );
  };
  return [...mapping.stated].some((rule) => rule.field === field && settles(rule));
}

function makeOption(
  { field, patterns, prefix }: Gap,
  candidate: Candidate,
  census: Census,
): Option | undefined {
  const { path, words } = candidate;
  const isPayload = field === "command" && census.mapping.payloads.includes(path);
  const rank = isPayload ? 0 : patterns.findIndex((pattern) => pattern.test(words));

  const values = candidate.values.map(([value]) => value);
  const source = writeSource({ field, path, words, values, isNamed: rank >= 0 }, census.servers);
  if (source === undefined) return undefined;

  const example = values.findLast((it) => it && measure(it) !== 0) ?? values[0];
  return { ...candidate, rank, guess: makeGuess(`${prefix}${field}=${source}`, example, "none") };
}

function isAlwaysZero({ values }: Candidate): boolean {
  return values.every(([value]) => !value || measure(value) <= 0);
}

/** An `offset` or a `size` may be an index, or a number of bytes. */
function mayCountBytes({ field }: Gap, { path }: Candidate): boolean {
  return (field === "index" || field.endsWith("Index")) && /(offset|size)$/i.test(path);
}

function chooseByName(gap: Gap, options: readonly Option[]): Option | undefined {
  const { field, place, isLogged } = gap;
  const named = options.filter(({ rank }) => rank >= 0);

  // A wrapper such as `syncOk`, or a number such as `matchedCount`, yields to a boolean.
  const flags = isAnswer(field)
    ? named.filter(({ guess }) => typeof guess.example === "boolean")
    : [];
  const yields = ({ path, words }: Option) =>
    flags.some(
      (flag) =>
        flag.path !== path &&
        (flag.path.startsWith(`${path}.`) || /\b(count|index|term)$/.test(words)),
    );

  // A state has many numbers with similar names.
  const fitsState = (it: Option) =>
    isPlausible(field, it) && (field === "snapshotIndex" || !mayCountBytes(gap, it));

  const doubt = (it: Option) => Number(mayCountBytes(gap, it));
  const [best] = named
    .filter((it) => !yields(it) && (place !== "state" || fitsState(it)))
    .sort((a, b) => doubt(a) - doubt(b) || a.rank - b.rank || a.path.length - b.path.length);
  return best && isLogged && isAlwaysZero(best) ? undefined : best;
}

function guessByName(gap: Gap, named: Option, options: readonly Option[]): Guess {
  // `ok` may say only that the call was handled, if another field can reject.
  const isVague =
    isAnswer(gap.field) && /\b(ok|success)$/.test(named.words) && !named.words.includes("grant");
  const answer = isVague && options.find((it) => it !== named && canReject(gap, it));
  if (answer) return { ...answer.guess, evidence: "values" };

  return { ...named.guess, evidence: weighName(gap, named) };
}

function canReject({ patterns }: Gap, { words, values, rank }: Option): boolean {
  if (/(kind|type|method)$/.test(words)) return false;
  return values.some(
    ([it]) => typeof it === "string" || (typeof it === "boolean" && patterns[rank] === POSITIVE),
  );
}

function weighName(gap: Gap, named: Option): Evidence {
  const { field, place } = gap;

  // A `msg_id` may count the messages of its sender. The id of a call is the same in its reply.
  if (field === "id" && place === "message")
    return /rpc|call|corr/i.test(named.path) ? "values" : "none";

  const isOfSnapshot = field === "snapshotIndex" || field === "snapshotTerm";
  if (isOfSnapshot && (named.rank > 0 || mayCountBytes(gap, named))) return "values";
  return named.guess.source.word === undefined ? "name" : "values";
}

function guessByValues(gap: Gap, options: readonly Option[], census: Census): readonly Guess[] {
  const { field, kind, sightings } = gap;

  // Terms change less often than indexes do.
  const countValues = ({ values }: Option) => new Set(values.map(([value]) => value)).size;
  const isTerm = field === "term" || field.endsWith("Term");
  const ordered = isTerm ? options.toSorted((a, b) => countValues(a) - countValues(b)) : options;

  return ordered.flatMap((option): readonly Guess[] => {
    // Each object has a term. Only that of an entry may be 0.
    const terms = option.values.filter(([value]) => kind === undefined || Number(value) > 0);
    const lacking = sightings.filter((it) => !hasField(it, field));
    if (field === "term" && terms.length < (kind ? sightings : lacking).length) return [];

    const fits = gap.isLacking && !isAlwaysZero(option) && isPlausible(field, option);
    if (!fits) return isWorthTrial(gap, option, census) ? [option.guess] : [];

    // The places of a tuple have no names.
    const isOnlyPlace = options.length === 1 && /^\d$/.test(option.path);
    return [{ ...option.guess, evidence: isOnlyPlace ? "name" : "values" }];
  });
}

function isWorthTrial({ field, hasDefault }: Gap, option: Option, census: Census): boolean {
  if (field === "commitIndex") return !isAlwaysZero(option) && mayBeCommitIndex(option, census);
  // A missing matchIndex acknowledges the whole request. So a 0 says something else.
  if (field === "matchIndex") return !/\b(term|commit)\b/.test(option.words);
  return !isAlwaysZero(option) && (hasDefault || WORTH_A_TRIAL.includes(field));
}

/** A reply may have its answer in its name, and its term only in its request. */
function guessConstant(gap: Gap, options: readonly Option[]): readonly Guess[] {
  const [first] = gap.sightings;
  if (first === undefined) throw new RangeError("a group is empty");
  if (!gap.isLacking || !gap.kind?.endsWith("Response")) return [];

  const guess = (source: string) => [
    makeGuess(`${gap.prefix}${gap.field}=${source}`, first.logged, "values"),
  ];
  if (gap.field === "term") return first.request ? guess(REQUEST_TERM) : [];

  const words = splitName(writeLabel(first.plan));
  if (NEGATIVE.test(words)) return guess("false");
  const mayAgree = POSITIVE.test(words) || typeNamed(first.name) === undefined;
  return mayAgree && options.length === 0 ? guess("true") : [];
}
