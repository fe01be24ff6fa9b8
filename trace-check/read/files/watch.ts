import type { Section } from "./sections.ts";
import { mapBatches } from "./work.ts";

/** Gets the size of each batch. */
export type OnBatch = (count: number) => void;

/** The same sections. @param onReading is called whenever one is read from its start */
export function watchReading(
  sections: readonly Section[],
  onReading: (section: Section) => OnBatch,
): readonly Section[] {
  return sections.map((section) => ({
    ...section,
    read(onError) {
      const onBatch = onReading(section);
      return mapBatches(section.read(onError), (lines) => {
        onBatch(lines.length);
        return lines;
      });
    },
  }));
}

/** About how many lines an execution has. */
export function countLines(sections: readonly Section[]): number {
  return sections.reduce((sum, { lineCount }) => sum + lineCount, 0);
}
