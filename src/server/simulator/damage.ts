/** Damage to a server's files, by a bad disk or a careless operator. */
import type { Random } from "../../support/random.ts";
import type { Computer } from "./computer.ts";
import { isFlushMark, isLogFile } from "./disk.ts";
import type { MemoryFiles } from "./memory-files.ts";
import type { World } from "./world.ts";

/** The files of a folder at an earlier time, by path. */
export type OlderCopy = ReadonlyMap<string, Buffer>;

/** What was done, and to which files. */
export interface Damage {
  readonly kind: Kind;
  readonly paths: readonly string[];
}

const KINDS = ["a flipped bit", "cut short", "lost", "put back from an older copy"] as const;
export type Kind = (typeof KINDS)[number];

type Select = (sortedPaths: readonly string[]) => readonly string[];

/** Of these, one file is damaged. */
const FILES: Readonly<Record<string, Select>> = {
  "the last log file": (paths) => paths.filter(isLogFile).slice(-1),
  "an earlier log file": (paths) => paths.filter(isLogFile).slice(0, -1),
  "a snapshot": (paths) => paths.filter((path) => path.endsWith(".snapshot")),
  "the file flushed": (paths) => paths.filter(isFlushMark),
  "server.json": (paths) => paths.filter((path) => path.endsWith("/server.json")),
  "the lock or a draft": (paths) => paths.filter((path) => /(\/lock|\.draft)$/.test(path)),
};

/** These are lost, or put back, as a whole. */
const FOLDERS: Readonly<Record<string, Select>> = {
  "the folder wal": (paths) => paths.filter((path) => path.includes("/wal/")),
  "the whole folder": (paths) => paths,
};

const TARGETS = Object.keys({ ...FILES, ...FOLDERS });

/** The files that hold what no other file of the server has. */
export type PreferredTarget = "the last log file" | "a snapshot";

/** How many of a thousand choices go to the preferred target. */
const PREFERENCE = 900;

/** The approximate size of a log's last record. */
const LAST_RECORD_BYTES = 60;

/**
 * Damages a file or a folder of the computer. It chooses again until something really changes. If
 * the disk is empty, the result has no paths.
 */
export function damage(
  world: World,
  computer: Computer,
  older: OlderCopy,
  preferred: PreferredTarget | null,
): Damage {
  const { random } = world;
  const { stored } = computer.disk;
  const now = stored.contents();
  while (now.size > 0) {
    const isPreferred = preferred !== null && random.happens(PREFERENCE);
    const target = isPreferred ? preferred : random.pick(TARGETS);
    // A flipped bit is the hardest to notice, so it is chosen twice as often.
    const kind = random.pick<Kind>([...KINDS, "a flipped bit"]);
    const paths = choosePaths(random, target, kind, now, older);
    if (paths.length === 0) continue;
    const details: string[] = [];
    for (const path of paths) details.push(apply(random, stored, kind, path, older.get(path)));
    const what = target in FOLDERS ? target : `${paths[0]}${details[0]}`;
    report(world, computer, { kind, target, what });
    return { kind, paths };
  }
  return { kind: "lost", paths: [] };
}

/** Does this damage to this file. `older` is the copy that may be put back. */
export function damageFile(
  world: World,
  computer: Computer,
  path: string,
  kind: Kind,
  older: Buffer | undefined,
): void {
  const where = apply(world.random, computer.disk.stored, kind, path, older);
  const target = TARGETS.find((name) => FILES[name]?.([path]).length === 1) ?? path;
  report(world, computer, { kind, target, what: `${path}${where}` });
}

function report(
  world: World,
  computer: Computer,
  { kind, target, what }: { kind: Kind; target: string; what: string },
): void {
  const when = computer.server === null ? "at rest" : "while the server runs";
  world.narrate(`${kind}, ${when}: ${what} of ${computer.id}`);
  world.countFault(`damage ${when}: ${kind}`);
  world.countFault(`damage to ${target}`);
}

/** The files that the damage would change; none if it is not possible. */
function choosePaths(
  random: Random,
  target: string,
  kind: Kind,
  now: OlderCopy,
  older: OlderCopy,
): readonly string[] {
  const differs = (path: string): boolean =>
    older.get(path)?.equals(now.get(path) ?? Buffer.alloc(0)) !== true;
  // A folder can only be lost or put back. Putting it back also removes the files that are newer.
  const inFolder = FOLDERS[target];
  if (inFolder !== undefined) {
    if (kind === "lost") return inFolder([...now.keys()]);
    if (kind !== "put back from an older copy") return [];
    return inFolder([...new Set([...now.keys(), ...older.keys()])]).filter(differs);
  }
  // An empty file has no byte to flip or to cut.
  const possible = (FILES[target]?.([...now.keys()].sort()) ?? []).filter((path) =>
    kind === "put back from an older copy"
      ? older.has(path) && differs(path)
      : now.get(path)?.length !== 0,
  );
  return possible.length === 0 ? [] : [random.pick(possible)];
}

/**
 * Damages one file. Returns the words for the place in the file, which are empty if all of it is
 * affected.
 */
function apply(
  random: Random,
  stored: MemoryFiles,
  kind: Kind,
  path: string,
  older: Buffer | undefined,
): string {
  if (kind === "lost" || kind === "put back from an older copy") {
    const copy = kind === "lost" ? undefined : older;
    // `cp` writes into the file that is there. `rsync` gives its name to a new one.
    const isInPlace = copy !== undefined && random.happens(500);
    if (!isInPlace) stored.lose(path);
    if (copy !== undefined) stored.corrupt(path, () => copy);
    return "";
  }
  // Both are drawn here, because `corrupt` calls its function twice.
  const offset = chooseOffset(random, stored.fileAt(path)?.now ?? Buffer.alloc(0));
  const bit = 1 << random.below(8);
  stored.corrupt(path, (bytes) =>
    kind === "cut short"
      ? bytes.subarray(0, offset)
      : Buffer.from(bytes.map((byte, at) => (at === offset ? byte ^ bit : byte))),
  );
  return ` at offset ${offset}`;
}

/** A log file ends with zeros that are not used yet. Damage there is harmless, so it is made rarely. */
function chooseOffset(random: Random, bytes: Buffer): number {
  const used = Math.max(1, bytes.findLastIndex((byte) => byte !== 0) + 1);
  if (random.happens(100)) return random.below(bytes.length);
  if (random.happens(400)) return random.between(Math.max(0, used - LAST_RECORD_BYTES), used - 1);
  return random.below(used);
}
