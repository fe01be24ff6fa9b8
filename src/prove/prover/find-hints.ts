/**
 * Looks for the proof hints that a lost goal lacks. It takes them only from the claims that a written
 * hint could name, and z3 still proves the goal. So a bad choice costs time, and nothing else.
 */
import type { Outline } from "./outline.ts";
import type { Term } from "./terms.ts";

/** What an obligation may use, and which claims the written proof uses together. */
export interface Usable extends Pick<Outline, "lemmas" | "hints" | "groups"> {
  /** By their names, each with its clauses. */
  readonly claims: ReadonlyMap<string, readonly Term[]>;
}

/** Whether z3 soon proves the goal with these further claims, in one of its ways to search. */
type Tries = (names: readonly string[], way: number) => Promise<boolean>;

/** Each choice of claims gets these two. Often only one of them succeeds. */
const WAYS = [1, 0];

/** The names of some claims with which the goal is proved. Null if `most` tries find none. */
export async function findHints(
  { given, goal }: { readonly given: readonly Term[]; readonly goal: Term },
  usable: Usable,
  tries: Tries,
  most: number,
): Promise<string[] | null> {
  const planned = listChoices(given, goal, usable).flatMap((names) =>
    WAYS.map((way) => ({ names, way })),
  );
  for (const { names, way } of planned.slice(0, most)) {
    if (await tries(names, way)) return await shrink(names, (fewer) => tries(fewer, way));
  }
  return null;
}

/**
 * z3 gets lost among many claims, and one alone seldom helps. So these are the sets that the proof
 * itself uses: its named groups, and then each claim with its hints, those first that resemble the goal.
 * Each set also has the lemmas that no hint names.
 */
function listChoices(given: readonly Term[], goal: Term, usable: Usable): string[][] {
  const { claims, lemmas, groups, hints } = usable;
  const named = new Set([...hints.values()].flat());
  // A lemma that a user has just added is among these.
  const unnamed = lemmas.filter((name) => !named.has(name));
  const isNew = (name: string) => claims.get(name)?.some((clause) => !given.includes(clause));
  const similar = rankClaims([goal, ...given.slice(-1)], claims);
  const choices = [
    [],
    ...groups,
    groups.flat(),
    similar,
    ...similar.map((name) => [name, ...(hints.get(name) ?? [])]),
  ].map((names) => [...new Set([...names, ...unnamed])].filter(isNew));
  const distinct = new Map(choices.map((names) => [names.toSorted().join(), names]));
  return [...distinct.values()].filter((names) => names.length > 0);
}

/** The names of the claims, by how many symbols they share with the formulas. */
function rankClaims(formulas: readonly Term[], claims: Usable["claims"]): string[] {
  const symbols = [...claims].map(([name, clauses]) => ({ name, own: listSymbols(clauses) }));
  // A symbol that few claims have says more than one that all have.
  const weigh = (some: ReadonlySet<string>) =>
    some
      .values()
      .reduce((sum, each) => sum + 1 / (1 + symbols.filter(({ own }) => own.has(each)).length), 0);
  const wanted = listSymbols(formulas);
  return symbols
    .map(({ name, own }) => ({
      name,
      share: weigh(own.intersection(wanted)) / (weigh(own.union(wanted)) || 1),
    }))
    .sort((a, b) => b.share - a.share)
    .map(({ name }) => name);
}

/** Leaves out ever smaller runs of the claims, as long as the proof stands. */
async function shrink(all: string[], suffice: (names: string[]) => Promise<boolean>) {
  let names = all;
  for (let run = names.length; run > 1;) {
    run = Math.ceil(run / 2);
    for (let end = names.length; end > 0; end -= run) {
      const fewer = names.toSpliced(Math.max(0, end - run), Math.min(run, end));
      if (fewer.length > 0 && (await suffice(fewer))) names = fewer;
    }
  }
  return names;
}

/** The parts of variables that some formulas read, also inside defined symbols. */
export function listSymbols(formulas: readonly Term[]): Set<string> {
  const terms = new Set(formulas);
  for (const { args, meaning } of terms) {
    for (const each of meaning === undefined ? args : [meaning.body]) terms.add(each);
  }
  return new Set(terms.values().flatMap(({ op }) => (/^(v|Record)-/.test(op) ? [op] : [])));
}
