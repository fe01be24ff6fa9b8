/** Reads values of TLA+ from what z3 has found in a small world. */
import { type Binding, SERVERS, type SmallWorld } from "./small-world.ts";
import { int, type Term, variable } from "./terms.ts";
import { SERVER, type Value } from "./values.ts";

/** z3's value of each text that was asked for. */
export type Answers = ReadonlyMap<string, string>;

/** Gives a value as TLC would print it. */
export type Reader = (answers: Answers) => string;

/** The value that a part of a state should have, unless it matters. */
const PLAIN: Readonly<Record<string, string>> = { Int: "0", Bool: "false", Node: "Nil" };

export class SmallValues {
  /** The texts whose values the readers need, each with its plainest value, if it has one. */
  readonly asked = new Map<string, string | undefined>();
  readonly #world: SmallWorld;

  constructor(world: SmallWorld) {
    this.#world = world;
  }

  read(value: Value, binding: Binding = new Map()): Reader {
    switch (value.kind) {
      case "nothing":
        return () => "0";
      case "term":
        return this.#readTerm(value, binding);
      case "record": {
        const fields = [...value.fields].map(([name, field]) => {
          const inner = this.read(field.value, binding);
          return this.#readIf(field.present, binding, (answers) => `${name} |-> ${inner(answers)}`);
        });
        return (answers) => `[${fields.flatMap((each) => each(answers)).join(", ")}]`;
      }
      case "set": {
        const elements = value
          .parts()
          .flatMap((part) =>
            this.#world
              .listBindings(part.vars, binding)
              .map((each) => this.#readIf(part.guard, each, this.read(part.value, each))),
          );
        return (answers) =>
          `{${[...new Set(elements.flatMap((each) => each(answers)))].join(", ")}}`;
      }
      case "sequence": {
        const length = this.#readTerm(value.length, binding);
        const items = this.#world
          .listValues("Int")
          .map((_, at) => this.read(value.at(int(at + 1)), binding));
        return (answers) =>
          `<<${items
            .slice(0, Number(length(answers)))
            .map((each) => each(answers))
            .join(", ")}>>`;
      }
      case "function": {
        const key = variable(value.domain.parts()[0]?.vars[0]?.sort ?? "Int");
        const all = value.domain === SERVER ? SERVERS : this.#world.listValues(key.sort);
        const keys = key.sort === "Int" ? all.slice(0, -1) : all;
        const part = value.at(key);
        const pairs = keys.map(
          (each) => [each, this.read(part, new Map(binding).set(key, each))] as const,
        );
        return (answers) =>
          `(${pairs.map(([each, at]) => `${each} :> ${at(answers)}`).join(" @@ ")})`;
      }
    }
  }

  #readIf(guard: Term, binding: Binding, reader: Reader) {
    const holds = this.#readTerm(guard, binding);
    return (answers: Answers) => (holds(answers) === "TRUE" ? [reader(answers)] : []);
  }

  #readTerm(term: Term, binding: Binding): Reader {
    const text = this.#world.write(term, binding);
    this.asked.set(text, term.op === "v-role.at" ? "text-Follower" : PLAIN[term.sort]);
    return (answers) => {
      const found = answers.get(text) ?? "";
      if (term.sort === "Bool") return found.toUpperCase();
      if (term.sort === "Int") return found.replace(/^\(- (\d+)\)$/, "-$1");
      return term.sort === "Str" ? `"${this.#world.readString(found) ?? found}"` : found;
    };
  }
}
