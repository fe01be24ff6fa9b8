/** Small changes of a program that a slip of the hand could make: one operator, bound, condition or call. */
import { ts } from "ts-morph";
import type { Replacement } from "../defect.ts";

/** A change of one place in the source. */
export interface Mutation {
  readonly file: string;
  readonly line: number;
  /** The line as it is, without its indentation. */
  readonly code: string;
  /** What was there, and what is there now. The second that is alike in the same code ends with (2). */
  readonly what: string;
  readonly planted: readonly Replacement[];
}

/** A piece of a text, and what takes its place. */
interface Edit {
  readonly from: number;
  readonly to: number;
  readonly by: string;
}

/** Operators that are confused with each other. */
const OTHER_OPERATOR: Readonly<Partial<Record<ts.SyntaxKind, string>>> = {
  [ts.SyntaxKind.LessThanToken]: "<=",
  [ts.SyntaxKind.LessThanEqualsToken]: "<",
  [ts.SyntaxKind.GreaterThanToken]: ">=",
  [ts.SyntaxKind.GreaterThanEqualsToken]: ">",
  [ts.SyntaxKind.EqualsEqualsEqualsToken]: "!==",
  [ts.SyntaxKind.ExclamationEqualsEqualsToken]: "===",
  [ts.SyntaxKind.AmpersandAmpersandToken]: "||",
  [ts.SyntaxKind.BarBarToken]: "&&",
  [ts.SyntaxKind.PlusToken]: "-",
  [ts.SyntaxKind.MinusToken]: "+",
};

const OTHER_CALL: Readonly<Record<string, string>> = {
  "Math.min": "Math.max",
  "Math.max": "Math.min",
};

/** All mutations of a file. */
export function mutationsOf(file: string, text: string): readonly Mutation[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true);
  const found: Mutation[] = [];
  const visit = (node: ts.Node): void => {
    // What an error says, and what has no code, nobody can run wrong.
    if (ts.isThrowStatement(node) || ts.isTypeNode(node) || ts.isImportDeclaration(node)) return;
    // With another number, the question whether a process lives is a signal to a stranger's process.
    if (ts.isCallExpression(node) && node.expression.getText(source) === "process.kill") return;
    for (const edit of editsOf(node, source)) found.push(mutationOf(file, text, source, edit));
    ts.forEachChild(node, visit);
  };
  visit(source);
  const seen = new Map<string, number>();
  return found.map((mutation) => {
    const key = `${mutation.code}\n${mutation.what}`;
    const count = (seen.get(key) ?? 0) + 1;
    seen.set(key, count);
    return count === 1 ? mutation : { ...mutation, what: `${mutation.what} (${count})` };
  });
}

function editsOf(node: ts.Node, source: ts.SourceFile): readonly Edit[] {
  const replace = (old: ts.Node, by: string): Edit => ({
    from: old.getStart(source),
    to: old.getEnd(),
    by,
  });
  const textOf = (part: ts.Node): string => part.getText(source);
  if (ts.isBinaryExpression(node)) {
    const by = OTHER_OPERATOR[node.operatorToken.kind];
    return by === undefined || isTextual(node) ? [] : [replace(node.operatorToken, by)];
  }
  if (ts.isIfStatement(node)) {
    return ["true", "false"].map((by) => replace(node.expression, by));
  }
  if (ts.isConditionalExpression(node)) {
    return [replace(node.condition, `!(${textOf(node.condition)})`)];
  }
  if (ts.isNumericLiteral(node)) {
    return isLastResort(node) ? [] : [replace(node, String(Number(node.text) + 1))];
  }
  if (node.kind === ts.SyntaxKind.TrueKeyword) return [replace(node, "false")];
  if (node.kind === ts.SyntaxKind.FalseKeyword) return [replace(node, "true")];
  if (ts.isCallExpression(node)) {
    const by = OTHER_CALL[textOf(node.expression)];
    return by === undefined ? [] : [replace(node.expression, by)];
  }
  // A call or an assignment that is left out.
  return ts.isExpressionStatement(node) ? [replace(node, "{}")] : [];
}

/** The 0 of `lengths.get(name) ?? 0`: the types ask for it, and there is always a value before it. */
function isLastResort({ parent }: ts.Node): boolean {
  if (!ts.isBinaryExpression(parent)) return false;
  return parent.operatorToken.kind === ts.SyntaxKind.QuestionQuestionToken;
}

/** Texts are joined with a plus, and nobody takes a minus for that. */
function isTextual({ left, right }: ts.BinaryExpression): boolean {
  return [left, right].some((side) => ts.isStringLiteral(side) || ts.isTemplateExpression(side));
}

function mutationOf(file: string, text: string, source: ts.SourceFile, edit: Edit): Mutation {
  const { from, to, by } = edit;
  const { line } = source.getLineAndCharacterOfPosition(from);
  const code = text.slice(text.lastIndexOf("\n", from) + 1, text.indexOf("\n", from)).trim();
  // Defects are planted by text that is in the file once: lines are added until it is.
  let begin = text.lastIndexOf("\n", from) + 1;
  let end = text.indexOf("\n", to);
  while (text.indexOf(text.slice(begin, end)) !== text.lastIndexOf(text.slice(begin, end))) {
    begin = text.lastIndexOf("\n", begin - 2) + 1;
    end = Math.max(end, text.indexOf("\n", end + 1));
  }
  const find = text.slice(begin, end);
  const what = `${oneLine(text.slice(from, to))} → ${by === "{}" ? "left out" : oneLine(by)}`;
  const replacement = { file, find, by: text.slice(begin, from) + by + text.slice(to, end) };
  return { file, line: line + 1, code, what, planted: [replacement] };
}

function oneLine(text: string): string {
  const line = text.replace(/\s+/g, " ");
  return line.length > 70 ? `${line.slice(0, 69)}…` : line;
}
