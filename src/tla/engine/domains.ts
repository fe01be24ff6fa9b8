/**
 * Domains of functions. Equal domains of sequences, or of records, are the same object for as long as
 * the process runs. There is no end to the other domains, such as those of bags. They are the same
 * object only within one *era*, so compare them with `isSameDomain` of compare.ts.
 */
import { find, hasKeys } from "./compare.ts";
import { hashLane } from "./hash.ts";
import { Domain, type Value } from "./values.ts";

/** 1..size: the domain of a sequence. */
export class TupleDomain extends Domain {
  readonly kind = "tuple";
  readonly size: number;

  constructor(size: number) {
    super();
    this.size = size;
  }

  position(key: Value): number {
    if (typeof key !== "number") return -1;
    return key >= 1 && key <= this.size ? key - 1 : -1;
  }

  key(position: number): Value {
    return position + 1;
  }
}

/** A domain that holds its keys. */
abstract class ListedDomain extends Domain {
  readonly size: number;
  protected readonly list: readonly Value[];

  constructor(keys: readonly Value[]) {
    super();
    this.list = keys;
    this.size = keys.length;
  }

  key(position: number): Value {
    const key = this.list[position];
    if (key === undefined) throw new RangeError(`no key at ${position}`);
    return key;
  }

  override keys(): readonly Value[] {
    return this.list;
  }
}

/** Up to this many keys, a linear search is faster than a map. */
const FEW_KEYS = 8;

/** A domain of values that are found by identity: strings, numbers, booleans, model values. */
class SimpleDomain extends ListedDomain {
  readonly kind: Domain["kind"];
  readonly #positions = new Map<Value, number>();
  /**
   * The last key that was looked up, and its position. One server's step looks up the same key
   * often.
   */
  #lastKey: Value | undefined = undefined;
  #lastPosition = -1;

  constructor(kind: Domain["kind"], keys: readonly Value[]) {
    super(keys);
    this.kind = kind;
    for (let position = 0; position < keys.length; position++) {
      this.#positions.set(this.key(position), position);
    }
  }

  position(key: Value): number {
    if (key !== this.#lastKey) {
      this.#lastPosition = this.#find(key);
      this.#lastKey = key;
    }
    return this.#lastPosition;
  }

  #find(key: Value): number {
    const keys = this.list;
    if (keys.length > FEW_KEYS) return this.#positions.get(key) ?? -1;
    for (let position = 0; position < keys.length; position++) {
      if (keys[position] === key) return position;
    }
    return -1;
  }
}

/** A domain of tuples, records or sets, found by their order. */
class SortedDomain extends ListedDomain {
  readonly kind = "function";

  position(key: Value): number {
    // For a missing key, `find` may give any negative number.
    return Math.max(-1, find(this.list, key));
  }
}

/** In pages, so that one long sequence does not need the domains of all shorter ones. */
const tupleDomains: TupleDomain[][] = [];
const PAGE_BITS = 10;
const PAGE_SIZE = 1 << PAGE_BITS;

/** The domain 1..size; one object for each size. */
export function tupleDomain(size: number): TupleDomain {
  return tupleDomains[size >> PAGE_BITS]?.[size & (PAGE_SIZE - 1)] ?? newTupleDomain(size);
}

/** Makes the domain `1..size`, and the smaller ones of its page. */
function newTupleDomain(size: number): TupleDomain {
  // This is true of a negative number and of a fraction.
  if (size >>> 0 !== size) throw new RangeError(`no domain 1..${size}`);
  while (tupleDomains.length <= size >> PAGE_BITS) tupleDomains.push([]);
  const page = tupleDomains[size >> PAGE_BITS] as TupleDomain[];
  const offset = size & (PAGE_SIZE - 1);
  while (page.length <= offset) page.push(new TupleDomain(size - offset + page.length));
  return page[offset] as TupleDomain;
}

/** By the names, both sorted and in each order in which they were given. That saves the sort. */
const recordDomains = new Map<string, Domain>();

/**
 * The domain of a record. The names must be distinct, in any order. Equal domains are the same
 * object.
 */
export function recordDomain(names: readonly string[]): Domain {
  const written = names.join("\0");
  const known = recordDomains.get(written);
  if (known !== undefined) return known;
  const sorted = [...names].sort();
  const id = sorted.join("\0");
  const domain = recordDomains.get(id) ?? new SimpleDomain("record", sorted);
  recordDomains.set(id, domain);
  recordDomains.set(written, domain);
  return domain;
}

/**
 * By a hash of the keys. Different domains may have the same hash. That is usual for two models in
 * one process, because a model value is hashed by its index.
 */
const functionDomains = new Map<number, Domain[]>();

/** An era ends when its domains have so many keys. The table then starts again, empty. */
export const KEYS_OF_ERA = 1 << 19;

const era = { number: 0, keys: 0 };

function countKeys(count: number): void {
  if (era.keys > KEYS_OF_ERA) {
    functionDomains.clear();
    era.number++;
    era.keys = 0;
  }
  era.keys += count;
}

/** The domain with these sorted, distinct keys. */
export function domainOf(keys: readonly Value[]): Domain {
  // This test comes first, so that the empty function is the empty sequence and not a record.
  if (keys.every((key, position) => key === position + 1)) return tupleDomain(keys.length);
  if (keys.every((key) => typeof key === "string")) return recordDomain(keys);
  let hash = keys.length;
  for (const key of keys) hash = (Math.imul(hash, 31) + hashLane(key)) | 0;
  const known = functionDomains.get(hash)?.find((domain) => hasKeys(domain, keys));
  if (known !== undefined) return known;
  countKeys(keys.length);
  const domain = keys.some(isCompound)
    ? new SortedDomain(keys)
    : new SimpleDomain("function", keys);
  domain.era = era.number;
  // The newest comes first, so that a model finds its own domain before those of earlier models.
  functionDomains.set(hash, [domain, ...(functionDomains.get(hash) ?? [])]);
  return domain;
}

/** Whether `===` may miss an equal key. Among objects, only a model value has an `index`. */
function isCompound(key: Value): boolean {
  return typeof key === "object" && !("index" in key);
}
