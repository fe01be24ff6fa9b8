/** After a failure: looks for an entry of the user that may name the wrong number. */
import { findValueType } from "./kernel/canonical.ts";
import { type Rule, writePath } from "./kernel/notation.ts";
import { isNumber, NEGATIVE, POSITIVE, splitName } from "./read/mapping/guess.ts";
import { isPlausible } from "./read/mapping/guess-fields.ts";
import { listFieldsIn, listLeaves, type Sighting, type Survey } from "./read/mapping/survey.ts";
import type { Trial } from "./trials.ts";

/** Each trial checks the trace again, up to its first failure. These bound the cost. */
const MAX_TRIALS = 60;
const MAX_LINES = 100_000;

/** For some entries: the entries that take their place. */
type Change = ReadonlyMap<Rule, string>;

/**
 * A real fault can look the same, such as a commit index that is one too high. So the verdict stays.
 *
 * @returns a note that names the entry; undefined if the trace speaks against none
 */
export async function findSuspectEntry(
  { groups, mapping }: Survey,
  check: (entries: readonly string[]) => Promise<Trial>,
): Promise<string | undefined> {
  const all = groups.flatMap(({ sightings }) => sightings);
  const numbers = [...mapping.stated]
    .filter(
      ({ place, field, right }) => findValueType(place, field) === "number" && right !== field,
    )
    .flatMap((rule) => {
      const own = all.filter(
        ({ plan, logged }) => plan.rules.includes(rule) && isNumber(rule.source.read(logged)),
      );
      if (own.length === 0) return [];
      const values = own.map(({ read }) => [read[rule.field], read] as const);
      const isOdd =
        rule.place !== "entry" &&
        rule.field !== "matchIndex" &&
        !isPlausible(rule.field, { values });
      return { rule, isOdd, changes: listChanges(rule, own) };
    })
    .sort((a, b) => Number(b.isOdd) - Number(a.isOdd));
  const changes = (["unread", "swapped", "shifted"] as const).flatMap((how) =>
    numbers.flatMap((it) => it.changes[how]),
  );
  // A flag whose name says the opposite, as in `success=!ok`.
  for (const rule of mapping.stated) {
    const { field, right, text } = rule;
    const isNegated = right.startsWith("!");
    if (
      /^(success|voteGranted)$/.test(field) &&
      (isNegated ? POSITIVE : NEGATIVE).test(splitName(right))
    )
      changes.unshift(new Map([[rule, text.replace(/=!?/, isNegated ? "=" : "=!")]]));
  }
  let lines = 0;
  for (const change of changes.slice(0, MAX_TRIALS)) {
    const trial = await check([...mapping.stated].reverse().map((it) => change.get(it) ?? it.text));
    if (trial.verdict === "certified") {
      const entries = [...change.keys()].map(({ text }) => text).join(" and ");
      return `compare ${entries} with your code: with ${[...change.values()].join(" and ")}, the trace would pass. If your mapping is right, the failure stands`;
    }
    lines += Math.max(0, trial.line);
    if (lines > MAX_LINES) break;
  }
  const odd = numbers.filter(({ isOdd }) => isOdd).map(({ rule }) => rule.text);
  return odd.length === 0
    ? undefined
    : `compare ${odd.join(" and ")} with your code: many values do not fit the fields beside them`;
}

function listChanges(rule: Rule, own: readonly Sighting[]) {
  const write = ({ text, right }: Rule, other: string) => text.slice(0, -right.length) + other;
  const replace = (right: string): Change => new Map([[rule, write(rule, right)]]);
  const rules = own[0]?.plan.rules ?? [];
  const read = rules.flatMap(({ source }) => source.paths.map(writePath));
  // A field that is always 0 claims nothing, so a pass with it would say nothing.
  const unread = own
    .flatMap(({ logged }) => [...listLeaves(listFieldsIn(logged))])
    .flatMap(([path, it]) => (isNumber(it) && Number(it) > 0 && !read.includes(path) ? path : []));
  const partners = rules.filter(
    (it) => it.text > rule.text && findValueType(it.place, it.field) === "number",
  );
  const path = rule.source.paths.map(writePath).join();
  const shifts = /term$/i.test(rule.field) ? [] : [path, `${path}-1`, `${path}+1`];
  return {
    unread: [...new Set(unread)].map((it) => replace(/next/i.test(it) ? `${it}-1` : it)),
    swapped: partners.map(
      (it): Change => new Map([...replace(it.right), [it, write(it, rule.right)]]),
    ),
    shifted: shifts.filter((it) => it !== rule.right).map(replace),
  };
}
