/** Finds `f[x]' = e`. It is correct TLA+, but gives `f` no next value, so an engine fails on it. */

import type { ErrorFacts } from "../engine/errors.ts";
import { MistakeError, UnreadError } from "./mistake.ts";
import type { ModuleTexts } from "./modules.ts";
import { type Token, tokensOf } from "./tokens.ts";

/** How far after the variable's name the `=` is looked for, in tokens. */
const MAX_TOKENS_AHEAD = 40;

/** The mistake behind an engine's error. Null if the error has another cause. */
export function primedPartIn(
  { reason }: ErrorFacts,
  modules: readonly string[],
  textOf: ModuleTexts,
): MistakeError | null {
  if (reason?.code !== "unassignedVariable") return null;
  const name = reason.name.replace(/'$/, "");
  // The error gives only the name. So this reports the first such assignment, which may be in
  // another action than the one that failed.
  for (const module of modules) {
    const tokens = readableTokens(module, textOf(module) ?? "");
    for (const [i, { text, place }] of tokens.entries()) {
      const path = text === name ? primedPath(tokens.slice(i + 1, i + MAX_TOKENS_AHEAD)) : null;
      if (path === null) continue;
      const advice = `Write ${name}' = [${name} EXCEPT !${path} = …].`;
      return new MistakeError(place, `This gives only a part of ${name} its next value.`, advice);
    }
  }
  return null;
}

function readableTokens(module: string, text: string): readonly Token[] {
  try {
    return tokensOf(module, text);
  } catch (error) {
    if (error instanceof MistakeError || error instanceof UnreadError) return [];
    throw error;
  }
}

/** The `[s]` of `[s]' =` or of `'[s] =`. */
function primedPath(tokens: readonly Token[]): string | null {
  const text = tokens.map((token) => token.text).join("");
  const [, before, path = null, after] = /^('?)((?:\[[^=]*?\]|\.\w+)+)('?)=/.exec(text) ?? [];
  // Exactly one prime must stand before or after the path. Without a match, both are undefined.
  return before === after ? null : path;
}
