/**
 * The TypeScript that the proof accepts. This is a closed list: what it does not name is an error,
 * also where it is never reached. `checkSubset` applies it to each node, before any is translated.
 */
import { ts } from "ts-morph";
import * as D from "./subset-declarations.ts";
import * as R from "./subset-rules.ts";

const K = ts.SyntaxKind;

/**
 * All globals, and all members of each built-in type. The code must pass TypeScript's strict check
 * with only these declarations. builtins.ts, arrays.ts, tables.ts and commands.ts translate them.
 */
export const LIBRARY = `
interface ReadonlyArray<T> {
  readonly length: number;
  readonly [position: number]: T;
  at(position: number): T | undefined;
  slice(begin?: number, end?: number): T[];
  concat(more: readonly T[]): T[];
  includes(element: T): boolean;
  some(test: (element: T, position: number) => boolean): boolean;
  every(test: (element: T, position: number) => boolean): boolean;
  filter(test: (element: T, position: number) => boolean): T[];
  find(test: (element: T, position: number) => boolean): T | undefined;
  findLastIndex(test: (element: T, position: number) => boolean): number;
  forEach(body: (element: T, position: number) => void): void;
  map<U>(change: (element: T) => U): U[];
  join(between: string): string;
}
interface Array<T> extends ReadonlyArray<T> {
  length: number;
  [position: number]: T;
  push(...elements: T[]): void;
  splice(begin: number, count?: number): T[];
  sort(compare: (one: T, other: T) => number): T[];
}
interface ReadonlySet<T> extends Iterable<T> {
  readonly size: number;
  has(key: T): boolean;
}
interface Set<T> extends ReadonlySet<T> {
  add(key: T): void;
  delete(key: T): void;
  clear(): void;
}
interface ReadonlyMap<K, V> extends Iterable<[K, V]> {
  readonly size: number;
  has(key: K): boolean;
  get(key: K): V | undefined;
  keys(): Iterable<K>;
  values(): Iterable<V>;
  entries(): Iterable<[K, V]>;
}
interface Map<K, V> extends ReadonlyMap<K, V> {
  set(key: K, value: V): void;
  delete(key: K): void;
  clear(): void;
}
interface String {
  readonly length: number;
  charCodeAt(position: number): number;
  startsWith(start: string): boolean;
  endsWith(end: string): boolean;
  slice(begin: number): string;
}
interface Error { name: string }
declare const Set: new <T>(keys?: readonly T[]) => Set<T>;
declare const Map: new <K, V>(pairs?: readonly (readonly [K, V])[]) => Map<K, V>;
declare const Error: new (message?: string) => Error;
declare const RangeError: new (message?: string) => Error;
declare const Number: { readonly MAX_SAFE_INTEGER: number; isInteger(value: number): boolean };
declare const Math: {
  min(first: number, ...others: number[]): number;
  max(first: number, ...others: number[]): number;
  floor(quotient: number): number;
};
declare const JSON: { parse(text: string): unknown; stringify(value: object): string };
declare const Object: { assign<T extends object>(target: T, source: Partial<T>): void };
type Partial<T> = { [P in keyof T]?: T[P] };
type Readonly<T> = { readonly [P in keyof T]: T[P] };
type Record<K extends string, T> = { [P in K]: T };
type Pick<T, K extends keyof T> = { [P in K]: T[P] };
type Omit<T, K extends string> = Pick<T, Exclude<keyof T, K>>;
type Exclude<T, U> = T extends U ? never : T;
type Extract<T, U> = T extends U ? T : never;
type NonNullable<T> = T & {};
`;

/** Each binary operator, with the operands that it may have. */
const OPERATORS: Readonly<Record<string, R.Rule<ts.BinaryExpression>>> = {
  "+": R.ofNumbersOrStrings,
  "-": R.ofNumbers,
  "*": R.ofNumbers,
  "/": R.ofNumbers,
  "%": R.ofNumbers,
  "<": R.ofNumbers,
  "<=": R.ofNumbers,
  ">": R.ofNumbers,
  ">=": R.ofNumbers,
  "===": R.comparesValues,
  "!==": R.comparesValues,
  "&&": R.testing((node) => node.left),
  "||": R.testing((node) => node.left),
  "??": R.always,
  "=": R.assigns,
  "+=": R.both(R.assigns, R.ofNumbers),
  "-=": R.both(R.assigns, R.ofNumbers),
};

/** The operator of a binary expression is in the list, and has its operands. */
const hasListedOperator: R.Rule<ts.BinaryExpression> = (node, context) => {
  const operator = node.operatorToken.getText();
  const rule = Object.hasOwn(OPERATORS, operator) ? OPERATORS[operator] : undefined;
  const advice = `use an if, or one of ${Object.keys(OPERATORS).join(" ")}`;
  return rule ? rule(node, context) : `the operator ${operator}: ${advice}`;
};

/** Syntax with a condition. Each rule gets only nodes of its kind. */
export const WITH_RULE: ReadonlyMap<ts.SyntaxKind, R.Rule<never>> = new Map<
  ts.SyntaxKind,
  R.Rule<never>
>([
  // A file only declares things. So nothing runs when it is loaded, and calls share no state.
  [K.ImportDeclaration, D.importsByName],
  [K.ExportDeclaration, D.exportsByName],
  [K.ImportSpecifier, D.keepsItsName],
  [K.ExportSpecifier, D.keepsItsName],
  [K.InterfaceDeclaration, D.isAtTheTop],
  [K.TypeAliasDeclaration, D.isAtTheTop],
  [K.FunctionDeclaration, R.both(D.isAtTheTop, D.isPlainFunction)],
  [K.ClassDeclaration, R.both(D.isAtTheTop, D.isPlainClass)],
  [K.VariableDeclarationList, D.isLetOrConstant],
  // Functions and classes.
  [K.Constructor, D.isPlainFunction],
  [K.MethodDeclaration, R.both(D.isInClass, D.isPlainFunction)],
  [K.GetAccessor, R.both(D.isInClass, D.isPlainFunction)],
  [K.ArrowFunction, R.both(D.staysLocal, D.isPlainFunction)],
  [K.Parameter, D.isPlainParameter],
  [K.BindingElement, D.isPlainPart],
  [K.SuperKeyword, D.beginsConstructor],
  // Statements.
  [K.IfStatement, R.testing<ts.IfStatement>((node) => node.expression)],
  [K.WhileStatement, R.testing<ts.WhileStatement>((node) => node.expression)],
  [K.ForStatement, R.countsOrIsBare],
  [K.ForOfStatement, R.declaresItsConstant],
  [K.CaseClause, R.hasLiteralLabel],
  [K.ThrowStatement, R.throwsNewError],
  // Expressions.
  [K.Identifier, R.isPlainName],
  [K.PrivateIdentifier, R.both(R.isPlainName, R.isOfThis)],
  [K.NumericLiteral, R.isWhole],
  [K.BinaryExpression, hasListedOperator],
  [K.PrefixUnaryExpression, R.negatesOrCounts],
  [K.PostfixUnaryExpression, R.negatesOrCounts],
  [K.ConditionalExpression, R.testing<ts.ConditionalExpression>((node) => node.condition)],
  [K.CallExpression, R.callsByName],
  [K.ElementAccessExpression, R.hasPosition],
  [K.SpreadElement, R.isInArray],
  [K.PropertyAssignment, D.hasName],
  [K.TemplateSpan, R.showsPrimitive],
  [K.AsExpression, R.cannotLie],
]);

/** Syntax without a condition. */
export const PLAIN: ReadonlySet<ts.SyntaxKind> = new Set([
  // The parts of declarations.
  K.EndOfFileToken,
  K.ImportClause,
  K.NamedImports,
  K.NamedExports,
  K.ExportKeyword,
  K.ReadonlyKeyword,
  K.HeritageClause,
  K.ExpressionWithTypeArguments,
  K.PropertyDeclaration,
  K.VariableStatement,
  K.VariableDeclaration,
  K.ObjectBindingPattern,
  K.ArrayBindingPattern,
  K.DotDotDotToken,
  K.EqualsGreaterThanToken,
  // Statements.
  K.Block,
  K.ExpressionStatement,
  K.ReturnStatement,
  K.BreakStatement,
  K.ContinueStatement,
  K.SwitchStatement,
  K.CaseBlock,
  K.DefaultClause,
  // Expressions.
  K.TrueKeyword,
  K.FalseKeyword,
  K.NullKeyword,
  K.ThisKeyword,
  K.StringLiteral,
  K.NoSubstitutionTemplateLiteral,
  K.TemplateExpression,
  K.TemplateHead,
  K.TemplateMiddle,
  K.TemplateTail,
  K.ArrayLiteralExpression,
  K.ObjectLiteralExpression,
  K.ShorthandPropertyAssignment,
  K.SpreadAssignment,
  K.PropertyAccessExpression,
  K.NewExpression,
  K.ParenthesizedExpression,
  K.SatisfiesExpression,
  K.QuestionDotToken,
  K.QuestionToken,
  K.ColonToken,
  // Types. There is no `any`, and no predicate that could claim a type.
  K.NumberKeyword,
  K.BooleanKeyword,
  K.StringKeyword,
  K.UndefinedKeyword,
  K.VoidKeyword,
  K.NeverKeyword,
  K.LiteralType,
  K.TemplateLiteralType,
  K.TemplateLiteralTypeSpan,
  K.TypeReference,
  K.TypeParameter,
  K.TypeLiteral,
  K.PropertySignature,
  K.MethodSignature,
  K.FunctionType,
  K.ArrayType,
  K.TupleType,
  K.UnionType,
  K.IntersectionType,
  K.ParenthesizedType,
  K.IndexedAccessType,
  K.TypeOperator,
]);

/** What to write in place of some syntax that is not listed. This table decides nothing. */
export const ADVICE: ReadonlyMap<ts.SyntaxKind, string> = new Map([
  [K.AnyKeyword, "write the real type"],
  [K.UnknownKeyword, "write the real type"],
  [K.NonNullExpression, "test for undefined, or use ??"],
  [K.TypePredicate, "return boolean"],
  [K.DeclareKeyword, "give it real code"],
  [K.StaticKeyword, "write a function or a constant at the top of the file"],
  [K.PrivateKeyword, "begin the name with #"],
  [K.SetAccessor, "write a method"],
  [K.FunctionExpression, "write an arrow function"],
  [K.EnumDeclaration, "write a union of strings"],
  [K.TryStatement, "test the condition before the call"],
  [K.DoStatement, "write while, with an @invariant"],
  [K.ForInStatement, "write for … of"],
  [K.LabeledStatement, "move the loop into a function, and return from it"],
  [K.TypeOfExpression, "compare with null or undefined"],
  [K.EmptyStatement, "remove the semicolon"],
]);
