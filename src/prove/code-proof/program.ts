/** Loads files. They may only declare things, and their constants are frozen: so calls share no state. */
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { globals } from "./builtins.ts";
import { evaluate } from "./expressions.ts";
import { classOf, closure, nameOf } from "./functions.ts";
import { allocate, freezeAll } from "./heap.ts";
import { begin, run, UnsupportedCode, unsupported } from "./machine.ts";
import { Scope } from "./scope.ts";
import { checkSignature } from "./signatures.ts";
import { notUnderstood, parseFile, placeOf, type Sources, syntaxErrorOf } from "./source.ts";
import { execute } from "./statements.ts";
import type { Cell, Value } from "./values.ts";

export interface Program {
  readonly sources: Sources;
  readonly files: readonly ts.SourceFile[];
  /** The functions at the top of the files. No two have one name. */
  readonly functions: ReadonlyMap<string, ts.FunctionDeclaration>;
  /** The names that every file has. */
  readonly globals: Scope;
  /** The value of a name at the top of a file. */
  find(file: string, name: string): Value;
}

/** The exports of modules that are not read, by the paths that import them. */
export type Outside = Readonly<Record<string, Readonly<Record<string, Value>>>>;

/**
 * Loads files, each of which may import the others by `./name`. The translation is right only for
 * files that pass `checkSubset`.
 *
 * @throws RefusedError
 */
export function load(sources: Sources, outside: Outside = {}): Program {
  begin();
  const root = new Scope({ evaluate, execute });
  for (const [name, value] of Object.entries(globals())) root.declareConstant(name, value);
  freezeAll();
  const files = [...sources].map(([name, text]) => parseFile(name, text));
  const scopes = new Map(files.map(({ fileName }) => [fileName, root.inner()]));
  const scopeOf = (file: string) => scopes.get(file) ?? unsupported(`the file ${file}`);
  const moduleAt = (path: string) => {
    if (!Object.hasOwn(outside, path)) {
      return path.startsWith("./")
        ? scopeOf(path.slice(2))
        : unsupported(`the import of "${path}"`);
    }
    const scope = new Scope({ evaluate, execute });
    for (const [name, value] of Object.entries(outside[path] ?? {}))
      scope.declareConstant(name, value);
    return scope;
  };
  const functions = new Map<string, ts.FunctionDeclaration>();
  // A name may be used before its file is read. So the loop only declares, and values come later.
  const constants: (() => void)[] = [];
  for (const file of files) {
    const error = syntaxErrorOf(file);
    if (error !== undefined) throw new RefusedError(`The code cannot be parsed: ${error}.`);
    const scope = scopeOf(file.fileName);
    for (const node of file.statements) {
      at(node, () => {
        for (const [name, compute] of declarationsOf(node, scope, moduleAt)) {
          scope.declareLazily(name, once(compute));
          constants.push(() => at(node, () => scope.find(name)));
        }
        if (!ts.isFunctionDeclaration(node)) return;
        checkSignature(node);
        functions.set(nameOf(node.name), node);
      });
    }
  }
  // This computes each constant now. In an execution, its `freezeAll` would freeze the server too.
  for (const compute of constants) compute();
  const find = (file: string, name: string) => {
    if (scopes.get(file)?.declares(name)) return scopeOf(file).find(name).value;
    throw new RefusedError(`The proof of the code needs ${name} in ${file}.`);
  };
  return { sources, files, functions, globals: root, find };
}

/** Runs a part of the loading, which must leave nothing to prove. */
function at(node: ts.Node, body: () => void): void {
  run.place = placeOf(node);
  try {
    body();
  } catch (error) {
    throw error instanceof UnsupportedCode ? notUnderstood(error.message, placeOf(node)) : error;
  }
  const [open] = run.obligations;
  if (open !== undefined) throw notUnderstood(open.name, open.place);
}

/**
 * Computes a constant at its first use, and freezes it. So no call can leave anything in it for the
 * next.
 */
function once(compute: () => Value): () => Cell {
  let cell: Cell | undefined;
  let isBegun = false;
  return () => {
    if (cell !== undefined) return cell;
    if (isBegun) unsupported("a constant that depends on itself");
    isBegun = true;
    cell = { kind: "variable", value: compute(), ...allocate() };
    freezeAll();
    return cell;
  };
}

type Declared = readonly [name: string, compute: () => Value];

/**
 * The names that a statement at the top of a file declares, each with the way to compute its value.
 * A statement that does anything else is unsupported.
 */
function declarationsOf(
  node: ts.Statement,
  scope: Scope,
  moduleAt: (path: string) => Scope,
): Declared[] {
  const imported = (path: ts.Expression) =>
    ts.isStringLiteral(path) ? moduleAt(path.text) : unsupported(`the import of ${path.getText()}`);
  if (ts.isImportDeclaration(node)) {
    // This comes first, so that an unknown module is an error even in an import of types.
    const from = imported(node.moduleSpecifier);
    const { namedBindings, phaseModifier } = node.importClause ?? unsupported("this import");
    if (!namedBindings || !ts.isNamedImports(namedBindings)) unsupported("this import");
    if (phaseModifier === ts.SyntaxKind.TypeKeyword) return [];
    return namedBindings.elements
      .filter(({ isTypeOnly }) => !isTypeOnly)
      .map(({ name }) => [name.text, () => from.find(name.text).value]);
  }
  if (ts.isExportDeclaration(node)) {
    // This only checks the module. Only a host imports through such an export.
    imported(node.moduleSpecifier ?? unsupported("this export"));
    return [];
  }
  if (ts.isFunctionDeclaration(node)) return [[nameOf(node.name), () => closure(node, scope)]];
  if (ts.isClassDeclaration(node)) return [[nameOf(node.name), () => classOf(node, scope)]];
  if (ts.isVariableStatement(node) && node.declarationList.flags & ts.NodeFlags.Const) {
    return node.declarationList.declarations.map(({ name, initializer }) => [
      nameOf(name),
      () => scope.evaluate(initializer ?? unsupported("a constant without a value")),
    ]);
  }
  if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) return [];
  return unsupported(`the syntax ${ts.SyntaxKind[node.kind]} outside of a function`);
}
