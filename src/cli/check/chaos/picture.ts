/** Adds the faults and the notes of a chaos test to the picture of a failure. */
import type { PicturedDivergence, Remark } from "../../../../trace-check/index.ts";
import { readNote } from "./deeds.ts";
import { hasSteps, readRun } from "./files.ts";
import { readRecap } from "./recap.ts";

const RECAP_ROWS = 24;

/** Of a long run, the picture has so many remarks before each event. */
const MAX_REMARKS = 8;

/** @param mapping the entries of `--mapping` and `--read` */
export function addFaults(
  pictured: PicturedDivergence,
  mapping: readonly string[],
): PicturedDivergence {
  const { divergence, timeline } = pictured;
  if (!hasSteps(divergence.file)) return pictured;

  // In a wire trace, `seq` is the number of the line.
  const gaps = timeline.dots.map(({ row, event }) => ({
    row,
    end: event.seq,
    remarks: [] as Remark[],
    omitted: 0,
  }));
  const last = Math.max(...gaps.map(({ end }) => end));
  for (const { line, logged, faults } of readRun(divergence.file, last)) {
    const gap = gaps.find(({ end }) => line <= end);
    if (gap === undefined) break;
    const { row, remarks } = gap;
    for (const text of faults) remarks.push({ row, kind: "fault", text: `${line}: ${text}` });
    const note = readNote(logged);
    if (note) remarks.push({ row, kind: "note", text: `${line}: ${logged.server} notes: ${note}` });
    gap.omitted += remarks.splice(0, remarks.length - MAX_REMARKS).length;
  }

  const remarks = gaps.flatMap(({ row, remarks, omitted }): readonly Remark[] => {
    const text = `earlier faults and notes: ${omitted} more`;
    return omitted === 0 ? remarks : [{ row, kind: "fault", text }, ...remarks];
  });
  const recap = readRecap(divergence, mapping, RECAP_ROWS);
  return { ...pictured, timeline: { ...timeline, remarks }, ...(recap && { recap }) };
}
