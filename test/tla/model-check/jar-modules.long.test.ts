/** The long cases of jar-modules.test.ts. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FILES, writeFiles } from "./jar-modules.setup.ts";
import { runHere } from "./run-here.ts";

test("both engines fold as the Java does, and no placeholder is evaluated", async () => {
  const folder = writeFiles();
  const sources = Object.keys(FILES).filter((name) => name.endsWith(".java"));
  execFileSync("javac", ["-d", "lib", ...sources], { cwd: folder });
  execFileSync("jar", ["cf", "../lib.jar", "BagsExt.tla", "CSV.tla", "tlc2/overrides"], {
    cwd: join(folder, "lib"),
  });
  const jar = join(folder, "lib.jar");
  const run = (...words: string[]) => runHere(folder, ["M.cfg", ...words]);
  expect(await run("--library", jar, "--engine", "both")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("TLA+ text of BagsExt"),
  });
  expect((await run("--library", join(folder, "lib"), "--engine", "compiled")).stdout).toContain(
    "is false",
  );
  expect(await run("Zero.tla", "--library", jar)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("domain"),
  });
  expect(await run("N.tla", "--library", jar)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("CSV does not work without it"),
  });
});
