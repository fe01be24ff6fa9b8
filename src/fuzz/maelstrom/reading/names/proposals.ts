/** Proposes a `--read` for a field that was not found. It is a guess, by which no run may fail. */
import { type Field, lastName } from "./fields.ts";

/** What the messages of one type have at a path. */
export interface Seen {
  /** The JSON types of its values other than null. */
  readonly types: Set<string>;
  /** Some of its values that are strings. */
  readonly words: Set<string>;
  /** How often each of its first few numbers occurred. */
  readonly numbers: Map<number, number>;
}

const POSITIVE = /ok|suc+es|grant|accept|match|fit|yes|true/i;
const NEGATIVE = /^no|^un|mis|fail|reject|refus|den[iy]|stale|conflict|err/i;
/** The name of a numbered constant that may be the verdict of a reply. */
const OUTCOME = /(outcome|result|status|state|code|err(or)?|suc+es+)$/;
/** The parts of a name that show which number it is. */
const PARTS = [/term|epoch/, /prev|pre|before/, /last/, /commit|decid/, /snap|includ/];

/**
 * The right side of a `--read` for a field; undefined if no path has values of its type.
 *
 * @param candidates the paths that no other field is read from
 */
export function propose(
  field: Field,
  candidates: readonly (readonly [path: string, seen: Seen])[],
): { readonly path: string; readonly text: string } | undefined {
  const having = (type: string) => candidates.filter(([, { types }]) => types.has(type));
  if (field === "success" || field === "voteGranted") {
    const [flag] = having("boolean")[0] ?? [];
    if (flag !== undefined)
      return { path: flag, text: NEGATIVE.test(lastName(flag)) ? `!${flag}` : flag };
    const [path, seen] = having("string")[0] ?? [];
    const words = [...(seen?.words ?? [])].filter((word) => !NEGATIVE.test(word));
    const word = words.find((each) => POSITIVE.test(each)) ?? words[0];
    if (path !== undefined && word !== undefined) return { path, text: `${path}=${word}` };
    // Most requests of a leader succeed. Most requests for votes need not.
    const [outcome, values] = having("number").find(([it]) => OUTCOME.test(lastName(it))) ?? [];
    const [commonest] = [...(values?.numbers ?? [])].sort((one, other) => other[1] - one[1]);
    if (field !== "success" || outcome === undefined || commonest === undefined) return undefined;
    return { path: outcome, text: `${outcome}=${commonest[0]}` };
  }
  const likeness = (path: string) =>
    PARTS.filter((part) => part.test(lastName(path)) === part.test(lastName(field))).length;
  const paths = having(field === "entries" ? "object" : "number").map(([path]) => path);
  const [path] = paths.sort((one, other) => likeness(other) - likeness(one));
  return path === undefined ? undefined : { path, text: path };
}
