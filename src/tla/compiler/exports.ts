/** Writes the functions that the caller of a compiled spec can call by name. */
import type { ActionCalls } from "./action-calls.ts";
import { sharedFunction } from "./calls.ts";
import { indent } from "./output.ts";
import { callArguments } from "./parameters.ts";
import { TOP } from "./scope.ts";
import { fromOutside } from "./shapes.ts";
import type { Definition } from "./tree.ts";
import { fieldOf, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/**
 * A JavaScript function of the states that a definition reads, and of its operands.
 *
 * @param operands a record with the types of parameters, by their names
 * @param calls null for a value. Otherwise the definition generates states, and also takes a
 * continuation. It generates initial states if its name ends in Init.
 */
export function exported(
  writer: ExpressionWriter,
  { id, name }: Definition,
  operands: Type,
  calls: ActionCalls | null,
): string {
  const { analysis, output } = writer;
  const definition = analysis.definition(id);
  const names = definition.parameters.map((_, i) => `$${i}`);
  const values = definition.parameters.map((parameter, i) => {
    const { type } = fieldOf(operands, analysis.spec.parameters.get(parameter)?.name ?? "");
    return fromOutside(writer, `$${i}`, type);
  });
  const { js, types } = callArguments(writer, definition, values);
  if (calls === null) {
    const { name: called, states } = sharedFunction(writer, definition, TOP, types);
    return output.arrow([...states, ...names], () => `${called}(${[...states, ...js].join(", ")})`);
  }
  const isInitial = name.endsWith("Init");
  const called = calls.sharedFunction(definition, { ...TOP, isInitial }, types);
  const states = isInitial ? ["now"] : ["now", "after"];
  const startsFromCopy = writer.startsFromCopy && !isInitial;
  const passedStates = startsFromCopy ? ["now", `${loadFunction(writer)}(now, after)`] : states;
  const given = [...passedStates, ...js, "then"];
  return output.arrow([...states, ...names, "then"], () => `${called}(${given.join(", ")})`);
}

/** The name of the function that copies `now` into `after`, and returns `after`. */
function loadFunction({ analysis, output }: ExpressionWriter): string {
  return output.shared("load", "load", (name) => {
    const lines = analysis.variables.map((each) => `after.${each} = now.${each};`);
    return output.declaration(
      name,
      ["now", "after"],
      indent([...lines, "return after;"].join("\n")),
    );
  });
}
