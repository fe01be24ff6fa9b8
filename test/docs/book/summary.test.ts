/** Holds "Raft on one page" against spec/Raft.tla and spec/RaftSnapshots.tla. */
import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checksumOf } from "../../../src/teach/exercises/unchanged.ts";
import { readRules } from "../../spec/rule-names.ts";
import { readDocument } from "../documents.ts";
import { blocksIn, FILES } from "./book.ts";

const PAGE = FILES["summary.md"] ?? "";
const RAFT = readDocument("spec/Raft.tla");
const SNAPSHOTS = readDocument("spec/RaftSnapshots.tla");
const SPEC = RAFT + SNAPSHOTS;

const wordsOf = (text = ""): readonly string[] => text.match(/\w+/g) ?? [];
const sorted = (names: Iterable<string>) => [...new Set(names)].sort();
const quotedIn = (text = "") => [...text.matchAll(/`(\w+)`/g)].map(([, name = ""]) => name);

/** The body of each definition, without comments. */
const BODIES: ReadonlyMap<string, string> = new Map(
  SPEC.replaceAll(/\\\*.*|^\(\*.*/gm, "")
    .split(/^(?=\w)/m)
    .flatMap((unit) => {
      const [, name, body = ""] = /^(\w+)(?:\(.*?\))? +==([\s\S]*)/.exec(unit) ?? [];
      return name === undefined ? [] : [[name, body] as const];
    }),
);

const RULES = new Map(readRules().map(({ name, sentence }) => [name, sentence]));

/** These definitions, and all that they use. */
function reachedFrom(names: readonly string[]): readonly string[] {
  const reached = new Set(names);
  for (const name of reached) {
    for (const word of wordsOf(BODIES.get(name))) if (BODIES.has(word)) reached.add(word);
  }
  return [...reached];
}

const [STATE = [], ...MESSAGES] = blocksIn("summary.md").flatMap((block) =>
  block.kind === "table" ? [block.rows.slice(1)] : [],
);

const STEPS = [...PAGE.matchAll(/^### .+: (.+)\n([^#]*(?:#[^#\s][^#]*)*)/gm)].map(
  ([, actions, text = ""]) => ({ actions: wordsOf(actions), text }),
);

test("it has the variables of a server, and says which are persistent", () => {
  const kept = (where: string) =>
    STATE.flatMap((row) => (row[1] === where ? quotedIn(row[0]) : []));
  expect(kept("persistent")).toEqual(wordsOf(BODIES.get("persistentVars")));
  expect(kept("volatile")).toEqual(wordsOf(BODIES.get("volatileVars")));
});

test("it has each message with the fields that the spec sends", () => {
  const fields: Record<string, readonly string[]> = {};
  for (const [, type = "", rest = ""] of SPEC.matchAll(/\[type +\|-> (\w+),([^}]*)/g)) {
    const names = [...rest.matchAll(/(\w+) +\|->/g)].map(([, name = ""]) => name);
    const own = names.filter((name) => !["from", "to", "term"].includes(name));
    fields[type] = sorted([...(fields[type] ?? []), ...own]);
  }
  const shown = MESSAGES.flat().map(([type, names]) => [
    quotedIn(type)[0],
    sorted(quotedIn(names)),
  ]);
  expect(Object.fromEntries(shown)).toEqual(fields);
});

test("it has each action of Next, and those of snapshots", () => {
  const groups = ["Receive", "SendSomeEntries"];
  // The page has the leader's sending once, with or without a snapshot.
  const others = [...groups, "SendSomeEntriesAfterSnapshot", "Peers", "LastIndex"];
  const actions = [...groups, "Next", "SnapshotStep"]
    .flatMap((name) => [...(BODIES.get(name) ?? "").matchAll(/(\w+)\(s\b/g)])
    .map(([, name = ""]) => name)
    .filter((name) => !others.includes(name));
  expect(sorted(STEPS.flatMap((step) => step.actions))).toEqual(sorted(actions));
});

test.each(STEPS)("$actions names exactly the rules that the spec uses there", (step) => {
  const ofEveryMessage = quotedIn(/^\*\*Before anything else.*/m.exec(PAGE)?.[0]);
  const rulesAmong = (names: readonly string[]) =>
    sorted(names.filter((name) => RULES.has(name) && !ofEveryMessage.includes(name)));
  const used = rulesAmong(reachedFrom(step.actions));
  const text = process.env.UPDATE_README === "1" ? addRules(step.text, used) : step.text;
  expect(rulesAmong(quotedIn(text))).toEqual(used);
});

/** Writes the sentence of each rule that a section lacks at its end. @returns the new section */
function addRules(section: string, rules: readonly string[]): string {
  const missing = rules.filter((name) => !quotedIn(section).includes(name));
  const sentences = missing.map((name) => `${RULES.get(name)?.replace(/\.$/, "")} (\`${name}\`).`);
  const text = [section.trimEnd(), ...sentences].join("\n\n");
  const file = "docs/book/summary.md";
  if (missing.length > 0)
    writeFileSync(
      file,
      readDocument(file).replace(section.trimEnd(), () => text),
    );
  return text;
}

test("it was read against these texts of the specs: after a change, read it again and renew the number", () => {
  expect(checksumOf("Raft.tla", RAFT)).toMatchInlineSnapshot(`561867989`);
  expect(checksumOf("RaftSnapshots.tla", SNAPSHOTS)).toMatchInlineSnapshot(`2630642730`);
});
