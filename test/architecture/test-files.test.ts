import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { expect, test } from "vitest";
import { LONGEST } from "../run/longest-first.ts";
import { filesUnder } from "./import-graph.ts";

// A project loads a module once. So the hooks of a set-up reach only the first file that imports it.
test("only the tests of the same name import a set-up", () => {
  const imports = filesUnder("test").flatMap((file) => {
    const found = readFileSync(file, "utf8").matchAll(/from "(\S+)\.setup\.ts"/g);
    return [...found].map(([, name]) => ({ file, name }));
  });
  expect(imports).not.toEqual([]);
  expect(
    imports.filter(({ file, name }) => !`./${posix.basename(file)}`.startsWith(`${name}.`)),
  ).toEqual([]);
});

test("test/README.md names all that test/ has, and scripts are in tools/", () => {
  const readme = readFileSync("test/README.md", "utf8");
  const names = readdirSync("test").filter((name) => !/^\.|^README/.test(name));
  expect(names.filter((name) => !new RegExp(`\`${name}/?\``).test(readme))).toEqual([]);
  expect(names.filter((name) => name.endsWith(".mjs"))).toEqual([]);
});

test("the files that the long run starts first exist", () => {
  expect(LONGEST.filter((file) => !existsSync(file))).toEqual([]);
});
