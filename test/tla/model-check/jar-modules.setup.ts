import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";

const wrap = (name: string, body: string) => `---- MODULE ${name} ----\n${body}\n====\n`;

export const FILES = {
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
  "Zero.tla": wrap(
    "Zero",
    "EXTENDS BagsExt, Sequences\nASSUME FoldBag(Append, <<>>, <<0>>) = <<>>",
  ),
  "N.tla": wrap("N", "EXTENDS CSV\nASSUME CSVWrite"),
  "M.cfg": "",
  "broken.jar": "not a jar",
};

export function writeFiles(): string {
  const { folder, remove } = makeScratchFolder("lockstep-jar-");
  onTestFinished(remove);
  mkdirSync(join(folder, "lib"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  return folder;
}
