/** The constants of a spec. Each is translated only as far as the spec's ASSUMEs justify it. */
import type { Id } from "../../tla/compiler/tree.ts";
import { need } from "./definedness.ts";
import { findOpaqueSet, listOpaqueSets } from "./opaque-sets.ts";
import { anyValue, type Shape, shapeOf, shapeOfSubsets } from "./shapes.ts";
import {
  bodyOf,
  invalid,
  isInProof,
  operand,
  operands,
  type ScopedExpr,
  type Syntax,
} from "./syntax.ts";
import { and, call, not, type Term } from "./terms.ts";
import { COMMAND, NIL, NO_OP, SERVER, setOfSort, type Value } from "./values.ts";

// These texts are compared with those of `textOf`, and an error message shows them too.
const SERVER_ASSUMPTIONS = ["IsFiniteSet(Server)", "Nil \\notin Server"];
const COMMAND_ASSUMPTIONS = ["NoOp \\notin Command"];

/** The constants that have their own sort, and the assumptions that each needs. */
const SORTED = new Map<string, { value: Value; requires: readonly string[] }>([
  ["Server", { value: SERVER, requires: SERVER_ASSUMPTIONS }],
  ["Nil", { value: NIL, requires: SERVER_ASSUMPTIONS }],
  ["Command", { value: COMMAND, requires: [] }],
  ["NoOp", { value: NO_OP, requires: COMMAND_ASSUMPTIONS }],
]);

/** The set X of `ASSUME X \subseteq Command`. z3 knows only the shape of its elements. */
const RECORD_COMMANDS = setOfSort("Cmd", (command) =>
  and(COMMAND.has(command), call("isRecord", "Bool", [command])),
);

/** What the ASSUMEs of a spec say. */
export class Constants {
  /** By the id of the constant, of a switch, or of the set of the commands that are records. */
  readonly values = new Map<Id, Value>();
  /** The assumptions that the sorts do not already express. */
  readonly assumptions: ScopedExpr[] = [];
  /** That each switch has the value of its definition. The theorems are about that value. */
  readonly switchesAsDefined: Term[] = [];
  #commandShape: Shape | undefined;

  constructor(syntax: Syntax) {
    const { tree } = syntax;
    const assumed = new Set<string>();
    for (const node of tree.assumptions) {
      if (isInProof(node))
        invalid("A proof must not ASSUME anything: move it to the spec", node.place);
      for (const conjunct of syntax.flattened("\\land", { node, names: new Map() })) {
        const top = syntax.resolved(conjunct);
        const text = textOf(syntax, top);
        if ([...SERVER_ASSUMPTIONS, ...COMMAND_ASSUMPTIONS].includes(text)) assumed.add(text);
        else this.#read(syntax, top);
      }
    }
    const declarations = tree.rootDeclarations.flatMap((id) => tree.declarations.get(id) ?? []);
    for (const { id, name, kind, place } of declarations) {
      if (listOpaqueSets(syntax).has(name)) this.values.set(id, findOpaqueSet(name));
      const sorted = SORTED.get(name);
      if (sorted === undefined || kind !== "constant") continue;
      const missing = sorted.requires.find((text) => !assumed.has(text));
      if (missing !== undefined) invalid(`The prover needs ASSUME ${missing} for ${name}`, place);
      this.values.set(id, sorted.value);
    }
    if (syntax.byName.has("Switches")) this.#openSwitches(syntax);
  }

  /** A switch is defined as TRUE or FALSE. z3 does not learn which, so the proof holds for both. */
  #openSwitches(syntax: Syntax): void {
    for (const { node } of syntax.flattened("$Tuple", bodyOf(syntax.definition("Switches")))) {
      const named = node.kind === "string" ? syntax.byName.get(node.value) : undefined;
      const value = named && syntax.operator({ node: named.body, names: new Map() });
      if (named === undefined || (value !== "TRUE" && value !== "FALSE")) {
        invalid(
          "A switch must be the name, in quotes, of a definition that is TRUE or FALSE",
          node.place,
        );
      }
      const isOn = call(`c-${named.name}`, "Bool");
      // With a value here, `Translator.unfold` no longer opens the definition.
      this.values.set(named.id, isOn);
      this.switchesAsDefined.push(value === "TRUE" ? isOn : not(isOn));
    }
  }

  /**
   * Keeps an ASSUME as a hypothesis. `C \in S` and `C \subseteq S` also give the constant C its
   * shape. `X \subseteq Command` names the commands that are records. Only the first such ASSUME
   * gives a shape, and a later one is only a hypothesis.
   */
  #read(syntax: Syntax, assumption: ScopedExpr): void {
    this.assumptions.push(assumption);
    const operator = syntax.operator(assumption);
    if (operator !== "\\in" && operator !== "\\subseteq") return;
    const [left, right] = [operand(assumption, 0), operand(assumption, 1)];
    const constant = syntax.declared(left);
    const definition = syntax.named(left);
    // A constant with a sort of its own gets its value in the constructor, and needs no shape.
    if (constant?.arity === 0 && !SORTED.has(constant.name) && !this.values.has(constant.id)) {
      const shape = (operator === "\\in" ? shapeOf : shapeOfSubsets)(syntax, right);
      this.values.set(constant.id, anyValue(shape, `c-${constant.name}`));
    } else if (
      definition?.parameters.length === 0 &&
      // The `?` is the definition: see `textOf`.
      textOf(syntax, assumption) === "? \\subseteq Command" &&
      this.#commandShape === undefined
    ) {
      this.#commandShape = shapeOf(syntax, left);
      this.values.set(definition.id, RECORD_COMMANDS);
    }
  }

  /** A command as a record, which it must then be. Any other value stays as it is. */
  asRecord(value: Value): Value {
    if (value.kind !== "term" || value.sort !== "Cmd") return value;
    if (this.#commandShape?.kind !== "record") return value;
    need(RECORD_COMMANDS.has(value));
    return anyValue(this.#commandShape, "Cmd", [value]);
  }
}

/**
 * An operator with its operands, where `?` is an operand that is not a declared name. The ASSUMEs
 * with a special meaning are recognised by this text.
 */
function textOf(syntax: Syntax, expr: ScopedExpr): string {
  const names = operands(expr).map((each) => syntax.declared(each)?.name ?? "?");
  const operator = syntax.operator(expr);
  return names.length === 2 ? names.join(` ${operator} `) : `${operator}(${names.join(", ")})`;
}
