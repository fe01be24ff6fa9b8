/** A program that answers like `z3 -in`, with the z3 of the package z3-solver. */

import { init } from "z3-solver";
import { readLines } from "../../support/lines.ts";

const { Z3, em } = await init();

/**
 * `Z3.eval_smtlib2_string` gives another thread a text on the stack, which may be overwritten before
 * it is read. So the text goes on the heap, and this thread runs z3. A new context for each text
 * makes the answer independent of earlier ones.
 */
function answer(text: string): string {
  const config = Z3.mk_config();
  const context = Z3.mk_context(config);
  const bytes = Buffer.from(`${text}\0`);
  const pointer = em._malloc(bytes.length);
  em.HEAPU8.set(bytes, pointer);
  const output = em.ccall(
    "Z3_eval_smtlib2_string",
    "string",
    ["number", "number"],
    [context, pointer],
  );
  em._free(pointer);
  Z3.del_context(context);
  Z3.del_config(config);
  return output;
}

let text = "";
for await (const line of readLines(process.stdin)) {
  if (line === "(reset)") {
    process.stdout.write(answer(text));
    text = "";
  } else text += `${line}\n`;
}
process.exit(0);
