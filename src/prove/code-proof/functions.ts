/** Functions, classes, and the binding of parameters and variables. */
import { ts } from "ts-morph";
import { element, ownFields, property } from "./builtins.ts";
import { checkContainerCall } from "./container-calls.ts";
import { newObject } from "./heap.ts";
import { int, string } from "./logic.ts";
import { attempt, invoke, merge, noteTaken, rejoin, run, split, unsupported } from "./machine.ts";
import type { Frame, Scope } from "./scope.ts";
import { memberNameOf, placeOf } from "./source.ts";
import { type ClassValue, type FunctionValue, native, UNDEFINED, type Value } from "./values.ts";

/** The name of a property or a variable, which must be written out. */
export function nameOf(name: ts.Node | undefined): string {
  return name && ts.isMemberName(name)
    ? memberNameOf(name)
    : unsupported("a name that is not plain");
}

type Binding = ts.ParameterDeclaration | ts.VariableDeclaration | ts.BindingElement;

/** Declares a parameter, a variable, or the parts of a pattern. */
export function bind(node: Binding, given: Value, scope: Scope, { isConstant = false } = {}): void {
  const { name } = node;
  const isVariable = ts.isVariableDeclaration(node);
  if (!isVariable && node.dotDotDotToken) unsupported("the rest of an array: use slice");
  // The initializer of a variable is not a default: the caller has evaluated it, and it is `given`.
  const byDefault = isVariable ? undefined : node.initializer;
  const value = byDefault
    ? split(given, (each) => (each === UNDEFINED ? scope.evaluate(byDefault) : each))
    : given;
  // A pattern without a plain part is unsupported. In JavaScript it throws for null and undefined,
  // and here only the read of a part demands that the value is neither.
  if (ts.isIdentifier(name)) {
    scope.declare(name.text, value, { isConstant });
  } else if (![...name.elements].some((each) => ts.isBindingElement(each) && !each.dotDotDotToken))
    unsupported("a pattern without a plain part");
  else if (ts.isArrayBindingPattern(name)) {
    for (const [index, part] of name.elements.entries()) {
      if (ts.isBindingElement(part)) bind(part, element(value, int(index)), scope, { isConstant });
    }
  } else {
    const taken: string[] = [];
    for (const part of name.elements) {
      const key = nameOf(part.propertyName ?? part.name);
      if (part.dotDotDotToken) {
        const rest = ownFields(value).filter(([other]) => !taken.includes(other));
        const isTyped = value.kind === "object" && value.isTyped === true;
        scope.declare(key, { ...newObject(rest), isTyped }, { isConstant });
      } else bind(part, property(value, key), scope, { isConstant });
      taken.push(key);
    }
  }
}

/** The names that a declaration binds. */
export function namesIn({ name }: Binding): string[] {
  if (ts.isIdentifier(name)) return [name.text];
  return [...name.elements].flatMap((part) => (ts.isBindingElement(part) ? namesIn(part) : []));
}

/** A name hides the outer one from the start of its block, and cannot be used before it is bound. */
export function reserve(declarations: readonly Binding[], scope: Scope): void {
  for (const name of declarations.flatMap(namesIn)) {
    scope.declareLazily(name, () => unsupported(`${name} before its declaration`));
  }
}

/** The scope in which the body of a function runs. */
export function scopeOfCall(
  node: ts.FunctionLikeDeclaration,
  outer: Scope,
  args: readonly Value[],
  self: Value,
): Scope & { readonly frame: Frame } {
  const frame: Frame = { returns: [], loop: run.loop };
  const scope = outer.within(frame, undefined);
  if (!ts.isArrowFunction(node)) scope.declareConstant("this", self);
  reserve(node.parameters, scope);
  for (const [index, parameter] of node.parameters.entries()) {
    bind(parameter, args[index] ?? UNDEFINED, scope);
  }
  return Object.assign(scope, { frame });
}

const scopes = new WeakMap<ts.Node, Scope>();

/** The scope around a function of a file or of a class. */
export function scopeAround(node: ts.Node): Scope {
  return scopes.get(node) ?? unsupported("a contract on an inner function");
}

/**
 * A function of the source as a value. A call goes to the hook `call` first, which may use a
 * contract in place of the body. The body's result merges all its `return`s, each on its paths.
 */
export function closure(node: ts.FunctionLikeDeclaration, outer: Scope): FunctionValue {
  if (!ts.isArrowFunction(node)) scopes.set(node, outer);
  const inline = (args: readonly Value[], self: Value) => {
    const body = node.body ?? unsupported("a function without a body");
    const { paths, exits, place } = run;
    // `called` decides which functions the proof has missed, and leaves out calls in contracts.
    // `bodiesRun` is for footprints, and has those too.
    run.called.add(node);
    bodiesRun.add(node);
    noteTaken(node);
    const scope = scopeOfCall(node, outer, args, self);
    const atEnd = attempt(() => {
      run.place = placeOf(body);
      return ts.isBlock(body) ? scope.execute(body) : scope.evaluate(body);
    });
    const { returns } = scope.frame;
    rejoin(
      { paths, exits },
      returns.map(({ guard }) => guard),
    );
    run.place = place;
    return returns.reduceRight((rest, { guard, value }) => merge(guard, value, rest), atEnd);
  };
  const functionValue = native((args, self) => {
    checkContainerCall(node, args);
    const { call } = run.hooks;
    return call ? call(node, args, self, () => inline(args, self)) : inline(args, self);
  });
  const isBare = node.parameters.length === 0;
  if (isBare && node.body?.kind === ts.SyntaxKind.FalseKeyword) idle.add(functionValue);
  return functionValue;
}

let bodiesRun = new Set<ts.Node>();

/** The functions whose bodies have run since the last call: in code or in contracts. */
export function takeBodiesRun(): ReadonlySet<ts.Node> {
  const taken = bodiesRun;
  bodiesRun = new Set();
  return taken;
}

const idle = new WeakSet<Value>();

/**
 * Whether a function is `() => false`. It is the only function of the core that may stand where a
 * layout has a callback of the host.
 */
export function doesNothing(value: Value): boolean {
  return idle.has(value);
}

/** A class of the source. `isPlainClass` has made sure that it extends at most Error. */
export function classOf(node: ts.ClassDeclaration, outer: Scope): ClassValue {
  const name = nameOf(node.name);
  const clause = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword);
  const base = clause?.types[0]?.getText();
  const members = new Map<string, { f: FunctionValue; isGetter: boolean }>();
  for (const member of node.members) {
    if (!ts.isMethodDeclaration(member) && !ts.isGetAccessor(member)) continue;
    const isGetter = ts.isGetAccessor(member);
    const { apply } = closure(member, outer);
    // On an object of another class, JavaScript throws at a private name, even if that class has it too.
    const f = native((args, self) =>
      self.kind === "object" && self.of === of
        ? apply(args, self)
        : unsupported("a method without its object: call it with a dot"),
    );
    members.set(nameOf(member.name), { f, isGetter });
  }
  const construct = (args: readonly Value[]) => {
    // An error has more fields than `name`, such as `stack`. So a read of another one is
    // unsupported.
    const self = base
      ? { ...newObject([["name", string("Error")]], of), isPartial: true }
      : newObject([], of);
    const scope = outer.inner();
    scope.declareConstant("this", self);
    // Only Error can be the base. `super(…)` sets its message, which the code cannot read here.
    scope.declareConstant(
      "super",
      native(() => UNDEFINED),
    );
    // As in JavaScript, the fields get their first values before the constructor's body runs.
    for (const { name: field, initializer } of node.members.filter(ts.isPropertyDeclaration)) {
      self.fields.set(nameOf(field), initializer ? scope.evaluate(initializer) : UNDEFINED);
    }
    const body = node.members.find(ts.isConstructorDeclaration);
    const result = body ? invoke(closure(body, scope), args, self) : UNDEFINED;
    // In JavaScript, an object that a constructor returns would replace `this`.
    return split(result, (each) =>
      each === UNDEFINED ? self : unsupported("a constructor's result"),
    );
  };
  const of: ClassValue = { kind: "class", name, members, construct };
  return of;
}
