import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { COMMANDS } from "../../../src/cli/commands.ts";
import { optionsIn } from "../../../src/cli/option-table.ts";
import { ROOT, readDocument } from "../documents.ts";
import { commandReference } from "./page.ts";

const PAGE = "docs/reference/commands.md";

function commandsOfSingleFile(): readonly string[] {
  const file = join(ROOT, "dist", "lockstep.mjs");
  const help = execFileSync(process.execPath, [file, "--help"], { encoding: "utf8" });
  return COMMANDS.filter(({ summary }) => help.includes(summary)).map(({ name }) => name);
}

test("docs/reference/commands.md is what the help of the commands says", async () => {
  const reference = await commandReference(COMMANDS, commandsOfSingleFile());
  if (process.env.UPDATE_README === "1") writeFileSync(join(ROOT, PAGE), reference);
  const advice = "to write it anew: UPDATE_README=1 npx vitest run test/docs/command-reference";
  expect(readDocument(PAGE), advice).toBe(reference);
});

test("docs/reference/commands.md has a row for each option, under the heading of its command", async () => {
  const sections = readDocument(PAGE).split(/^## lockstep /m);
  for (const { name, load } of COMMANDS) {
    const section = sections.find((text) => text.startsWith(`${name}\n`)) ?? "";
    const rows = [...section.matchAll(/^\| `--([\w-]+)/gm)].map(([, option]) => option);
    const options = optionsIn((await load()).options).map((option) => option.name);
    expect(rows.toSorted(), name).toEqual(options.toSorted());
  }
});
