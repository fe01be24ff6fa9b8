/** The surveys, the rules and the trials of one check all begin at the first line. They share its reading. */

import { TraceFormatError } from "../../../src/trace/error.ts";
import { KEPT_BATCHES, type OnLineError, type ParsedLine, type Section } from "./sections.ts";
import { type Batches, receiveNext, type Work } from "./work.ts";

/** One line may be far larger than a usual batch. */
const KEPT_VALUES = 250_000;

/** How much more the files of one execution may keep. */
export class Room {
  #batches = KEPT_BATCHES;
  #values = KEPT_VALUES;

  get isFull(): boolean {
    return this.#batches <= 0 || this.#values <= 0;
  }

  add(lines: readonly ParsedLine[]): void {
    this.#batches--;
    for (const { values = 1 } of lines) this.#values -= values;
  }
}

/**
 * Reads a section once for all its readers. The first one that goes beyond the room takes the
 * reading with it. From then on, and from an invalid line on, each reader reads for itself.
 */
export class SharedReading {
  readonly #open: Section["read"];
  readonly #room: Room;
  #kept: (readonly ParsedLine[])[] = [];
  #isComplete = false;
  /** The lines after the kept ones. Undefined if they cannot be shared. */
  #rest: Batches<ParsedLine> | undefined;
  /** That of the reader which has taken the rest. */
  #onError: OnLineError | undefined;

  constructor(open: Section["read"], room: Room) {
    this.#open = open;
    this.#room = room;
    this.#rest = this.#readAll();
  }

  /** The same as `Section.read`. */
  *read(onError?: OnLineError): Batches<ParsedLine> {
    let given = 0;
    for (let at = 0; at < this.#kept.length || (yield* this.#keepNext()); at++) {
      const lines = this.#kept[at] as readonly ParsedLine[];
      given += lines.length;
      yield lines;
    }
    if (this.#isComplete) return;
    yield* this.#takeRest(onError) ?? skipLines(this.#open(onError), given);
  }

  /** Frees the lines, and leaves the file's reader to the next section. Reading still works. */
  close(): void {
    this.#takeRest()?.return();
    this.#kept = [];
    this.#isComplete = false;
  }

  *#readAll(): Batches<ParsedLine> {
    yield* this.#open((error) => {
      if (this.#onError === undefined) throw error;
      this.#onError(error);
    });
  }

  /** Whether there is a further batch to share. */
  *#keepNext(): Work<boolean> {
    const rest = this.#rest;
    if (rest === undefined || this.#room.isFull) return false;

    // After an error, it stays undefined.
    this.#rest = undefined;
    try {
      const lines = yield* receiveNext(rest);
      this.#isComplete = lines === null;
      if (lines === null) return false;
      this.#kept.push(lines);
      this.#room.add(lines);
      this.#rest = rest;
      return true;
    } catch (error) {
      // One reader stops at an invalid line, and another skips it. So each must meet it.
      if (error instanceof TraceFormatError) return false;
      throw error;
    }
  }

  #takeRest(onError?: OnLineError): Batches<ParsedLine> | undefined {
    const rest = this.#rest;
    if (rest === undefined) return undefined;
    this.#rest = undefined;
    this.#kept = [];
    this.#onError = onError;
    return rest;
  }
}

/** Does some work on these sections, and parses their first lines only once for it. */
export function* withSharedReading<Result>(
  sections: readonly Section[],
  work: (shared: readonly Section[]) => Work<Result>,
): Work<Result> {
  const room = new Room();
  const readings: SharedReading[] = [];
  const shared = sections.map((section): Section => {
    const reading = new SharedReading(section.read, room);
    readings.push(reading);
    return { ...section, read: (onError) => reading.read(onError) };
  });
  try {
    return yield* work(shared);
  } finally {
    for (const reading of readings) reading.close();
  }
}

function* skipLines(batches: Batches<ParsedLine>, count: number): Batches<ParsedLine> {
  let left = count;
  for (const batch of batches) {
    if (left <= 0 || batch instanceof Promise) yield batch;
    else {
      if (batch.length > left) yield batch.slice(left);
      left -= batch.length;
    }
  }
}
