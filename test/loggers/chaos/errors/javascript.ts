/** Each place of docs/chaos.md in which a Raft in JavaScript can have an error, under each runner. */
import { join } from "node:path";
import { ROOT } from "../../../docs/documents.ts";
import { BLOCKED, type ErrorRow, ONLY_STOPS } from "./row.ts";

const OPENING = `
import { chaosTest } from "./raft-chaos.mjs";
const crash = () => { throw new Error("the planted bug"); };
const finish = (run) => [...run.steps()];`;

const PLACES = {
  "the test's own step": "run.steps().next(); crash();",
  "a timer": "await new Promise((done) => { setTimeout(crash); setTimeout(done); }); finish(run);",
  "a promise that nobody awaits": "Promise.resolve().then(crash); finish(run);",
  "a called server": 'for (const _ of run.steps()) await run.call("n1", "n2", crash, () => {});',
  "a catch, reported": "try { crash(); } catch (error) { run.report(error); } finish(run);",
};

/** The first line of its test file, and its command. */
type Runner = readonly [name: string, opening: string, command: string];

const NODE: Runner = ["node:test", 'import { test } from "node:test";', "node it.test.mjs"];
const VITEST: Runner = [
  "Vitest",
  "",
  `node ${join(ROOT, "node_modules/vitest/vitest.mjs")} run --globals --testTimeout=0 it.test.mjs`,
];

function toRow(place: string, body: string, [runner, opening, command]: Runner): ErrorRow {
  const test = `test("chaos", () => chaosTest({ ordered: false }, async (run) => { ${body} }));`;
  const files = { "it.test.mjs": [opening, OPENING, test].join("\n"), "package.json": "{}" };
  return { name: `JavaScript, ${runner}: ${place}`, files, commands: [command] };
}

/** The rows of one runner. */
export function listRows(runner: Runner): readonly ErrorRow[] {
  return Object.entries(PLACES).map(([place, body]) => toRow(place, body, runner));
}

const SLEEPS = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);";

/** `wrapped` is an expression with each failed write as `error`. */
const afterFailedWrite = (wrapped: string) => `for (const { kind } of run.steps())
  try {
    if (kind === "wait") run.beforeWrite("n1");
  } catch (error) {
    console.log("a write has failed");
    run.report(${wrapped});
  }`;

const BUG = 'new Error("the planted bug")';
const WITH_FAILED_WRITE = {
  "an AggregateError with a failed write": `new AggregateError([error, ${BUG}])`,
  "an AggregateError whose cause is a failed write": `new AggregateError([${BUG}], "", { cause: error })`,
  "a disposal after a failed write": `new SuppressedError(${BUG}, error)`,
  "an error that a failed write suppresses": `new SuppressedError(error, ${BUG})`,
};
const WRAPPED_WRITE =
  'new SuppressedError(new AggregateError([error]), new Error("no room", { cause: error }))';

/** The chaos test outlasts its limit. The next test fails with the clock that it sees. */
const TIMES_OUT = `${OPENING}
const play = async (run) => { for (;;) await new Promise((done) => setTimeout(done, 0.001)); };
test("chaos", { timeout: 1 }, () => chaosTest({ ordered: false, virtual: true }, play));
test("next", () => { throw new Error(\`The clock is \${Date.now() >= Date.UTC(2030, 0) && Date.now() < Date.UTC(2030, 0, 2) ? "virtual" : "real"}.\`); });`;

export const JAVASCRIPT: readonly ErrorRow[] = [
  ...listRows(NODE),
  ...listRows(VITEST),
  ...Object.entries(WITH_FAILED_WRITE).map(([place, wrapped]) =>
    toRow(place, afterFailedWrite(wrapped), NODE),
  ),
  {
    ...toRow("no Raft, and a wrapped failed write", afterFailedWrite(WRAPPED_WRITE), NODE),
    says: ONLY_STOPS,
  },
  {
    ...toRow("a timeout in virtual time", "", VITEST),
    files: { "it.test.mjs": TIMES_OUT, "package.json": "{}" },
    says: /Test timed out.*Error: The clock is real/s,
  },
  { ...toRow("an exit with 0", "process.exit(0);", NODE), says: /ended before the last run/ },
  {
    ...toRow("a step that blocks", "run.steps().next(); await new Promise(() => {});", NODE),
    ...BLOCKED,
  },
  { ...toRow("a step that blocks its thread", `run.steps().next(); ${SLEEPS}`, NODE), ...BLOCKED },
];
