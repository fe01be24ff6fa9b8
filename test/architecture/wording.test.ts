/** Each way to decide by a wording is planted here. wording.costly.test.ts searches the sources. */
import { expect, test } from "vitest";
import { findWordings } from "./wording.ts";

const OTHER_FILE = 'export const FULL = "the store is full"; export const SUFFIX = ".json";';
const IMPORT = 'import { FULL as IS_FULL, SUFFIX } from "./other.ts";';

function findIn(code: string): readonly number[] {
  const files = new Map([
    ["src/planted.ts", `${IMPORT}\n${code}`],
    ["src/other.ts", OTHER_FILE],
  ]);
  return findWordings("src/planted.ts", (file) => files.get(file));
}

test.each(
  [
    'text.includes("was never taken");',
    'text.startsWith("The run has " + "no verdict");',
    `text.endsWith(\`is not \${what} here\`);`,
    'text.indexOf("is in use") > 0;',
    'text.replace("the client was closed", other);',
    'text.split("It is met in");',
    'error.message.includes("ENOSPC");',
    '(problem ?? "").startsWith("NeverThrows");',
    'errorText(error).includes("closed");',
    "const PATTERN = /^(.+) is not defined/;",
    'const pattern = new RegExp("index \\\\S+ of tuple");',
    "/^ignored/.test(note);",
    "const START = /^ignored/; START.exec(note);",
    'reason === "the server is stopping";',
    '"the server is stopping" !== outcome.reason;',
    'switch (error.message) { case "the time is up": }',
    'const LATE = "it is too late"; facts.endsWith(LATE);',
    "outcome.reason.startsWith(IS_FULL);",
    "reason === IS_FULL;",
    'const RENEWABLE = [IS_FULL, "a gap is too small"]; RENEWABLE.includes(verdict.reason);',
    'new Set(["it has ended"]).has(why);',
  ].map((code) => ({ code })),
)("it finds $code", ({ code }) => {
  expect(findIn(code)).toEqual([2]);
});

test.each(
  [
    'throw new Error("the store is full");',
    'error.code === "storeIsFull";',
    'row.verdict === "NO VERDICT";',
    'message.split("\\n");',
    "file.endsWith(SUFFIX);",
    "/^\\w+ \\d+$/.test(message);",
    "error.message === earlier.message;",
    "const hasPart = (IS_FULL) => text.includes(IS_FULL);",
  ].map((code) => ({ code })),
)("it allows $code", ({ code }) => {
  expect(findIn(code)).toEqual([]);
});
