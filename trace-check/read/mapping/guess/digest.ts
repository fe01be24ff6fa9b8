/** Finds a digest of the state machine among unknown fields: by its name, or by how its values behave. */
import { nameOf } from "../../../kernel/read/json.ts";
import type { FileLocation } from "../../files/traces.ts";
import type { Group, Sighting } from "../census.ts";
import { isMissing, listLeaves } from "../values.ts";
import { STATE_DIGEST, splitName } from "../words.ts";
import { type Evidence, type Guess, makeGuess } from "./guess.ts";

const HASH = /^(hash|digest|checksum|crc|fingerprint)( \d+)?$/;
/** Servers may agree on these by chance: small numbers, times, and the names of times. */
const NO_HASH = /^(-?\d{1,4}|true|false|1\d{12})$|\d\d:\d\d/;
const TIME = /\b(t|ts|time\w*|at|now|clock|ticks?|ms|deadline)\b/;
/** So many indexes show how a value behaves. */
const ENOUGH_INDEXES = 3;

/** An unknown value that a server has logged beside an applied index. */
interface Shown extends FileLocation {
  readonly server: unknown;
  readonly index: string;
  readonly path: string;
  readonly value: unknown;
  readonly hash: string;
}

/** A line that fails if its field is a digest. */
export interface DifferentDigest extends FileLocation {
  readonly guess: Guess;
}

/** At most one guess. One by name comes first. */
export function guessDigest(group: Group): readonly Guess[] {
  const guesses = [...collectShown(group)].flatMap(([path, all]) => {
    const evidence = weighDigest(splitName(path), all);
    return evidence === "none"
      ? []
      : makeGuess(`${group.prefix}stateDigest=${path}`, all.at(-1)?.value, evidence);
  });

  const best = guesses.find(({ evidence }) => evidence === "name") ?? guesses[0];
  return best === undefined ? [] : [best];
}

/**
 * The first line with a second value for one index, in an unknown field that may be a digest. A hash
 * counts however its values behave: a faulty state machine makes it look like something else.
 */
export function findDifferentDigest(group: Group): DifferentDigest | undefined {
  for (const [path, all] of collectShown(group)) {
    const words = splitName(path);
    if (!HASH.test(words) && weighDigest(words, all) === "none") continue;

    const byIndex = Map.groupBy(all, ({ index }) => index);
    const second = all.find(({ index, hash }) => hash !== byIndex.get(index)?.[0]?.hash);
    if (second === undefined) continue;

    const guess = makeGuess(`${group.prefix}stateDigest=${path}`, second.value, "values");
    return { file: second.file, line: second.line, guess };
  }
  return undefined;
}

/** The values of each unknown field. Empty if these objects have a digest that is read. */
function collectShown({ place, sightings }: Group): ReadonlyMap<string, readonly Shown[]> {
  if (place !== "state" && place !== "applied") return new Map();
  if (sightings.some(({ read }) => !isMissing(read.stateDigest))) return new Map();

  return Map.groupBy(sightings.flatMap(listShown), ({ path }) => path);
}

function listShown({ file, line, server, read, unknown }: Sighting): readonly Shown[] {
  const index = read.index ?? read.lastApplied;
  if (isMissing(index)) return [];

  return [...listLeaves(unknown)]
    .filter(([, value]) => !isMissing(value))
    .map(([path, value]) => ({
      file,
      line,
      server,
      index: `${index}`,
      path,
      value,
      hash: nameOf(value),
    }));
}

function weighDigest(words: string, all: readonly Shown[]): Evidence {
  const byIndex = [...Map.groupBy(all, ({ index }) => index).values()];
  const shared = byIndex.filter(areOfSeveralServers);
  const agreed = shared.flatMap((some) => findAgreedHash(some) ?? []);

  // A checksum of the log changes while nothing is applied.
  const isSteady = 4 * byIndex.filter(changesOnOneServer).length < byIndex.length;

  // Servers that never agree may hash something of their own, such as their names.
  if (STATE_DIGEST.test(words) || (HASH.test(words) && isSteady))
    return agreed.length > 0 || shared.length < ENOUGH_INDEXES ? "name" : "values";

  if (!isSteady || TIME.test(words) || all.some(({ value }) => typeof value === "object"))
    return "none";
  const hashes = new Set(agreed.filter((hash) => !NO_HASH.test(hash)));
  return hashes.size > Math.max(1, shared.length / 2) ? "values" : "none";
}

function areOfSeveralServers(some: readonly Shown[]): boolean {
  return some.some(({ server }) => server !== some[0]?.server);
}

function findAgreedHash(some: readonly Shown[]): string | undefined {
  return [...Map.groupBy(some, ({ hash }) => hash)].find(([, same]) =>
    areOfSeveralServers(same),
  )?.[0];
}

function changesOnOneServer([first, ...others]: readonly Shown[]): boolean {
  return others.some(({ server, hash }) => server === first?.server && hash !== first?.hash);
}
