/** The conditions that subset.ts puts on files, functions and classes. */
import { ts } from "ts-morph";
import { INDEX, isProvedAlone, tagsOf } from "./source.ts";
import { type Context, type Rule, unless } from "./subset-rules.ts";

const K = ts.SyntaxKind;

// Files.

export const isAtTheTop: Rule = ({ parent }) =>
  unless(
    ts.isSourceFile(parent),
    "an inner declaration: move it to the top of the file, or write const f = () => …",
  );

export const importsByName: Rule<ts.ImportDeclaration> = (node, { isContainer }) => {
  const { importClause: clause, moduleSpecifier } = node;
  const path = moduleSpecifier.getText().slice(1, -1);
  // The translation does not follow an export of another file's value, which index.ts has.
  const isOfCore = /^\.\/[\w-]+\.ts$/.test(path) && path !== `./${INDEX}`;
  return unless(
    clause?.namedBindings && !clause.name && (isOfCore || isContainer),
    'this import: write import { name } from "./file.ts", with the file that declares the name',
  );
};

export const exportsByName: Rule<ts.ExportDeclaration> = (node) => {
  if (!/^"\.\/[\w-]+\.ts"$/.test(node.moduleSpecifier?.getText() ?? "")) {
    return "this export: write export before the declaration";
  }
  if (node.isTypeOnly && !node.exportClause) return "export type *: name the types";
  return unless(
    node.isTypeOnly || node.getSourceFile().fileName === INDEX,
    `this export: only ${INDEX} may export what another file declares`,
  );
};

export const keepsItsName: Rule<ts.ImportSpecifier | ts.ExportSpecifier> = (node, { checker }) => {
  if (node.propertyName) return `${node.getText()}: use the name of the declaration`;
  if (!ts.isExportSpecifier(node) || !(node.isTypeOnly || node.parent.parent.isTypeOnly)) return;
  // The build erases such an export, so a host would not get what is proved.
  const alias = checker.getSymbolAtLocation(node.name);
  const isValue = alias && checker.getAliasedSymbol(alias).flags & ts.SymbolFlags.Value;
  return unless(!isValue, `the export of ${node.name.text} as a type: remove the word type`);
};

/** Whether an expression has its value without a call, and without another file having run. */
function isWrittenOut(node: ts.Node, context: Context): boolean {
  if (ts.isArrowFunction(node) || ts.isTypeNode(node)) return true;
  if (ts.isCallExpression(node) || ts.isNewExpression(node)) return false;
  if (ts.isIdentifier(node)) {
    const symbol = ts.isShorthandPropertyAssignment(node.parent)
      ? context.checker.getShorthandAssignmentValueSymbol(node.parent)
      : context.checker.getSymbolAtLocation(node);
    // In a circle of imports, another file's constant may not exist yet. Its functions always do.
    const isImported = symbol && symbol.flags & ts.SymbolFlags.Alias;
    return (
      !isImported || !!(context.checker.getAliasedSymbol(symbol).flags & ts.SymbolFlags.Function)
    );
  }
  return !node.forEachChild((part) => !isWrittenOut(part, context));
}

export const isLetOrConstant: Rule<ts.VariableDeclarationList> = (node, context) => {
  const kind = node.flags & ts.NodeFlags.BlockScoped;
  if (!ts.isSourceFile(node.parent.parent)) {
    const isKnown = kind === ts.NodeFlags.Let || kind === ts.NodeFlags.Const;
    return unless(isKnown, "this declaration: use let or const");
  }
  if (kind !== ts.NodeFlags.Const) return "a variable of a file: make it a field of the server";
  return unless(
    node.declarations.every(
      ({ name, initializer }) =>
        ts.isIdentifier(name) && initializer && isWrittenOut(initializer, context),
    ),
    "a constant that runs code, or needs another file's constant: write its value out",
  );
};

// Functions and classes.

export const isInClass: Rule = ({ parent }) =>
  unless(ts.isClassDeclaration(parent), "a method outside of a class: write name: () => …");

export const hasName: Rule<ts.NamedDeclaration> = ({ name }) =>
  unless(!name || ts.isMemberName(name), "a name in quotes: write it without them");

export const isPlainFunction: Rule<ts.FunctionLikeDeclaration> = (node) => {
  if (node.body === undefined) return "a function without a body: give it real code";
  if (tagsOf(node, "trusted").length > 0)
    return "@trusted: all of the core is proved, so remove it";
  const hasTag = isProvedAlone(node) || tagsOf(node, "requires").length > 0;
  if (hasTag && !ts.isFunctionDeclaration(node)) {
    return "a contract here: give it to a function at the top of a file";
  }
  // It could hide the type from which a parameter gets its layout.
  return unless(
    !hasTag || !node.typeParameters,
    "a type parameter of a function with a contract: remove it",
  );
};

/** A class is plain, or it is an error with only a constructor. */
export const isPlainClass: Rule<ts.ClassDeclaration> = ({ heritageClauses, members }, context) => {
  const base = heritageClauses?.find(({ token }) => token === K.ExtendsKeyword)?.types[0];
  if (base === undefined) return members.map((each) => hasName(each, context)).find(Boolean);
  if (base.getText() !== "Error") return "a class that extends another: give it a field instead";
  // The translation makes an error before `super(…)`, with `name` as its own field. Any other
  // member could see the difference.
  return unless(
    members.every((each) => ts.isConstructorDeclaration(each) || isDeclaredField(each)),
    "this member of an error: set a field in the constructor",
  );
};

function isDeclaredField(member: ts.ClassElement): boolean {
  return ts.isPropertyDeclaration(member) && ts.isIdentifier(member.name) && !member.initializer;
}

export const beginsConstructor: Rule = ({ parent: call }) => {
  const body = call.parent.parent;
  const isFirst = ts.isBlock(body) && body.statements[0] === call.parent;
  return unless(
    ts.isCallExpression(call) && isFirst && ts.isConstructorDeclaration(body.parent),
    "this super: call super(…) once, as the first statement of the constructor",
  );
};

export const isPlainParameter: Rule<ts.ParameterDeclaration> = (node) => {
  if (node.dotDotDotToken || node.modifiers || node.name.getText() === "this") {
    return "this parameter: write a name or a pattern, with its type";
  }
  const hasCall = (part: ts.Node): boolean =>
    ts.isCallExpression(part) || ts.isFunctionLike(part) || part.forEachChild(hasCall) === true;
  return unless(
    !node.initializer || !hasCall(node.initializer),
    "a default that runs code: compute the value in the body",
  );
};

/** A part of a pattern runs no code of its own, so the order of the parts does not matter. */
export const isPlainPart: Rule<ts.BindingElement> = ({ name, initializer, parent }) => {
  if (ts.isArrayBindingPattern(parent) && !ts.isIdentifier(name)) {
    return "a pattern in the pattern of an array: give the element a name";
  }
  return unless(
    !initializer || /^(null|true|false|\d+|\[\])$/.test(initializer.getText()),
    "this default in a pattern: use ??, or write null, true, false, [] or a number",
  );
};

/** A function is made where it is called or named. No statement stores or returns a new one. */
export const staysLocal: Rule<ts.ArrowFunction> = (node) => {
  const { parent } = node;
  const isOfFile = !ts.findAncestor(parent, ts.isFunctionLike);
  const isIdle = node.parameters.length === 0 && node.body.kind === K.FalseKeyword;
  const isField = ts.isPropertyAssignment(parent) && (isOfFile || isIdle);
  return unless(
    isField || ts.isCallExpression(parent) || ts.isVariableDeclaration(parent),
    "a function that is kept or returned: make it an argument of a call, or a constant",
  );
};
