import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Mutation } from "./mutations.ts";

type By<Value> = Readonly<Record<string, Value>>;

/** Why the program gives the same results with a mutation: by its `file`, its `code` and `what` it is. */
export const EXPLAINED: By<By<By<string>>> = JSON.parse(
  readFileSync(join(import.meta.dirname, "explained.json"), "utf8"),
);

/** Why nobody can find a mutation; undefined where somebody should. */
export function whyNobodyFinds({ file, code, what }: Mutation): string | undefined {
  return EXPLAINED[file]?.[code]?.[what];
}
