/** `npm run test:mutations`: draws mutations at random, and lists those that nobody finds. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { Random } from "../../../src/sim/random.ts";
import { compilerErrors } from "../compile.ts";
import { readSource } from "../workshop.ts";
import { whyNobodyFinds } from "./explained.ts";
import { Judge } from "./judge.ts";
import { type Mutation, mutationsOf } from "./mutations.ts";

const ROOT = resolve(import.meta.dirname, "../../..");

/** The core, and what keeps a server's data: its log, its snapshots, and how they are written. */
const PARTS = [
  "src/core",
  "src/node/storage",
  "src/node/codec/bytes.ts",
  "src/node/codec/configuration.ts",
  "src/node/codec/field.ts",
  "src/node/codec/snapshot-text.ts",
  "src/node/host/committed-entries.ts",
  "src/node/host/compaction.ts",
  "src/node/host/packed-entries.ts",
  "src/node/host/persistence.ts",
];

const { values } = parseArgs({
  options: {
    count: { type: "string", default: "20" },
    seed: { type: "string", default: "1" },
    skip: { type: "string", default: "0" },
    jobs: { type: "string", default: "1" },
    quick: { type: "boolean", default: false },
    survivors: { type: "string" },
    in: { type: "string", multiple: true, default: PARTS },
    tests: { type: "string", multiple: true, default: [] },
  },
});

const all = values.in.flatMap(mutationsBelow);
const drawn = choose().slice(Number(values.skip));
process.stdout.write(`${drawn.length} of ${all.length} mutations, seed ${values.seed}\n`);

const testTimeout = values.quick ? 2000 : 20_000;
const judges = Array.from({ length: Number(values.jobs) }, () => new Judge(testTimeout));
process.once("exit", () => {
  for (const judge of judges) judge.close();
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(1));

const counts = { found: 0, "the same": 0, SURVIVED: 0 };
const waiting = drawn.values();
await Promise.all(
  judges.map(async (judge) => {
    for (const mutation of waiting) {
      const [verdict, why] = await verdictOn(mutation, judge);
      counts[verdict]++;
      process.stdout.write(`${verdict.padEnd(8)}  ${nameOf(mutation)}  ${why}\n`);
    }
    judge.close();
  }),
);
const findable = counts.found + counts.SURVIVED;
const percent = Math.floor((100 * counts.found) / Math.max(1, findable));
process.stdout.write(
  `\n${counts.found} of ${findable} found (${percent} %); ${counts["the same"]} more change nothing\n`,
);

async function verdictOn(mutation: Mutation, judge: Judge): Promise<[keyof typeof counts, string]> {
  const because = whyNobodyFinds(mutation);
  const atOnce = await judge.glance(mutation);
  if (atOnce !== null) {
    return ["found", because === undefined ? atOnce : `${atOnce}; ITS EXPLANATION IS WRONG`];
  }
  if (because !== undefined) return ["the same", because];
  if (!compiles(mutation)) return ["found", "tsc"];
  const later = values.quick ? null : await judge.search(mutation, values.tests);
  return later === null ? ["SURVIVED", ""] : ["found", later];
}

function compiles({ what, planted }: Mutation): boolean {
  const defect = { name: "Mutation", does: what, sources: [], planted, tests: [] };
  return compilerErrors([defect]).length === 0;
}

function choose(): readonly Mutation[] {
  if (values.survivors !== undefined) {
    const output = readFileSync(values.survivors, "utf8");
    return all.filter((mutation) => output.includes(`SURVIVED  ${nameOf(mutation)}  `));
  }
  if (values.count === "all") return all;
  return draw(all, Number(values.count), new Random(Number(values.seed)));
}

function nameOf({ file, line, what }: Mutation): string {
  return `${file}:${line}  ${what}`;
}

/** Those of a folder, of a file, or of one line of it: `src/core/log.ts:90`. */
function mutationsBelow(place: string): readonly Mutation[] {
  const [path = "", line] = place.split(":");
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
