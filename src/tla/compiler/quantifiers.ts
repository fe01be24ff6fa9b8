/**
 * Compiles the constructs that bind variables: quantifiers, CHOOSE, and set and function
 * constructors.
 */
import { showLocation } from "../engine/errors.ts";
import { atom, type Code, code, withPreparations } from "./code.ts";
import { standardOperator } from "./operators.ts";
import { indent } from "./output.ts";
import { parameterName } from "./parameters.ts";
import { type Binding, bind, type Context } from "./scope.ts";
import { isAllServers, serverAt, serversIn } from "./shapes.ts";
import { type Application, type Argument, type Id, operandAt, unsupported } from "./tree.ts";
import { areNumbers } from "./typed-operators.ts";
import { kindOf, partOf, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/** One bound variable: its name in JavaScript, and its set. */
interface Loop {
  readonly name: string;
  readonly domain: Code;
}

/** One loop for each bound variable of an expression, and the context of its body. */
export function boundVariables(
  writer: ExpressionWriter,
  { bounds, place }: Application,
  context: Context,
): { readonly loops: readonly Loop[]; readonly inner: Context } {
  const loops: Loop[] = [];
  const bindings: (readonly [Id, Binding])[] = [];
  for (const { domain: set, isTuple, parameters } of bounds) {
    if (set === null) return unsupported("a bound variable without a set", place, "beyondTlc");
    const domain = writer.value(set, context);
    if (isTuple) {
      const name = writer.output.fresh("tuple");
      loops.push({ name, domain });
      parameters.forEach((id, i) => {
        bindings.push([id, valueBinding(`R.part(${name}, ${i}, ${parameters.length})`)]);
      });
      continue;
    }
    for (const id of parameters) {
      const name = parameterName(writer, id);
      loops.push({ name, domain });
      bindings.push([id, valueBinding(name, partOf("set", domain.type))]);
    }
  }
  return { loops, inner: bind(context, bindings) };
}

function valueBinding(js: string, type: Type = "unknown"): Binding {
  return { kind: "value", value: atom(js, type) };
}

/**
 * TLC evaluates the sets of all bounds before it takes an element of the first. These statements fail
 * as it does, also where an earlier set is empty.
 */
export function laterBounds(
  writer: ExpressionWriter,
  { bounds }: Application,
  context: Context,
): readonly string[] {
  return bounds
    .slice(1)
    .flatMap(({ domain }) => (domain === null ? [] : [writer.value(domain, context)]))
    .filter((set) => !isAllServers(set))
    .map(({ js }) => `R.requireListable(${js})`);
}

/** The ends of a set that is written low..high; null for any other. */
export function intervalEnds(
  { analysis }: ExpressionWriter,
  set: Argument,
): readonly Argument[] | null {
  if (set.kind !== "apply" || set.operator.kind !== "definition") return null;
  const standard = standardOperator(analysis.definition(set.operator.id));
  return standard?.runtime === "interval" ? set.operands : null;
}

/** \A and \E, as loops in a function of their own. */
export function quantified(
  quantifier: "exists" | "forAll",
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const isExists = quantifier === "exists";
  // `x, y \in S` becomes two bounds, so that each bound is one loop.
  const variables = expression.bounds.flatMap((bound) =>
    bound.isTuple ? [bound] : bound.parameters.map((id) => ({ ...bound, parameters: [id] })),
  );
  const loops = (depth: number, inner: Context): string => {
    const bound = variables[depth];
    if (bound === undefined) {
      const truth = writer.truth(operandAt(expression, 0), inner);
      return `if (${isExists ? "" : "!"}${truth}) return ${isExists};`;
    }
    const { head, scope } = loop(writer, { ...expression, bounds: [bound] }, inner);
    return `${head}\n${indent(writer.output.block(() => loops(depth + 1, scope)))}\n}`;
  };
  const body = () =>
    [
      ...laterBounds(writer, expression, context).map((each) => `${each};`),
      loops(0, context),
      `return ${!isExists};`,
    ].join("\n");
  return code(writer.output.lifted(quantifier, body), "boolean");
}

/**
 * The head of the loop over an expression's only bound, and the context inside it. For low..high and
 * for Server it only counts, and lists no set. A variable that is a server holds its position.
 */
function loop(writer: ExpressionWriter, expression: Application, context: Context) {
  const [bound] = expression.bounds;
  const set = bound?.domain ?? null;
  const isTuple = bound?.isTuple;
  // `quantified` gives a bound only one variable, unless it is a tuple. `id` is not used for a
  // tuple.
  const id = bound?.parameters[0] ?? 0;
  const { output } = writer;
  const ends = set === null || isTuple ? null : intervalEnds(writer, set);
  if (ends !== null) {
    const [low, high] = ends.map((end) => {
      const value = writer.value(end, context);
      return areNumbers(value) ? value.js : `R.integer(${value.js}, "..")`;
    });
    // `last` keeps the upper end, so that it is evaluated only once.
    const [counter, last] = [parameterName(writer, id), output.fresh("last")];
    const head = `for (let ${counter} = ${low}, ${last} = ${high}; ${counter} <= ${last}; ${counter}++) {`;
    return { head, scope: bind(context, [[id, valueBinding(counter, "number")]]) };
  }
  const { loops, inner } = boundVariables(writer, expression, context);
  const { name, domain } = loops[0] as Loop;
  const type = partOf("set", domain.type);
  // In this scope, `name` holds the position of a server. In `inner` it holds the element itself.
  const server = () =>
    bind(context, [[id, { kind: "value", value: serverAt(writer, name, type) }]]);
  if (isAllServers(domain) && !isTuple) {
    const head = `for (let ${name} = 0; ${name} < ${serversIn(writer).list}.length; ${name}++) {`;
    return { head, scope: server() };
  }
  const [all, i] = [output.fresh("all"), output.fresh("i")];
  // In a subset of Server, the position is looked up once for each element, and not at each use.
  const isServer = kindOf(type) === "server" && !isTuple;
  const element = isServer
    ? `${serversIn(writer).domain}.position(${all}.at(${i}))`
    : `${all}.at(${i})`;
  const each = `let ${all} = R.members(${domain.js}), ${i} = 0; ${i} < ${all}.length; ${i}++`;
  return {
    head: `for (${each}) {\n  const ${name} = ${element};`,
    scope: isServer ? server() : inner,
  };
}

/**
 * The JavaScript arguments for filtering one set: the set and the test. Also the type of its
 * elements.
 *
 * @param what the name of the construct, for the error if it is unsupported
 */
export function setAndTest(
  what: string,
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): { readonly js: string; readonly of: Type } {
  const { loops, inner } = boundVariables(writer, expression, context);
  const [loop] = loops;
  if (loop === undefined || loops.length > 1) return unsupported(what, expression.place);
  const test = () => writer.truth(operandAt(expression, 0), inner);
  const js = `${loop.domain.js}, ${writer.output.arrow([loop.name], test)}`;
  return { js, of: partOf("set", loop.domain.type) };
}

/** {x \in S : P}. */
export function filtered(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const { js, of } = setAndTest("a set of this form", writer, expression, context);
  return code(`R.filter(${js})`, { kind: "set", of });
}

/** CHOOSE x \in S : P. */
export function choose(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const { js, of } = setAndTest("a CHOOSE of this form", writer, expression, context);
  return code(`R.choose(${js}, ${JSON.stringify(showLocation(expression.place))})`, of);
}

/** A function of one parameter whose value `write` gives, with the type of that value. */
function lambda({ output }: ExpressionWriter, name: string, write: () => Code): Code {
  let body = code("");
  const js = output.arrow([name], () => {
    body = write();
    return body.js;
  });
  return code(js, body.type);
}

/** {e : x \in S}. */
export function comprehension(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const { loops, inner } = boundVariables(writer, expression, context);
  const element = () => writer.value(operandAt(expression, 0), inner);
  const [loop] = loops;
  if (loop !== undefined && loops.length === 1) {
    const { js, type } = lambda(writer, loop.name, element);
    return code(`R.map(${loop.domain.js}, ${js})`, { kind: "set", of: type });
  }
  // With several variables, each gives a list for its elements. The innermost is wrapped first.
  let write = () => `[${element().js}]`;
  for (const { name, domain } of [...loops].reverse()) {
    const body = write;
    write = () => `R.flatMap(${domain.js}, ${writer.output.arrow([name], body)})`;
  }
  return withPreparations(laterBounds(writer, expression, context), code(`R.setOf(${write()})`));
}

/**
 * The domain of a function, the name of its one JavaScript parameter, and the context of its body.
 * With several arguments, the domain is a product and the parameter is a tuple.
 */
function domainAndParameter(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): { readonly domain: Code; readonly name: string; readonly inner: Context } {
  const { bounds, place } = expression;
  const { loops, inner } = boundVariables(writer, expression, context);
  const [loop] = loops;
  if (loop === undefined) return unsupported("a function without arguments", place);
  if (loops.length === 1) return { domain: loop.domain, name: loop.name, inner };
  if (bounds.some(({ isTuple }) => isTuple))
    return unsupported("a function of several arguments and tuples", place);
  const name = writer.output.fresh("arguments");
  const bindings = bounds
    .flatMap(({ parameters }) => parameters)
    .map((id, i) => [id, valueBinding(`R.apply(${name}, ${i + 1})`)] as const);
  const domain = code(`R.product([${loops.map((each) => each.domain.js).join(", ")}])`);
  return { domain, name, inner: bind(context, bindings) };
}

/** [x \in S |-> e]. Its type is known only if S is Server, or is written 1..n. */
export function functionOf(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const { domain, name, inner } = domainAndParameter(writer, expression, context);
  const rule = lambda(writer, name, () => writer.value(operandAt(expression, 0), inner));
  const js = `R.makeFunction(${domain.js}, ${rule.js})`;
  if (isAllServers(domain)) return code(js, { kind: "byServer", of: rule.type });
  const [bound, ...more] = expression.bounds;
  // With several variables the keys are tuples, even if the first set is 1..n.
  const set = bound?.parameters.length === 1 && more.length === 0 ? bound.domain : null;
  const low = set === null ? undefined : intervalEnds(writer, set)?.[0];
  const isSequence = low?.kind === "number" && low.value === 1;
  return code(js, isSequence ? { kind: "sequence", of: rule.type } : "unknown");
}

/**
 * f[x \in S] == e, or an applied [x \in S |-> e]. It is evaluated only at the arguments that it
 * gets.
 */
export function lazyFunction(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const [self, ...others] = expression.bounds;
  // SANY gives a recursive function's own name as the first bound, without a set.
  const isRecursive = self?.domain === null;
  const bounds = isRecursive ? others : expression.bounds;
  const selfName = writer.output.fresh("self");
  const bindings = (isRecursive ? self.parameters : []).map(
    (id) => [id, valueBinding(selfName)] as const,
  );
  const outer = bind(context, bindings);
  const { domain, name, inner } = domainAndParameter(writer, { ...expression, bounds }, outer);
  const body = () => writer.value(operandAt(expression, 0), inner).js;
  return code(`R.lazyFunction(${domain.js}, ${writer.output.arrow([selfName, name], body)})`);
}
