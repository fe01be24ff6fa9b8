/** What the source may not have, because the symbolic execution would get it wrong. */
import { ts } from "ts-morph";
import { RefusedError } from "../engine/errors.ts";
import { actionOf, placeOf, tagsOf } from "./source.ts";

/** The error for code that the proof does not understand. */
export function notUnderstood(what: string, place: string): RefusedError {
  return new RefusedError(`The proof of the code does not understand ${what} (${place}).`);
}

function reject(node: ts.Node, what: string): never {
  throw notUnderstood(what, placeOf(node));
}

/** The file from which a host imports. */
export const INDEX = "index.ts";

/** Whether a node, or one inside it, uses the value of an assignment. That value is not modelled. */
export function usesAssignment(node: ts.Node): boolean {
  return isUsedAssignment(node) || node.forEachChild(usesAssignment) === true;
}

/** Whether the node is an assignment inside a larger expression. */
function isUsedAssignment(node: ts.Node): boolean {
  if (!ts.isBinaryExpression(node)) return false;
  const { kind } = node.operatorToken;
  if (kind < ts.SyntaxKind.FirstAssignment || kind > ts.SyntaxKind.LastAssignment) return false;
  const { parent } = node;
  // The first and the last part of a `for` header drop their value, as a statement does.
  const isInHeader = ts.isForStatement(parent) && parent.condition !== node;
  return !ts.isExpressionStatement(parent) && !isInHeader;
}

/** Whether the execution would take it for a value, although JavaScript never sees it. */
function isErased(node: ts.Node): boolean {
  if (ts.isMethodDeclaration(node) || ts.isGetAccessor(node)) return node.body === undefined;
  // `classOf` refuses a field with `declare`.
  return node.kind === ts.SyntaxKind.DeclareKeyword && !ts.isClassElement(node.parent);
}

/** JavaScript calls these when it makes a text, as for a template, an error or JSON. */
const CONVERSIONS = ["toString", "valueOf", "toJSON"];

/** Refuses such source, also where it is never reached. @throws RefusedError */
export function checkRestrictions(files: readonly ts.SourceFile[]): void {
  const walk = (node: ts.Node): void => {
    if (isUsedAssignment(node)) {
      reject(node, "the value of an assignment: make the assignment a statement of its own");
    }
    if (ts.isIdentifier(node) && /^(Infinity|(POSITIVE|NEGATIVE)_INFINITY)$/.test(node.text)) {
      reject(node, "Infinity, because it takes each number for a whole one: write a large number");
    }
    if (ts.isIdentifier(node) && CONVERSIONS.includes(node.text)) {
      reject(node, `${node.text}, which JavaScript calls unseen: give it another name`);
    }
    if (isErased(node)) reject(node, "a declaration that TypeScript erases: give it real code");
    // With `classOf`, this makes sure that a private name belongs to the class of its object.
    if (ts.isPropertyAccessExpression(node) && ts.isPrivateIdentifier(node.name)) {
      const isOwn = node.expression.kind === ts.SyntaxKind.ThisKeyword;
      if (!isOwn) reject(node, `${node.name.text} of another object: use a getter`);
    }
    if (ts.isFunctionLike(node)) checkSignature(node);
    if (ts.isClassDeclaration(node)) checkErrorClass(node);
    node.forEachChild(walk);
  };
  for (const file of files) walk(file);
  checkNames(files.flatMap((file) => [...file.statements]));
}

/** How often a keyword stands in a node. */
function countOf(kind: ts.SyntaxKind, node: ts.Node): number {
  let count = node.kind === kind ? 1 : 0;
  node.forEachChild((child) => {
    count += countOf(kind, child);
  });
  return count;
}

/**
 * `classOf` makes an error before its constructor runs, with `name` as a field of its own. JavaScript
 * makes it in `super(…)`, and inherits `name`. This refuses the classes that could tell.
 */
function checkErrorClass({ heritageClauses, members }: ts.ClassDeclaration): void {
  if (!heritageClauses?.some(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)) return;
  for (const member of members) {
    if (ts.isPropertyDeclaration(member) && ts.isLiteralExpression(member.initializer ?? member)) {
      continue;
    }
    if (ts.isPropertyDeclaration(member) && member.initializer === undefined) continue;
    if (!ts.isConstructorDeclaration(member)) {
      reject(member, "this member of an error: set a field in the constructor");
    }
    const [first] = member.body?.statements ?? [];
    const call = first && ts.isExpressionStatement(first) ? first.expression : undefined;
    const beginsWithSuper =
      call !== undefined &&
      ts.isCallExpression(call) &&
      call.expression.kind === ts.SyntaxKind.SuperKeyword &&
      [call, ...member.parameters].every((each) => countOf(ts.SyntaxKind.ThisKeyword, each) === 0);
    if (!beginsWithSuper || countOf(ts.SyntaxKind.SuperKeyword, member) !== 1) {
      reject(member, "this constructor: call super(…) first, once, and without this");
    }
  }
}

/** Results that cannot change later. A caller takes the result of a contract for a new value. */
const PLAIN_RESULTS = [
  "void",
  "boolean",
  "number",
  "Index",
  "Index | null",
  "Term",
  "Round",
  "number | null",
  "ServerId",
  "Command",
  "SnapshotData",
  "Read",
  "Read | null",
];

/** No call of these is replaced by a contract. */
const OTHER_RESULTS = new Map([
  ["createServer", "Server"],
  ["restart", "Server"],
  ["takeOutput", "Output"],
]);

/**
 * A contract replaces a call by its result. That is sound only if the function's own proof has
 * covered these arguments, and the result shares nothing with the server. This refuses the other
 * signatures.
 */
function checkSignature(node: ts.SignatureDeclaration): void {
  const has = (tag: "step" | "requires" | "ensures") => tagsOf(node, tag).length > 0;
  const isProvedAlone = actionOf(node) !== undefined || has("step") || has("ensures");
  if (!isProvedAlone && !has("requires")) return;
  // It could hide the type from which a parameter gets its layout.
  if (node.typeParameters)
    reject(node, "a type parameter of a function with a contract: remove it");
  for (const parameter of node.parameters) {
    // A contract evaluates the default once more, and the function's own proof never does.
    if (!ts.isIdentifier(parameter.name) || !hasPlainDefault(parameter)) {
      reject(
        parameter,
        "this parameter of a function with a contract: give it a plain name, and as its default only a number",
      );
    }
    // A parameter with a default is a number, as `hasPlainDefault` has made sure.
    if (!parameter.type && !parameter.initializer) reject(parameter, "a parameter without a type");
    // With only `@requires`, the body still runs at each call. So the other limits are not needed.
    if (!isProvedAlone) continue;
    // The function's own proof gives each parameter a value, so it would not cover a missing one.
    if (parameter.questionToken) {
      reject(parameter, "an optional parameter of a function with a contract: remove the ?");
    }
    // The proof takes two arguments for two objects, but a caller may give one server twice.
    if (parameter.type?.getText() === "Server" && parameter !== node.parameters[0]) {
      reject(parameter, "this Server of a function with a contract: give it only one, first");
    }
    // The proof takes it for an object of its own, but a caller may give `server.output`.
    if (parameter.type?.getText() === "Output") {
      reject(parameter, "an Output given to a function with a contract: remove the contract");
    }
  }
  // Only under this name do its fields get the layouts of all that a host may have stored.
  if (actionOf(node) === "Restart" && node.parameters[1]?.type?.getText() !== "PersistentState") {
    reject(node, "this restart: give its second parameter the type PersistentState");
  }
  const result = node.type?.getText() ?? "void";
  const isKnown = OTHER_RESULTS.get(node.name?.getText() ?? "") === result;
  // Only a step freezes its arguments. So the read that another function returns could be an
  // argument that its caller still changes.
  const isShared = result.startsWith("Read") && actionOf(node) === undefined && !has("step");
  if (isProvedAlone && !isKnown && (isShared || !PLAIN_RESULTS.includes(result))) {
    reject(
      node,
      `the result ${result} of a function with a contract, which may be shared: remove the contract`,
    );
  }
}

/** A whole number, or a limit of the server that is always one. */
const PLAIN_DEFAULT =
  /^(\d{1,15}|server\.max(RequestsInFlight|EntriesPerRequest|EntriesPerApply))$/;

/** Whether a parameter has no default, or one that can be evaluated twice with the same result. */
function hasPlainDefault({ initializer, type }: ts.ParameterDeclaration): boolean {
  if (initializer === undefined) return true;
  const isNumber = ["number", "Index"].includes(type?.getText() ?? "number");
  return isNumber && PLAIN_DEFAULT.test(initializer.getText());
}

/** The name of a function or a class means the same in every file, and to the host. */
function checkNames(statements: readonly ts.Statement[]): void {
  const functions = statements.filter(ts.isFunctionDeclaration).map(({ name }) => name?.text);
  const classes = statements.filter(ts.isClassDeclaration);
  for (const node of statements) {
    const names = ts.isVariableStatement(node)
      ? node.declarationList.declarations.map(({ name }) => name.getText())
      : [ts.isClassDeclaration(node) ? node.name?.text : undefined];
    // `Program.functions` goes by the name alone. With a constant or a class of that name in
    // another file, a caller or the host could get it in place of the function that is proved.
    const twice = names.find((name) => name !== undefined && functions.includes(name));
    if (twice) reject(node, `a second ${twice} beside the function: give it another name`);
    // A `throw` goes by the name of its class alone.
    const other = classes.find((each) => each !== node && names.includes(each.name?.text ?? ""));
    if (other) reject(node, `a second ${other.name?.text} beside the class: give it another name`);
    // `declarationsOf` in program.ts does not follow a re-export. So only the host may import
    // through one.
    const isInIndex = node.getSourceFile().fileName === INDEX;
    if (ts.isExportDeclaration(node) && !node.isTypeOnly && !isInIndex) {
      reject(node, `this export: only ${INDEX} may export what another file declares`);
    }
    if (ts.isImportDeclaration(node) && node.moduleSpecifier.getText().includes(`./${INDEX}`)) {
      reject(node, `an import of ${INDEX}: import from the file that declares the name`);
    }
  }
}
