/** Reads the servers and the numbers of a trace, and counts each value that is not compared. */

import { Excuses } from "../assumptions/excuses.ts";
import type { Numbering } from "../certificate.ts";
import { Omitted } from "../missing/omitted.ts";
import { need, reject } from "../verdict.ts";
import { PLACES } from "./canonical.ts";
import { type Ignored, Interpreter } from "./interpreter.ts";
import { countValues, type Fields, hasOnly, NONE, natural } from "./json.ts";
import { MAX_NAMES, type Mapping } from "./mapping.ts";
import { LogEndReader } from "./read-log-end.ts";

type Place = keyof typeof PLACES;

const FIELDS = new Map(Object.entries(PLACES).map(([place, names]) => [place, new Set(names)]));

/** A trace may have any number of names, and a report cannot list them all. */
const MAX_KINDS = 100;
export const MAX_SERVERS = 1000;

export class Reader {
  /** The number of each server, from 1. */
  readonly servers = new Map<string, number>();
  /** Whether a new name is a further server, which is not a voter. */
  addsServers = false;
  firstIndex: 0 | 1 | undefined;
  /** Whether the header gives the lines `stored` a meaning. */
  readsWrites = false;
  readonly numbering: Numbering;
  readonly omitted: Omitted;
  readonly logEnds: LogEndReader;
  readonly unread = new Map<string, number>();
  readonly excuses: Excuses;
  readonly mapping: Mapping;
  readonly #hasMinusOne = { positions: false, progress: false };

  constructor(
    mapping: Mapping,
    { positions, progress, logFrom, hasPlaceholder, uncounted = [], omitted = [] }: Numbering,
    place = { file: "", line: 0 },
  ) {
    const isKnown = [positions, progress, Math.abs(logFrom)].every((it) => it === 0 || it === 1);
    need(isKnown && typeof logFrom === "number", "the certificate has an unknown numbering");
    need(
      uncounted.every((index, at) => natural(index, "an index") > (uncounted[at - 1] ?? 0)),
      "the uncounted entries are not in rising order",
    );
    this.mapping = mapping;
    this.excuses = new Excuses(place);
    this.logEnds = new LogEndReader(mapping);
    this.omitted = new Omitted(omitted, positions);
    this.numbering = {
      positions,
      progress,
      logFrom,
      hasPlaceholder: hasPlaceholder === true,
      uncounted,
    };
  }

  /** Counts the values of something that is not compared. */
  leaveUnread(kind: string, value: unknown): void {
    if (value === undefined) return;
    const count = countValues(value);
    if (count === 0) return;
    const key = this.unread.has(kind) || this.unread.size < MAX_KINDS ? kind : "other kinds";
    this.unread.set(key, (this.unread.get(key) ?? 0) + count);
  }

  /** Counts what the mapping has left out of a line. */
  leaveIgnored(ignored: readonly Ignored[] | undefined): void {
    if (ignored === undefined) return;
    for (const [place, path, value] of ignored)
      this.leaveUnread(`the field ${path.join(".")} of the ${place}`, value);
  }

  /** The fields of an object that the format does not have. Undefined if there are none. */
  findOthers(place: Place, value: Fields): Fields | undefined {
    const names = FIELDS.get(place) as ReadonlySet<string>;
    if (hasOnly(value, names)) return undefined;
    return Object.fromEntries(Object.entries(value).filter(([key]) => !names.has(key)));
  }

  /** An applied value that is not its entry's command may be a part of that entry, as it is logged. */
  asEntry(value: Fields): Fields {
    return new Interpreter(this.mapping, false).readEntry(value);
  }

  server(name: string): number {
    const known = this.servers.get(name);
    if (known === undefined && !this.addsServers) reject(`${name} is not a server`);
    return known ?? this.addServer(name);
  }

  /** Each server once, in ascending order. */
  serverSet(names: readonly string[] = NONE): readonly number[] {
    return [...new Set(names.map((name) => this.server(name)))].sort((a, b) => a - b);
  }

  addServer(name: string): number {
    need(this.servers.size < MAX_SERVERS, `there are more than ${MAX_SERVERS} servers`);
    return this.servers.set(name, this.servers.size + 1).size;
  }

  /** The header's `firstIndex`. With 0, it says as much as a -1 in each kind of index. */
  declare(firstIndex: 0 | 1 | undefined): void {
    this.firstIndex = firstIndex;
    if (firstIndex === 0) this.#hasMinusOne.positions = this.#hasMinusOne.progress = true;
  }

  get hasMinusOne(): boolean {
    return this.#hasMinusOne.positions || this.#hasMinusOne.progress;
  }

  /** The index of an entry, counted from 1. In any numbering, -1 stands for no entry. */
  position(value: number | undefined): number | undefined {
    if (value === -1) this.#hasMinusOne.positions = true;
    return value === -1 ? 0 : this.#shift(value, this.numbering.positions);
  }

  /** How many entries are committed or applied. A -1 means that the trace counts from 0, unless its header denies that. */
  progress(value: number | undefined): number | undefined {
    if (value === -1 && this.firstIndex === 1) return 0;
    if (value === -1) this.#hasMinusOne.progress = true;
    return this.#shift(value, this.numbering.progress);
  }

  #shift(index: number | undefined, by: number): number | undefined {
    return index === undefined ? undefined : natural(this.omitted.read(index) + by, "an index");
  }

  /**
   * A shift needs a -1 in the trace. Otherwise a certificate could move every commit by one. A late
   * or resumed trace may have no empty log. There all indexes may be shifted alike.
   */
  finish({ mayHideNumbering }: { mayHideNumbering: boolean }): void {
    need(!this.mapping.isFull, `the trace has more than ${MAX_NAMES} unknown names`);
    need(
      this.firstIndex === undefined || this.firstIndex + this.numbering.positions === 1,
      "the certificate does not count from the header's firstIndex",
    );
    if (mayHideNumbering && this.numbering.positions === this.numbering.progress) return;
    for (const kind of ["positions", "progress"] as const)
      need(
        this.numbering[kind] === 0 || this.#hasMinusOne[kind],
        "no line counts from 0, as the certificate does",
      );
  }
}

/** The log index of an applied command, whose logged number skips the uncounted entries. */
export function indexOfApplied(number: number, uncounted: readonly number[] = []): number {
  return uncounted.reduce((index, each) => (each <= index ? index + 1 : index), number);
}
