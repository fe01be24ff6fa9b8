/** Two ways around the formatter and the type checker, which Biome has no rule against. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { expect, test } from "vitest";
import { ROOT } from "./import-graph.ts";

const FOLDERS = ["src", "trace-check", "tools", "test", "lab", "adapters", "loggers", "docs"];
const NOT_OURS = new Set(["node_modules", "target", "dist", "generated"]);

const SPREAD = "a literal is spread into a literal: write its parts in place";
const CAST = "Object(x) turns the types off: use a guard, such as isObject";

test("no code spreads a literal, or casts with Object()", () => {
  const files = ["README.md", "vitest.config.ts", ...FOLDERS.flatMap(filesIn)];
  const faults = files.flatMap((file) => faultsIn(file, readFileSync(join(ROOT, file), "utf8")));
  expect(faults).toEqual([]);
});

test.for([
  ["a.ts", "x = { ...{ a, b }, c };", [`a.ts:1: ${SPREAD}`]],
  ["a.mjs", 'x = [\n...["a", "b"],\n];', [`a.mjs:2: ${SPREAD}`]],
  ["a.tsx", 'x = [...(["a"] as const), <b />];', [`a.tsx:1: ${SPREAD}`]],
  ["a.ts", "Object(x).y;", [`a.ts:1: ${CAST}`]],
  ["a.md", "Text.\n\n```js\nf({ ...{ a } });\n```\n", [`a.md:4: ${SPREAD}`]],
  ["a.ts", "x = [...(y ? [1] : []), ...[1].map(f), { ...(y && { z }) }, isObject(x)];", []],
  ["a.md", "Never write `Object(x)`.\n\n```java\nObject(x);\n```\n", []],
] as const)("%s: %s", ([file, text, faults]) => {
  expect(faultsIn(file, text)).toEqual(faults);
});

function filesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return NOT_OURS.has(entry.name) ? [] : filesIn(path);
    return /\.(m?[jt]s|tsx|md)$/.test(entry.name) ? [path] : [];
  });
}

function faultsIn(file: string, text: string): string[] {
  const code = file.endsWith(".md") ? codeBlocksIn(text) : text;
  // Most files need not be parsed.
  if (!/\.\.\.[(\s]*[[{]|\bObject\(/.test(code)) return [];
  const source = ts.createSourceFile(file, code, ts.ScriptTarget.Latest);
  const faults: string[] = [];
  const visit = (node: ts.Node): void => {
    const fault = faultOf(node);
    if (fault !== null) {
      const { line } = source.getLineAndCharacterOfPosition(node.getStart(source));
      faults.push(`${file}:${line + 1}: ${fault}`);
    }
    node.forEachChild(visit);
  };
  visit(source);
  return faults;
}

function faultOf(node: ts.Node): string | null {
  if (ts.isSpreadAssignment(node) || ts.isSpreadElement(node)) {
    return isLiteral(node.expression) ? SPREAD : null;
  }
  if (!ts.isCallExpression(node) || !ts.isIdentifier(node.expression)) return null;
  return node.expression.text === "Object" ? CAST : null;
}

function isLiteral(node: ts.Expression): boolean {
  if (ts.isParenthesizedExpression(node) || ts.isAsExpression(node)) {
    return isLiteral(node.expression);
  }
  return ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node);
}

/** The blocks of JavaScript and TypeScript in a page. Every other line is left empty. */
function codeBlocksIn(page: string): string {
  let isCode = false;
  const lines = page.split("\n").map((line) => {
    if (!line.startsWith("```")) return isCode ? line : "";
    isCode = /^```(m?js|ts|javascript|typescript)\b/.test(line);
    return "";
  });
  return lines.join("\n");
}
