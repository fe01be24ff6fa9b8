import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { entriesOfZip } from "../../../src/support/zip.ts";
import { labFolders } from "./folders.ts";

const { cwd, lab } = labFolders();
writeFileSync(
  join(cwd, "two.json"),
  '{"stages":["elections","restarts"],"points":{"elections":20}}',
);

test("the archive has the course's settings, and the command says what to set", async () => {
  const options = ["--settings", "two.json", "--seed", "4711", "--minutes", "20", "--no-hints"];
  const { stdout } = await lab("autograder", "--out", "a.zip", ...options);
  expect(stdout).toMatch(/Autograder points +30\n[\s\S]*Timeout +20 minutes\n/);
  const entries = entriesOfZip(readFileSync(join(cwd, "a.zip")));
  const files = Object.fromEntries(entries.map(({ path, read }) => [path, `${read()}`]));
  for (const name of ["setup.sh", "run_autograder", "lockstep.mjs"])
    expect(files[name]?.slice(0, 2)).toBe("#!");
  expect(files["settings.sh"]).toMatch(/seconds=1170\noptions=\(--seed 4711 .* 390\)/);
  expect(JSON.parse(files["lab.json"] ?? "")).toMatchObject({ hints: false });
});

test.each([
  ["{}", false],
  ['{"edition":2}', true],
  ['{"edition":3}', false],
])("the settings %s get today's tests, with a note: %s", async (text, hasNote) => {
  writeFileSync(join(cwd, "edition.json"), text);
  const { stderr } = await lab("autograder", "--out", "e.zip", "--settings", "edition.json");
  const entries = entriesOfZip(readFileSync(join(cwd, "e.zip")));
  const settings = entries.find(({ path }) => path === "lab.json")?.read();
  expect(JSON.parse(`${settings}`)).not.toHaveProperty("edition");
  expect(stderr.includes("gets today's tests")).toBe(hasNote);
});

test.each([
  [[], "Name a zip archive"],
  [["--out", "a.zip", "--minutes", "41"], "--minutes"],
  [["--out", "a.zip", "--settings", "none.json"], "does not exist"],
])("lab autograder %j is an error", async (args, message) => {
  expect(await lab("autograder", ...args)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

test("the setting visibility reaches results.json through the archive", async () => {
  const visibility = "after_due_date";
  const run = (...args: string[]) => lab(...args, "--settings", "hide.json");
  writeFileSync(join(cwd, "hide.json"), '{"visibility":"later"}');
  expect((await run("autograder", "--out", "hide.zip")).stderr).toContain(visibility);
  writeFileSync(join(cwd, "hide.json"), JSON.stringify({ visibility }));
  await run("autograder", "--out", "hide.zip");
  const entries = entriesOfZip(readFileSync(join(cwd, "hide.zip")));
  writeFileSync(
    join(cwd, "hide.json"),
    `${entries.find(({ path }) => path === "lab.json")?.read()}`,
  );
  mkdirSync(join(cwd, "nothing"));
  await run("grade", "nothing", "--one", "--out", "hidden");
  expect(readFileSync(join(cwd, "hidden/results.json"), "utf8")).toContain(visibility);
});
