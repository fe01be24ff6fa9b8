/** Compiles LET. Its definitions become JavaScript variables and functions, or are inlined. */
import { type Code, code, withPreparations } from "./code.ts";
import { unevaluated } from "./lazy-functions.ts";
import { once } from "./once.ts";
import { nameParameters } from "./parameters.ts";
import { isRigid, mayAssign, readsNext } from "./rigidity.ts";
import { bind, type Context, functionOfTarget, targetState } from "./scope.ts";
import {
  type Definition,
  type Expression,
  type Id,
  type LetExpression,
  unsupported,
} from "./tree.ts";
import type { ExpressionWriter, Purpose } from "./writer.ts";

/** Statements that return the value of an expression, with its type. */
export function returnStatements(
  writer: ExpressionWriter,
  expression: Expression,
  context: Context,
): Code {
  // In cached code the whole LET may become a site, so it stays one expression.
  if (expression.kind !== "let" || writer.sites !== null) {
    const { js, type } = writer.value(expression, context);
    return code(`  return ${js};`, type);
  }
  const { preparations, inner } = bindDefinitions(writer, expression, context, "value");
  const { js, type } = returnStatements(writer, expression.body, inner);
  return code(
    [...withoutUnused(preparations, js).map((each) => `  ${each};`), js].join("\n"),
    type,
  );
}

/** The value of a LET. */
export function letValue(
  writer: ExpressionWriter,
  expression: LetExpression,
  context: Context,
): Code {
  const { preparations, inner } = bindDefinitions(writer, expression, context, "value");
  const body = writer.value(expression.body, inner);
  return withPreparations(withoutUnused(preparations, body.js), body);
}

/**
 * Drops the preparations of functions and lazy values that nothing uses. They may name a state that
 * the function around them does not take. The pattern matches what `Output.arrow` and `once` write.
 */
function withoutUnused(preparations: readonly string[], body: string): readonly string[] {
  // A definition is used only by later ones, and by the body.
  const kept: string[] = [];
  for (const each of preparations.toReversed()) {
    const name = /^(\w+) = (R\.lazy\()?\([\w:, ]*\) => /.exec(each)?.[1];
    const users = [...kept, body].join("\n");
    if (name === undefined || new RegExp(`\\b${name}\\b`).test(users)) kept.unshift(each);
  }
  return kept;
}

/** The preparations for the definitions of a LET, and the context of its body. */
export function bindDefinitions(
  writer: ExpressionWriter,
  expression: LetExpression,
  context: Context,
  purpose: Purpose,
): { readonly preparations: readonly string[]; readonly inner: Context } {
  const { analysis, output } = writer;
  const primed = analysis.primes.within(expression);
  const evaluated = analysis.evaluation.evaluated(expression);
  const preparations: string[] = [];
  let inner = context;
  for (const id of expression.definitions) {
    const definition = analysis.definition(id);
    // A definition sees those before it.
    const scope = inner;
    if (mustInline(writer, definition, scope, purpose, primed)) {
      inner = bind(scope, [[id, { kind: "local", context: scope }]]);
      continue;
    }
    // Only a recursive operator gets here although it uses the state that is being generated.
    if (purpose === "states" && mayAssign(analysis, definition.body, scope)) {
      const name = output.temporary(definition.name);
      inner = bind(scope, [[id, functionOfTarget(name, scope)]]);
      const operator = localFunction(writer, definition, inner);
      preparations.push(`${name} = (${targetState(scope)}) => ${operator}`);
      continue;
    }
    if (definition.parameters.length > 0) {
      const name = output.temporary(definition.name);
      inner = bind(scope, [[id, { kind: "function", code: name, scope }]]);
      // `inner` has the function itself, so that it can be recursive.
      preparations.push(`${name} = ${localFunction(writer, definition, inner)}`);
      continue;
    }
    const shared = once(writer, definition.name, evaluated.has(id), () =>
      unevaluated(writer, definition.body, scope),
    );
    preparations.push(...shared.preparations);
    inner = bind(scope, [[id, { kind: "value", value: shared.value }]]);
  }
  return { preparations, inner };
}

function localFunction(writer: ExpressionWriter, definition: Definition, context: Context): string {
  const { names, inner } = nameParameters(writer, definition, context);
  return writer.output.arrow(names, () => writer.value(definition.body, inner).js);
}

/**
 * Whether a LET's definition must be inlined: it may be primed, may generate states, or may not
 * evaluate a parameter. A recursive operator cannot be inlined, so it is unsupported if it may be
 * primed.
 *
 * @param primed the definitions that stand under a prime somewhere in the LET
 */
function mustInline(
  { analysis }: ExpressionWriter,
  definition: Definition,
  context: Context,
  purpose: Purpose,
  primed: ReadonlySet<Id>,
): boolean {
  const { body, parameters } = definition;
  // An INSTANCE brings all definitions of its module, also temporal ones that cannot be compiled.
  if (body.kind === "instantiated") return true;
  const primedParameters = analysis.primes.parametersOf(definition.id);
  const isPrimed =
    // It primes a parameter: `LET Clear(v) == v' = 0`.
    parameters.some((parameter) => primedParameters.has(parameter)) ||
    // It is primed, and its value depends on the state: `LET sum == x + y IN sum' > sum`.
    (primed.has(definition.id) && !isRigid(analysis, body, context));
  // A definition without parameters would keep its first value. So it needs the tests below, even
  // if it is declared RECURSIVE.
  if (definition.isRecursive && parameters.length > 0) {
    if (isPrimed) unsupported(`${definition.name}, recursive and under a prime,`, definition.place);
    return false;
  }
  if (isPrimed) return true;
  // It may assign a variable, or read one whose value changes as the search backtracks.
  if (purpose === "states" && (context.isInitial || readsNext(analysis, body, context)))
    return true;
  // TLC splits it where it is used.
  if (purpose === "states" && analysis.hasBranches(body)) return true;
  // A function would evaluate an operand that TLC skips, and that operand may fail.
  const strict = analysis.evaluation.strictParameters(definition.id);
  return parameters.some((parameter) => !strict.has(parameter));
}
