/** What the comments of the code may have: the tags, their places, and the syntax of contracts. */
import { ts } from "ts-morph";
import {
  isLoop,
  notUnderstood,
  parseFile,
  placedTagsOf,
  placeOf,
  syntaxErrorOf,
} from "./source.ts";

const K = ts.SyntaxKind;

/** The tags that are only for readers. */
const OF_DOCS = ["claim", "param", "returns", "throws", "example", "see", "deprecated"];

/** These say how a function is proved, so it has at most one of them. */
const KINDS = ["action", "proves", "step"];

/** The tags that the proof reads before a node. */
function tagsFor(node: ts.Node): readonly string[] {
  if (ts.isFunctionDeclaration(node)) return [...KINDS, "requires", "ensures"];
  return isLoop(node) ? ["invariant"] : [];
}

/**
 * A reader takes each tag for proved. So each `@word` of a file must be one that the proof reads, or
 * one of the docs.
 *
 * @throws RefusedError for any other one, and for a contract that is not in the subset
 */
export function checkComments(file: ts.SourceFile): void {
  const read = new Set<number>();
  const walk = (node: ts.Node): void => {
    const allowed = tagsFor(node);
    const tags = allowed.length === 0 ? [] : placedTagsOf(node);
    if (tags.filter(({ name }) => KINDS.includes(name)).length > 1) {
      throw notUnderstood("a second @action, @proves or @step: remove it", placeOf(node));
    }
    for (const { name, text, position } of tags.filter((tag) => allowed.includes(tag.name))) {
      read.add(position);
      const contract = KINDS.includes(name) ? undefined : parseContract(text);
      if (typeof contract === "string") throw notUnderstood(contract, placeOf(node));
    }
    node.forEachChild(walk);
  };
  walk(file);
  for (const { 1: name = "", index } of file.text.matchAll(/@(\w+)/g)) {
    if (read.has(index) || OF_DOCS.includes(name)) continue;
    const { line } = file.getLineAndCharacterOfPosition(index);
    throw notUnderstood(
      `@${name} here: remove it, or begin a line above a function with @action, @step, @requires or @ensures, or one above a loop with @invariant`,
      `${file.fileName}:${line + 1}`,
    );
  }
}

/** All syntax of contracts. It has no statement, no assignment and no `new`. */
const IN_CONTRACTS: ReadonlySet<ts.SyntaxKind> = new Set([
  K.Identifier,
  K.NumericLiteral,
  K.StringLiteral,
  K.TrueKeyword,
  K.FalseKeyword,
  K.NullKeyword,
  K.ThisKeyword,
  K.ParenthesizedExpression,
  K.PropertyAccessExpression,
  K.QuestionDotToken,
  K.CallExpression,
  K.ConditionalExpression,
  K.QuestionToken,
  K.ColonToken,
  K.BinaryExpression,
  K.PlusToken,
  K.MinusToken,
  K.AsteriskToken,
  K.LessThanToken,
  K.LessThanEqualsToken,
  K.GreaterThanToken,
  K.GreaterThanEqualsToken,
  K.EqualsEqualsEqualsToken,
  K.ExclamationEqualsEqualsToken,
  K.AmpersandAmpersandToken,
  K.BarBarToken,
  K.QuestionQuestionToken,
  K.EqualsGreaterThanToken,
]);

function isListed(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isPrefixUnaryExpression(node)) {
    return node.operator === K.ExclamationToken || node.operator === K.MinusToken;
  }
  if (ts.isArrowFunction(node)) return ts.isCallExpression(parent);
  return ts.isParameter(node) ? !node.initializer : IN_CONTRACTS.has(node.kind);
}

function firstUnlisted(node: ts.Node): ts.Node | undefined {
  return isListed(node) ? node.forEachChild(firstUnlisted) : node;
}

/** The expression of a contract. A string is the reason why it is unsupported. */
export function parseContract(text: string): ts.Expression | string {
  const file = parseFile("contract", `(${text})`);
  const [statement, other] = file.statements;
  if (syntaxErrorOf(file) || other || !statement || !ts.isExpressionStatement(statement)) {
    return `the contract ${text}`;
  }
  const unlisted = firstUnlisted(statement.expression);
  if (unlisted === undefined) return statement.expression;
  return `${unlisted.getText()} in a contract: use only names, fields, calls, comparisons, arithmetic and conditions`;
}
