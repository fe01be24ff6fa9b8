/** How the lines of some traces look before any name has a meaning: their keys. */
import { isObject } from "../../../src/support/unknown.ts";
import type { Fields } from "../files/fields.ts";

/** A program may use its data as keys. So at most this many are kept of each sort. */
const MAX_KEPT = 1000;

/** The keys of the objects at one place of the lines. */
class Keys {
  readonly #ofSome = new Set<string>();
  #ofAll: readonly string[] | undefined;

  has(key: string): boolean {
    return this.#ofSome.has(key);
  }

  add(object: Fields): void {
    const keys = Object.keys(object);
    for (const key of keys) if (this.#ofSome.size < MAX_KEPT) this.#ofSome.add(key);
    this.#ofAll = this.#ofAll?.filter((key) => key in object) ?? keys;
  }

  /** Whether it has each key that all objects have. */
  isComplete(object: Fields): boolean {
    return (this.#ofAll ?? []).every((key) => key in object);
  }

  fits(object: Fields): boolean {
    return this.isComplete(object) && Object.keys(object).every((key) => this.has(key));
  }
}

export class Layout {
  /** The keys of the lines themselves. */
  readonly keys = new Keys();
  /** Those with a text or a number, such as the server and a time. */
  readonly #envelope = new Keys();
  /** By a key of a line, the keys of the objects under it. */
  readonly #innerKeys = new Map<string, Keys>();
  #hasLines = false;

  get isEmpty(): boolean {
    return !this.#hasLines;
  }

  add(line: Fields): void {
    this.#hasLines = true;
    this.keys.add(line);
    const plain = Object.entries(line).filter(([, it]) => /^(string|number)$/.test(typeof it));
    this.#envelope.add(Object.fromEntries(plain));
    for (const [key, object] of listObjects(line)) {
      if (!this.#innerKeys.has(key) && this.#innerKeys.size < MAX_KEPT)
        this.#innerKeys.set(key, new Keys());
      this.#innerKeys.get(key)?.add(object);
    }
  }

  /** Whether a line has the texts and numbers that all lines have. */
  hasEnvelope(line: Fields): boolean {
    return this.#envelope.isComplete(line);
  }

  /** Whether a line has an object, and its keys and those of its objects are as in the lines. */
  fits(line: Fields): boolean {
    if (!this.keys.fits(line)) return false;
    const objects = listObjects(line).filter(([, object]) => Object.keys(object).length > 0);
    return objects.length > 0 && objects.every(([key, it]) => this.#innerKeys.get(key)?.fits(it));
  }
}

function listObjects(line: Fields): (readonly [key: string, object: Fields])[] {
  return Object.entries(line).flatMap(([key, value]) =>
    [value]
      .flat()
      .filter(isObject)
      .map((object) => [key, object] as const),
  );
}
