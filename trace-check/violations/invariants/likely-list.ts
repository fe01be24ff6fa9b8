/**
 * Where a state machine's last list most likely lies. Every list matches unknown entries, so a match
 * with a known command is preferred. The search tries that place, but no harm rests on it.
 */
import { hasEvidence, type KnownLog, type Match, type Position } from "./applied-list.ts";

export class LikelyList {
  /** The highest index after which it has likely begun. */
  from = 0;
  #end: Position | undefined;

  /**
   * Returns the likely matches.
   *
   * @param positions where the matches end, the lowest first
   */
  take(log: KnownLog, fits: readonly Match[], positions: readonly Position[]): readonly Match[] {
    const known = positions.length > 1 ? fits.filter((fit) => hasEvidence(log, fit)) : [];
    const likely = known.length > 0 ? known : fits;
    this.from = findHighestStart(likely);
    this.#end = positions.find(({ index }) => known.some(({ ends }) => ends.includes(index)));
    return likely;
  }

  /** The index at which it likely ends. A restart or a snapshot may have replaced the positions. */
  findEnd(positions: readonly Position[]): number {
    return (positions.find((it) => it === this.#end) ?? (positions[0] as Position)).index;
  }
}

export function findLowestStart(fits: readonly Match[]): number {
  return fits.reduce((least, fit) => Math.min(least, fit.start.index), Infinity);
}

export function findHighestStart(fits: readonly Match[]): number {
  return fits.reduce((most, fit) => Math.max(most, fit.start.index), 0);
}
