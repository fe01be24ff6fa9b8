/** Which states an expression reads: the current one, the next one, or none. */
import type { Definitions } from "./definitions.ts";
import { builtinIn, formOf } from "./operators.ts";
import type { Primes } from "./primes.ts";
import type { InstanceScope } from "./scope.ts";
import { type Argument, type Expression, type Id, parts } from "./tree.ts";

/** `state` is the current state: `x` reads it, `x'` reads `next`, and `UNCHANGED x` reads both. */
export interface Reads {
  readonly state: boolean;
  readonly next: boolean;
}

const NOTHING: Reads = { state: false, next: false };
const STATE: Reads = { state: true, next: false };

function both(a: Reads, b: Reads): Reads {
  return { state: a.state || b.state, next: a.next || b.next };
}

export class StateReads {
  readonly #definitions: Definitions;
  readonly #primes: Primes;
  readonly #reads = new Map<string, Reads>();
  #recursiveCalls = 0;

  constructor(definitions: Definitions, primes: Primes) {
    this.#definitions = definitions;
    this.#primes = primes;
  }

  /**
   * Which states a definition reads, under an instance. `open` has the definitions being visited.
   */
  of(id: Id, instance: InstanceScope | null, open = new Set<string>()): Reads {
    const definition = this.#definitions.definition(id);
    if (this.#definitions.isConstant(id) || this.#definitions.isStandard(definition))
      return NOTHING;
    const key = `${definition.id}/${instance?.key ?? ""}`;
    const known = this.#reads.get(key);
    if (known !== undefined) return known;
    // A recursive call adds nothing to what the outer visit finds.
    if (open.has(key)) {
      this.#recursiveCalls++;
      return NOTHING;
    }
    const before = this.#recursiveCalls;
    open.add(key);
    const alternative = this.#definitions.alternativeOf(definition);
    const reads = both(
      this.in(definition.body, instance, open),
      alternative === undefined ? NOTHING : this.of(alternative.id, instance, open),
    );
    open.delete(key);
    // After a recursive call, an inner result may lack the reads of a definition that is still open.
    if (open.size === 0 || this.#recursiveCalls === before) this.#reads.set(key, reads);
    return reads;
  }

  /** Which states an expression reads. Its parameters are not counted. */
  in(expression: Argument, instance: InstanceScope | null, open = new Set<string>()): Reads {
    if (formOf(expression) === "enabled" || this.#definitions.findTlcKey(expression) === "level")
      return STATE;
    let reads = NOTHING;
    if (expression.kind === "apply" || expression.kind === "operator") {
      const { operator } = expression;
      if (operator.kind === "declaration")
        reads = this.#declarationReads(operator.id, instance, open);
      if (operator.kind === "definition") reads = this.of(operator.id, instance, open);
    }
    if (expression.kind === "instantiated")
      return this.#instantiatedReads(expression, instance, open);
    // `Add(x)` reads the next state if Add primes its parameter, although neither text has `x'`.
    const primed = this.#primes.operandsOf(expression);
    for (const part of parts(expression)) {
      const { state, next } = this.in(part, instance, open);
      reads = both(reads, { state, next: next || (state && primed.includes(part)) });
    }
    if (!builtinIn(expression).spansStates) return reads;
    // A prime moves the reads to the next state. UNCHANGED and the others compare both states.
    if (formOf(expression) === "prime")
      // An operand that already counts as reading both states keeps both.
      return { state: reads.next && reads.state, next: reads.state || reads.next };
    return { state: true, next: true };
  }

  /**
   * An instantiated definition reads what is substituted for the declarations that it uses. With a
   * prime or an UNCHANGED anywhere, it counts as reading both states.
   */
  #instantiatedReads(
    expression: Expression & { kind: "instantiated" },
    instance: InstanceScope | null,
    open: Set<string>,
  ): Reads {
    const named = this.#definitions.declarationsOf(this.#definitions.referencesIn(expression.body));
    let reads = NOTHING;
    for (const { declaration, argument } of expression.substitutions) {
      if (named.has(declaration)) reads = both(reads, this.in(argument, instance, open));
    }
    if (this.#definitions.hasPrime(expression.body)) return { state: true, next: true };
    const readsAnyway = this.#definitions.usesBuiltin(
      expression.body,
      ({ form }) => form === "enabled" || form === "level",
    );
    return readsAnyway ? both(reads, STATE) : reads;
  }

  #declarationReads(id: Id, instance: InstanceScope | null, open: Set<string>): Reads {
    const substitution = instance?.substitutions.get(id);
    if (substitution !== undefined) {
      const reads = this.in(substitution.argument, substitution.context.instance, open);
      // The whole INSTANCE stands under a prime, which applies to what it substitutes.
      return substitution.context.isPrimed
        ? { state: false, next: reads.state || reads.next }
        : reads;
    }
    const isVariable = this.#definitions.spec.declarations.get(id)?.kind === "variable";
    return isVariable ? STATE : NOTHING;
  }
}
