/** Which mutations the command line of `npm run test:mutations` asks for, and how to check them. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { integerOption } from "../../../src/cli/options.ts";
import { Random } from "../../../src/support/random.ts";
import { readSource } from "../workshop.ts";
import { type Mutation, mutationsOf } from "./mutations.ts";

const ROOT = resolve(import.meta.dirname, "../../..");

/** The core, and what keeps a server's data: its log, its snapshots, and how they are written. */
const PARTS = [
  "src/core",
  "src/server/storage",
  "src/server/codec/bytes.ts",
  "src/server/codec/configuration.ts",
  "src/server/codec/field.ts",
  "src/server/codec/snapshot-text.ts",
  "src/server/host/committed-entries.ts",
  "src/server/host/compaction.ts",
  "src/server/host/packed-entries.ts",
  "src/server/host/pages.ts",
  "src/server/host/persistence.ts",
];

const MOST = 2 ** 32 - 1;

/** Throws where an option is wrong, or no mutation is left to check. */
export function parseMutationArguments(args: readonly string[]) {
  const { values } = parseArgs({
    args: [...args],
    options: {
      count: { type: "string" },
      seed: { type: "string" },
      skip: { type: "string" },
      jobs: { type: "string" },
      quick: { type: "boolean", default: false },
      survivors: { type: "string" },
      in: { type: "string", multiple: true, default: PARTS },
      tests: { type: "string", multiple: true, default: [] },
    },
  });
  const { count, survivors, quick, tests } = values;
  const seed = integerOption("--seed", values.seed, 0, MOST) ?? 1;
  const jobs = integerOption("--jobs", values.jobs, 1, 64) ?? 1;
  for (const file of tests) existing("--tests", file);
  const all = values.in.flatMap(mutationsBelow);
  let chosen: readonly Mutation[] = all;
  if (survivors !== undefined) {
    const output = readFileSync(existing("--survivors", survivors), "utf8");
    chosen = all.filter((mutation) => output.includes(`SURVIVED  ${nameOf(mutation)}  `));
  } else if (count !== "all") {
    chosen = draw(all, integerOption("--count", count, 1, MOST) ?? 20, new Random(seed));
  }
  const drawn = chosen.slice(integerOption("--skip", values.skip, 0, MOST));
  if (drawn.length === 0)
    throw new Error("no mutation is left: check --in, --skip and --survivors.");
  return { all, drawn, seed, jobs, quick, tests };
}

function existing(option: string, path: string): string {
  if (existsSync(resolve(ROOT, path))) return resolve(ROOT, path);
  throw new Error(`${option} ${path} does not exist: name it from the project's root.`);
}

/** What the output calls a mutation. */
export function nameOf({ file, line, what }: Mutation): string {
  return `${file}:${line}  ${what}`;
}

/** Those of a folder, of a file, or of one line of it: `src/core/log.ts:90`. */
function mutationsBelow(place: string): readonly Mutation[] {
  const [path = "", line] = place.split(":");
  existing("--in", path);
  const files = path.endsWith(".ts")
    ? [path]
    : readdirSync(join(ROOT, path), { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".ts"))
        .map((name) => join(path, name))
        .sort();
  const mutations = files.flatMap((file) => mutationsOf(file, readSource(file)));
  return line === undefined ? mutations : mutations.filter((one) => one.line === Number(line));
}

/** So many of them, each at most once: the same for the same seed and source. */
function draw<Item>(items: readonly Item[], count: number, random: Random): readonly Item[] {
  const left = [...items];
  const chosen: Item[] = [];
  while (chosen.length < count && left.length > 0) {
    chosen.push(...left.splice(random.below(left.length), 1));
  }
  return chosen;
}
