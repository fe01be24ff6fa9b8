import { countWithin, type Entries, type Entry } from "../../core/index.ts";
import { bytesIn, capacityOf, entryIn, type Page, pack } from "./pages.ts";

/** How many entries are packed together. */
const PAGE_ENTRIES = 256;

/**
 * The limit of the newest entries that stay objects, while they are sent, persisted and executed.
 */
const MAX_UNPACKED_ENTRIES = 3 * PAGE_ENTRIES;

/** The limit of the total size of the pages that are kept for reuse. */
const MAX_SPARE_BYTES = 32 * 1024 * 1024;

/**
 * The entries of a log. Only the newest are objects. The others are needed only for slow followers,
 * and are kept as bytes outside the heap, where the garbage collector neither copies nor visits
 * them. As objects they would be most of the live heap of a busy leader.
 *
 * `lockstep prove Code` proves that each method does what that of `EntryArray` does. The comments
 * of the fields are its invariant: see `src/prove/code-proof/container.ts`.
 */
export class PackedEntries implements Entries {
  /** The oldest entries, PAGE_ENTRIES in each page. */
  readonly #pages: Page[] = [];
  /** The dropped entries at the start of the first page: fewer than it has, and 0 without one. */
  #dropped = 0;
  /** The entries after those of the pages. */
  #unpacked: Entry[] = [];
  /** Pages for reuse. No page is here or in `#pages` twice, or in both. */
  readonly #spare: Page[] = [];
  #spareBytes = 0;

  get length(): number {
    return this.#packed + this.#unpacked.length;
  }

  at(position: number): Entry | undefined {
    const packed = this.#packed;
    if (position >= packed) return this.#unpacked[position - packed];
    return position < 0 ? undefined : this.#unpack(position);
  }

  slice(begin: number, end: number): Entry[] {
    const packed = this.#packed;
    const first = this.#clamped(begin);
    const last = this.#clamped(end);
    const newest = this.#unpacked.slice(Math.max(0, first - packed), Math.max(0, last - packed));
    if (first >= packed) return newest;
    const entries: Entry[] = [];
    for (let position = first; position < Math.min(last, packed); position++) {
      entries.push(this.#unpack(position));
    }
    entries.push(...newest);
    return entries;
  }

  push(entry: Entry): void {
    this.#unpacked.push(entry);
    if (this.#unpacked.length >= MAX_UNPACKED_ENTRIES) this.#packOldest();
  }

  truncate(length: number): void {
    const packed = this.#packed;
    if (length >= packed) {
      this.#unpacked.length = length - packed;
      return;
    }
    const keptPages = Math.floor((length + this.#dropped) / PAGE_ENTRIES);
    // The remaining entries of the truncated page become objects again.
    this.#unpacked = this.slice(Math.max(0, keptPages * PAGE_ENTRIES - this.#dropped), length);
    this.#keepAsSpare(this.#pages.splice(keptPages));
    if (keptPages === 0) this.#dropped = 0;
  }

  dropFirst(count: number): void {
    const packed = this.#packed;
    const first = this.#clamped(count);
    const dropped = this.#dropped + Math.min(first, packed);
    this.#keepAsSpare(this.#pages.splice(0, Math.floor(dropped / PAGE_ENTRIES)));
    this.#dropped = dropped % PAGE_ENTRIES;
    if (first > packed) this.#unpacked = this.#unpacked.slice(first - packed);
  }

  /** Uses the byte sizes of packed entries, so that none has to be decoded. */
  countWithin(begin: number, end: number, characters: number): number {
    const packed = this.#packed;
    if (begin < 0 || begin >= packed) {
      return countWithin(this.#unpacked, begin - packed, end - packed, characters);
    }
    let position = begin;
    let left = characters;
    // @invariant begin <= position && (position <= end || position === begin)
    while (position < Math.min(end, packed)) {
      left -= bytesIn(this.#pageOf(position), this.#placeInPage(position));
      if (left < 0) break;
      position++;
    }
    return Math.max(1, position - begin);
  }

  /** The number of entries in the pages, without the dropped ones. */
  get #packed(): number {
    return this.#pages.length * PAGE_ENTRIES - this.#dropped;
  }

  /** A position as `slice` of an array reads it: a negative one counts from the end. */
  #clamped(position: number): number {
    const { length } = this;
    return position < 0 ? Math.max(0, length + position) : Math.min(position, length);
  }

  #packOldest(): void {
    const [spare] = this.#spare.splice(-1);
    if (spare !== undefined) this.#spareBytes -= capacityOf(spare);
    this.#pages.push(pack(this.#unpacked.splice(0, PAGE_ENTRIES), spare));
  }

  #keepAsSpare(pages: readonly Page[]): void {
    let count = 0;
    let bytes = this.#spareBytes;
    // @invariant count >= 0
    for (const page of pages) {
      if (bytes + capacityOf(page) > MAX_SPARE_BYTES) break;
      bytes += capacityOf(page);
      count++;
    }
    this.#spareBytes = bytes;
    this.#spare.push(...pages.slice(0, count));
  }

  #unpack(position: number): Entry {
    return entryIn(this.#pageOf(position), this.#placeInPage(position));
  }

  #pageOf(position: number): Page {
    return this.#pages[Math.floor((position + this.#dropped) / PAGE_ENTRIES)] as Page;
  }

  #placeInPage(position: number): number {
    return (position + this.#dropped) % PAGE_ENTRIES;
  }
}
