import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { ROOT, runProgram } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const folder = makeTemporaryFolder();

const MODULE = pathToFileURL(join(ROOT, "src", "support", "scratch.ts")).href;

/** The temporary files that a program leaves behind when it exits. */
async function leftBy(lines: string): Promise<readonly string[]> {
  const program = `
    import { writeFile, writeFileSync } from "node:fs";
    import { makeScratchFolder } from ${JSON.stringify(MODULE)};
    const { folder, remove } = await makeScratchFolder("scratch-");
    for (let file = 0; file < 500; file++) writeFileSync(folder + "/" + file, "");
    ${lines}
  `;
  const { stderr } = await runProgram(
    process.execPath,
    ["--input-type=module", "--eval", program],
    { env: { ...process.env, TMPDIR: folder } },
  );
  expect(stderr).toBe("");
  return readdirSync(folder);
}

test.each([
  ["while the folder is in use", "process.exit();"],
  [
    "while files are made in it",
    `for (let round = 0; round < 400; round++) void writeFile(folder + "/n" + round, "", () => {});
     setTimeout(() => process.exit(), 2);`,
  ],
  ["while it is being removed", "void remove(); setImmediate(() => process.exit());"],
  ["once it is removed", "await remove();"],
])("nothing is left by a program that ends %s", async (_when, lines) => {
  expect(await leftBy(lines)).toEqual([]);
});

test("nothing is left by a program that has started a child, and gets SIGKILL", async () => {
  const children = new URL("processes/children.ts", MODULE).href;
  await leftBy(`
    const { startChild } = await import(${JSON.stringify(children)});
    startChild(process.execPath, ["--eval", "setTimeout(() => {}, 60_000)"], { stdio: "ignore" });
    process.kill(process.pid, "SIGKILL");`);
  await expect.poll(() => readdirSync(folder), { timeout: 120_000 }).toEqual([]);
});
