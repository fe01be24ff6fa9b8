/** Finds a digest of the state machine among unknown fields: by its name, or by how its values behave. */
import { nameOf } from "../../kernel/json.ts";
import { type Guess, isMissing, makeGuess, STATE_DIGEST, splitName } from "./guess.ts";
import { type Group, groupBy, listLeaves } from "./survey.ts";

const HASH = /^(hash|digest|checksum|crc|fingerprint)( \d+)?$/;
/** Servers may agree on these by chance: small numbers, times, and the names of times. */
const NO_HASH = /^(-?\d{1,4}|true|false|1\d{12})$|\d\d:\d\d/;
const TIME = /\b(t|ts|time\w*|at|now|clock|ticks?|ms|deadline)\b/;
/** So many indexes show how a value behaves. */
const ENOUGH_INDEXES = 3;

export function guessDigest({ place, prefix, sightings }: Group): readonly Guess[] {
  if (place !== "state" && place !== "applied") return [];
  if (sightings.some(({ read }) => !isMissing(read.stateDigest))) return [];
  const values = sightings.flatMap(({ server, read, unknown }) => {
    const index = read.index ?? read.lastApplied;
    const leaves = isMissing(index) ? [] : [...listLeaves(unknown)];
    return leaves.flatMap(([path, it]) =>
      isMissing(it) ? [] : { server, index, path, it, hash: nameOf(it) },
    );
  });
  const guesses = [...groupBy(values, ({ path }) => path)].flatMap(([path, all]) => {
    const byIndex = [...groupBy(all, ({ index }) => `${index}`).values()];
    const isShared = (some: typeof all) => some.some(({ server }) => server !== some[0]?.server);
    const shared = byIndex.filter(isShared);
    const agreed = shared.flatMap(
      (some) => [...groupBy(some, ({ hash }) => hash)].find(([, its]) => isShared(its))?.[0] ?? [],
    );
    // A checksum of the log changes while nothing is applied.
    const restless = byIndex.filter(([first, ...others]) =>
      others.some((it) => it.server === first?.server && it.hash !== first?.hash),
    );
    const isSteady = 4 * restless.length < byIndex.length;
    const words = splitName(path);
    const guess = (evidence: Guess["evidence"]) =>
      makeGuess(`${prefix}stateDigest=${path}`, all.at(-1)?.it, evidence);
    // Servers that never agree may hash something of their own, such as their names.
    if (STATE_DIGEST.test(words) || (HASH.test(words) && isSteady))
      return guess(agreed.length > 0 || shared.length < ENOUGH_INDEXES ? "name" : "values");
    const hashes = new Set(agreed.filter((it) => !NO_HASH.test(it))).size;
    const isLike = isSteady && hashes > Math.max(1, shared.length / 2) && !TIME.test(words);
    return isLike && all.every(({ it }) => typeof it !== "object") ? guess("values") : [];
  });
  return [...guesses.filter(({ evidence }) => evidence === "name"), ...guesses].slice(0, 1);
}
