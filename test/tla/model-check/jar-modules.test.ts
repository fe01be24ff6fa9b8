/** A jar like that of the Community Modules: its Java needs a later TLC, and folds otherwise than its text. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { nightly } from "../../nightly.ts";
import { runHere } from "./run-here.ts";

const wrap = (name: string, body: string) => `---- MODULE ${name} ----\n${body}\n====\n`;

const FILES = {
  "lib/BagsExt.tla": wrap("BagsExt", "EXTENDS Integers\nFoldBag(op(_,_), base, B) ==\n  base"),
  "lib/CSV.tla": wrap("CSV", "CSVWrite == TRUE"),
  "BagsExt.java":
    "package tlc2.overrides; public class BagsExt { public static tlc2.value.Later f() { return null; } }",
  "Later.java": "package tlc2.value; public class Later {}",
  "ITLCOverrides.java": "package tlc2.overrides; public interface ITLCOverrides { Class[] get(); }",
  "TLCOverrides.java":
    "package tlc2.overrides; public class TLCOverrides implements ITLCOverrides { public Class[] get() { return new Class[] { BagsExt.class }; } }",
  "M.tla": wrap(
    "M",
    "EXTENDS BagsExt, Sequences\nASSUME FoldBag(Append, <<>>, <<2, 1>>) = <<1, 1, 2>>",
  ),
  "N.tla": wrap("N", "EXTENDS CSV\nASSUME CSVWrite"),
  "M.cfg": "",
  "broken.jar": "not a jar",
};

function writeFiles(): string {
  const { folder, remove } = makeScratchFolder("lockstep-jar-");
  onTestFinished(remove);
  mkdirSync(join(folder, "lib"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  return folder;
}

nightly("both engines fold as the Java does, and no placeholder is evaluated", async () => {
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
  expect(await run("N.tla", "--library", jar)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("CSV does not work without it"),
  });
});

test("a file that is no jar is bad input", async () => {
  const folder = writeFiles();
  await expect(runHere(folder, ["M.cfg", "--library", join(folder, "broken.jar")])).rejects.toThrow(
    "cannot be read as a jar",
  );
});
