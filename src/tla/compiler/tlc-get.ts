/** Compiles the uses of TLCGet that are not calls of the runtime: see ../engine/tlc-get.ts. */
import { atom, type Code, code } from "./code.ts";
import { formOf } from "./operators.ts";
import type { Context } from "./scope.ts";
import { type Application, unsupported } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** With any number of threads, the states are visited as by one worker. */
const SETTINGS: ReadonlyMap<string, Code> = new Map([
  ["mode", atom('"bfs"', "string")],
  ["worker", atom("1", "number")],
]);

/** `TLCGet("level")`, or a field of `TLCGet("config")`. Null for an expression that has no such key. */
export function writeTlcGet(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code | null {
  const { analysis } = writer;
  const { operands, place } = expression;
  const [record, field] = formOf(expression) === "apply" ? operands : [];
  if (record && field?.kind === "string" && analysis.findTlcKey(record) === "config")
    return SETTINGS.get(field.value) ?? unsupported(`TLCGet("config").${field.value}`, place);
  const key = analysis.findTlcKey(expression);
  if (key === null) return null;
  if (key !== "level") return unsupported(`TLCGet("${key}")`, place);
  if (context.isPrimed) return unsupported('TLCGet("level") under a prime', place);
  return code("R.readLevel()", "number");
}
