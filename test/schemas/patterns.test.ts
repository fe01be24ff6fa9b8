/** A validator gives each pattern to its language's engine. Python lacks `\p`, and Go lacks `(?=`. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { isServerName } from "../../trace-check/kernel/read/forms.ts";
import { isValid } from "./edits.ts";

/** JSON Schema's portable subset has no escaped letter or digit, and no group that begins with `?`. */
const NOT_PORTABLE = /\\[A-Za-z0-9]|\(\?/;

test("each schema has only portable patterns", () => {
  const patterns: string[] = [];
  const files = readdirSync("spec", { recursive: true, encoding: "utf8" });
  for (const file of files.filter((it) => it.endsWith(".schema.json")))
    JSON.parse(readFileSync(`spec/${file}`, "utf8"), (key, value) => {
      if (key === "pattern" && typeof value === "string") patterns.push(value);
      if (key === "patternProperties") patterns.push(...Object.keys(value));
      return value;
    });
  expect(patterns).not.toEqual([]);
  expect(patterns.filter((it) => NOT_PORTABLE.test(it))).toEqual([]);
});

test("the schema and the reader agree on the names of servers", () => {
  for (const name of ["n1", "[::1]:80", "узел", "-a", "", "*", "-1", "a\nb", "a".repeat(256)])
    expect(isValid("handler-trace.schema.json#/$defs/server", name), name).toBe(isServerName(name));
});
