/** The core is a text for students, so its comments are held to the specification too. */
import { readFileSync } from "node:fs";
import { Node, Project, SyntaxKind, ts } from "ts-morph";
import { expect, test } from "vitest";
import { ROOT } from "./import-graph.ts";

interface Rule {
  readonly name: string;
  readonly kind: "safety" | "liveness" | "cost";
  readonly section: string;
  readonly sentence: string;
  readonly forgotten: string;
  readonly lost: string | null;
}

const RULES: readonly Rule[] = JSON.parse(
  readFileSync(`${ROOT}/spec/data/rules.json`, "utf8"),
).rules;
const BY_PREDICATE = new Map(
  RULES.map((rule) => [rule.name.charAt(0).toLowerCase() + rule.name.slice(1), rule]),
);

const project = new Project({ skipLoadingLibFiles: true, compilerOptions: { types: [] } });
const files = project.addSourceFilesAtPaths(`${ROOT}/src/core/**/*.ts`);

/** The text that an editor shows when the pointer rests on a name. */
function hoverOf(name: Node): string {
  const service = project.getLanguageService().compilerObject;
  const info = service.getQuickInfoAtPosition(name.getSourceFile().getFilePath(), name.getStart());
  return ts.displayPartsToString(info?.documentation).replaceAll(/\s+/g, " ");
}

function placeOf(node: Node): string {
  return `${node.getSourceFile().getBaseName()}:${node.getStartLineNumber()}`;
}

function harmOf({ lost, kind }: Rule): string {
  if (lost !== null) return `That violates \`${lost}\`.`;
  return kind === "liveness" ? "That is safe, but stops progress." : "That alone is safe.";
}

test("wherever a rule is used, an editor shows its words from spec/data/rules.json", () => {
  const uses = files
    .flatMap((file) => file.getDescendantsOfKind(SyntaxKind.PropertyAccessExpression))
    .filter((access) => /(^|\.)rules$/.test(access.getExpression().getText()));
  expect(new Set(uses.map((use) => use.getName()))).toEqual(new Set(BY_PREDICATE.keys()));
  for (const use of uses) {
    const rule = BY_PREDICATE.get(use.getName()) as Rule;
    expect(hoverOf(use.getNameNode()), `${placeOf(use)}, from rule-types.ts`).toBe(
      `${rule.sentence} §${rule.section}. If forgotten: ${rule.forgotten} ${harmOf(rule)}`,
    );
  }
});

test("the code of each rule stands under its sentence from spec/data/rules.json", () => {
  const sentences = project
    .getSourceFileOrThrow("rules.ts")
    .getDescendantsOfKind(SyntaxKind.PropertyAssignment)
    .filter((property) => Node.isArrowFunction(property.getInitializer()))
    .map((property) => [property.getName(), property.getLeadingCommentRanges()[0]?.getText()]);
  expect(Object.fromEntries(sentences)).toEqual(
    Object.fromEntries(
      [...BY_PREDICATE].map(([name, { sentence }]) => [name, `/** ${sentence} */`]),
    ),
  );
});

test("each mark of code that only a forgotten rule reaches names a rule", () => {
  const marks = files.flatMap((file) => file.getFullText().match(/\/\/ Only if .*/g) ?? []);
  expect(marks).not.toEqual([]);
  for (const mark of marks) {
    const [, name] = /^\/\/ Only if (?:a rule such as )?`(\w+)` is forgotten: /.exec(mark) ?? [];
    expect(
      RULES.map((rule) => rule.name),
      mark,
    ).toContain(name);
  }
});

test("each file opens with a comment of several paragraphs: its subject, then its argument", () => {
  const opening = /^\/\*\*\n( \* .*\n)+ \*\n( \*( .*)?\n)+ \*\/\n\n/;
  const bare = files.filter((file) => !opening.test(file.getFullText()));
  expect(bare.map((file) => file.getBaseName())).toEqual([]);
});
