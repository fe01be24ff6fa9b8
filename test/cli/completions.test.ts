import { expect, test } from "vitest";
import { COMMANDS } from "../../src/cli/commands.ts";
import { entryOf } from "../../src/cli/completions/entry.ts";
import { commandOf, optionsUsedBy } from "../../src/cli/help.ts";
import { optionRows, optionsIn, parseWords } from "../../src/cli/option-table.ts";
import { layOutPage } from "../../src/support/layout.ts";
import { expectCompletions } from "./completions.setup.ts";

const TABLE = { strict: "a flag", "runs N": "a value", "allow RULE...": "word ".repeat(30) };

test("an option's key says whether it takes no value, one, or several", () => {
  expect(parseWords(["a", "--allow=X", "--runs", "3", "--allow", "Y"], TABLE)).toEqual({
    values: { strict: false, runs: "3", allow: ["X", "Y"] },
    positionals: ["a"],
  });
});

test("the help of an option is wrapped, and loses no word", () => {
  const help = layOutPage(optionRows(TABLE), 100);
  expect(help.match(/word/g)).toHaveLength(30);
  expect(help.split("\n").filter(({ length }) => length > 100)).toEqual([]);
});

test("the examples of each command use only its options", async () => {
  for (const { name, load } of COMMANDS) {
    const { help, options } = await load();
    const examples = help.examples.filter((it) => commandOf(it).startsWith(`lockstep ${name} `));
    const used = examples.flatMap(optionsUsedBy);
    expect(optionsIn(options).map((option) => option.name)).toEqual(expect.arrayContaining(used));
  }
});

test("an option with a fixed set of values offers them", async () => {
  for (const command of await Promise.all(COMMANDS.map(entryOf))) {
    const fixed = command.options.filter(({ value }) => /^(FORMAT|RULE|LIST)|\|/.test(value));
    for (const { name, choices } of fixed)
      expect(choices, `${command.name} ${name}`).not.toEqual([]);
  }
});

test.skipIf(process.platform === "win32")("bash completes commands, options and values", () =>
  expectCompletions("bash"),
);
