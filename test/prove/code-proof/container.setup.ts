/** What container.costly.test.ts and its long cases share. */
import { join } from "node:path";
import { expect } from "vitest";
import { readContainer } from "../../../src/prove/code-proof/container.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";

export const core = readSources(join(packageFolder(), "src", "core"));

export function planted(find: string, by: string): Map<string, string> {
  const sources = [...readContainer()];
  for (const [, text] of sources) expect(text.split(find)).toHaveLength(2);
  return new Map(sources.map(([name, text]) => [name, text.replace(find, () => by)]));
}

const RESULT = "it returns what EntryArray returns";
const ENTRIES = "it has the entries of EntryArray";

export const BUGS: [method: string, find: string, by: string, lost: string][] = [
  ["constructor", " #dropped = 0;", " #dropped = 1;", "nothing is dropped without a page"],
  ["length", "* PAGE_ENTRIES - this.#dropped;", "* PAGE_ENTRIES;", RESULT],
  ["at", "if (position >= packed) return", "if (position > packed) return", "never uses a page"],
  ["at", "(position + this.#dropped) % PAGE_ENTRIES", "position % PAGE_ENTRIES", RESULT],
  ["at", "< 0 ? undefined", "< 0 || position === 1000003 ? undefined", RESULT],
  ["slice", "Math.max(0, last - packed))", "last - packed)", RESULT],
  ["slice", "let position = first;", "let position = first + 1;", RESULT],
  ["slice", "Math.max(0, length + position)", "0", RESULT],
  [
    "slice",
    "if (first >= packed) return newest;",
    "if (packed === 0 && first === 0 && last === this.length) return this.#unpacked;",
    "is also the result",
  ],
  ["push", "splice(0, PAGE_ENTRIES), spare", "slice(0, PAGE_ENTRIES), spare", ENTRIES],
  ["push", "splice(0, PAGE_ENTRIES), spare", "splice(0, 255), spare", "each page is full"],
  ["push", "this.#spare.splice(-1)", "this.#spare.slice(-1)", "no spare page is in use"],
  ["push", "PAGE_ENTRIES), spare)", "PAGE_ENTRIES), this.#pages[0])", "no page is used twice"],
  ["truncate", "if (keptPages === 0) this.#dropped = 0;", "", "nothing is dropped without a page"],
  ["truncate", "(length + this.#dropped) /", "(length + this.#dropped + 1) /", ENTRIES],
  ["truncate", "this.#pages.splice(keptPages)", "this.#pages.slice(keptPages)", ENTRIES],
  ["dropFirst", "this.#dropped = dropped % PAGE_ENTRIES;", "this.#dropped = 0;", ENTRIES],
  ["dropFirst", "this.#unpacked.slice(first - packed)", "this.#unpacked.slice(first)", ENTRIES],
  ["dropFirst", "...pages.slice(0, count)", "...this.#pages", "no spare page is in use"],
  ["countWithin", "Math.max(1, position - begin)", "position - begin", "ensures result >= 1"],
  ["countWithin", "position < Math.min(end, packed)) {", "position < packed) {", "a turn keeps"],
];
