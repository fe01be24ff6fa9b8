/** Certifies a wire trace, or a handler trace that has only messages. */
import { withCommas } from "../../../src/support/counted.ts";
import { collectGarbage, requireHeap } from "../../../src/support/heap.ts";
import { errorText } from "../../../src/support/unknown.ts";
import type { Numbering, Reading, Start } from "../../kernel/certificate.ts";
import type { NotCertified } from "../../kernel/verdict.ts";
import type { Kernel } from "../../kernel/verify.ts";
import type { Section } from "../../read/files/sections.ts";
import {
  type Certification,
  createKernel,
  Feed,
  LONG_TRACE,
  type OnStage,
  rejectAtHeader,
} from "../feed.ts";
import { searchWire } from "./search.ts";
import { Stuck } from "./stuck.ts";

/** How the rules have read a trace. Its indexes are as the trace numbers them. */
export type RulesReading = Pick<Numbering, "uncounted">;

export interface WireCertifierOptions {
  readonly onStage?: OnStage | undefined;
  /** How many lines the first search explains at a time. */
  readonly period?: number | undefined;
}

const WINDOW = 256;
const SEARCH_BYTES_PER_LINE = 700;

const shiftBy = (positions: number, progress: number): Numbering => ({
  positions,
  progress,
  logFrom: 0,
  hasPlaceholder: false,
});
const FROM_ONE = shiftBy(0, 0);

export class WireCertifier {
  /** If the rules read these, most traces need no other reading. */
  readonly sections: readonly Section[];
  readonly #source: readonly Section[];
  readonly #options: WireCertifierOptions;
  #reading: Reading = { isWire: true, otherServers: [], numbering: FROM_ONE };
  #kernel!: Kernel;
  #feed!: Feed;

  constructor(sections: readonly Section[], options: WireCertifierOptions = {}) {
    this.#source = sections;
    this.#options = options;
    this.sections = this.#prepare();
  }

  /** The verdict of the first numbering that is certified, or of the one that gets furthest. */
  async certify({ uncounted = [] }: RulesReading = {}): Promise<Certification> {
    try {
      if (!this.#feed.isComplete) await this.#readAgain();
      // A log that counts from 0 is empty at -1.
      const hasMinusOne = this.#kernel.lines?.reader.hasMinusOne;
      const numberings = hasMinusOne ? [shiftBy(1, 1), shiftBy(1, 0), FROM_ONE] : [FROM_ONE];
      let isFresh = true;
      // A search that has forgotten lines may miss a certificate. So the last one keeps them all.
      for (let window = this.#options.period ?? WINDOW; ; window *= 32) {
        const isLast = window >= this.#feed.count;
        let furthest: NotCertified | undefined;
        for (const each of numberings) {
          const shifted = uncounted.map((index) => index + each.positions);
          const numbering = shifted.length > 0 ? { ...each, uncounted: shifted } : each;
          if (!isFresh || numbering !== FROM_ONE) await this.#readAgain({ numbering });
          isFresh = false;
          const { verdict, certificate } = this.#search(isLast ? Number.POSITIVE_INFINITY : window);
          if (verdict.isCertified) return { verdict, certificate };
          if (furthest === undefined || verdict.line > furthest.line) furthest = verdict;
        }
        if (isLast) return { verdict: furthest as NotCertified, certificate: null };
      }
    } catch (error) {
      // No rule is broken. So whatever stops the search costs only the certificate.
      return { verdict: rejectAtHeader(this.#source, errorText(error)), certificate: null };
    }
  }

  #prepare(): readonly Section[] {
    this.#kernel = createKernel(this.#source, this.#reading);
    this.#feed = new Feed(
      this.#source,
      (...batch) => this.#kernel.add(...batch),
      this.#options.onStage,
    );
    return this.#feed.sections;
  }

  async #readAgain(changes: Partial<Reading> = {}): Promise<void> {
    this.#reading = { ...this.#reading, ...changes };
    for (const section of this.#prepare()) for await (const _ of section.read());
  }

  #search(window: number): Certification {
    const [kernel, feed] = [this.#kernel, this.#feed];
    const { lines, rejection } = kernel;
    if (rejection !== undefined) return { verdict: rejection, certificate: null };
    const { count } = feed;
    const onStage = count >= LONG_TRACE ? this.#options.onStage : undefined;
    // The facts of the rules are garbage now, and so is an earlier search.
    if (count >= 4 * LONG_TRACE) collectGarbage();
    requireHeap(SEARCH_BYTES_PER_LINE * Math.min(count, window));
    onStage?.(() => `looking for the steps behind ${withCommas(count)} lines`);
    let start!: Start;
    let done = 0;
    try {
      for (const part of searchWire(lines, window)) {
        start = part.start;
        kernel.begin(start);
        kernel.forget((step) => part.needed.has(step));
        for (const moves of part.moves) {
          kernel.take(moves);
          if (kernel.rejection) return { verdict: kernel.rejection, certificate: null };
          if (++done % 512 !== 0) continue;
          requireHeap();
          onStage?.(() => `certified ${withCommas(done)} of ${withCommas(count)} lines`);
        }
      }
    } catch (stuck) {
      if (!(stuck instanceof Stuck)) throw stuck;
      const verdict = rejectAtHeader(this.#source, stuck.reason);
      if (stuck.position < 0) return { verdict, certificate: null };
      lines.goToPacked(stuck.position);
      return { verdict: { ...verdict, ...lines.place }, certificate: null };
    }
    const verdict = feed.finish(kernel);
    if (!verdict.isCertified) return { verdict, certificate: null };
    const otherServers = [...lines.reader.servers.keys()].slice(lines.header.listed);
    // The moves were not kept. The same search finds them again.
    function* findMoves() {
      for (const { moves } of searchWire(lines, window)) for (const some of moves) yield* some;
    }
    const moves = { [Symbol.iterator]: () => feed.renumber(findMoves()) };
    const certificate = { ...this.#reading, otherServers, start, moves };
    return { verdict, certificate: { ...certificate, mapping: this.#source[0]?.mapping } };
  }
}
