/**
 * Looks for an entry of the user that names the wrong value. A real fault can look the same, such as
 * a commit index that is one too high. So this gives only a note.
 */
import { findValueType } from "../../kernel/read/canonical.ts";
import { requireRule } from "../../kernel/read/mapping.ts";
import { type Rule, writePath } from "../../kernel/read/notation.ts";
import type { Work } from "../../read/files/work.ts";
import type { Census, Sighting } from "../../read/mapping/census.ts";
import { isPlausible } from "../../read/mapping/guess/candidates.ts";
import { isAnswer } from "../../read/mapping/guess/guess.ts";
import { isNumber, listValuesIn } from "../../read/mapping/values.ts";
import { saysNo, saysYes } from "../../read/mapping/words.ts";
import { EFFORT } from "../effort.ts";
import { listUses } from "./ask.ts";
import type { Doubts } from "./doubts.ts";
import type { Trials } from "./trial.ts";

/** The trials read half as many lines as the trace has, and at least so many. */
const MIN_LINES_TO_READ = 1000;

/** Most changes break a rule within so many lines. */
const FIRST_LINES = 24;

/** A trial reads so many lines beyond the failure, before it reads the whole trace. */
const LINES_AFTER_FAILURE = 16;

/** For some entries: the entries that take their place. */
type Change = ReadonlyMap<Rule, Rule>;

/** An entry for a number, and the objects in which it finds one. */
interface Used {
  readonly rule: Rule;
  readonly objects: readonly Sighting[];
}

/**
 * The note for a trace that fails with the user's entries, if one of them looks wrong.
 *
 * @param skipsTrials whether to look only at the values
 */
export function* doubtNumbers(
  census: Census,
  trials: Trials,
  skipsTrials = false,
): Work<Partial<Doubts>> {
  const { plain, stated } = trials;
  if (plain.result !== "failed") return {};

  const numbers = listNumbers(census);
  const odd = numbers.filter(hasOddValues);
  const ordered = [...new Set([...odd, ...numbers])];
  const changes = [
    ...stated.flatMap(listNegations),
    ...ordered.flatMap(listOtherPaths),
    ...ordered.flatMap(listSwaps),
    ...ordered.flatMap(listShifts),
  ];

  const change = skipsTrials ? undefined : yield* findPassingChange(changes, trials);
  if (change !== undefined) {
    const text = `compare ${name(change.keys())} with your code: with ${name(change.values())}, the trace would pass. If your mapping is right, the failure stands`;
    return { notes: [{ kind: "passingMapping", subject: name(change.values()), text }] };
  }

  const subject = name(odd.map(({ rule }) => rule));
  const text = `compare ${subject} with your code: many values do not fit the fields beside them`;
  return { notes: odd.length === 0 ? [] : [{ kind: "oddMapping", subject, text }] };
}

/** A wrong entry mostly shows in its first uses. So a late failure leaves room for few trials. */
function* findPassingChange(
  changes: readonly Change[],
  { plain, stated, runFirst, challenge }: Trials,
): Work<Change | undefined> {
  const countFirst = (count: number) =>
    plain.execution.sections.reduce((sum, { lineCount }) => sum + Math.min(count, lineCount), 0);
  const size = countFirst(Number.POSITIVE_INFINITY);
  let left = Math.max(MIN_LINES_TO_READ, size / 2);

  // A cut of several files can break a rule by itself. It is of use only if it does not.
  const cuts: number[] = [];
  const last = plain.line + LINES_AFTER_FAILURE;
  for (const count of plain.line > FIRST_LINES ? [FIRST_LINES, last] : [last]) {
    if (countFirst(count) >= Math.min(size, left)) break;
    const { line } = plain.execution.sections.length > 1 ? yield* runFirst(count, stated) : plain;
    if (line === 0 || line === plain.line) cuts.push(count);
  }

  function* passesCuts(entries: readonly Rule[]) {
    for (const count of cuts) {
      left -= countFirst(count);
      if ((yield* runFirst(count, entries)).result === "failed") return false;
    }
    return true;
  }

  for (const change of changes) {
    if (left <= 0) break;
    const entries = stated.map((rule) => change.get(rule) ?? rule);
    if (!(yield* passesCuts(entries))) continue;

    left -= size;
    const { result } = yield* challenge(plain, entries, EFFORT.passOrFirstFault);
    if (result === "certified") return change;
  }
  return undefined;
}

function name(rules: Iterable<Rule>): string {
  return Array.from(rules, ({ text }) => text).join(" and ");
}

function isForNumber({ place, field }: Rule): boolean {
  return findValueType(place, field) === "number";
}

function listNumbers(census: Census): readonly Used[] {
  return [...census.mapping.stated].filter(isForNumber).flatMap((rule) => {
    const objects = listUses(rule, census).filter(({ logged }) =>
      isNumber(rule.source.read(logged)),
    );
    return rule.right === rule.field || objects.length === 0 ? [] : { rule, objects };
  });
}

function hasOddValues({ rule: { place, field }, objects }: Used): boolean {
  if (place === "entry" || field === "matchIndex") return false;
  return !isPlausible(field, { values: objects.map(({ read }) => [read[field], read]) });
}

function replaceSource(rule: Rule, source: string): Change {
  return new Map([[rule, requireRule(rule.text.slice(0, -rule.right.length) + source)]]);
}

/** A flag whose name says the opposite, as in `success=!ok`. */
function listNegations(rule: Rule): readonly Change[] {
  const { paths, word, isNegated } = rule.source;
  const meaning = word ?? paths.flat().join(".");
  if (!isAnswer(rule.field) || !(isNegated ? saysYes(meaning) : saysNo(meaning))) return [];

  return [replaceSource(rule, isNegated ? rule.right.slice(1) : `!${rule.right}`)];
}

/** A field that is always 0 claims nothing, so a pass with it would say nothing. */
function listOtherPaths({ rule, objects }: Used): readonly Change[] {
  const read = objects[0]?.plan.rules.flatMap(({ source }) => source.paths.map(writePath)) ?? [];
  const unread = objects
    .flatMap(({ logged }) => listValuesIn(logged))
    .flatMap(([path, it]) => (isNumber(it) && Number(it) > 0 && !read.includes(path) ? path : []));

  return [...new Set(unread)].map((path) =>
    replaceSource(rule, /next/i.test(path) ? `${path}-1` : path),
  );
}

function listSwaps({ rule, objects }: Used): readonly Change[] {
  // The order of the texts gives each pair once.
  const partners =
    objects[0]?.plan.rules.filter((it) => isForNumber(it) && it.text > rule.text) ?? [];
  return partners.map(
    (it) => new Map([...replaceSource(rule, it.right), ...replaceSource(it, rule.right)]),
  );
}

function listShifts({ rule }: Used): readonly Change[] {
  if (rule.field === "term" || rule.field.endsWith("Term")) return [];

  const path = rule.source.paths.map(writePath).join();
  return [path, `${path}-1`, `${path}+1`]
    .filter((it) => it !== rule.right)
    .map((it) => replaceSource(rule, it));
}
