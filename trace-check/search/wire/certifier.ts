/** Certifies a wire trace, or a handler trace that has only messages. */

import { withCommas } from "../../../src/support/counted.ts";
import { collectGarbage, HeapFullError, requireHeap } from "../../../src/support/heap.ts";
import { errorText } from "../../../src/support/unknown.ts";
import type { Numbering, Reading, Start } from "../../kernel/certificate.ts";
import { shorten } from "../../kernel/missing/omitted.ts";
import { isSame } from "../../kernel/read/json.ts";
import { MAX_CERTIFIED_START } from "../../kernel/start.ts";
import type { NotCertified } from "../../kernel/verdict.ts";
import type { Kernel } from "../../kernel/verify.ts";
import type { Section } from "../../read/files/sections.ts";
import { type Batches, receive, type Work } from "../../read/files/work.ts";
import {
  type Certification,
  createKernel,
  Feed,
  LONG_TRACE,
  type OnStage,
  rejectAtHeader,
} from "../feed.ts";
import { findOmitted, listPasts, type Missing, searchCompleted } from "../past/for-wire.ts";
import { takeWithinHeap } from "../within-heap.ts";
import { Stuck } from "./stuck.ts";

/** How the rules have read a trace. Its indexes are as the trace numbers them. */
export interface RulesReading extends Pick<Numbering, "uncounted"> {
  /** The last entry that all servers begin with. */
  readonly start?: number;
  /** Whether `seq` shows lost lines. */
  readonly hasGaps?: boolean;
  /** Whether they have put the send of some receipt into missing lines. */
  readonly hasExcusedReceipt?: boolean;
}

export interface WireCertifierOptions {
  readonly onStage?: OnStage | undefined;
  /** How many lines the first search explains at a time. */
  readonly period?: number | undefined;
  /** Only for advice: whether a past may have each commit that a leader's first heartbeat shows. */
  readonly assumesOldCommits?: boolean;
}

type Attempt = Certification & {
  readonly hasPast: boolean;
  /** Whether a search that forgets less would stop there too. */
  readonly isLasting: boolean;
};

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
  /** Whether the kernel has taken moves. Another search then needs a new one. */
  #isUsed = false;
  #attempts = 0;

  constructor(sections: readonly Section[], options: WireCertifierOptions = {}) {
    this.#source = sections;
    this.#options = options;
    this.sections = this.#prepare();
  }

  /** The verdict of the first numbering that is certified, or of the one that gets furthest. */
  *certify(rules: RulesReading = {}): Work<Certification> {
    try {
      if (!this.#feed.isComplete) yield* this.#readAgain();
      const numberings = this.#listNumberings(rules);

      // A search that has forgotten lines may miss a certificate. So the last one keeps them all.
      let window = this.#options.period ?? WINDOW;
      for (let before: Attempt | undefined; ;) {
        if (window >= this.#feed.count) window = Number.POSITIVE_INFINITY;
        const best = yield* chooseBest(this.#searchEach(numberings, window, rules));
        const { verdict, certificate, cause, isLasting } = best;
        if (verdict.isCertified || isLasting || !Number.isFinite(window))
          return { verdict, certificate, cause };

        // If a far larger window has changed nothing, the next would hardly do better.
        window *= isSame(verdict, before?.verdict) ? Number.POSITIVE_INFINITY : 32;
        before = best;
      }
    } catch (error) {
      // No rule is broken. So whatever stops the search costs only the certificate.
      const verdict = rejectAtHeader(this.#source, errorText(error));
      const cause = error instanceof HeapFullError ? "exceedsLimit" : undefined;
      return { verdict, certificate: null, cause };
    }
  }

  #listNumberings({ uncounted = [], start = 0 }: RulesReading): readonly Numbering[] {
    // A log that counts from 0 is empty at -1.
    const { hasMinusOne, firstIndex } = this.#kernel.lines?.reader ?? {};
    const shifts = [
      ...(hasMinusOne && firstIndex !== 1 ? [shiftBy(1, 1), shiftBy(1, 0)] : []),
      ...(firstIndex === 0 ? [] : [FROM_ONE]),
    ];
    const omitted = this.#findOmitted(start);
    return shifts.map((each) => {
      const shifted = uncounted.map((index) => shorten(index, omitted) + each.positions);
      const numbering = shifted.length > 0 ? { ...each, uncounted: shifted } : each;
      return omitted.length > 0 ? { ...numbering, omitted } : numbering;
    });
  }

  /** One search for each numbering and each past. */
  *#searchEach(
    numberings: readonly Numbering[],
    window: number,
    { hasGaps = false, hasExcusedReceipt = false }: RulesReading,
  ): Batches<Attempt> {
    for (const numbering of numberings) {
      if (this.#isUsed || numbering !== this.#reading.numbering)
        yield* this.#readAgain({ numbering });

      for (const past of this.#listPasts()) {
        if (this.#isUsed) yield* this.#readAgain();
        const result = this.#search(window, { past, hasGaps, hasExcusedReceipt });
        yield [{ ...result, hasPast: past !== undefined, isLasting: this.#kernel.isLasting }];
      }
    }
  }

  #findOmitted(start: number) {
    const { lines } = this.#kernel;
    if (lines?.header.lateStart) return findOmitted(lines, Number.POSITIVE_INFINITY);
    return lines && start > MAX_CERTIFIED_START ? findOmitted(lines, start + 1) : [];
  }

  /** Undefined stands for new servers. */
  *#listPasts(): Generator<Missing["past"]> {
    const { lines, rejection } = this.#kernel;
    if (rejection === undefined && lines.header.lateStart)
      yield* listPasts(lines, this.#options.assumesOldCommits);
    yield undefined;
  }

  #prepare(): readonly Section[] {
    this.#isUsed = false;
    this.#kernel = createKernel(this.#source, this.#reading);
    this.#feed = new Feed(this.#source, (...batch) => this.#kernel.add(...batch));
    return this.#feed.sections;
  }

  *#readAgain(changes: Partial<Reading> = {}): Work<void> {
    this.#reading = { ...this.#reading, ...changes };
    for (const section of this.#prepare())
      for (const batch of section.read()) yield* receive(batch);
  }

  #search(window: number, missing: Missing): Certification {
    const [kernel, feed] = [this.#kernel, this.#feed];
    const { lines, rejection } = kernel;
    if (rejection !== undefined) return { verdict: rejection, certificate: null };
    const { count } = feed;
    const { onStage } = this.#options;
    const activity = `${this.#source[0]?.name}: looking for a certificate, attempt ${++this.#attempts}`;
    // The facts of the rules are garbage now, and so is an earlier search.
    if (count >= 4 * LONG_TRACE) collectGarbage();
    requireHeap(SEARCH_BYTES_PER_LINE * Math.min(count, window));
    onStage?.(() => activity);
    let start!: Start;
    let done = 0;
    try {
      for (const part of searchCompleted(lines, missing, window)) {
        this.#isUsed = true;
        start = part.start;
        kernel.begin(start);
        kernel.forget((step) => part.needed.has(step));
        for (const moves of part.moves) {
          takeWithinHeap(kernel, moves);
          if (kernel.rejection) return { verdict: kernel.rejection, certificate: null };
          if (++done % 512 !== 0) continue;
          onStage?.(
            () => `${activity}: explained ${withCommas(done)} of ${withCommas(count)} lines`,
          );
        }
      }
    } catch (stuck) {
      if (!(stuck instanceof Stuck)) throw stuck;
      return this.#report(stuck);
    }
    const verdict = feed.finish(kernel);
    if (!verdict.isCertified) return { verdict, certificate: null };
    const otherServers = [...lines.reader.servers.keys()].slice(lines.header.listed);
    // The moves were not kept. The same search finds them again.
    function* findMoves() {
      for (const { moves } of searchCompleted(lines, missing, window))
        for (const some of moves) yield* some;
    }
    const moves = { [Symbol.iterator]: () => feed.renumber(findMoves()) };
    const certificate = { ...this.#reading, otherServers, start, moves };
    return { verdict, certificate: { ...certificate, mapping: this.#source[0]?.mapping } };
  }

  #report({ position, reason, cause }: Stuck): Certification {
    const verdict = rejectAtHeader(this.#source, reason);
    if (position < 0) return { verdict, certificate: null, cause };
    const { lines } = this.#kernel;
    lines.goToPacked(position);
    return { verdict: { ...verdict, ...lines.place }, certificate: null, cause };
  }
}

/** The first attempt that is certified, or else the one that gets furthest. */
function* chooseBest(attempts: Batches<Attempt>): Work<Attempt> {
  const stops: (Attempt & { verdict: NotCertified })[] = [];
  for (const batch of attempts)
    for (const attempt of yield* receive(batch)) {
      if (attempt.verdict.isCertified) return attempt;
      stops.push({ ...attempt, verdict: attempt.verdict });
    }

  // That a late trace is not one of new servers explains nothing.
  stops.sort((a, b) => Number(b.hasPast) - Number(a.hasPast) || b.verdict.line - a.verdict.line);
  return stops[0] as Attempt;
}
