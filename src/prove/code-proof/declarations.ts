/** Which declaration a name stands for, across imports and exports. It reads only the syntax. */
import { ts } from "ts-morph";
import { INDEX } from "./source.ts";

export type TypeDeclaration =
  ts.InterfaceDeclaration | ts.TypeAliasDeclaration | ts.ClassDeclaration;

/** Whether a statement declares a type. */
export function declaresType(node: ts.Node): node is TypeDeclaration {
  return (
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node) ||
    ts.isClassDeclaration(node)
  );
}

function namesOf(node: ts.Statement): (string | undefined)[] {
  if (declaresType(node) || ts.isFunctionDeclaration(node)) return [node.name?.text];
  if (!ts.isVariableStatement(node)) return [];
  return node.declarationList.declarations.map(({ name }) => name.getText());
}

function isExported(node: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(node) ? ts.getModifiers(node) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) === true;
}

/** The statement of the file itself that declares a name. */
function ownDeclaration(file: ts.SourceFile, name: string): ts.Statement | undefined {
  return file.statements.find((node) => namesOf(node).includes(name));
}

/** The declaration that the file at a path exports under a name. */
export function exportOf(
  files: readonly ts.SourceFile[],
  path: string,
  name: string,
): ts.Statement | undefined {
  const file = files.find(({ fileName }) => fileName === path.split("/").at(-1));
  if (file === undefined) return undefined;
  const own = ownDeclaration(file, name);
  if (own !== undefined && isExported(own)) return own;
  const from = (node: ts.ExportDeclaration) =>
    exportOf(files, node.moduleSpecifier?.getText().slice(1, -1) ?? "", name);
  const exports = file.statements.filter(ts.isExportDeclaration);
  // As in JavaScript, an export by name hides those of `export *`.
  const byName = exports.find(
    ({ exportClause }) =>
      exportClause &&
      ts.isNamedExports(exportClause) &&
      exportClause.elements.some((each) => each.name.text === name),
  );
  if (byName !== undefined) return from(byName);
  return exports.flatMap((each) => (each.exportClause ? [] : (from(each) ?? [])))[0];
}

/** The declaration of a name that a file declares or imports. */
export function declarationIn(
  files: readonly ts.SourceFile[],
  file: ts.SourceFile,
  name: string,
): ts.Statement | undefined {
  for (const { importClause, moduleSpecifier } of file.statements.filter(ts.isImportDeclaration)) {
    const bindings = importClause?.namedBindings;
    if (bindings === undefined || !ts.isNamedImports(bindings)) continue;
    if (bindings.elements.every((each) => each.name.text !== name)) continue;
    return exportOf(files, moduleSpecifier.getText().slice(1, -1), name);
  }
  // A host uses the names that this file exports.
  return file.fileName === INDEX ? exportOf(files, INDEX, name) : ownDeclaration(file, name);
}
