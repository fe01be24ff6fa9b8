/** Recognises equal values of TLA+, so that a definition is translated only once for them. */
import { scriptOf } from "../prover/script.ts";
import type { State } from "../prover/states.ts";
import { digest } from "../prover/terms.ts";
import * as V from "../prover/values.ts";
import { type Term, variable } from "./logic.ts";

const known = new WeakMap<V.Value | State, string | undefined>();

/**
 * A digest of all the terms of a value or a state, with all that is known of their symbols.
 * Undefined if it depends on a variable.
 */
export function fingerprintOf(subject: V.Value | State): string | undefined {
  if (!known.has(subject)) {
    known.set(subject, digestOf("kind" in subject ? subject : V.record([...subject])));
  }
  return known.get(subject);
}

/**
 * Walks all parts of a value. A sequence or a function is read at a new variable, which stands for
 * each index. A part that is left out here would let two different values share one translation.
 */
function digestOf(whole: V.Value): string | undefined {
  // `words` gets the structure, and `terms` its leaves in order.
  const words: string[] = [];
  const terms: Term[] = [];
  const bound = new Set<Term>();
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  const add = (value: V.Value): void => {
    words.push(`(${value.kind}`);
    if (value.kind === "term") terms.push(value);
    else if (value.kind === "record") {
      if (value.handle !== undefined) add(value.handle);
      for (const [name, field] of value.fields) {
        words.push(name);
        add(field.present);
        add(field.value);
      }
    } else if (value.kind === "sequence") {
      const index = variable("Int");
      addFor([index], value.length, value.at(index));
    } else if (value.kind === "function") {
      add(value.domain);
      for (const { value: key } of value.domain.parts()) {
        const any = variable(key.kind === "term" ? key.sort : "Int");
        addFor([any], value.at(any));
      }
    } else if (value.kind === "set") {
      words.push(`${value.isServers}`);
      for (const part of value.parts()) addFor(part.vars, part.guard, part.value);
    }
    words.push(")");
  };
  const addFor = (vars: readonly Term[], ...parts: readonly V.Value[]) => {
    for (const each of vars) bound.add(each);
    for (const each of [...vars, ...parts]) add(each);
  };
  add(whole);
  // `scriptOf` renumbers free variables. Two values that differ only in an outer variable would get
  // the same digest.
  if (terms.some(({ free }) => free.some((each) => !bound.has(each)))) return undefined;
  return digest(`${words.join(" ")}\n${scriptOf(terms, [])}`);
}
