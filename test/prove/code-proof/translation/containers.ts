/** Random states of PackedEntries, and a world in which the unknowns of its proof have their values. */
import { countWithin, type Entry } from "../../../../src/core/index.ts";
import type { Sort, Term } from "../../../../src/prove/code-proof/logic.ts";
import type { Sources } from "../../../../src/prove/code-proof/source.ts";
import { type Probe, RealCore } from "../../../../src/prove/code-replay/real-core.ts";
import type { Datum } from "../../../../src/prove/code-replay/world.ts";
import {
  bytesIn,
  capacityOf,
  entryIn,
  type Page,
  pack,
} from "../../../../src/server/host/pages.ts";
import type { Random } from "../../../../src/support/random.ts";
import { OpenWorld } from "./open-world.ts";

/** Stands for a real page, in the form that the proof gives to a page. */
interface Handle {
  readonly $numberOfPage: number;
}

/** The private fields of a PackedEntries, as `RealCore` names them. */
export interface OpenContainer {
  $pages: Handle[];
  $dropped: number;
  $unpacked: Entry[];
  $spare: Handle[];
  $spareBytes: number;
}

/** `RealCore` calls only functions. */
const CALL = `
function call(container, name, args) {
  if (name === "constructor") return new PackedEntries();
  return name === "length" ? container.length : container[name](...args);
}`;

/** It makes a page too large for most spare ones. */
const LONG_COMMAND = "x".repeat(20_000);

export function randomEntry(random: Random, isLong = false): Entry {
  return { term: random.below(9), command: isLong ? LONG_COMMAND : random.pick(["x", "yz", null]) };
}

/** A source of PackedEntries that runs with the real pages.ts. */
export class RealContainer {
  readonly core: RealCore;
  /** All pages since the last `randomState`. As in the proof, a new one has a negative number. */
  readonly #pages = new Map<number, Page>();

  constructor(sources: Sources, probe?: Probe) {
    const pageOf = (handle: Handle) => this.#pages.get(handle.$numberOfPage) as Page;
    const pages = {
      entryIn: (handle: Handle, position: number) => entryIn(pageOf(handle), position),
      bytesIn: (handle: Handle, position: number) => bytesIn(pageOf(handle), position),
      capacityOf: (handle: Handle) => capacityOf(pageOf(handle)),
      pack: (entries: Entry[], spare: Handle | undefined) => {
        const page = pack(entries, spare && pageOf(spare));
        return spare && page === pageOf(spare) ? spare : this.#add(-1, page);
      },
    };
    const withCall = new Map([...sources].map(([name, text]) => [name, text + CALL]));
    const imports = { "./pages.ts": pages, "../../core/index.ts": { countWithin } };
    this.core = new RealCore(withCall, probe, imports);
  }

  #add($numberOfPage: number, page: Page): Handle {
    this.#pages.set($numberOfPage, page);
    return { $numberOfPage };
  }

  /** A state that keeps the invariant, with `size` entries in a page. */
  randomState(random: Random, size: number): OpenContainer {
    const entries = (length: number) => {
      const long = random.happens(250) ? random.below(size) : -1;
      return Array.from({ length }, (_, k) => randomEntry(random, k === long));
    };
    const somePages = () =>
      Array.from({ length: random.below(4) }, () =>
        this.#add(this.#pages.size, pack(entries(size), undefined)),
      );
    this.#pages.clear();
    const [$spare, $pages] = [somePages(), somePages()];
    return this.core.instance("PackedEntries", {
      $pages,
      $dropped: $pages.length > 0 ? random.below(size) : 0,
      $unpacked: entries(random.happens(400) ? 3 * size - 1 : random.below(3 * size)),
      $spare,
      // The invariant says nothing of this number. The second is two pages below its limit.
      $spareBytes: random.pick([0, 32 * 1024 * 1023]),
    });
  }

  /** The entries that each page has now, by its number. */
  get contents(): Map<number, Entry[]> {
    const entriesIn = (page: Page) =>
      Array.from({ length: page.offsets.length - 1 }, (_, k) => entryIn(page, k));
    return new Map([...this.#pages].map(([number, page]) => [number, entriesIn(page)]));
  }

  get capacities(): number[] {
    return [...this.#pages.values()].map(capacityOf);
  }
}

/** Gives the unknowns for pages their values. `bind` does so for the rest of a container. */
export class PagedWorld extends OpenWorld {
  readonly #state: OpenContainer;
  readonly #contents: ReadonlyMap<number, Entry[]>;
  readonly #large: readonly number[];

  /** @param large numbers that a choice may need, such as the capacity of a page */
  constructor(
    state: OpenContainer,
    contents: ReadonlyMap<number, Entry[]>,
    large: readonly number[],
    random: Random,
  ) {
    super([], random);
    this.#state = state;
    this.#contents = contents;
    this.#large = [...new Set(large)];
  }

  protected override choose(sort: Sort, random: Random): Datum {
    const isLarge = sort === "Int" && random.happens(500);
    return isLarge ? random.pick(this.#large) : super.choose(sort, random);
  }

  protected override unknown(term: Term, data: readonly Datum[]): Datum {
    const [first = 0, position = 0] = data.map(Number);
    const entries = this.#contents.get(first);
    const values: Record<string, Datum | undefined> = {
      "container.pages": this.#state.$pages[first - 1]?.$numberOfPage,
      "container.spare": this.#state.$spare[first - 1]?.$numberOfPage,
      "page.count": entries?.length,
      "page.term": entries?.[position]?.term,
      "page.command": entries?.[position]?.command,
    };
    const value = values[term.op];
    return value === undefined ? super.unknown(term, data) : value;
  }
}
