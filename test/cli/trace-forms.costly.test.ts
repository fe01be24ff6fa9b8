/** Every command that takes a trace reads every form that `lockstep check` reads. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { TRACE_FORMS } from "../support/trace-forms.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, ROOT } from "./program.ts";

const VALID = readFileSync(join(ROOT, "spec/examples/crash-and-restart.ndjson"), "utf8");
const DIVERGING = VALID.replace('"currentTerm":1', '"currentTerm":7');
const home = makeTemporaryFolder();

/** The exit code of each command. `--lint` checks no step, and a picture needs a divergence. */
const COMMANDS = [
  { args: ["check", "--engine", "compiled"], valid: 0, diverging: 1 },
  { args: ["check", "--lint"], valid: 0, diverging: 0 },
  { args: ["replay"], valid: 0, diverging: 1 },
  { args: ["explore", "--out", join(home, "page.html")], valid: 0, diverging: 0 },
  { args: ["explore", "--out", join(home, "picture.svg")], valid: null, diverging: 0 },
];

test.each(Object.entries(TRACE_FORMS))("%s is read in a folder and by name", async (name, save) => {
  const folder = join(home, name.replaceAll(".", "-"));
  const file = join(folder, name);
  mkdirSync(folder);
  for (const { args, valid, diverging } of COMMANDS) {
    writeFileSync(file, save(DIVERGING));
    expect((await lockstepAgain([...args, file])).exitCode, args.join(" ")).toBe(diverging);
    if (valid === null) continue;
    writeFileSync(file, save(VALID));
    expect((await lockstepAgain([...args, folder])).exitCode, args.join(" ")).toBe(valid);
  }
});

test("--lint reports each malformed line once, also in a form that needs decoding", async () => {
  const lines = VALID.replaceAll('"votedFor":', '"voted_for":').trimEnd().split("\n");
  for (const index of [2, 5])
    lines[index] = lines[index]?.replace('"action":"', '"action":"X') ?? "";
  const file = join(home, "malformed.ndjson");
  writeFileSync(file, `\ufeff${lines.join("\n")}\nnot JSON\n\n`);
  const { exitCode, stdout } = await lockstepAgain(["check", "--lint", "--json", file]);
  const [{ findings, errors, events }] = JSON.parse(stdout).lint;
  expect({ exitCode, errors, events }).toEqual({
    exitCode: 2,
    errors: 3,
    events: lines.length - 3,
  });
  expect(findings.slice(0, 3)).toMatchObject([
    { line: 3, field: "action" },
    { line: 6, field: "action" },
    { line: lines.length + 1, field: "" },
  ]);
});
