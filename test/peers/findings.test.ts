import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { anchorOf } from "../../src/teach/explorer/page/book/markdown.ts";
import { ROOT, readDocument } from "../docs/documents.ts";

const PAGE = readDocument("test/peers/findings/README.md");
const FINDINGS = join(import.meta.dirname, "findings");
const LIBRARIES = [
  "etcd",
  "raft-rs",
  "hashicorp",
  "dragonboat",
  "ratis",
  "openraft",
  "jgroups-raft",
];

/** The arguments of each replay on the page. The last is its file. */
const REPLAYS = [...PAGE.matchAll(/`npx lockstep ([^`]+)`/g)].map(([, command = ""]) =>
  [...command.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word),
);

function reportsOf(library: string): string[] {
  return readdirSync(join(FINDINGS, library)).filter((name) => name.endsWith(".md"));
}

// These stand for the long tests, whose builds take minutes.
test("the page replays each known fault, and only files that exist", () => {
  const files = REPLAYS.map((args) => args.at(-1) ?? "");
  for (const file of files) expect(existsSync(join(ROOT, file)), file).toBe(true);
  for (const name of readdirSync(join(import.meta.dirname, "known-faults")))
    expect(files).toContain(`test/peers/known-faults/${name}`);
});

test("each finding has a replay and a test", () => {
  const parts = PAGE.slice(PAGE.indexOf("\n### ")).split(/\n(?=#|\*\*)/);
  const findings = parts.filter((part) => /^(###|\*\*)/.test(part));
  expect(findings.length).toBeGreaterThan(20);
  for (const finding of findings) {
    expect(finding).toMatch(/^- \*\*Replay.*`npx lockstep /m);
    expect(finding).toMatch(/^- \W*Test.*\(\w\S+\.(go|rs|java)\)/m);
  }
});

test("docs/findings.md leads to each finding that loses safety", () => {
  const overview = readDocument("docs/findings.md");
  for (const [, title = ""] of PAGE.matchAll(/^### (.+)$/gm))
    expect(overview).toContain(`findings/README.md#${anchorOf(title)})`);
});

test("each workaround has a row in README.md, and each row a workaround", () => {
  const folders = ["etcd-raft/adapter", "dragonboat", "raft-rs/src", "hashicorp-raft"];
  const code = folders.flatMap((folder) =>
    readdirSync(join(import.meta.dirname, folder))
      .filter((name) => /\.(go|rs)$/.test(name))
      .map((name) => readDocument(`test/peers/${folder}/${name}`)),
  );
  const listNames = (text: string, pattern: RegExp) =>
    [...new Set([...text.matchAll(pattern)].map(([, name]) => name))].sort();
  const [, table = ""] = readDocument("test/peers/README.md").split(
    /^## What our adapters.*|^These settings/m,
  );
  const names = listNames(code.join(), /(?:[aA]voids\(|\*expose == )"([^"]+)"/g);
  expect(names.length).toBeGreaterThan(10);
  expect(listNames(table, /^\| `([^`]+)`/gm)).toEqual(names);
});

test("the page links to each report", () => {
  for (const library of LIBRARIES)
    for (const name of reportsOf(library)) expect(PAGE).toContain(`(${library}/${name})`);
});
