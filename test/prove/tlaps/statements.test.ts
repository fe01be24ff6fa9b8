/** What the TLAPS proofs state and assume. No test here needs tlapm. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { proofFile } from "../../../src/prove/prover/prove.ts";
import { readTlapsProof, TLAPS_PROOFS } from "../../../src/prove/tlaps/proof.ts";
import { outlineModule } from "../../../src/tla/edits/outline.ts";

const ASSUMED: Readonly<Record<string, readonly string[]>> = {
  Raft: ["ServersAreFinite", "NilIsNoServer", "NoOpIsNoCommand"],
  SafeRaft: ["ServersAreFinite", "NilIsNoServer", "DialectIsValid", "StartIsValid"],
};

describe.each([...TLAPS_PROOFS])("the proof %s", (name, file) => {
  const modules = readTlapsProof(file);
  const own = modules.filter((each) => dirname(each.file) === dirname(file));
  // A DEFINE inside a proof does not begin its line, and is not in scope elsewhere.
  const units = modules.flatMap(({ name, text }) => {
    const lines = text.split("\n");
    return outlineModule(name, text).units.filter(({ line }) => /^\w/.test(lines[line - 1] ?? ""));
  });
  const readWords = (word: string) => units.find((unit) => unit.name === word)?.words ?? [];
  const expand = (start: string) => {
    const words = new Set([start]);
    for (const word of words) for (const used of readWords(word)) words.add(used);
    return [...words];
  };

  test("states each theorem of our prover, word for word", () => {
    const squeeze = (text: string) => text.replace(/\s+/g, "").replace("/\\History", "");
    const ours = readFileSync(proofFile(name), "utf8").match(/^THEOREM.*(\r?\n .*)*/gm) ?? [];
    const stated = modules.at(-1)?.theorems.map(({ text }) => squeeze(text));
    expect(ours.length).toBeGreaterThan(0);
    for (const theorem of ours) expect(stated).toContain(squeeze(theorem));
  });

  test("assumes only what the specification assumes of its constants", () => {
    const assumptions = modules.flatMap((each) => each.assumptions);
    expect(assumptions.map((each) => each.name)).toEqual(ASSUMED[name]);
    for (const { text } of modules) expect(text).not.toMatch(/\bOMITTED\b/);
  });

  test("reaches each module of its folder", () => {
    const files = readdirSync(dirname(file)).filter((each) => each.endsWith(".tla"));
    expect(own.map((each) => each.file).sort()).toEqual(
      files.map((each) => join(dirname(file), each)).sort(),
    );
  });

  if (name === "SafeRaft")
    test("has each lemma and proves each axiom of our prover", () => {
      const ours = outlineModule(name, readFileSync(proofFile(name), "utf8")).units;
      const lemmas = (ours.find((unit) => unit.name === "Lemmas")?.words ?? [])
        .flatMap((word) => (word === "ClientLemmas" ? readWords(word) : word))
        .filter((word) => /^\w/.test(word));
      const invariant = ["Inv", "ClientInv"].flatMap(expand);
      expect(lemmas).toContain("ReadsAreFresh");
      expect(lemmas.filter((lemma) => !invariant.includes(lemma))).toEqual([]);

      const axioms = readWords("Axioms").filter((word) => /^\w/.test(word));
      const theorems = own.find((each) => each.name === "CountingProof")?.theorems ?? [];
      const proved = theorems.flatMap(({ text }) => text.split("=> ")[1]?.split(" /\\ ") ?? []);
      expect(axioms).toContain("LargeSetsMeet");
      expect(proved.sort()).toEqual(axioms.sort());
    });

  // Otherwise GhostsCanFollow would not show that next values exist.
  test("gives the next values of the ghosts without reading them", () => {
    const ghosts = [...expand("ghosts"), "nextTermThen"].filter((word) => /^\w/.test(word));
    const readsGhost = (word: string) => expand(word).some((each) => ghosts.includes(each));
    const text = ["MayNote", "MayNoteRead"].flatMap(expand).flatMap(readWords).join(" ");
    const primed = [...text.matchAll(/(\w+) '|UNCHANGED (< <[^>]*|\w+)/g)];
    expect(primed.length).toBeGreaterThan(0);
    expect(text).not.toMatch(/[)\]>] '/);
    const names = new Set(primed.flatMap(([found]) => found.match(/\w+/g) ?? []));
    expect([...names].filter(readsGhost)).toEqual([]);
  });
});
