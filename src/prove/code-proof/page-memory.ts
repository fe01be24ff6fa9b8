/**
 * What the proof trusts of src/server/host/pages.ts: a page gives back the entries that were last
 * packed into it, and `pack` changes only the spare page that it gets, or a new one.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { layoutsOf } from "./core-layout.ts";
import { newObject, reading, writing } from "./heap.ts";
import { type Layout, Memory } from "./layout.ts";
import { and, call, eq, int, ite, le, lt, max, named, not, type Term, ZERO } from "./logic.ts";
import { fail, merge, never, run, split, termOf, unknown, unsupported } from "./machine.ts";
import type { Program } from "./program.ts";
import { digestOfSources } from "./source.ts";
import { describe, native, UNDEFINED, type Value } from "./values.ts";

/** The digest of the pages.ts of which that is trusted. Comments have no part in it. */
const TRUSTED_PAGES = "c9f5d845dd888b282f36a5a5";

/** @throws RefusedError if pages.ts is another one than the trusted one */
export function checkPages(
  text = readFileSync(join(packageFolder(), "src", "server", "host", "pages.ts"), "utf8"),
): void {
  const found = digestOfSources(new Map([["pages.ts", text]]));
  if (found === TRUSTED_PAGES) return;
  throw new RefusedError(
    `src/server/host/pages.ts has changed, and the proof only trusts it. If a page still gives back its entries, set TRUSTED_PAGES in src/prove/code-proof/page-memory.ts to "${found}".`,
  );
}

/** Only the proof knows the number of a page. Code cannot read a private field of another class. */
const NUMBER = "#numberOfPage";

function pageWith(number: Term): Value {
  return { ...newObject([[NUMBER, number]]), isPartial: true, isFrozen: true, isElement: true };
}

/** The number of a page. Two pages are the same exactly if their numbers are. */
export function numberOf(page: Value): Term | undefined {
  if (page.kind === "either") {
    const [a, b] = [numberOf(page.whenTrue), numberOf(page.whenFalse)];
    // An alternative that is not a page is ignored. So a number does not show that a page is there
    // on all paths. A caller that needs that must split the value first, as `#numberOf` does.
    return a && b ? ite(page.condition, a, b) : (a ?? b);
  }
  const number = page.kind === "object" ? page.fields.get(NUMBER) : undefined;
  return number?.kind === "term" ? number : undefined;
}

/**
 * A page that was there before the call. Its number is 0 or more. A new page gets a negative
 * number, so it differs from all of these.
 */
export const PAGE: Layout = {
  make(_, name, args) {
    const number = call(name, "Int", args);
    return pageWith(ite(le(ZERO, number), number, ZERO));
  },
  view: (_, value) => numberOf(value),
};

/** The entries of all pages, by their numbers. */
export interface Contents {
  countIn(page: Term): Term;
  entryIn(page: Term, position: Term): Value;
}

/** The pages of one execution. At first they have any entries. */
export class PageMemory {
  contents: Contents;
  /** Stands for all pages where the machine watches reads and writes, as in a loop. */
  readonly #all = newObject([]);
  #newPages = 0;

  constructor(core: Program) {
    this.contents = {
      countIn: (page) => call("page.count", "Int", [page]),
      entryIn: (page, position) =>
        new Memory(core).make(layoutsOf(core).entry, "page", [page, position]),
    };
  }

  /**
   * `pack` of pages.ts. It may reuse the spare page or make a new one, and the proof covers both.
   */
  pack(entries: Value, spare: Value): Value {
    if (entries.kind !== "array") unsupported(`a page of ${describe(entries)}`);
    writing(this.#all);
    const fresh = int(-++this.#newPages);
    const reused = split(spare, (each) => (each === UNDEFINED ? fresh : this.#numberOf(each)));
    const page = named(ite(unknown("Bool"), termOf("Int", reused), fresh));
    const [{ length, at }, { paths }, old] = [reading(entries), run, this.contents];
    const isPacked = (other: Term) => and(paths, eq(other, page));
    this.contents = {
      countIn: (other) => ite(isPacked(other), length, old.countIn(other)),
      entryIn: (other, position) =>
        merge(isPacked(other), at(position), old.entryIn(other, position)),
    };
    return pageWith(page);
  }

  /** `entryIn` of pages.ts. The position must be proved to be inside the page. */
  entryIn(page: Value, position: Value): Value {
    const [number, index] = [this.#numberOf(page), termOf("Int", position)];
    reading(this.#all);
    never(
      not(and(le(ZERO, index), lt(index, this.contents.countIn(number)))),
      "reads outside of a page",
    );
    return this.contents.entryIn(number, index);
  }

  /** Sizes decide nothing that is proved, so they are left open. */
  bytesIn(page: Value, position: Value): Term {
    // A position that is not a number is unsupported.
    termOf("Int", position);
    return this.capacityOf(page);
  }

  capacityOf(page: Value): Term {
    // This demands that the page is there.
    this.#numberOf(page);
    return max(ZERO, unknown("Int"));
  }

  #numberOf(page: Value): Term {
    const numberOrFail = (each: Value) => numberOf(each) ?? fail("uses a page that is not there");
    return termOf("Int", split(page, numberOrFail));
  }
}

/** What pages.ts exports. `now` gives the pages of the execution that is under way. */
export function exportsOfPages(now: () => PageMemory): Record<string, Value> {
  const exported = (name: "pack" | "entryIn" | "bytesIn" | "capacityOf") =>
    [name, native(([a = UNDEFINED, b = UNDEFINED]) => now()[name](a, b))] as const;
  return Object.fromEntries((["pack", "entryIn", "bytesIn", "capacityOf"] as const).map(exported));
}
