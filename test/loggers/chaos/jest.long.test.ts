/** The chaos test under Jest, which has hundreds of packages. So a clone does not install it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { run } from "../wire/folder.ts";
import { listRows } from "./errors/javascript.ts";
import { expectRed } from "./errors/row.ts";
import { createFolder } from "./project.ts";

const prefix = makeTemporaryFolder();
const SETTINGS = JSON.stringify({ transform: {}, testTimeout: 600_000 });
const JEST = `node --experimental-vm-modules ${prefix}/node_modules/jest/bin/jest.js --config ${SETTINGS}`;

beforeAll(() => {
  const { status, output } = run(
    "npm install --prefix . --ignore-scripts --no-audit jest@30.5.2",
    prefix,
  );
  expect(status, output).toBe(0);
}, 600_000);

test.for(listRows(["Jest", "", `${JEST} it.test.mjs`]))("$name is red", expectRed);

/** Runs the guide's test without its imports from these modules. */
function runWithout(modules: RegExp, added = "") {
  const folder = createFolder();
  const file = join(folder, "chaos.test.mjs");
  writeFileSync(file, added + readFileSync(file, "utf8").replace(modules, ""));
  return run(`${JEST} chaos.test.mjs`, folder, { LOCKSTEP_SEEDS: "1-12" });
}

test("the report names a timer that Jest has imported before the clock began", () => {
  const { output } = runWithout(/^import .* "node:test";/m);
  expect(output).toMatch(/WaitsFitPace.*has set a real timer/s);
});

test("the guide's Raft is green, although nothing catches the failed writes of its timers", () => {
  const { status, output } = runWithout(
    /^import .* "node:(test|timers\/promises)";/gm,
    "const setTimeout = (delay) => new Promise((done) => globalThis.setTimeout(done, delay));\n",
  );
  expect(status, output).toBe(0);
});
