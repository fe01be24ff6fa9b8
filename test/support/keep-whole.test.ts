import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { badInput, messageOf, textOfError } from "../../src/cli/command.ts";
import { COMMANDS } from "../../src/cli/commands.ts";
import { dispatch } from "../../src/cli/dispatch.ts";
import { quoted } from "../../src/cli/quoted.ts";
import { createMarker, keepWhole, withoutMarks } from "../../src/support/keep-whole.ts";
import { layOut } from "../../src/support/layout.ts";
import { assertCertified, checkTraces } from "../../trace-check/run/library.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const COMMAND = "npx lockstep model Smoke --workers 2 --checkpoints saved";

test("a mark survives the way to another thread", () => {
  expect(layOut(structuredClone(keepWhole(COMMAND)), 40)).toBe(COMMAND);
});

test("no character of a user's text is taken for a mark", () => {
  const text = "a\u00a0b \ue000 \ufdd0 \uffff \u{10fc00} \u{10ffff} \u{1f600} \0";
  expect(withoutMarks(text)).toBe(text);
  expect(withoutMarks(keepWhole(text))).toBe(text);
});

test("a marker keeps only whole names, also inside a mark or a bracket", () => {
  const mark = createMarker(["my traces/a b", "my traces", "plain"]);
  expect(mark("in (my traces/a b:3) and my trace")).toBe(
    `in (${keepWhole("my traces/a b")}:3) and my trace`,
  );
  expect(mark(`${keepWhole("check my")} traces now`)).toBe(`${keepWhole("check my traces")} now`);
});

test("an error has a plain message, and is printed with its marks", () => {
  const error = badInput(keepWhole(COMMAND));
  expect(messageOf(error)).toBe(COMMAND);
  expect(error.stack).toContain(COMMAND);
  expect(layOut(textOfError(error), 40)).toBe(COMMAND);
});

test("a word for the shell has no mark, because it may be run", () => {
  expect(quoted("my raft", "linux")).toBe("'my raft'");
});

describe("no mark leaves a check", () => {
  /** As it is, as JSON escapes it, and as UTF-8 replaces it. */
  const MARK = /\udbff|\\udbff|\ufffd/u;
  const scratch = makeTemporaryFolder();
  const folder = join(scratch, "my traces");
  const NAME = "a server votes twice in one term.ndjson";
  mkdirSync(folder);
  copyFileSync("docs/examples/votes-twice.ndjson", join(folder, NAME));
  copyFileSync("docs/examples/begins-late.ndjson", join(folder, "it begins late.ndjson"));

  test.each(["text", "json", "junit", "github", "markdown", "sarif", "html"])(
    "as %s, in a stream or in a file",
    async (format) => {
      let output = "";
      const write = (text: string) => {
        output += text;
      };
      const file = join(scratch, `report.${format}`);
      const args = ["check", folder, "--format", format, "--report", `${format}=${file}`];
      const io = { stdout: write, stderr: write, env: {}, color: false, columns: 40 };
      expect(await dispatch(args, COMMANDS, io)).toBe(1);
      for (const report of [output, readFileSync(file, "utf8")]) {
        expect(report).toContain(format === "sarif" ? encodeURI(NAME) : NAME);
        expect(report).not.toMatch(MARK);
      }
    },
  );

  test("as a result or an error of the library", async () => {
    const message = await assertCertified(folder).catch((error: Error) => error.message);
    for (const text of [JSON.stringify(await checkTraces(folder)), message]) {
      expect(text).toContain(NAME);
      expect(text).not.toMatch(MARK);
    }
  });
});
