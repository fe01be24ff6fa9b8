/** Counts the arms of the source that real runs take: bodies of functions, cases, and both sides of conditions. */
import { ts } from "ts-morph";
import type { Probe } from "../../../../src/prove/code-replay/real-core.ts";

const K = ts.SyntaxKind;

export class Coverage implements Probe {
  readonly #arms: string[] = [];
  readonly #compared = new Set<number>();
  #taken: [depth: number, arm: number][] = [];

  #add(node: ts.Node, ...sides: string[]): number {
    const isNamed = (each: ts.Node) =>
      ts.isFunctionLike(each) && ts.getNameOfDeclaration(each as ts.Declaration);
    const owner = ts.findAncestor(node, (each) => Boolean(isNamed(each)));
    const name =
      ts.getNameOfDeclaration(owner as ts.Declaration | undefined)?.getText() ?? "constructor";
    return (
      this.#arms.push(...sides.map((side) => `${name}: ${side.replace(/\s+/g, " ")}`)) -
      sides.length
    );
  }

  rewrite(node: ts.Node, text: string): string {
    const { parent } = node as { parent?: ts.Node & { expression?: ts.Node; condition?: ts.Node } };
    if (parent === undefined) return text;
    let inner = text;
    const operator =
      ts.isBinaryExpression(parent) && parent.left === node && parent.operatorToken.kind;
    const isBase = parent.expression === node;
    const isNullish = operator === K.QuestionQuestionToken;
    const isCondition =
      parent.condition === node ||
      (isBase && (ts.isIfStatement(parent) || ts.isWhileStatement(parent))) ||
      operator === K.AmpersandAmpersandToken ||
      operator === K.BarBarToken;
    if (isNullish || isCondition) {
      const sides = (isNullish ? ["is there", "is missing"] : ["is true", "is false"]).map(
        (side) => `${node.getText()} ${side}`,
      );
      inner = `$.note(${this.#add(node, ...sides)}, ${text}, ${isNullish})`;
    }
    if (ts.isCaseOrDefaultClause(parent) && parent.statements[0] === node) {
      return `$.note(${this.#add(node, parent.getText().split(":")[0] ?? "")}, true); ${inner}`;
    }
    if (!ts.isFunctionLike(parent) || (parent as ts.FunctionLikeDeclaration).body !== node)
      return inner;
    const note = `$.note(${this.#add(node, ts.isBlock(node) ? "its body" : node.getText())}, true)`;
    return ts.isBlock(node) ? `{ ${note}; ${inner.slice(1)}` : `(${note}, ${inner})`;
  }

  note(depth: number, arm: unknown, value: unknown, isNullish?: unknown): unknown {
    const isFirst = isNullish ? value !== null && value !== undefined : Boolean(value);
    this.#taken.push([depth, Number(arm) + (isFirst ? 0 : 1)]);
    return value;
  }

  /** Forgets the arms of runs that were not compared. */
  begin(): void {
    this.#taken = [];
  }

  /** The run was compared. For a step function that says nothing of the steps that it has called. */
  count(isStep: boolean): void {
    for (const [depth, arm] of this.#taken) if (depth === 1 || !isStep) this.#compared.add(arm);
  }

  get all(): number {
    return this.#arms.length;
  }

  get missed(): string[] {
    return this.#arms.filter((_, k) => !this.#compared.has(k));
  }
}
