// Which files are derived from which, and in what order `npm run renew` writes them.
// @ts-check

import { posix } from "node:path";
import { listFiles } from "../src/support/derived.mjs";

const LOCKSTEP = "dist/src/cli/main.js";
const VITEST = "node_modules/vitest/vitest.mjs run";
const TSC = "node_modules/typescript/bin/tsc --noEmit -p";

/** The tests that write pages, or the outputs and pictures in them. */
const WRITERS =
  "docs/api docs/claims docs/command-reference docs/readme docs/reference docs/sizes core/scripts divergence-picture";

/** @type {readonly { does: string, after: RegExp, run: string, env?: Record<string, string> }[]} */
const STEPS = [
  {
    does: "format and lint",
    after: /./,
    run: "node_modules/@biomejs/biome/bin/biome check --write .",
  },
  {
    does: "prove and accept the specification",
    after: /^spec\/\w+\.tla$/,
    run: `${LOCKSTEP} model --accept spec`,
  },
  {
    does: "compile the specification",
    after: /^spec\/.*\.(tla|cfg)$|^src\/(tla\/compiler|trace\/protocol)\//,
    run: `${LOCKSTEP} compile`,
  },
  { does: "check the types", after: /\.(ts|mjs|tla)$/, run: `${TSC} test/tsconfig.json` },
  {
    does: "check the types of the page",
    after: /^src\/teach\//,
    run: `${TSC} src/teach/explorer/tsconfig.json`,
  },
  {
    does: "prove the core",
    after: /^src\/core\/.*\.ts$|^spec\/Raft\w*\.tla$/,
    run: `${LOCKSTEP} prove Code --record`,
  },
  {
    does: "write the counterexamples",
    after: /^spec\/(Raft|models\/|rules\.json)/,
    run: `${VITEST} spec/counterexamples -u`,
    env: { LOCKSTEP_MEASURE: "1" },
  },
  {
    does: "copy the loggers into their packages",
    after: /^loggers\//,
    run: `${VITEST} loggers/packages/manifests -u`,
  },
  {
    does: "write the book's outputs",
    after: /^(docs\/book|src\/(tla|prove|cli\/(model|explore)))\//,
    run: `${VITEST} docs/book/commands`,
    env: { UPDATE_README: "1" },
  },
  {
    does: "write the manual's outputs",
    after: /^(src|trace-check|spec|docs)\//,
    run: `${VITEST} ${WRITERS}`,
    env: { UPDATE_README: "1" },
  },
];

/**
 * The commands for Node that a change needs, in their order.
 * @param {readonly string[]} changed paths from the root of the clone
 */
export function planRenewal(changed) {
  const due = STEPS.filter(({ after }) => changed.some((file) => after.test(file)));
  const steps = due.map(({ does, run, env }) => ({ does, command: run.split(" "), env }));
  const all = listFiles("test").flatMap(
    (file) => /^test\/(.*(?<!\.long)\.test\.ts)$/.exec(file)?.[1] ?? [],
  );
  const tests = [...new Set(changed.flatMap((file) => findTests(file, all)))];
  if (tests.length === 0) return steps;
  return [
    ...steps,
    { does: `run ${tests.join(", ")}`, command: [...VITEST.split(" "), ...tests], env: {} },
  ];
}

/**
 * `test/` mirrors the source, so the tests of a file are in the nearest folder of the same name.
 * @param {string} file
 * @param {readonly string[]} all
 */
function findTests(file, all) {
  const path = file.replace(/^(src|test)\//, "");
  if (all.includes(path)) return [file];
  if (file.endsWith(".md")) return ["test/docs/readme", "test/docs/words"];
  if (file.includes("/generated")) return [];
  for (let folder = posix.dirname(path); folder !== "."; folder = posix.dirname(folder))
    if (all.some((test) => test.startsWith(`${folder}/`))) return [`test/${folder}/`];
  return ["test/architecture/"];
}
