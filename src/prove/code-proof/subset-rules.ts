/** The conditions that subset.ts puts on statements and expressions. */
import { ts } from "ts-morph";

const K = ts.SyntaxKind;
const F = ts.TypeFlags;

export interface Context {
  readonly checker: ts.TypeChecker;
  /** The file has PackedEntries, and is not a part of the core. */
  readonly isContainer: boolean;
  /** Which of the two files of built-in declarations has this name, if one has. */
  originOf(node: ts.Node): "library" | "language" | undefined;
}

/** Undefined if the node is accepted. Otherwise what it is, a colon, and what to write instead. */
export type Rule<T extends ts.Node = ts.Node> = (node: T, context: Context) => string | undefined;

/** The answer of a rule. */
export const unless = (isAccepted: unknown, why: string) => (isAccepted ? undefined : why);

export const always: Rule = () => undefined;

/** Both rules must accept the node. */
export function both<T extends ts.Node>(first: Rule<T>, second: Rule<T>): Rule<T> {
  return (node, context) => first(node, context) ?? second(node, context);
}

function formsOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

/** Whether each form of the node's type has one of the flags. */
function isOnly(flags: ts.TypeFlags, node: ts.Node, { checker }: Context): boolean {
  return formsOf(checker.getTypeAtLocation(node)).every((each) => each.flags & (flags | F.Never));
}

function isCallable(type: ts.Type): boolean {
  return formsOf(type).some((each) => each.getCallSignatures().length > 0);
}

const NOTHING = F.Null | F.Undefined;
const PRIMITIVE = F.NumberLike | F.StringLike | F.BooleanLike | NOTHING;

// Statements.

/** The part must be a condition. A number or a string is none, because 0 and "" count as false. */
export function testing<T extends ts.Node = ts.BinaryExpression>(
  partOf: (node: T) => ts.Node | undefined,
): Rule<T> {
  return (node, context) => {
    const part = partOf(node);
    return unless(
      !part || isOnly(F.BooleanLike | F.Object | F.Intersection | NOTHING, part, context),
      "a number or a string as a condition: compare it with ===, !== or <",
    );
  };
}

/** The head of a `for` is empty, or it counts by one. So no call hides in its last part. */
export const countsOrIsBare: Rule<ts.ForStatement> = (node) => {
  const { initializer: list, condition, incrementor } = node;
  if (!list && !condition && !incrementor) return undefined;
  const [counter, other] = list && ts.isVariableDeclarationList(list) ? list.declarations : [];
  const name = counter?.name.getText();
  const steps = [
    `${name}++`,
    `${name}--`,
    `++${name}`,
    `--${name}`,
    `${name} += 1`,
    `${name} -= 1`,
  ];
  const compares = (test: ts.Expression | undefined): boolean => {
    if (test === undefined || !ts.isBinaryExpression(test)) return false;
    const operator = test.operatorToken.getText();
    if (operator === "&&") return compares(test.left);
    return test.left.getText() === name && ["<", "<=", ">", ">="].includes(operator);
  };
  return unless(
    counter && !other && compares(condition) && steps.includes(incrementor?.getText() ?? ""),
    "the head of this loop: write for (let i = …; i < …; i++), or while with an @invariant",
  );
};

export const declaresItsConstant: Rule<ts.ForOfStatement> = (
  { initializer, expression },
  context,
) =>
  unless(
    ts.isVariableDeclarationList(initializer) &&
      initializer.flags & ts.NodeFlags.Const &&
      !isOnly(F.StringLike, expression, context),
    "this loop: write for (const element of collection)",
  );

/** No label has an effect, so it does not matter which ones JavaScript evaluates. */
export const hasLiteralLabel: Rule<ts.CaseClause> = ({ expression }) =>
  unless(
    ts.isStringLiteral(expression) || ts.isNumericLiteral(expression),
    "this case: write a string or a number there, or use if",
  );

export const throwsNewError: Rule<ts.ThrowStatement> = ({ expression }, { checker }) => {
  const type = checker.getTypeAtLocation(expression);
  const bases = type.isClassOrInterface() ? checker.getBaseTypes(type) : [];
  return unless(
    [type, ...bases].some((each) => each.getSymbol()?.name === "Error"),
    "this throw: throw an Error",
  );
};

// Expressions.

/** JavaScript gives these names a meaning, or calls such a member unseen. */
const SPECIAL_NAMES = [
  ...Object.getOwnPropertyNames(Object.prototype),
  "toJSON",
  "then",
  "prototype",
  "arguments",
  "globalThis",
  "eval",
];

export const isPlainName: Rule<ts.MemberName> = (node, context) => {
  const { parent, text } = node;
  // The names of unknowns are made of such names, and some layouts go by the text of a type.
  if (!/^#?[A-Za-z_]\w*$/.test(node.getText())) return `the name ${text}: use a to z, digits and _`;
  const origin = context.originOf(node);
  if (SPECIAL_NAMES.includes(text) || origin === "language") {
    return `${text}, to which JavaScript gives a meaning: use another name`;
  }
  if (ts.isPartOfTypeNode(node)) return undefined;
  if (origin === "library") return usesLibrary(node, context);
  // The host sets it at any time, also in a callback.
  const isId = text === "id" && ts.isPropertyAccessExpression(parent) && parent.name === node;
  const owner = isId ? context.checker.getTypeAtLocation(parent.expression) : undefined;
  return unless(
    !owner?.getNonNullableType().getProperty("from"),
    "the id of a message, which belongs to the host: leave it alone",
  );
};

/** A built-in function is only called, and a global such as `Math` is only asked for a member. */
function usesLibrary(node: ts.MemberName, { checker }: Context): string | undefined {
  const { parent } = node;
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node;
  const use = isMember ? parent : node;
  const isValue = formsOf(checker.getTypeAtLocation(use)).every(({ flags }) => flags & PRIMITIVE);
  const isHead = "expression" in use.parent && use.parent.expression === use;
  const isUsed =
    ts.isCallOrNewExpression(use.parent) ||
    ts.isExpressionWithTypeArguments(use.parent) ||
    ts.isPropertyAccessExpression(use.parent);
  return unless(
    isValue || (isHead && isUsed),
    `${node.text} as a value: call it where it is needed`,
  );
}

/** So a private name always belongs to the class of its object. */
export const isOfThis: Rule<ts.MemberName> = ({ parent, text }) =>
  unless(
    ts.isClassElement(parent) ||
      (ts.isPropertyAccessExpression(parent) && parent.expression.kind === K.ThisKeyword),
    `${text} of another object: use a getter`,
  );

export const isWhole: Rule<ts.NumericLiteral> = ({ text }) =>
  unless(Number.isSafeInteger(Number(text)), `the number ${text}: write a whole one below 2^53`);

export const ofNumbers: Rule<ts.BinaryExpression> = ({ left, right, operatorToken }, context) =>
  unless(
    [left, right].every((each) => isOnly(F.NumberLike, each, context)),
    `${operatorToken.getText()} of these operands: give it two numbers`,
  );

export const ofNumbersOrStrings: Rule<ts.BinaryExpression> = (node, context) =>
  [node.left, node.right].every((each) => isOnly(F.StringLike, each, context))
    ? undefined
    : ofNumbers(node, context);

/** The only objects whose identity the core needs. equality.ts says what is known of it. */
const WITH_IDENTITY = ["Read", "Configuration"];

function isComparable(node: ts.Node, { checker }: Context): boolean {
  return formsOf(checker.getTypeAtLocation(node)).every(
    (each) => each.flags & PRIMITIVE || WITH_IDENTITY.includes(each.getSymbol()?.name ?? ""),
  );
}

const BY_IDENTITY = "a comparison of objects by identity: compare their fields";

export const comparesValues: Rule<ts.BinaryExpression> = ({ left, right }, context) =>
  unless(
    [left, right].some((each) => isOnly(NOTHING, each, context)) ||
      [left, right].every((each) => isComparable(each, context)),
    BY_IDENTITY,
  );

const NEW_FUNCTION = "a change of a variable or a field with a function: let only the host set it";

function changes(node: ts.Node, target: ts.Expression, { checker }: Context): string | undefined {
  const { parent } = node;
  // The last part of a `for` header drops its value, as a statement does.
  const isInHeader = ts.isForStatement(parent) && parent.incrementor === node;
  if (!ts.isExpressionStatement(parent) && !isInHeader) {
    return "the value of an assignment: make the assignment a statement of its own";
  }
  if (!ts.isIdentifier(target) && !ts.isPropertyAccessExpression(target)) {
    return "this assignment: assign to a variable or a field, or use push and splice";
  }
  return unless(!isCallable(checker.getTypeAtLocation(target)), NEW_FUNCTION);
}

export const assigns: Rule<ts.BinaryExpression> = (node, context) =>
  changes(node, node.left, context);

export const negatesOrCounts: Rule<ts.PrefixUnaryExpression> = (node, context) => {
  const { operator, operand } = node;
  if (operator === K.ExclamationToken) return testing<ts.Node>(() => operand)(node, context);
  if (
    operator === K.PlusToken ||
    operator === K.TildeToken ||
    !isOnly(F.NumberLike, operand, context)
  ) {
    return `this ${ts.tokenToString(operator)}: use -, ++ or -- with a number`;
  }
  return operator === K.MinusToken ? undefined : changes(node, operand, context);
};

export const callsByName: Rule<ts.CallExpression> = ({ expression, arguments: args }, context) => {
  if (ts.isIdentifier(expression) || expression.kind === K.SuperKeyword) return undefined;
  if (!ts.isPropertyAccessExpression(expression)) return "this call: write f(…) or object.f(…)";
  if (context.originOf(expression.name) !== "library") return undefined;
  const [first, second] = args;
  const { text } = expression.name;
  if (text === "push") return unless(args.length === 1, "this push: push one element at a time");
  if (first && text === "includes") {
    return unless(isComparable(first, context), BY_IDENTITY);
  }
  if (!second || text !== "assign") return undefined;
  const { checker } = context;
  const target = checker.getTypeAtLocation(first ?? second);
  const isOfFunction = ({ name }: ts.Symbol) => {
    const field = target.getProperty(name);
    return field !== undefined && isCallable(checker.getTypeOfSymbol(field));
  };
  return unless(
    !checker.getTypeAtLocation(second).getProperties().some(isOfFunction),
    NEW_FUNCTION,
  );
};

export const hasPosition: Rule<ts.ElementAccessExpression> = (node, context) =>
  unless(
    isOnly(F.NumberLike, node.argumentExpression, context) &&
      formsOf(context.checker.getTypeAtLocation(node.expression).getNonNullableType()).every(
        (each) => context.checker.isArrayLikeType(each),
      ),
    "this element: use a position in an array, or a field with a dot",
  );

/** A call with very many arguments throws. PackedEntries spreads at most its unpacked entries or spare pages. */
export const isInArray: Rule = ({ parent }, { isContainer }) =>
  unless(
    ts.isArrayLiteralExpression(parent) || isContainer,
    "a spread in a call, which throws for a long array: use for … of",
  );

/** The text of an object would be made by code that the translation does not run. */
export const showsPrimitive: Rule<ts.TemplateSpan> = ({ expression }, context) =>
  unless(isOnly(PRIMITIVE, expression, context), "an object in a text: show its fields");

/** The translation checks the two casts that claim something: see `parse` and `PageMemory`. */
export const cannotLie: Rule<ts.AsExpression> = ({ expression, type }, { isContainer }) => {
  const isParsed =
    ts.isCallExpression(expression) && expression.expression.getText() === "JSON.parse";
  const allowed = ["const", isParsed && "Configuration", isContainer && "Page"];
  return unless(
    allowed.includes(type.getText()),
    "a cast: give the variable a type, or test the value",
  );
};
