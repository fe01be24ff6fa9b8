/**
 * Groups a row of operators as SANY does. The grammar gives each operator one precedence, and
 * accepts `a /\ b \/ c`. In TLA+ each has a range, and overlapping ranges need parentheses.
 */

import { endOf, spanning } from "../compiler/spans.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { mistake, unread } from "./mistake.ts";
import { INFIX, type OperatorSymbol, POSTFIX, PREFIX } from "./operator-table.ts";
import { partAt, type Syntax } from "./syntax.ts";
import type { Token } from "./tokens.ts";

/** The precedence of `=`, `<` and the like. */
const OF_COMPARISONS = 5;

/** The precedence of `/\` and `\/`. */
const OF_JUNCTIONS = 3;

/** An expression with its operators grouped. `place` includes a parenthesis at its start. */
export type Grouped = { readonly place: SourceLocation } & (
  | { readonly kind: "operand"; readonly node: Syntax }
  /** `f[x]` or `r.field`. The first part of `node` is replaced by `base`. */
  | { readonly kind: "selection"; readonly base: Grouped; readonly node: Syntax }
  | (Written & { readonly kind: "operation"; readonly operands: readonly Grouped[] })
);

interface Written {
  readonly symbol: OperatorSymbol;
  readonly token: Token;
}

type Pending = Written & { readonly arity: 1 | 2 };

/** These take all that follows them. */
const OPEN_ENDED = /^(if_then_else|case|let_in|choose|label|(un)?bounded_quantification)$/;

/** @throws MistakeError if parentheses are needed */
export function grouped(node: Syntax): Grouped {
  const row = new Row();
  row.read(node);
  return row.finish();
}

/**
 * A row is operands and operators with no parentheses between them. This is the shunting-yard
 * algorithm: an operator waits in `#pending` until a weaker one, or the end of the row, follows.
 */
class Row {
  readonly #operands: Grouped[] = [];
  readonly #pending: Pending[] = [];
  #lastOperand: Syntax | null = null;
  /** An operator of another language in this row. It is the likely cause of a conflict. */
  #foreign: Token | null = null;

  /**
   * Adds the operands and operators of a node from left to right. Tree-sitter's grouping is
   * ignored, because SANY's differs.
   */
  read(node: Syntax): void {
    switch (node.type) {
      case "bound_infix_op": {
        this.read(partAt(node, 0));
        const operator = written(INFIX, partAt(node, 1));
        this.#applyStronger(operator);
        this.#pending.push({ ...operator, arity: 2 });
        this.read(partAt(node, 2));
        break;
      }
      case "bound_prefix_op":
        this.#prefix(partAt(node, 0));
        this.read(partAt(node, 1));
        break;
      case "bound_postfix_op": {
        this.read(partAt(node, 0));
        const operator = written(POSTFIX, partAt(node, 1));
        this.#applyStronger(operator);
        const operand = this.#pop();
        const place = spanning(operand.place, endOf(node.place));
        this.#operands.push({ kind: "operation", ...operator, operands: [operand], place });
        break;
      }
      case "function_evaluation":
      case "record_value": {
        this.read(partAt(node, 0));
        this.#requireClosed();
        const base = this.#pop();
        const place = spanning(base.place, endOf(node.place));
        this.#operands.push({ kind: "selection", base, node, place });
        break;
      }
      default:
        this.#operand(node);
    }
  }

  /** SANY takes any prefix operator after a stronger one, except the minus. */
  #prefix(node: Syntax): void {
    const { symbol, token } = written(PREFIX, node);
    const before = this.#pending.at(-1);
    if (token.text === "-" && before !== undefined && before.symbol.low > symbol.high) {
      const { text } = before.token;
      mistake(token.place, `${text} and - have a precedence conflict.`, `Write a ${text} (-b).`);
    }
    this.#pending.push({ symbol, token, arity: 1 });
  }

  #operand(node: Syntax): void {
    this.#lastOperand = node;
    // The grammar may take `~(a)` for a call. Then it would bind more tightly than `~(a) = b` does.
    if (node.type === "bound_nonfix_op" && partAt(node, 0).type === "prefix_op_symbol") {
      this.#prefix(partAt(node, 0));
      const inner = { ...node, type: "parentheses", parts: [partAt(node, 1)] };
      const place = spanning(node.second, endOf(node.place));
      this.#operands.push({ kind: "operand", node: inner, place });
    } else {
      this.#operands.push({ kind: "operand", node, place: node.place });
    }
  }

  finish(): Grouped {
    while (this.#pending.length > 0) this.#apply();
    return this.#pop();
  }

  /**
   * Throws for an operator after a construct such as IF. SANY would take it into that construct's
   * last part, but the grammar has left it outside.
   */
  #requireClosed(): void {
    if (this.#lastOperand !== null && OPEN_ENDED.test(this.#lastOperand.type))
      unread(
        `an operator after ${this.#lastOperand.token.text} without parentheses`,
        this.#lastOperand.place,
      );
  }

  /** Applies the pending operators that bind more tightly than the next one. */
  #applyStronger(next: Written): void {
    this.#requireClosed();
    const right = next.symbol;
    if (FOREIGN_OPERATORS.has(next.token.text)) this.#foreign = next.token;
    for (let top = this.#pending.at(-1); top !== undefined; top = this.#pending.at(-1)) {
      const left = top.symbol;
      if (left.high < right.low) return;
      // The ranges overlap. That is allowed only for a chain of one operator, such as `a + b + c`.
      if (left.low <= right.high && !(left === right && left.isLeftAssociative))
        conflict(top.token, next.token, this.#foreign);
      this.#apply();
    }
  }

  /** Applies the last pending operator to the operands that were read last. */
  #apply(): void {
    const { arity, symbol, token } = this.#pending.pop() as Pending;
    const right = this.#pop();
    const left = arity === 2 ? this.#pop() : null;
    // `A \X B \X C` is a set of triples, so the operands of the left product are taken over.
    const isProduct = symbol.name === "\\times" && left?.kind === "operation";
    const before = isProduct && left.symbol === symbol ? left.operands : (left ?? []);
    const operands = [before, right].flat();
    const place = spanning(left?.place ?? token.place, endOf(right.place));
    this.#operands.push({ kind: "operation", symbol, token, operands, place });
  }

  #pop(): Grouped {
    return this.#operands.pop() as Grouped;
  }
}

function written(table: ReadonlyMap<string, OperatorSymbol>, { token }: Syntax): Written {
  return { symbol: table.get(token.text) ?? unread(token.text, token.place), token };
}

/** Other languages' operators, which TLA+ leaves for users to define. */
export const FOREIGN_OPERATORS: ReadonlyMap<string, string> = new Map([
  ["&&", "Write /\\ for and."],
  ["&", "Write /\\ for and."],
  ["||", "Write \\/ for or."],
  ["|", "Write \\/ for or. A set with a condition is {x \\in S : condition}."],
  [":=", "Write x' = value to give x its next value."],
  ["/", "Write a \\div b to divide integers, or a \\ b for the difference of two sets."],
  ["//", "Write \\div to divide integers. A comment begins with \\*."],
  ["**", "Write ^ for a power."],
  ["++", "Write \\o to join sequences, and x' = x + 1 to count."],
  ["\\subset", "Write \\subseteq."],
]);

function conflict(left: Token, right: Token, foreign: Token | null): never {
  const isComparison = ({ text }: Token): boolean => INFIX.get(text)?.high === OF_COMPARISONS;
  const isList = ({ text }: Token): boolean => INFIX.get(text)?.high === OF_JUNCTIONS;
  let advice = "Add parentheses to say which of the two operators applies first.";
  if (isComparison(left) && isComparison(right))
    advice = `Write a ${left.text} b /\\ b ${right.text} c for two comparisons, or add parentheses.`;
  if (isList(left) && isList(right) && left.place.line !== right.place.line)
    advice += " In a list, all bullets must be the same, and in one column.";
  return mistake(
    right.place,
    `${left.text} and ${right.text} have a precedence conflict.`,
    foreign === null ? advice : `${FOREIGN_OPERATORS.get(foreign.text)} ${advice}`,
  );
}
