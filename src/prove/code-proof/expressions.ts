/** The value of an expression. Syntax that is not listed here is reported as unsupported. */
import { ts } from "ts-morph";
import { elementsOf, setLength } from "./arrays.ts";
import { divided, element, fractionOf, property, replacingFields } from "./builtins.ts";
import { concatenated } from "./commands.ts";
import { isNullish, isSame, isTruthy } from "./equality.ts";
import { exact } from "./exact.ts";
import { closure, nameOf } from "./functions.ts";
import { effect, isOuter, newArray, newObject, reading, setField, writing } from "./heap.ts";
import {
  FALSE,
  int,
  le,
  lt,
  minus,
  named,
  not,
  ONE,
  or,
  plus,
  string,
  type Term,
  TRUE,
  times,
  ZERO,
} from "./logic.ts";
import {
  branch,
  branchAt,
  invoke,
  merge,
  run,
  split,
  termOf,
  unsupported,
  unsupportedUnless,
} from "./machine.ts";
import type { Scope } from "./scope.ts";
import { memberNameOf } from "./source.ts";
import { asList } from "./tables.ts";
import { append, joined } from "./turns.ts";
import {
  describe,
  type Elements,
  type List,
  NULL,
  opaque,
  UNDEFINED,
  type Value,
} from "./values.ts";

const K = ts.SyntaxKind;

/** The value of an expression. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function evaluate(node: ts.Expression, scope: Scope): Value {
  if (ts.isIdentifier(node)) return reading(scope.find(node.text)).value;
  if (ts.isPropertyAccessExpression(node)) {
    const base = scope.evaluate(node.expression);
    return unlessNullish(node, base, (each) => property(each, memberNameOf(node.name)));
  }
  if (ts.isCallExpression(node)) return call(node, scope);
  if (ts.isBinaryExpression(node)) return binary(node, scope);
  if (ts.isStringLiteral(node) || ts.isNoSubstitutionTemplateLiteral(node))
    return string(node.text);
  if (ts.isNumericLiteral(node)) {
    const number = Number(node.text);
    return Number.isSafeInteger(number) ? int(number) : unsupported(`the number ${node.text}`);
  }
  if (node.kind === K.TrueKeyword) return TRUE;
  if (node.kind === K.FalseKeyword) return FALSE;
  if (node.kind === K.NullKeyword) return NULL;
  if (node.kind === K.ThisKeyword) return scope.find("this").value;
  if (node.kind === K.SuperKeyword) return scope.find("super").value;
  if (isTransparent(node)) return scope.evaluate(node.expression);
  if (ts.isArrowFunction(node)) return closure(node, scope);
  if (ts.isTemplateExpression(node)) return template(node, scope);
  if (ts.isElementAccessExpression(node)) {
    return unlessNullish(node, scope.evaluate(node.expression), (base) =>
      element(base, termOf("Int", scope.evaluate(node.argumentExpression))),
    );
  }
  if (ts.isNewExpression(node)) {
    const of = scope.evaluate(node.expression);
    if (of.kind !== "class") unsupported(`new of ${describe(of)}`);
    return of.construct((node.arguments ?? []).map((each) => scope.evaluate(each)));
  }
  if (ts.isObjectLiteralExpression(node)) return objectLiteral([...node.properties], [], scope);
  if (ts.isArrayLiteralExpression(node)) return arrayLiteral(node, scope);
  if (ts.isConditionalExpression(node)) {
    return branchAt(
      node.condition,
      isTruthy(scope.evaluate(node.condition)),
      () => scope.evaluate(node.whenTrue),
      () => scope.evaluate(node.whenFalse),
    );
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) {
    return unary(node, scope);
  }
  return unsupported(`the syntax ${K[node.kind]}: write it with plain calls, fields and operators`);
}

/** Whether an expression is only its inner one: in brackets, or with a type. */
function isTransparent(node: ts.Expression): node is ts.Expression & { expression: ts.Expression } {
  return (
    ts.isParenthesizedExpression(node) || ts.isAsExpression(node) || ts.isSatisfiesExpression(node)
  );
}

/** `base?.…`. The rest of a longer chain is not skipped. It fails, so nothing false is proved. */
function unlessNullish(
  node: { readonly questionDotToken?: ts.Node },
  base: Value,
  access: (value: Value) => Value,
): Value {
  if (node.questionDotToken === undefined) return access(base);
  return split(base, (each) =>
    branch(
      isNullish(each),
      () => UNDEFINED,
      () => access(each),
    ),
  );
}

/**
 * A call, in JavaScript's order: the object, then its method, then the arguments. `push(...more)`
 * is the only call with a spread.
 */
function call(node: ts.CallExpression, scope: Scope): Value {
  const callee = node.expression;
  const apply = (target: Value, self: Value) =>
    unlessNullish(node, target, (each) =>
      invoke(
        each,
        node.arguments.map((argument) => scope.evaluate(argument)),
        self,
      ),
    );
  if (!ts.isPropertyAccessExpression(callee)) return apply(scope.evaluate(callee), UNDEFINED);
  const text = memberNameOf(callee.name);
  const [first, second] = node.arguments;
  const spread = text === "push" && first && !second && ts.isSpreadElement(first) && first;
  return unlessNullish(callee, scope.evaluate(callee.expression), (base) =>
    split(base, (self) =>
      spread ? pushAll(self, scope.evaluate(spread.expression)) : apply(property(self, text), self),
    ),
  );
}

/** `array.push(...more)`. */
function pushAll(array: Value, more: Value): Value {
  if (array.kind !== "array" || more.kind !== "array") unsupported("this spread in a call");
  append(array, { ...reading(more) });
  return opaque("the result of push");
}

/** A text is only for people. `showsPrimitive` has made sure that no conversion runs code. */
function template(node: ts.TemplateExpression, scope: Scope): Value {
  for (const { expression } of node.templateSpans) scope.evaluate(expression);
  return opaque("a text");
}

/**
 * An object literal, property by property. `fields` has those before. A spread may have
 * alternatives with different fields, so the rest of the literal is built once for each.
 */
function objectLiteral(
  [first, ...rest]: readonly ts.ObjectLiteralElementLike[],
  fields: readonly (readonly [string, Value])[],
  scope: Scope,
  isTyped = false,
): Value {
  if (first === undefined) return { ...newObject(fields), isTyped };
  if (ts.isSpreadAssignment(first)) {
    const isThere = (name: string) => fields.some(([other]) => other === name);
    return split(scope.evaluate(first.expression), (each) =>
      objectLiteral(
        rest,
        [...fields, ...replacingFields(each, isThere)],
        scope,
        isTyped || (each.kind === "object" && each.isTyped === true),
      ),
    );
  }
  if (ts.isFunctionLike(first)) unsupported("a method outside of a class");
  const value = scope.evaluate(ts.isPropertyAssignment(first) ? first.initializer : first.name);
  return objectLiteral(rest, [...fields, [nameOf(first.name), value]], scope, isTyped);
}

/**
 * An array literal. With a spread of servers it is an array of servers, whose order is not known.
 */
function arrayLiteral({ elements }: ts.ArrayLiteralExpression, scope: Scope): Value {
  if (!elements.some(ts.isSpreadElement)) {
    return newArray(elementsOf(elements.map((each) => scope.evaluate(each))));
  }
  const build = ([first, ...rest]: readonly ts.Expression[], all: Elements | List): Value => {
    if (first === undefined) return "has" in all ? { ...all, isCopy: true } : newArray(all);
    const part = ts.isSpreadElement(first)
      ? scope.evaluate(first.expression)
      : newArray(elementsOf([scope.evaluate(first)]));
    return split(part, (each) => build(rest, followedBy(all, each)));
  };
  return build([...elements], elementsOf([]));
}

/** `[...all, ...more]`. */
function followedBy(all: Elements | List, more: Value): Elements | List {
  // Only a `List` has `has`. Two plain arrays keep their order. All other cases give a `List`.
  if (!("has" in all) && more.kind === "array") return joined(all, reading(more));
  // A spread of a Map gives pairs and not servers, so it is unsupported.
  const isSet = more.kind === "table" && more.get === undefined;
  const list: List | undefined = isSet ? { kind: "list", has: reading(more).has } : asList(more);
  if (list === undefined) unsupported(`a spread of ${describe(more)}: use for … of`);
  // A `List` has no positions, so it cannot follow plain elements.
  if (!("has" in all))
    return all.length.literal === 0
      ? list
      : unsupported("this array of servers: use a Set, or count the one server apart");
  // Both parts may have the same server. With `mayRepeat`, the uses that need each server once are
  // unsupported.
  return { kind: "list", has: (server) => or(all.has(server), list.has(server)), mayRepeat: true };
}

/** `!x`, `-x`, `x++` or `x--`. */
function unary(node: ts.PrefixUnaryExpression | ts.PostfixUnaryExpression, scope: Scope): Value {
  const { operator, operand } = node;
  if (operator === K.ExclamationToken) return not(isTruthy(scope.evaluate(operand)));
  if (operator === K.MinusToken) return minus(ZERO, termOf("Int", scope.evaluate(operand)));
  if (operator !== K.PlusPlusToken && operator !== K.MinusMinusToken) {
    unsupported(`the operator ${ts.tokenToString(operator)}`);
  }
  return increase(operand, operator === K.PlusPlusToken ? "+" : "-", () => ONE, scope);
}

/** `target += amount` or `target -= amount`. A loop may count its turns in an outer variable. */
function increase(target: ts.Expression, sign: string, amount: () => Value, scope: Scope): Value {
  const counter = ts.isIdentifier(target) ? scope.find(target.text) : undefined;
  if (counter === undefined || !isOuter(counter)) {
    return assign(target, scope, (old) => strict(sign, old(), amount()));
  }
  // Only `+= 1` is counted. For any other change, `writing` reports the loop as unsupported.
  if (sign !== "+" || termOf("Int", amount()).literal !== 1) writing(counter);
  effect({ kind: "count", target: counter });
  return opaque("the value of an assignment");
}

/** Assigns `compute(old)`, where `old` reads the old value. */
function assign(target: ts.Expression, scope: Scope, compute: (old: () => Value) => Value): Value {
  if (ts.isIdentifier(target)) {
    const cell = scope.find(target.text);
    const value = compute(() => reading(cell).value);
    writing(cell).value = merge(run.paths, value, cell.value);
  } else if (ts.isPropertyAccessExpression(target)) {
    const [base, name] = [scope.evaluate(target.expression), memberNameOf(target.name)];
    const value = compute(() => property(base, name));
    split(base, (each) => {
      if (each.kind === "array" && name === "length") setLength(each, termOf("Int", value));
      else setField(each, name, value);
      return UNDEFINED;
    });
  } else unsupported(`an assignment to the syntax ${K[target.kind]}`);
  return opaque("the value of an assignment");
}

/**
 * An assignment or a binary operator. The right side of `??`, `&&` and `||` runs only on the paths
 * on which JavaScript evaluates it, so its obligations are about those paths only.
 */
function binary(node: ts.BinaryExpression, scope: Scope): Value {
  const operator = ts.tokenToString(node.operatorToken.kind) ?? "";
  const right = () => scope.evaluate(node.right);
  if (operator === "=") return assign(node.left, scope, right);
  if (operator === "+=" || operator === "-=") {
    return increase(node.left, operator.charAt(0), right, scope);
  }
  const left = scope.evaluate(node.left);
  if (operator === "??") {
    return split(left, (each) => branchAt(node.left, not(isNullish(each)), () => each, right));
  }
  if (operator !== "&&" && operator !== "||") return strict(operator, left, right());
  return split(left, (each) => {
    // Where the right side is skipped, the result is the left one. A boolean is known there, and
    // the constant gives a simpler term.
    const isBoolean = each.kind === "term" && each.sort === "Bool";
    return operator === "&&"
      ? branchAt(node.left, isTruthy(each), right, () => (isBoolean ? FALSE : each))
      : branchAt(node.left, isTruthy(each), () => (isBoolean ? TRUE : each), right);
  });
}

const ORDERS: Readonly<Record<string, (a: Term, b: Term) => Term>> = {
  "<": lt,
  "<=": le,
  ">": (a, b) => lt(b, a),
  ">=": (a, b) => le(b, a),
};

/**
 * `a < b` and the like. A whole number is compared with a quotient by multiplying it. While that
 * product is exact, the rounding of the quotient cannot reach or pass the whole number.
 */
function ordered(compare: (a: Term, b: Term) => Term, a: Value, b: Value): Term {
  const [[left, underLeft], [right, underRight]] = [fractionOf(a), fractionOf(b)];
  if (underLeft !== ONE && underRight !== ONE)
    unsupported("a comparison of two quotients: multiply");
  const scaled = (term: Term, factor: Term) => (factor === ONE ? term : exact(times, factor, term));
  return compare(scaled(left, underRight), scaled(right, underLeft));
}

const ARITHMETIC: Readonly<Record<string, (a: Term, b: Term) => Term>> = {
  "+": (a, b) => exact(plus, a, b),
  "-": (a, b) => exact(minus, a, b),
  "*": (a, b) => exact(times, a, b),
  "%": (a, b) => {
    // For a negative number, JavaScript's % differs from z3's mod.
    unsupportedUnless(le(ZERO, a), "the remainder of a negative number");
    return divided("mod", a, b);
  },
};

/** An operator that evaluates both operands. */
function strict(operator: string, a: Value, b: Value): Value {
  if (operator === "===") return isSame(a, b);
  if (operator === "!==") return not(isSame(a, b));
  // A quotient has a sort of its own, so `termOf("Int", …)` rejects it until `Math.floor` rounds
  // it.
  if (operator === "/") return divided("div", termOf("Int", a), termOf("Int", b));
  // The only `+` of strings that is understood makes the command of a configuration.
  const command = operator === "+" ? concatenated(a, b) : undefined;
  if (command !== undefined) return command;
  const order = ORDERS[operator];
  if (order !== undefined) return named(ordered(order, a, b));
  const compute =
    ARITHMETIC[operator] ??
    unsupported(`the operator ${operator}: use +, -, *, /, %, ===, <, &&, ||, ?? or an if`);
  return named(compute(termOf("Int", a), termOf("Int", b)));
}
