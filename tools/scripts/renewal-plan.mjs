// Which files are derived from which, and in what order `npm run renew` writes them.
// @ts-check

import { posix } from "node:path";
import { listFiles } from "../../src/support/stamps.ts";
import { ROOT } from "../build/prepare.ts";

const LOCKSTEP = "bin/lockstep.mjs";
const VITEST = "node_modules/vitest/vitest.mjs run";
const TSC = "node_modules/typescript/bin/tsc --noEmit -p";

/** The tests that write pages, or the outputs and pictures in them. */
const WRITERS =
  "docs/api docs/claims docs/command-reference docs/readme docs/reference docs/sizes docs/book/summary core/scripts spec/rules.test divergence-picture";

/** Nearly every folder depends on these files, so their change needs all quick tests. */
const CENTRAL =
  /^src\/(core\/.*|[^/]+)\.ts$|^[^/]+\.(json|ts)$|^spec\/(Raft|extensions\/|checker\/Raft|data\/rules\.json|models\/|traces\/|counterexamples\/)/;

/** The tests of the files that `test/` does not mirror, by the start of their paths. */
export const TESTS_ELSEWHERE = {
  "lab/": "teach/lab/",
  "adapters/": "fuzz/adapter/",
  "src/fuzz/moves/": "fuzz/moves/ fuzz/sim/",
  "src/fuzz/targets/core/": "fuzz/sim/",
  "src/fuzz/targets/adapter/": "fuzz/adapter/",
  "action.yml": "cli/ci/ docs/workflow",
  "tools/bench/": "cli/bench",
  "tools/spec-generator/": "tla/compiler/generated spec/accepted trace-check/conjunct",
  ".ci/": "support/ci-run",
  ".github/": "docs/workflow",
  "docs/book/specs/": "docs/book/ teach/exercises/",
  "spec/TRACE.md": "trace/document",
  "spec/examples/": "trace-check/examples",
  "spec/proofs/": "prove/prover/",
  "spec/tlaps/": "prove/tlaps/",
};

/**
 * @typedef {object} Step
 * @property {string} does
 * @property {string[]} command
 * @property {Record<string, string>} [env]
 * @property {import("node:child_process").StdioOptions} [stdio] a pipe is shown only after a failure
 * @property {true} [countsModels]
 * @property {true} [accepts] it takes `--trust`
 */

/** @type {readonly (Omit<Step, "command"> & { after: RegExp, run: string })[]} */
const STEPS = [
  {
    does: "format and lint",
    after: /./,
    run: "node_modules/@biomejs/biome/bin/biome check --write .",
  },
  {
    does: "prove and accept the specification",
    after: /^spec\/.*\.(tla|cfg)$/,
    accepts: true,
    run: `${LOCKSTEP} model --accept spec`,
  },
  {
    does: "compile the specification",
    after:
      /^spec\/.*\.(tla|cfg)$|^src\/(tla\/(compiler|parser)|trace\/protocol)\/|^tools\/spec-generator\//,
    run: "tools/build/build.mjs",
    stdio: "pipe",
  },
  { does: "check the types", after: /\.(ts|mjs|tla)$/, run: `${TSC} test/tsconfig.json` },
  {
    does: "check the types of the page",
    after: /^src\/teach\//,
    run: `${TSC} src/teach/explorer/tsconfig.json`,
  },
  {
    does: "prove the core",
    after: /^src\/core\/.*\.ts$|^spec\/(Raft|extensions\/Raft|proofs\/Code)\w*\.tla$/,
    run: `${LOCKSTEP} prove Code --record`,
    stdio: ["ignore", "pipe", "inherit"],
  },
  {
    does: "check the small models, and write their counts and counterexamples",
    after: /^spec\/(\w+|(extensions|checker|models)\/.*)\.(tla|cfg)$/,
    countsModels: true,
    run: `${VITEST} spec/counterexamples --passWithNoTests -u`,
    env: { LOCKSTEP_MEASURE: "1" },
  },
  {
    does: "record the examples of step traces",
    after: /^spec\/Raft(Snapshots|Reads|Leadership|Membership|Complete)?\.tla$/,
    run: `${VITEST} trace/examples.test`,
    env: { LOCKSTEP_WRITE_EXAMPLES: "1" },
  },
  {
    does: "write the verdicts of the stored traces",
    after: /^(trace-check|src\/trace)\/.*\.ts$|^spec\/.*\.tla$|\.ndjson(\.gz)?$|\/verdicts\.tsv$/,
    // One at a time, because both files write the table.
    run: `${VITEST} --maxWorkers=1 trace-check/table/`,
    env: { UPDATE_VERDICTS: "1" },
  },
  {
    does: "copy the loggers into their packages",
    after: /^loggers\//,
    run: `${VITEST} loggers/packages/manifests -u`,
  },
  {
    does: "write the checksums of the exercises",
    after: /^docs\/book\/specs\//,
    run: `${VITEST} teach/exercises/check.test -u`,
  },
  {
    does: "write the stored reports of fuzz",
    after: /^src\/(cli\/fuzz|fuzz|core|server\/simulator)\/.*\.ts$|^trace-check\/report\//,
    run: `${VITEST} cli/fuzz-reports/ -u`,
  },
  {
    does: "write the book's outputs",
    after: /^(docs\/book|src\/(tla|prove|cli\/(model|explore)))\/(?!summary)/,
    run: `${VITEST} docs/book/commands`,
    env: { UPDATE_README: "1" },
  },
  {
    does: "write the manual's outputs",
    after: /^(src|trace-check|tools|spec|docs)\//,
    // One at a time, because some read the pages that others write.
    run: `${VITEST} --project=quick* --maxWorkers=1 ${WRITERS} -u`,
    env: { UPDATE_README: "1" },
  },
];

/**
 * The commands for Node that a change needs, in their order.
 * @param {readonly string[]} changed paths from the root of the clone
 * @returns {Step[]}
 */
export function planRenewal(changed) {
  const due = STEPS.filter(({ after }) => changed.some((file) => after.test(file)));
  const all = listFiles(ROOT, "test").flatMap(
    (file) => /^test\/(.*(?<!\.long)\.test\.ts)$/.exec(file)?.[1] ?? [],
  );
  const near = changed.flatMap((file) => findTests(file, all));
  const isWide = changed.some((file) => CENTRAL.test(file));
  const costly = all.filter((test) => test.includes(".costly.")).map((test) => `test/${test}`);
  const tests = isWide
    ? costly.filter((test) => near.some((start) => test.startsWith(start)))
    : [...new Set(near)];
  return [
    ...due,
    ...(isWide ? [{ does: "run the quick tests", run: `${VITEST} --project=quick*` }] : []),
    ...(tests.length > 0
      ? [{ does: `run ${tests.join(", ")}`, run: `${VITEST} ${tests.join(" ")}` }]
      : []),
  ].map((step) => ({ ...step, command: step.run.split(" ") }));
}

/**
 * `test/` mirrors the source, so the tests of a file are in the nearest folder of the same name.
 * @param {string} file
 * @param {readonly string[]} all
 */
function findTests(file, all) {
  const path = file.replace(/^(src|test)\//, "");
  if (all.includes(path)) return [file];
  const [, tests] = Object.entries(TESTS_ELSEWHERE).find(([start]) => file.startsWith(start)) ?? [];
  if (tests !== undefined) return tests.split(" ").map((test) => `test/${test}`);
  if (file.endsWith(".md")) return ["test/docs/readme", "test/docs/words"];
  if (
    CENTRAL.test(file) ||
    /\/generated|^docs\/scripts\/|^spec\/data\/(accepted|certifying)/.test(file)
  )
    return [];
  for (let folder = posix.dirname(path); folder !== "."; folder = posix.dirname(folder))
    if (all.some((test) => test.startsWith(`${folder}/`))) return [`test/${folder}/`];
  return ["test/architecture/"];
}
