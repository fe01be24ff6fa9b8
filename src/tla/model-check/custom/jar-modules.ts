/** Unpacks the modules of a jar, so that both engines can read them without its Java. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { cacheFolder } from "../../../support/environment.ts";
import { makeCacheFolder } from "../../../support/folders.ts";
import { entriesOfZip } from "../../../support/zip.ts";
import { STANDARD_MODULES } from "../../setup/read-modules.ts";

/** Folds a set from its first element to its last. `step` combines `each_` with `sum_`. */
function writeFold(set: string, base: string, step: string): string {
  return String.raw`LET RECURSIVE Fold_(_, _) Fold_(rest_, sum_) == IF rest_ = {} THEN sum_ ELSE LET each_ == CHOOSE any_ \in rest_ : TRUE IN Fold_(rest_ \ {each_}, ${step}) IN Fold_(${set}, ${base})`;
}

/** As in the Java, a count of 0 is an error. */
const REPEATED = String.raw`LET times_[n_ \in 1 .. B[each_]] == op(IF n_ = 1 THEN sum_ ELSE times_[n_ - 1], each_) IN times_[B[each_]]`;

/**
 * What the Java of the Community Modules does, by module and head of the definition. Their text
 * folds in the other order, or to another value, and real specs rely on the Java's.
 */
const AS_IN_JAVA: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  BagsExt: { "FoldBag(op(_,_), base, B) ==": writeFold("DOMAIN B", "base", REPEATED) },
  FiniteSetsExt: { "FoldSet(op(_,_), base, set) ==": writeFold("set", "base", "op(each_, sum_)") },
  Functions: {
    "FoldFunction(op(_,_), base, fun) ==": writeFold("DOMAIN fun", "base", "op(fun[each_], sum_)"),
    "FoldFunctionOnSet(op(_,_), base, fun, indices) ==": writeFold(
      "indices",
      "base",
      "op(fun[each_], sum_)",
    ),
  },
  // Its text tries all functions, which takes too long from about eight elements on.
  SequencesExt: { "SetToSeq(S) ==": writeFold("S", "<<>>", "Append(sum_, each_)") },
};

/** Where TLC looks for modules in a jar. */
const MODULE = /^(tla2sany\/StandardModules\/)?\w+\.tla$/;

/** @returns the folder with the modules, in the cache */
export function unpackModules(jar: string): string {
  const entries = entriesOfZip(readFileSync(jar));
  const paths = new Set(entries.map(({ path }) => path));
  const modules = entries.flatMap((entry) => {
    const name = posix.basename(entry.path, ".tla");
    if (!MODULE.test(entry.path) || STANDARD_MODULES.has(name)) return [];
    let text = entry.read().toString("utf8");
    const replaced = paths.has(`tlc2/overrides/${name}.class`) ? AS_IN_JAVA[name] : undefined;
    // The old body stays, so that each line keeps its number.
    for (const [head, body] of Object.entries(replaced ?? {}))
      text = text.replace(`\n${head}`, () => `\n${head} IF TRUE THEN ${body} ELSE`);
    return [{ name, text }];
  });
  const digest = createHash("sha256").update(JSON.stringify(modules)).digest("hex");
  const folder = join(cacheFolder(), `modules-${digest.slice(0, 16)}`);
  makeCacheFolder(folder);
  for (const { name, text } of modules) {
    const file = join(folder, `${name}.tla`);
    if (existsSync(file)) continue;
    // Another process may read the folder meanwhile.
    writeFileSync(`${file}.${process.pid}`, text);
    renameSync(`${file}.${process.pid}`, file);
  }
  return folder;
}
