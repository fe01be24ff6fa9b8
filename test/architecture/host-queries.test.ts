/** All that the server and the simulator call of the core has a contract in the theorem. */
import { join, relative } from "node:path";
import { Project, ts } from "ts-morph";
import { expect, test } from "vitest";
import * as core from "../../src/core/index.ts";
import { HOST_CALLS } from "../../src/prove/code-proof/host-contract.ts";
import { HOST_QUERIES } from "../../src/prove/code-proof/host-queries.ts";
import { filesOfServer, filesUnder, ROOT } from "./import-graph.ts";

/** The simulator replaces rules to show what then breaks. That leaves the contract on purpose. */
const FORGETS_RULES = "src/fuzz/moves/forgotten-rules.ts";

/** It is the default of the option `rules`, so to give it changes nothing. */
const DEFAULT_RULES = "raftRules";

const MEMBERS = new Set([
  ...Object.getOwnPropertyNames(core.Log.prototype),
  ...Object.keys(core.raftRules),
]);

interface Use {
  /** As `HOST_CALLS` or `HOST_QUERIES` would name it. */
  readonly name: string;
  readonly file: string;
  /** How many arguments it gets, if it is called there. */
  readonly count: number;
}

/** The exports that these files import from the core, and the members of a log or its rules that they use. */
function usesIn(project: Project, files: readonly string[]): Use[] {
  const checker = project.getTypeChecker().compilerObject;
  const uses: Use[] = [];
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  const nameOf = (node: ts.Identifier): string | undefined => {
    const { parent } = node;
    if (ts.isImportSpecifier(parent)) {
      const { moduleSpecifier, importClause } = parent.parent.parent.parent as ts.ImportDeclaration;
      const isValue = !parent.isTypeOnly && importClause?.phaseModifier === undefined;
      const isOfCore = isValue && moduleSpecifier.getText().includes("/core/");
      return isOfCore && node === (parent.propertyName ?? parent.name) ? node.text : undefined;
    }
    if (ts.isCallExpression(parent) && parent.expression === node) {
      const file = relative(ROOT, node.getSourceFile().fileName);
      const isImported = uses.some((use) => use.name === node.text && use.file === file);
      return isImported ? node.text : undefined;
    }
    // Only these names need the type checker, which is slow.
    if (!MEMBERS.has(node.text)) return undefined;
    const owner = ts.isPropertyAccessExpression(parent) ? parent.expression : parent.parent;
    if (!ts.isObjectBindingPattern(owner) && !ts.isPropertyAccessExpression(parent))
      return undefined;
    const type = checker.getNonNullableType(checker.getTypeAtLocation(owner));
    const [declaration] = type.getProperty(node.text)?.declarations ?? [];
    const file = declaration?.getSourceFile().fileName ?? "";
    if (file.endsWith("/core/log.ts")) return `Log.${node.text}`;
    return file.endsWith("/core/rule-types.ts") ? `rules.${node.text}` : undefined;
  };
  const walk = (node: ts.Node): void => {
    const name = ts.isIdentifier(node) ? nameOf(node) : undefined;
    if (name !== undefined) {
      const callee = ts.isPropertyAccessExpression(node.parent) ? node.parent : node;
      const { parent } = callee;
      const isCalled = ts.isCallExpression(parent) && parent.expression === callee;
      const file = relative(ROOT, node.getSourceFile().fileName);
      uses.push({ name, file, count: isCalled ? parent.arguments.length : 0 });
    }
    node.forEachChild(walk);
  };
  for (const file of files) walk(project.getSourceFileOrThrow(join(ROOT, file)).compilerNode);
  return uses;
}

function hasContract({ name, count }: Use): boolean {
  if (Object.hasOwn(HOST_CALLS, name) || name === DEFAULT_RULES) return true;
  const query = Object.hasOwn(HOST_QUERIES, name) ? HOST_QUERIES[name] : undefined;
  return query !== undefined && count <= query.call.split(",").length;
}

const hosts = ["src/store", "src/fuzz/moves", "src/fuzz/targets/core"]
  .flatMap(filesUnder)
  .concat(filesOfServer())
  .filter((file) => file !== FORGETS_RULES);
const BAD_HOST = "src/server/bad-host.ts";
const compilerOptions = {
  strict: true,
  types: [],
  lib: ["lib.es2023.d.ts"],
  allowImportingTsExtensions: true,
};
const project = new Project({ compilerOptions });
for (const file of hosts) project.addSourceFileAtPath(join(ROOT, file));
project.createSourceFile(
  join(ROOT, BAD_HOST),
  `import { type Server, setRole as become } from "../core/index.ts";
export function bad(server: Server) {
  const { log } = server;
  const { voteIsFree } = server.rules;
  log.truncateAfter(0);
  return [become, voteIsFree, log.slice(1, 2, 3), log.slice(1, 2), [].slice(1, 2, 3)];
}`,
);

test("each use of the core has a contract, and each query is used", () => {
  const uses = usesIn(project, hosts);
  const hint = "Add it to src/prove/code-proof/host-queries.ts, or do not use it.";
  expect(
    uses.filter((use) => !hasContract(use)),
    hint,
  ).toEqual([]);
  const used = new Set(uses.map(({ name }) => name));
  expect(Object.keys(HOST_QUERIES).filter((name) => !used.has(name))).toEqual([]);
});

test("an export, a method, a rule and an argument without a contract are found", () => {
  const found = usesIn(project, [BAD_HOST]).filter((use) => !hasContract(use));
  expect(found.map(({ name }) => name)).toEqual([
    "setRole",
    "rules.voteIsFree",
    "Log.truncateAfter",
    "Log.slice",
  ]);
});
