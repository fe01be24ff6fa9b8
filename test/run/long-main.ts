/** `npm run test:long`. It takes the arguments of Vitest, and `--resume`. */
import { createVitest, parseCLI, startVitest } from "vitest/node";
import { PassedFiles } from "./passed-files.ts";

/** The end of the run names at most so many files. */
const MAX_NAMES = 20;

const resumes = process.argv.includes("--resume");
const args = process.argv.slice(2).filter((it) => it !== "--resume");
const { filter, options } = parseCLI(["vitest", "run", "--mode=long", ...args]);

const lister = await createVitest("test", { ...options, watch: false });
const files = (await lister.globTestSpecifications(filter)).map(({ moduleId }) => moduleId);
const { root, reporters } = lister.config;
await lister.close();
if (files.length === 0) {
  console.error(`No test file has ${filter.join(" or ")} in its path.`);
  process.exit(2);
}

const passed = new PassedFiles(root, files);
const listOpen = () => files.filter((file) => !passed.hasPassed(file));
const due = resumes ? listOpen() : files;
if (due.length > 0) {
  // `--reporter` would replace ours. What it names is among the resolved reporters.
  const withOurs = { ...options, reporter: [], reporters: [...reporters, passed] };
  await startVitest("test", due, withOurs);
}

const open = listOpen();
for (const file of open.slice(0, MAX_NAMES)) console.log(`not passed: ${passed.name(file)}`);
if (open.length > 0)
  console.log(`To run only those: ${["npm run test:long -- --resume", ...filter].join(" ")}`);
// A test may have left a handle open, which would keep the process alive.
process.stdout.write(`${files.length - open.length} of ${files.length} files passed\n`, () =>
  process.exit(),
);
