/** Certifies a wire trace, or a handler trace that has only messages. */
import { withCommas } from "../../../src/support/counted.ts";
import { collectGarbage, requireHeap } from "../../../src/support/heap.ts";
import { errorText } from "../../../src/support/unknown.ts";
import type { Numbering, Reading } from "../../kernel/certificate.ts";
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
import type { Moves } from "./moves.ts";
import { searchWire } from "./search.ts";
import { Stuck } from "./stuck.ts";

/** How the rules have read a trace. Its indexes are as the trace numbers them. */
export type RulesReading = Pick<Numbering, "uncounted">;

export interface WireCertifierOptions {
  readonly onStage?: OnStage | undefined;
  /** After this many lines, the kernel forgets old messages. */
  readonly period?: number | undefined;
}

const PERIOD = 512;
const SEARCH_BYTES_PER_LINE = 500;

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
      const rejections: NotCertified[] = [];
      for (const each of hasMinusOne ? [shiftBy(1, 1), shiftBy(1, 0), FROM_ONE] : [FROM_ONE]) {
        const shifted = uncounted.map((index) => index + each.positions);
        const numbering = shifted.length > 0 ? { ...each, uncounted: shifted } : each;
        if (numbering !== this.#reading.numbering) await this.#readAgain({ numbering });
        const { verdict, certificate } = await this.#search();
        if (verdict.isCertified) return { verdict, certificate };
        rejections.push(verdict);
      }
      return { verdict: rejections.reduce((a, b) => (b.line > a.line ? b : a)), certificate: null };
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

  async #search(): Promise<Certification> {
    const { lines, rejection } = this.#kernel;
    const { period = PERIOD, onStage } = this.#options;
    if (rejection !== undefined) return { verdict: rejection, certificate: null };
    // The facts of the rules are garbage now, and the search needs as much memory again.
    if (this.#feed.count >= 10 * LONG_TRACE) collectGarbage();
    requireHeap(SEARCH_BYTES_PER_LINE * this.#feed.count);
    if (this.#feed.count >= LONG_TRACE)
      onStage?.(() => `looking for the steps behind ${withCommas(this.#feed.count)} lines`);
    const found = searchWire(lines);
    if (found instanceof Stuck) {
      const verdict = rejectAtHeader(this.#source, found.reason);
      if (found.position < 0) return { verdict, certificate: null };
      lines.goToPacked(found.position);
      return { verdict: { ...verdict, ...lines.place }, certificate: null };
    }
    const hasForgotten = this.#replay(found, period, true);
    if (hasForgotten && this.#kernel.rejection !== undefined) {
      await this.#readAgain();
      this.#replay(found, period, false);
    }
    const verdict = this.#feed.finish(this.#kernel);
    if (!verdict.isCertified) return { verdict, certificate: null };
    const otherServers = [...lines.reader.servers.keys()].slice(lines.header.listed);
    const moves = { [Symbol.iterator]: () => this.#feed.renumber(found) };
    const certificate = { ...this.#reading, otherServers, start: found.start, moves };
    return { verdict, certificate: { ...certificate, mapping: this.#source[0]?.mapping } };
  }

  /** @returns whether the kernel has forgotten any message */
  #replay(moves: Moves, period: number, forgets: boolean): boolean {
    const kernel = this.#kernel;
    const { count } = this.#feed;
    kernel.begin(moves.start);
    let done = 0;
    for (const some of moves.byLine()) {
      kernel.take(some);
      if (kernel.rejection !== undefined) break;
      if (++done % period !== 0) continue;
      if (forgets) kernel.forget((step) => moves.isNeeded(step, done));
      requireHeap();
      if (count >= LONG_TRACE)
        this.#options.onStage?.(
          () => `certified ${withCommas(done)} of ${withCommas(count)} lines`,
        );
    }
    return forgets && done >= 2 * period;
  }
}
