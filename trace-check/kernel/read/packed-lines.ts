/** Keeps the lines of a wire trace as integers. As objects, they need ten times the memory. */
import { isSame, NONE } from "./json.ts";
import type { Entry } from "./read-entry.ts";
import { type Applied, type Line, NO_STATE } from "./read-line.ts";
import { KINDS, type Kind, type Message } from "./read-message.ts";

export class PackedLines {
  /** How many sends and receipts the lines have. */
  messages = 0;
  /** The ids of the requests that a chaos test reports as rejected. `read` leaves those out. */
  readonly refused = new Set<unknown>();
  /** A natural number stands for itself. Any other number is the complement of a place in `#others`. */
  #numbers = new Uint8Array(4096);
  readonly #others: unknown[] = [undefined, false, true];
  /** By the position of a line: where its numbers begin. */
  readonly #starts: number[] = [];
  /** By index: the place in `#others` of the entry that a message has carried last. */
  readonly #entries = new Map<number, number>();
  #end = 0;
  #next = 0;

  get length(): number {
    return this.#starts.length;
  }

  has(position: unknown): boolean {
    return typeof position === "number" && position in this.#starts;
  }

  add(section: number, number: number, line: Line): void {
    const { received, sent, applied } = line;
    this.#starts.push(this.#end);
    this.messages += received.length + sent.length;
    this.#put(section).#put(number).#put(line.server).#put(line.seq);
    this.#put(line.isInitial).#put(line.isRestart).#put(line.storedTerm).#put(received.length);
    for (const message of received) this.#putMessage(message);
    this.#put(sent.length);
    for (const message of sent) this.#putMessage(message);
    this.#put(line.planned).#put(applied?.length);
    for (const { index, value, stateDigest } of applied ?? NONE) {
      const entry = this.#others[this.#entries.get(index as number) ?? 0] as Entry | undefined;
      const isCommand = value && isSame(value, entry?.command);
      this.#put(index)
        .#put(isCommand ? entry?.command : value)
        .#put(stateDigest);
    }
  }

  locate(position: number): readonly [section: number, line: number] {
    this.#next = this.#starts[position] as number;
    return [this.#get(), this.#get()];
  }

  read(position: number): Line {
    this.#next = this.#starts[position] as number;
    // The first two numbers are its place.
    this.#get();
    this.#get();
    return {
      server: this.#get(),
      seq: this.#get(),
      isInitial: this.#get(),
      isRestart: this.#get(),
      storedTerm: this.#get(),
      received: this.#getList(this.#getMessage) ?? NONE,
      sent: this.#getList(this.#getMessage) ?? NONE,
      state: NO_STATE,
      planned: this.#getPlanned(),
      applied: this.#getList(this.#getApplied),
      asked: NONE,
      answered: NONE,
    };
  }

  #putMessage(it: Message): void {
    this.#put(KINDS.indexOf(it.kind)).#put(it.from).#put(it.to).#put(it.term).#put(it.id);
    this.#put(it.isPositive).#put(it.index).#put(it.indexTerm).#put(it.leaderCommit);
    this.#put(it.count).#put(it.entries?.length);
    let index = it.index ?? 0;
    for (const entry of it.entries ?? NONE) {
      // Many messages carry the same entry, and one copy is enough.
      const known = this.#others[this.#entries.get(++index) ?? 0] as Entry | undefined;
      if (!isSame(known?.raw, entry.raw)) this.#entries.set(index, this.#others.push(entry) - 1);
      this.#putNumber(~(this.#entries.get(index) as number));
    }
    this.#put(it.isDone).#put(it.configuration).#put(it.commit).#put(it.rest).#put(it.values);
    this.#put(it.logEnd).#put(it.isAboutVote);
  }

  #getMessage(): Message {
    return {
      kind: KINDS[this.#get<number>()] as Kind,
      from: this.#get(),
      to: this.#get(),
      term: this.#get(),
      id: this.#get(),
      isPositive: this.#get(),
      index: this.#get(),
      indexTerm: this.#get(),
      leaderCommit: this.#get(),
      count: this.#get(),
      entries: this.#getList(this.#get<Entry>),
      isDone: this.#get(),
      configuration: this.#get(),
      commit: this.#get(),
      rest: this.#get(),
      values: this.#get(),
      logEnd: this.#get(),
      isAboutVote: this.#get(),
    };
  }

  #getPlanned(): Line["planned"] {
    const planned = this.#get<Line["planned"]>();
    return planned && this.refused.has(planned.id) ? undefined : planned;
  }

  #getApplied(): Applied {
    return { index: this.#get(), value: this.#get(), stateDigest: this.#get() };
  }

  #getList<Item>(getItem: (this: this) => Item): readonly Item[] | undefined {
    const length = this.#get<number | undefined>();
    if (!length) return length === 0 ? NONE : undefined;
    const items = [getItem.call(this)];
    while (items.length < length) items.push(getItem.call(this));
    return items;
  }

  #put(value: unknown): this {
    if (typeof value === "number" && (value & 0x7fffffff) === value) this.#putNumber(value);
    else if (value === undefined) this.#putNumber(~0);
    else if (typeof value === "boolean") this.#putNumber(value ? ~2 : ~1);
    else this.#putNumber(~(this.#others.push(value) - 1));
    return this;
  }

  /** Most numbers are small. So each takes bytes of 7 bits, the lowest first, and bit 0 is its sign. */
  #putNumber(number: number): void {
    if (this.#end + 5 > this.#numbers.length) this.#grow();
    let rest = ((number << 1) ^ (number >> 31)) >>> 0;
    for (; rest >= 128; rest >>>= 7) this.#numbers[this.#end++] = rest | 128;
    this.#numbers[this.#end++] = rest;
  }

  #grow(): void {
    const full = this.#numbers;
    this.#numbers = new Uint8Array(2 * full.length);
    this.#numbers.set(full);
  }

  #get<Value>(): Value {
    let byte = this.#numbers[this.#next++] as number;
    let bits = byte & 127;
    for (let shift = 7; byte >= 128; shift += 7) {
      byte = this.#numbers[this.#next++] as number;
      bits |= (byte & 127) << shift;
    }
    return (bits & 1 ? this.#others[bits >>> 1] : bits >>> 1) as Value;
  }
}
