/** Proposes a `--read` for a field that was not found. The user decides, so it may be a guess. */
import { type Field, lastName } from "./fields.ts";

/** What the messages of one type have at a path. */
export interface Seen {
  /** The JSON types of its values other than null. */
  readonly types: Set<string>;
  /** Some of its values that are strings. */
  readonly words: Set<string>;
}

const POSITIVE = /ok|suc+es|grant|accept|match|fit|yes|true/i;
const NEGATIVE = /^no|^un|mis|fail|reject|refus|den[iy]|stale|conflict|err/i;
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
    return path === undefined || word === undefined ? undefined : { path, text: `${path}=${word}` };
  }
  const likeness = (path: string) =>
    PARTS.filter((part) => part.test(lastName(path)) === part.test(lastName(field))).length;
  const paths = having(field === "entries" ? "object" : "number").map(([path]) => path);
  const [path] = paths.sort((one, other) => likeness(other) - likeness(one));
  return path === undefined ? undefined : { path, text: path };
}
