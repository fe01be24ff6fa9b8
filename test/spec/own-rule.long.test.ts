/** What the manual says to do with a model of one's own, followed word for word, outside of the package. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MAIN } from "../cli/program.ts";
import { ROOT, readDocument } from "../docs/documents.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { runHere } from "../tla/model-check/run-here.ts";

const readme = readDocument("spec/README.md");
const section = readme.slice(readme.indexOf("## Forgetting a rule yourself"));

const folder = makeTemporaryFolder();

/** The code blocks of the section, without their indent. */
function blocks(): readonly string[] {
  return [...section.matchAll(/```\w*\n([\s\S]*?)```/g)].map(([, text = ""]) =>
    text.replaceAll(/^ {3}/gm, "").trim(),
  );
}

/** The words of a command behind `npx lockstep model`. */
function wordsOf(command: string): readonly string[] {
  const [npx, lockstep, model, ...words] = command.split(" ");
  expect([npx, lockstep, model]).toEqual(["npx", "lockstep", "model"]);
  return words;
}

test("the rule that is forgotten so loses the property that the table names", async () => {
  const [begin = "", operator = "", override = "", check = ""] = blocks();
  expect(await runHere(folder, wordsOf(begin))).toMatchObject({ code: 0 });
  expect(readFileSync(join(folder, "MyModel.tla"), "utf8")).toContain(operator);
  const config = join(folder, "MyModel.cfg");
  const text = readFileSync(config, "utf8");
  expect(text).toContain(`\\* ${override}`);
  writeFileSync(config, text.replace(`\\* ${override}`, override));
  const { code, stdout } = await runHere(folder, wordsOf(check));
  expect(code).toBe(1);
  expect(stdout).toContain("ElectionSafety is violated");
});

// Each command starts a JVM.
test.each(["spec/README.md", "docs/models.md"])(
  "the commands of %s run as they are pasted",
  { timeout: 600_000 },
  (page) => {
    const cwd = mkdtempSync(join(folder, "pasted-"));
    symlinkSync(join(ROOT, "spec"), join(cwd, "spec"));
    const script = [...readDocument(page).matchAll(/^```sh\n([^`]*\bMy[A-Z][^`]*)```/gm)]
      .map(([, text]) => text)
      .join("")
      // Without --out, explore serves its page until it is stopped.
      .replaceAll("explore ", "explore --out site ")
      .replaceAll("npx lockstep", `"${process.execPath}" "${MAIN}"`);
    const { status, stdout, stderr } = spawnSync("sh", ["-exc", script], { cwd, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toContain("is violated");
  },
);
