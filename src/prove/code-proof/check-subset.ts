/** Holds all of the source against the list of subset.ts. */
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { INDEX, notUnderstood, parseFile, placeOf, type Sources, syntaxErrorOf } from "./source.ts";
import { ADVICE, LIBRARY, PLAIN, WITH_RULE } from "./subset.ts";
import { checkComments } from "./subset-comments.ts";
import type { Context, Rule } from "./subset-rules.ts";

/** What TypeScript needs in order to check any program. The code may name none of it. */
const LANGUAGE = `
interface Object {} interface Function {} interface CallableFunction {} interface NewableFunction {}
interface IArguments {} interface Boolean {} interface Number {} interface RegExp {}
declare const Symbol: { readonly iterator: unique symbol };
interface IteratorYieldResult<T> { done?: false; value: T }
interface IteratorReturnResult<R> { done: true; value: R }
type IteratorResult<T, R = undefined> = IteratorYieldResult<T> | IteratorReturnResult<R>;
interface Iterator<T, R = undefined, N = undefined> { next(): IteratorResult<T, R> }
interface Iterable<T, R = undefined, N = undefined> { [Symbol.iterator](): Iterator<T, R, N> }
interface ReadonlyArray<T> extends Iterable<T> {}
`;

/** What PackedEntries may know of pages.ts. page-memory.ts says what the proof trusts of it. */
const PAGES = `
import type { Entry } from "../../core/index.ts";
export interface Page { readonly isPage: true }
export declare function pack(entries: readonly Entry[], spare: Page | undefined): Page;
export declare function entryIn(page: Page, position: number): Entry;
export declare function bytesIn(page: Page, position: number): number;
export declare function capacityOf(page: Page): number;
`;

/** Those of tsconfig.json that decide which programs are right. The build itself checks no types. */
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.ESNext,
  moduleDetection: ts.ModuleDetectionKind.Force,
  noLib: true,
  noEmit: true,
  types: [],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  isolatedModules: true,
  verbatimModuleSyntax: true,
  erasableSyntaxOnly: true,
  allowImportingTsExtensions: true,
};

/** @throws RefusedError for the first thing in the core or in PackedEntries that is not listed */
export function checkSubset(core: Sources, container: Sources): void {
  const files = [...core, ...container].map(([name, text]) => parseFile(name, text));
  const language = parseFile("language.d.ts", LANGUAGE);
  const library = parseFile("library.d.ts", LIBRARY);
  const pages = parseFile("pages.ts", PAGES);
  for (const file of files) checkSyntax(file);
  checkNames(files, [language, library, pages]);
  const program = programOf([language, library, pages, ...files]);
  const checker = program.getTypeChecker();
  for (const file of files) checkTypes(program, file);
  const originOf = (node: ts.Node) => {
    const symbol = ts.isShorthandPropertyAssignment(node.parent)
      ? checker.getShorthandAssignmentValueSymbol(node.parent)
      : checker.getSymbolAtLocation(node);
    const origins = symbol?.declarations?.map((each) => each.getSourceFile()) ?? [];
    return origins.includes(library)
      ? "library"
      : origins.includes(language)
        ? "language"
        : undefined;
  };
  for (const file of files) {
    const context: Context = { checker, originOf, isContainer: container.has(file.fileName) };
    visit(file, (node) => {
      const why = (WITH_RULE.get(node.kind) as Rule | undefined)?.(node, context);
      if (why !== undefined) throw notUnderstood(why, placeOf(node));
    });
    checkComments(file);
  }
}

/** Visits each node of a file. An operator is a part of its expression. */
function visit(parent: ts.Node, body: (node: ts.Node) => void): void {
  parent.forEachChild((node) => {
    if (ts.isBinaryExpression(parent) && parent.operatorToken === node) return;
    body(node);
    visit(node, body);
  });
}

/** `TryStatement` as "try statement". */
function wordsOf(kind: ts.SyntaxKind): string {
  const name = Object.entries(ts.SyntaxKind).find(([, each]) => each === kind)?.[0] ?? "";
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
}

const DECLARATIONS = [
  ts.isImportDeclaration,
  ts.isExportDeclaration,
  ts.isInterfaceDeclaration,
  ts.isTypeAliasDeclaration,
  ts.isFunctionDeclaration,
  ts.isClassDeclaration,
  ts.isVariableStatement,
];

/** The checks that need no types. */
function checkSyntax(file: ts.SourceFile): void {
  const { fileName, text } = file;
  // The build would take `x.d.ts` for declarations only.
  if (!/^[\w-]+\.ts$/.test(fileName)) {
    throw notUnderstood("this name of a file: use letters and - before .ts", `${fileName}:1`);
  }
  const error = syntaxErrorOf(file);
  if (error !== undefined) throw new RefusedError(`The code cannot be parsed: ${error}.`);
  const line = text.split("\n").findIndex((each) => /@ts-|\/\/\/\s*</i.test(each));
  if (line >= 0) {
    throw notUnderstood("a directive for TypeScript: remove it", `${fileName}:${line + 1}`);
  }
  visit(file, (node) => {
    if (!PLAIN.has(node.kind) && !WITH_RULE.has(node.kind)) {
      const advice = ADVICE.get(node.kind) ?? "write it with the syntax that subset.ts lists";
      throw notUnderstood(`this ${wordsOf(node.kind)}: ${advice}`, placeOf(node));
    }
    if (node.parent === file && ts.isStatement(node) && !DECLARATIONS.some((is) => is(node))) {
      throw notUnderstood("a statement outside of a function: move it into one", placeOf(node));
    }
  });
}

/** The names that a file declares at its top. */
function namesIn(file: ts.SourceFile): ts.Node[] {
  return file.statements.flatMap((node): ts.Node[] => {
    if (ts.isVariableStatement(node)) return node.declarationList.declarations.map((it) => it.name);
    const name = ts.getNameOfDeclaration(node as ts.DeclarationStatement);
    return name === undefined ? [] : [name];
  });
}

/**
 * A name means one thing: in each file, to the host, and to the proof, which knows functions, classes
 * and types by their names.
 */
function checkNames(files: readonly ts.SourceFile[], builtIn: readonly ts.SourceFile[]): void {
  const taken = new Set(["undefined", ...builtIn.flatMap(namesIn).map((each) => each.getText())]);
  for (const name of files.flatMap(namesIn)) {
    const text = name.getText();
    // Only users' programs import this type. It is a part of the interface of that name.
    if (text === "MessageHeader" && name.getSourceFile().fileName === INDEX) continue;
    if (taken.has(text))
      throw notUnderstood(`a second ${text}: give it another name`, placeOf(name));
    taken.add(text);
  }
  const all = [...builtIn, ...files];
  const twice = all.find(
    ({ fileName }, at) => all.findIndex((it) => it.fileName === fileName) < at,
  );
  if (twice) throw notUnderstood("a second file of this name: give it another", placeOf(twice));
}

/** A program of just these files. An import finds its file by the last part of its path. */
function programOf(files: readonly ts.SourceFile[]): ts.Program {
  const byName = new Map(files.map((file) => [file.fileName, file]));
  const host: ts.CompilerHost = {
    getSourceFile: (name) => byName.get(name),
    fileExists: (name) => byName.has(name),
    readFile: () => undefined,
    writeFile: () => {},
    getDefaultLibFileName: () => "",
    getCurrentDirectory: () => "",
    getCanonicalFileName: (name) => name,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => "\n",
    resolveModuleNameLiterals: (paths) =>
      paths.map(({ text }) => {
        const resolvedFileName = text.split("/").at(-1) ?? "";
        const module = { resolvedFileName, extension: ts.Extension.Ts };
        return { resolvedModule: byName.has(resolvedFileName) ? module : undefined };
      }),
  };
  return ts.createProgram([...byName.keys()], OPTIONS, host);
}

/** The innermost node at a position. */
function nodeAt(node: ts.Node, position: number): ts.Node {
  const has = (part: ts.Node) => part.getStart() <= position && position < part.end;
  const inner = node.forEachChild((part) => (has(part) ? part : undefined));
  return inner ? nodeAt(inner, position) : node;
}

/** The first error of TypeScript. For a name that only a larger library has, it lists ours. */
function checkTypes(program: ts.Program, file: ts.SourceFile): void {
  const [first] = [
    ...program.getSyntacticDiagnostics(file),
    ...program.getSemanticDiagnostics(file),
  ];
  if (first === undefined) return;
  const node = nodeAt(file, first.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(first.messageText, "\n").split("\n")[0] ?? "";
  const { parent } = node;
  if (/^Property '\w+' does not exist/.test(message) && ts.isPropertyAccessExpression(parent)) {
    const type = program.getTypeChecker().getTypeAtLocation(parent.expression);
    const names = type
      .getNonNullableType()
      .getApparentProperties()
      .map(({ name }) => name);
    const known = names.filter((name) => !name.startsWith("__")).join(", ");
    const advice = known === "" ? "leave it out" : `declare it, or use one of ${known}`;
    throw notUnderstood(`the member ${node.getText()}: ${advice}`, placeOf(node));
  }
  if (/^Cannot find name|only refers to a type/.test(message)) {
    const globals = [...LIBRARY.matchAll(/declare const (\w+)/g)].map(([, name]) => name);
    const advice = `import it from a file of the core, or use ${globals.join(", ")}`;
    throw notUnderstood(`the name ${node.getText()}: ${advice}`, placeOf(node));
  }
  throw new RefusedError(`The code has a type error (${placeOf(node)}): ${message} Fix the types.`);
}
