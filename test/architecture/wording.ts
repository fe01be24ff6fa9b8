/** Finds the places at which code decides by the words of a text. It reads only the syntax. */
import { dirname, join } from "node:path";
import { ts } from "ts-morph";

/** The methods of a text that look for their first argument. */
const SEARCHES = new Set([
  "includes",
  "startsWith",
  "endsWith",
  "indexOf",
  "lastIndexOf",
  "split",
  "replace",
  "replaceAll",
  "match",
  "matchAll",
  "search",
]);

/** The names under which our code keeps sentences. */
const SENTENCE =
  /^(message|reason|problem|remedy|advice|explanation|why|note|summary|help|facts|sentence)$/i;

const TWO_WORDS = /[A-Za-z]{2,},? [A-Za-z]|[A-Za-z] [A-Za-z]{2,}/;
const ONE_WORD = /[A-Za-z]{3,}/;

/** Gives the text of a file by its path from the root. Undefined if it is not ours. */
export type ReadFile = (file: string) => string | undefined;

/** The lines of a file that look for words in a text, or compare a sentence with fixed words. */
export function findWordings(file: string, read: ReadFile): readonly number[] {
  const source = parse(file, read);
  const literalsOf = (node: ts.Expression) => listLiterals(node, source, read);
  const lines = new Set<number>();
  const visit = (node: ts.Node): void => {
    if (readsWords(node, literalsOf))
      lines.add(source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1);
    node.forEachChild(visit);
  };
  visit(source);
  return [...lines];
}

function readsWords(node: ts.Node, literalsOf: (node: ts.Expression) => string[]): boolean {
  const has = (words: RegExp, part: ts.Expression | undefined) =>
    part !== undefined && literalsOf(part).some((literal) => words.test(literal));

  // A pattern with words can only be for a sentence, wherever it is used.
  if (ts.isRegularExpressionLiteral(node) || isNewPattern(node)) return has(TWO_WORDS, node);
  if (ts.isCaseClause(node))
    return isSentence(node.parent.parent.expression) && has(TWO_WORDS, node.expression);
  if (ts.isBinaryExpression(node) && /^[!=]==?$/.test(node.operatorToken.getText())) {
    const { left, right } = node;
    return (
      (isSentence(left) && has(TWO_WORDS, right)) || (isSentence(right) && has(TWO_WORDS, left))
    );
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;

  const { expression: receiver, name } = node.expression;
  const [first] = node.arguments;
  if (first === undefined) return false;
  if (["test", "exec"].includes(name.text)) return isSentence(first) && has(ONE_WORD, receiver);
  if (["includes", "has"].includes(name.text) && isSentence(first)) return has(TWO_WORDS, receiver);
  return SEARCHES.has(name.text) && has(isSentence(receiver) ? ONE_WORD : TWO_WORDS, first);
}

function isSentence(node: ts.Expression): boolean {
  if (ts.isParenthesizedExpression(node) || ts.isNonNullExpression(node))
    return isSentence(node.expression);
  if (ts.isBinaryExpression(node) && node.operatorToken.getText() === "??")
    return isSentence(node.left);
  if (ts.isCallExpression(node)) return /^(errorText|messageOf)$/.test(node.expression.getText());
  const name = ts.isPropertyAccessExpression(node) ? node.name : node;
  return ts.isIdentifier(name) && SENTENCE.test(name.text);
}

function isNewPattern(node: ts.Node): node is ts.NewExpression {
  return ts.isNewExpression(node) && node.expression.getText() === "RegExp";
}

/** The fixed texts that an expression is made of, also through constants of other files. */
function listLiterals(node: ts.Expression, source: ts.SourceFile, read: ReadFile): string[] {
  const inner = (each: ts.Expression) => listLiterals(each, source, read);
  if (ts.isStringLiteralLike(node)) return [node.text];
  // An escape, a class of characters and the flags are no words.
  if (ts.isRegularExpressionLiteral(node))
    return [node.text.replace(/\\.|\[[^\]]*\]|\/\w*$/g, "_")];
  if (ts.isTemplateExpression(node))
    return [
      node.head.text,
      ...node.templateSpans.flatMap((it) => [...inner(it.expression), it.literal.text]),
    ];
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap(inner);
  if (ts.isNewExpression(node)) return node.arguments?.slice(0, 1).flatMap(inner) ?? [];
  if (ts.isBinaryExpression(node) && node.operatorToken.getText() === "+")
    return [...inner(node.left), ...inner(node.right)];
  if (ts.isAsExpression(node) || ts.isSpreadElement(node)) return inner(node.expression);
  return ts.isIdentifier(node) ? followName(node, source, read) : [];
}

/** The literals of the constant that a name means: one of a block around it, or an imported one. */
function followName(name: ts.Identifier, source: ts.SourceFile, read: ReadFile): string[] {
  for (let scope = name.parent; scope !== undefined; scope = scope.parent) {
    const isParameter =
      ts.isFunctionLike(scope) && scope.parameters.some((it) => it.name.getText() === name.text);
    if (isParameter) return [];
    const value =
      ts.isBlock(scope) || ts.isSourceFile(scope) ? findConstant(scope, name.text) : undefined;
    if (value !== undefined) return listLiterals(value, source, read);
  }
  for (const { importClause, moduleSpecifier } of source.statements.filter(
    ts.isImportDeclaration,
  )) {
    const bindings = importClause?.namedBindings;
    const imported = bindings && ts.isNamedImports(bindings) ? bindings.elements : [];
    const element = imported.find((it) => it.name.text === name.text);
    if (element === undefined || !ts.isStringLiteral(moduleSpecifier)) continue;
    const other = parse(join(dirname(source.fileName), moduleSpecifier.text), read);
    const value = findConstant(other, (element.propertyName ?? element.name).text);
    return value === undefined ? [] : listLiterals(value, other, read);
  }
  return [];
}

function findConstant({ statements }: ts.Block | ts.SourceFile, name: string) {
  return statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find((it) => it.name.getText() === name)?.initializer;
}

const parsed = new WeakMap<ReadFile, Map<string, ts.SourceFile>>();

function parse(file: string, read: ReadFile): ts.SourceFile {
  const setsParents = true;
  return parsed
    .getOrInsertComputed(read, () => new Map())
    .getOrInsertComputed(file, () =>
      ts.createSourceFile(file, read(file) ?? "", ts.ScriptTarget.Latest, setsParents),
    );
}
