/** `npm run test:mutations`: draws mutations at random, and lists those that nobody finds. */
import { compilerErrors } from "../compile.ts";
import { nameOf, parseMutationArguments } from "./arguments.ts";
import { whyNobodyFinds } from "./explained.ts";
import type { Mutation } from "./mutations.ts";
import { Checker } from "./verdict.ts";

const USAGE = `Usage: npm run test:mutations -- [--count N|all] [--seed N] [--in PATH] [--quick] [--jobs N]
                                 [--survivors FILE] [--tests FILE] [--skip N]
test/mutants/README.md explains the options.
`;

if (process.argv.includes("--help")) {
  process.stdout.write(USAGE);
  process.exit(0);
}
const { all, drawn, seed, jobs, quick, tests } = argumentsOrExit();
process.stdout.write(`${drawn.length} of ${all.length} mutations, seed ${seed}\n`);

const testTimeout = quick ? 2000 : 20_000;
const checkers = Array.from({ length: jobs }, () => new Checker(testTimeout));
process.once("exit", () => {
  for (const checker of checkers) checker.close();
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(1));

const counts = { found: 0, "the same": 0, SURVIVED: 0 };
const waiting = drawn.values();
await Promise.all(
  checkers.map(async (checker) => {
    for (const mutation of waiting) {
      const [verdict, why] = await verdictOn(mutation, checker);
      counts[verdict]++;
      process.stdout.write(`${verdict.padEnd(8)}  ${nameOf(mutation)}  ${why}\n`);
    }
    checker.close();
  }),
);
const findable = counts.found + counts.SURVIVED;
const percent = Math.floor((100 * counts.found) / Math.max(1, findable));
process.stdout.write(
  `\n${counts.found} of ${findable} found (${percent} %); ${counts["the same"]} more change nothing\n`,
);

async function verdictOn(
  mutation: Mutation,
  checker: Checker,
): Promise<[keyof typeof counts, string]> {
  const because = whyNobodyFinds(mutation);
  const atOnce = await checker.glance(mutation);
  if (atOnce !== null) {
    return ["found", because === undefined ? atOnce : `${atOnce}; ITS EXPLANATION IS WRONG`];
  }
  if (because !== undefined) return ["the same", because];
  if (!compiles(mutation)) return ["found", "tsc"];
  const later = quick ? null : await checker.search(mutation, tests);
  return later === null ? ["SURVIVED", ""] : ["found", later];
}

function compiles({ what, planted }: Mutation): boolean {
  const defect = { name: "Mutation", does: what, sources: [], planted, tests: [] };
  return compilerErrors([defect]).length === 0;
}

function argumentsOrExit() {
  try {
    return parseMutationArguments(process.argv.slice(2));
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${USAGE}`);
    process.exit(2);
  }
}
